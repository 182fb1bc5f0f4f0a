import { globSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { builtInCheckers } from "../../checkers/index.ts";
import { builtInPresets } from "../../presets/index.ts";
import { systemNames } from "../../schema/systems/index.ts";

/** Folders and files that are specific to one system, or that list the systems. */
const systemSpecific = [
  ...["cli", "engine", "components", "schema/systems", "workloads"].flatMap((folder) =>
    systemNames().map((name) => `${folder}/${name}`),
  ),
  "cli/system-commands.ts",
  "components/systems.ts",
  "schema/systems/index.ts",
  "schema/keramik/", // Keramik supports only Ceramic.
  "images/table.ts", // Images and tools are named after their systems.
  "toolchain/versions.ts",
];
const shared =
  "{analysis,checkers,ci,cli,components,eks,engine,images,kind,local,minikube,pulumi-internals,schema,stacks,targets,workloads}/**/*.ts";

test("shared code does not refer to any system by name", async () => {
  const files = globSync(shared).filter((file) => !systemSpecific.some((prefix) => file.startsWith(prefix)));
  expect(files.length).toBeGreaterThan(200);
  const names = systemNames()
    .filter((name) => name !== "custom")
    .join("|"); // zod and Pulumi also use the identifier `custom`.
  const namePattern = new RegExp(`"(${names})"|\\.(${names})\\b(?!\\.)|\\b(${names}): `); // Matches "kv", x.kv and {kv: x}.
  expect(await linesMatching(namePattern, files)).toEqual([]);
});

test("shared code does not refer to any preset by name", async () => {
  // The quorum system uses the client in presets/evm, and a table of published images names CometBFT's.
  const files = globSync(shared).filter((file) => !/^(workloads\/quorum\/|images\/image-architectures)/.test(file));
  const names = builtInPresets.map(({ name }) => name).join("|");
  expect(await linesMatching(new RegExp(`["./](${names})\\b|\\b(${names}): `), files)).toEqual([]);
});

test("the engine and the library leave the output, the signals and the exit code to their caller", async () => {
  const pattern = /process\.(std(in|out|err)|exit|on\b|once\b)|"node:(process|tty)"/;
  // The child process of a report card is itself a caller of the engine.
  const files = globSync("{engine,library}/**/*.ts").filter((file) => file !== "library/pulumi/card/child-main.ts");
  expect(await linesMatching(pattern, files)).toEqual([]);
});

/** These files may name checkers, because they define released formats or interfaces with checker-specific fields. */
const formats = [
  "schema/results/summary.ts",
  "schema/results/summary-writes.ts",
  "schema/results/run-files.ts",
  "schema/results/violation-names.ts",
  "schema/checkers/measured-system.ts",
  "schema/systems/system.ts",
  "schema/run/spec.ts",
  "schema/observe/observe.ts",
  "schema/observe/replication.ts",
  ...["analysis/sql/", "workloads/core/connector.ts"],
  "components/workload/memory.ts", // This file sizes the driver for the keys that are read back.
];

test("shared code does not refer to any checker, checker metric or violation kind by name", async () => {
  const files = globSync(shared).filter(
    (file) => ![...systemSpecific, ...formats, "checkers/"].some((prefix) => file.startsWith(prefix)),
  );
  const names = builtInCheckers.flatMap(({ metrics, violations = {} }) => [
    ...Object.keys(metrics),
    ...Object.keys(violations),
  ]);
  // Many unrelated fields are named `state`, so search for the `state` checker only by its path, checkers/state.
  const checkers = builtInCheckers.map(({ name }) => (name === "state" ? "checkers/state" : name)).join("|");
  const namePattern = new RegExp(
    `\\b(${names.join("|")})\\b|[."/](${checkers})\\b|\\.history\\b|\\b(${checkers})[:,(]`,
  );
  expect(await linesMatching(namePattern, files)).toEqual([]);
});

/** Returns the lines of code, without comments and examples, that match a pattern. */
async function linesMatching(pattern: RegExp, files: readonly string[]): Promise<string[]> {
  const found: string[] = [];
  for (const file of files) {
    const code = (await readFile(file, "utf8")).replaceAll(/\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*$|examples: \[.*\]/gm, "");
    found.push(...code.split("\n").flatMap((line) => (pattern.test(line) ? `${file}: ${line.trim()}` : [])));
  }
  return found;
}
