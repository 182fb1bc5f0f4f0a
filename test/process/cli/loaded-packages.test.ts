import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { execute } from "../../support/cli.ts";

/** Packages that are slow to load, grouped by the feature that needs them. */
const slow = {
  deploying: ["@pulumi/pulumi", "@pulumi/kubernetes", "typescript"],
  clusters: ["@kubernetes/client-node"],
  reports: ["echarts"],
  histories: ["@duckdb/node-api"],
};
const allSlow = Object.values(slow).flat();

test.each<[string, readonly string[]]>([
  ["--help", [...allSlow, "yaml"]],
  ["results", [...allSlow, "yaml"]],
  ["run --help", allSlow],
  ["schema", allSlow],
  ["new --help", allSlow],
  ["env --help", allSlow],
  ["report --help", [...slow.deploying, ...slow.clusters]],
  ["status --help", [...slow.deploying, ...slow.reports]],
  ["destroy --help", [...slow.deploying, ...slow.reports]],
  ["watch --help", [...slow.deploying, ...slow.reports]],
  ["compare --help", allSlow],
])("`orrery %s` does not load slow packages that it does not need", async (command, unwanted) => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-loaded-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const list = join(folder, "packages");
  const args = ["--import", "./test/support/loaded-packages.ts", "cli/orrery.js", ...command.split(" ")];
  const { code, stderr } = await execute(process.execPath, args, { env: { LOADED_PACKAGES: list } });
  expect(code, stderr).toBe(0);
  const loaded = (await readFile(list, "utf8")).split("\n");
  expect(loaded).toContain("commander");
  expect(loaded.filter((name) => unwanted.includes(name))).toEqual([]);
});
