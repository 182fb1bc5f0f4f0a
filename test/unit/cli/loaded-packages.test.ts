import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { execute } from "../../support/cli.ts";

/** Packages that take long to load, by what needs them. */
const slow = {
  deploying: ["@pulumi/pulumi", "@pulumi/kubernetes", "typescript"],
  clusters: ["@kubernetes/client-node"],
  reports: ["echarts"],
  histories: ["@duckdb/node-api"],
};
const all = Object.values(slow).flat();

test.each<[string, readonly string[]]>([
  ["--help", [...all, "yaml"]],
  ["results", [...all, "yaml"]],
  ["run --help", all],
  ["schema", all],
  ["new --help", all],
  ["env --help", all],
  ["report --help", [...slow.deploying, ...slow.clusters]],
  ["status --help", [...slow.deploying, ...slow.reports]],
  ["destroy --help", [...slow.deploying, ...slow.reports]],
  ["watch --help", [...slow.deploying, ...slow.reports]],
  ["compare --help", all],
])("`orrery %s` answers at once: it loads nothing that it does not use", async (command, unwanted) => {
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
