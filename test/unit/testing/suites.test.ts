import { globSync, readdirSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, matchesGlob } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { systemNames } from "../../../schema/systems/index.ts";
import { run } from "../../../toolchain/exec.ts";
import { type SuiteName, suiteNames, suiteOf } from "../../suites.ts";
import { execute } from "../../support/cli.ts";
import { releases } from "../../support/releases.ts";
import { changedFiles, suitesCovering, suitesFor } from "../../support/runner/changed.ts";

const files = (await run("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"])).split("\0");
const sources = files.filter((file) => /^(?!test\/).+\/.+\.(ts|js|rs|go)$/.test(file));
const fixedSet = suiteNames.filter((name) => suiteOf(name).level !== "all");

/** Returns the folders that contain a source file for which no accepted suite is selected. */
const uncovered = (candidates: readonly string[], accepts: (name: SuiteName) => boolean): string[] => [
  ...new Set(candidates.filter((file) => !suitesCovering(file).some(accepts)).map((file) => dirname(file))),
];

describe("the table of suites", () => {
  test("covers every source folder", () => {
    expect(sources).toContain("components/workload/run-spec.ts");
    expect(uncovered(sources, () => true)).toEqual([]);
  });

  test("covers the code that is deployed, or that deploys, with a suite on a cluster", () => {
    const deployed = sources.filter((file) => /^(components|workloads|nodes|local|stacks)\//.test(file));
    expect(uncovered(deployed, (name) => suiteOf(name).setup?.includes("cluster") === true)).toEqual([]);
  });

  test("names only folders and files that exist", () => {
    const patterns = new Set(suiteNames.flatMap((name) => [...suiteOf(name).covers, ...suiteOf(name).include]));
    const matches = (pattern: string) =>
      files.some((file) => matchesGlob(file, pattern) || matchesGlob(file, `${pattern}/**`));
    expect([...patterns].filter((pattern) => !matches(pattern))).toEqual([]);
  });

  test("assigns every test file to exactly one suite, except those that need Docker", () => {
    const assigned = suiteNames.flatMap((name) => globSync([...suiteOf(name).include]));
    const all = globSync("test/**/*.test.ts").filter((file) => !file.startsWith("test/docker/"));
    expect(assigned.sort()).toEqual(all.sort());
  });

  test("has a run of every system in the fixed set", () => {
    const included = fixedSet.flatMap((name) => suiteOf(name).include);
    expect(included).toEqual(expect.arrayContaining(systemNames().map((name) => `test/e2e/${name}.test.ts`)));
  });
});

test("every recorded release is in the list that the tests use", () => {
  expect(releases.toSorted()).toEqual(readdirSync("test/releases").sort());
});

describe("the suites for changed files", () => {
  test.each([
    ["no file", [], []],
    ["a manual page", ["docs/dht.md"], ["unit"]],
    ["a system's component", ["components/mesh/mesh.ts"], ["unit", "mesh"]],
    ["a shared component", ["components/workload/run-spec.ts"], ["unit", "first", "faults"]],
    ["a test file", ["test/e2e/dht.test.ts"], ["unit", "dht"]],
    ["a helper that tests import", ["test/support/released-stack.ts"], ["unit", "releases"]],
    ["a file that no suite claims", ["package-lock.json"], fixedSet],
  ])("%s", (_, changed, expected) => {
    expect(suitesFor(changed)).toEqual(expected);
  });

  test("committed, renamed, uncommitted and untracked changes of a branch all count", async () => {
    const cwd = await mkdtemp(join(tmpdir(), "orrery-changed-"));
    onTestFinished(() => rm(cwd, { recursive: true }));
    const identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"];
    const git = (...args: string[]) => run("git", [...identity, ...args], { cwd });
    await git("init", "--initial-branch=main");
    for (const name of ["same", "edited", "before"]) await writeFile(join(cwd, name), name);
    await git("add", ".");
    await git("commit", "--message=base");
    await git("switch", "--create", "work");
    await git("mv", "before", "after");
    await git("commit", "--message=rename");
    for (const name of ["edited", "untracked"]) await writeFile(join(cwd, name), "new");
    expect((await changedFiles(undefined, cwd)).sort()).toEqual(["after", "before", "edited", "untracked"]);
    expect((await changedFiles("HEAD", cwd)).sort()).toEqual(["edited", "untracked"]);
  });
});

describe("the runner", () => {
  const list = (...args: string[]) => execute(process.execPath, ["test/run.ts", "--list", ...args]);

  test("selects the fixed set for the level ci", async () => {
    expect(await list("--level", "ci")).toMatchObject({ code: 0, stdout: `${fixedSet.join("\n")}\n` });
  });

  test.each([
    [["ceramik"], "The suites are unit, first"],
    [["--level", "ci", "long"], "level ci does not include long"],
    [["--since", "no-such-commit"], "cannot list the changed files"],
  ])("refuses %j", async (args, message) => {
    expect(await list(...args)).toMatchObject({ code: 3, stdout: "", stderr: expect.stringContaining(message) });
  });
});
