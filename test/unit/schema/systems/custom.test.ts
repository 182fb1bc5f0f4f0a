import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { InputError } from "../../../../schema/errors.ts";
import { parseExperiment } from "../../../../schema/load.ts";

const example = readFileSync("examples/custom.yaml", "utf8");

/** Returns the error message for the example after the given replacements, or an empty string if it is valid. */
function problemsWith(...changes: readonly (readonly [string, string])[]): string {
  let text = example;
  for (const [before, after] of changes) {
    expect(text).toContain(before);
    text = text.replace(before, after);
  }
  try {
    parseExperiment(text, "etcd.yaml");
  } catch (error) {
    if (error instanceof InputError) return error.message;
    throw error;
  }
  return "";
}

test("objectives can refer to operations that the experiment defines for a custom network", () => {
  const { experiment } = parseExperiment(example.replace("metric: failover", "metric: get.latency.p99"), "etcd.yaml");
  expect(experiment.objectives[2]).toEqual({ metric: "get.latency.p99", kind: "duration", max: 10_000 });
  expect(experiment.workload.operations).toEqual({ put: 1, get: 4 });
});

test("reports all errors in expressions, templates and names at once, with their line numbers", () => {
  const problems = problemsWith(
    ["put: 1, get: 4", "put: 1, fetch: 4"],
    ["id: json.header.member_id", "id: header.member_id"],
    ['"!has(json.kvs)"', '"!has(json.kvs"'],
    ["{name}", "{names}"],
    ['key: "{key.base64()}", value: "{value.base64()}"', 'key: "{key.base64()}"'],
  );
  expect(problems.split("\n")).toHaveLength(5);
  for (const part of [
    /etcd\.yaml:12 network\.command\[1\]: .*Unknown variable: names \(did you mean "name"\?\) \(available here: members/,
    /etcd\.yaml:22 network\.role\.id: .*Unknown variable: header .*\(available here: status, body, json/,
    /etcd\.yaml:24 network\.operations\.put: .*a request that writes must contain \{value\}/,
    /etcd\.yaml:32 network\.operations\.get\.absent: .*not a valid CEL expression: .*got EOF/,
    /etcd\.yaml:34 workload\.operations\.fetch: unknown key "fetch"\. Write one of put, get, or/,
  ]) {
    expect(problems).toMatch(part);
  }
});

test("rejects references to ports, roles and checks that the network does not define", () => {
  expect(problemsWith(["ready: { get: /health }", "ready: { get: /health, port: web }"])).toMatch(
    /network\.ready\.port: there is no port "web"\. Write client, or write peer\./,
  );
  expect(problemsWith([example.match(/ {2}role: .*\n/)?.[0] ?? "", ""])).toMatch(/faults\[0\].*leader/);
  const withoutReads = problemsWith(["reads: json.kvs[0].value.unbase64()", ""], ['absent: "!has(json.kvs)"', ""]);
  expect(withoutReads).toMatch(/objectives\[\d\]/);
});
