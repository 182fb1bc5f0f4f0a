import { expect, test } from "vitest";
import { InputError, type Problem } from "../../../../schema/errors.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { errorMessagesIn } from "../../../support/error-messages.ts";

const small = `apiVersion: keramik.3box.io/v1alpha1
kind: Network
metadata: {name: small}
spec:
  replicas: 2
  ceramic: [{ipfs: {go: {}}}]
`;
const basic = `---
apiVersion: keramik.3box.io/v1alpha1
kind: Simulation
metadata: {name: basic, namespace: keramik-small}
spec:
  scenario: ceramic-simple
  users: 2
  runTime: 4
`;
const both = small + basic;
const recon = both.replace("ceramic-simple", "recon-event-sync");
const anchoring = both.replace("ceramic-simple", "ceramic-anchoring-benchmark");

/** Each case has a faulty Keramik file, a part of the expected message, and the file with the fix applied. */
const mistakes: readonly (readonly [faulty: string, expected: string, fixed: string])[] = [
  [both.replace("runTime: 4", "run_time: 4").replace("users: 2", "users: 3"), "Write a multiple of 2", both],
  [small, "Add a Simulation", both],
  [both.replace("\n  ceramic: [{ipfs: {go: {}}}]", ""), "Write ipfs: {go: {}}", both],
  [`${both}  logLevel: info\n`, "it is ignored", both],
  [both.replace("replicas: 2", "replicas: 0"), "write 1 or more", both],
  [
    both.replace("{ipfs", "{storage: {size: much}, ipfs"),
    "such as",
    both.replace("{ipfs", "{storage: {size: 1Gi}, ipfs"),
  ],
  [both.replace("go: {}", "go: {}, rust: {}"), "set only one of rust, go and kind", both],
  [both.replace("go: {}", "go: {}, image: a"), "it belongs inside", both.replace("go: {}", "go: {image: a}")],
  [both.replace("name: small", "name: <yours>"), "is a placeholder", both],
  [both.replace("name: small", "name: Small"), "lower-case letters", both],
  [both.replace("replicas: 2", "replicas: 2\n  monitoring: {podMonitor: true}"), "write {enabled: true}", both],
  [basic, "Name the Network's file too", both],
  [`${both}---\napiVersion: kind.x-k8s.io/v1alpha4\nkind: Cluster\n`, "Use --target kind", both],
  [both.replace("spec:", "spec: ["), "not valid YAML", both],
  [both.replace("---\n", ""), "Put a line of --- before it", both],
  [`${both}---\napiVersion: v1\nkind: Secret\n`, "Apply it with kubectl", both],
  [`${both}---\nnothing: here\n`, "a document without a kind", both],
  [both + basic, "each run takes one Network and one Simulation", both],
  [both.replace("ceramic-simple", "simple"), "there are ceramic-simple", both],
  [both.replace("runTime: 4", "runTime: 4\n  run_time: 4"), "give the run time once", both],
  [both.replace("keramik-small", "keramik-big"), "Write keramik-small", both],
  [recon, "Write ipfs: {rust: {}}", recon.replace("go: {}", "rust: {}")],
  [anchoring, "Write it, in seconds", `${anchoring}  anchorWaitTime: 5\n`],
  [anchoring.replace("replicas: 2", "replicas: 2\n  networkType: inmemory"), "Set networkType to local", both],
];

function problemsOf(text: string): readonly Problem[] {
  try {
    return parseExperiment(text, "k.yaml").warnings;
  } catch (error) {
    if (error instanceof InputError) return error.problems;
    throw error;
  }
}

test.each(mistakes)("case %#: the suggested fix resolves the reported problem", (faulty, expected, fixed) => {
  const messages = problemsOf(faulty).map(({ rule, fix }) => `${rule} ${fix}`);
  expect(messages.join("\n")).toContain(expected);
  parseExperiment(fixed, "k.yaml");
  expect(
    problemsOf(fixed)
      .map(({ rule }) => rule)
      .join("\n"),
  ).not.toContain(expected);
});

test("every error message in schema/keramik is triggered by an example in this file", () => {
  const reported = mistakes.flatMap(([faulty]) => problemsOf(faulty)).map(({ rule }) => rule);
  const missing = errorMessagesIn("schema/keramik")
    .filter(({ location }) => !/(overrides|missing-network)\.ts/.test(location)) // Command-line errors have separate tests.
    // This message appears only with two input files, and each example here is a single file.
    .filter(({ pattern }) => !pattern.test("it is ignored: this run uses the Simulation in a.yaml."))
    .filter(({ pattern }) => !reported.some((rule) => pattern.test(rule)));
  expect(missing.map(({ location, pattern }) => `${location} ${pattern.source}`)).toEqual([]);
});
