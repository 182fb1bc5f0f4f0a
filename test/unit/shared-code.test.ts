import { globSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { builtInCheckers } from "../../checkers/index.ts";
import { systemNames } from "../../schema/systems/index.ts";

/** Folders and files that are about certain systems, or are a list of them. */
const own = [
  ...["cli", "components", "schema/systems", "workloads"].flatMap((folder) =>
    systemNames().map((name) => `${folder}/${name}`),
  ),
  "workloads/evm/", // The quorum and custom systems share it.
  "cli/system-commands.ts",
  "components/systems.ts",
  "schema/systems/index.ts",
  "schema/keramik/", // Keramik knows one system
  "images/table.ts", // images and tools have their names
  "toolchain/versions.ts",
];
const shared =
  "{analysis,checkers,ci,cli,components,eks,images,kind,local,minikube,schema,stacks,targets,workloads}/**/*.ts";

test("shared code knows no system by name", async () => {
  const files = globSync(shared).filter((file) => !own.some((place) => file.startsWith(place)));
  expect(files.length).toBeGreaterThan(200);
  const names = systemNames()
    .filter((name) => name !== "custom")
    .join("|"); // zod and Pulumi have it as a word of their own
  const named = new RegExp(`"(${names})"|\\.(${names})\\b(?!\\.)|\\b(${names}): `); // "kv", systems.kv, {kv: ...}
  expect(await linesMatching(named, files)).toEqual([]);
});

/** Files that define released formats or interfaces in which checkers have fields. */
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
  "components/workload/memory.ts", // sizes the driver for the keys that are read back
];

test("shared code names no checker, none of their metrics and no kind of violation", async () => {
  const files = globSync(shared).filter(
    (file) => ![...own, ...formats, "checkers/"].some((place) => file.startsWith(place)),
  );
  const names = builtInCheckers.flatMap(({ metrics, violations = {} }) => [
    ...Object.keys(metrics),
    ...Object.keys(violations),
  ]);
  // Many unrelated fields are named `state`, so only the path of that checker can be recognized.
  const checkers = builtInCheckers.map(({ name }) => (name === "state" ? "checkers/state" : name)).join("|");
  const named = new RegExp(`\\b(${names.join("|")})\\b|[."/](${checkers})\\b|\\.history\\b|\\b(${checkers})[:,(]`);
  expect(await linesMatching(named, files)).toEqual([]);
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
