import { existsSync, globSync, readdirSync } from "node:fs";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, matchesGlob } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { systemNames } from "../../../schema/systems/index.ts";
import { run } from "../../../toolchain/exec.ts";
import { type SuiteName, suiteNames, suiteOf } from "../../suites.ts";
import { execute } from "../../support/cli.ts";
import { releases } from "../../support/releases.ts";
import {
  changedFiles,
  changedOptionalSuites,
  projectFiles,
  selectTests,
  suitesCovering,
} from "../../support/runner/changed.ts";

const files = await projectFiles();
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
      existsSync(pattern) || files.some((file) => matchesGlob(file, pattern) || matchesGlob(file, `${pattern}/**`));
    expect([...patterns].filter((pattern) => !matches(pattern))).toEqual([]);
  });

  test("assigns every test file to exactly one suite", () => {
    const assigned = suiteNames.flatMap((name) => globSync([...suiteOf(name).include]));
    expect(assigned.sort()).toEqual(files.filter((file) => file.endsWith(".test.ts")).sort());
  });

  test("has the tests of independent suites only in folders that mirror a source folder", () => {
    const folders = globSync("test/{unit,slow,process}/**/*.test.ts").map((file) =>
      dirname(file).split("/").slice(2).join("/"),
    );
    expect(new Set(folders.filter((folder) => !existsSync(`./${folder}`)))).toEqual(new Set(["releases"]));
  });

  test("has a run of every system in the fixed set", () => {
    const included = fixedSet.flatMap((name) => suiteOf(name).include);
    expect(included).toEqual(expect.arrayContaining(systemNames().map((name) => `test/e2e/${name}.test.ts`)));
  });
});

test("every recorded release is in the list that the tests use", () => {
  expect(releases.toSorted()).toEqual(readdirSync("test/releases").sort());
});

describe("the suites of .ci/run", () => {
  const independent = ["unit", "slow", "process"];
  const always = [
    ...independent,
    "first",
    "faults",
    "planned-restarts",
    "charts",
    "chain",
    "quorum",
    "ceramic",
    "releases",
    "card",
    "pulumi",
    "gate-model",
    "native-lint",
  ];

  test("are the same for no change, for shared code and for a README", () => {
    expect(fixedSet.filter((name) => !suiteOf(name).onlyIfChanged)).toEqual(always);
    expect(changedOptionalSuites([])).toEqual([]);
    expect(changedOptionalSuites(["cli/main.ts", "nodes/mesh/README.md"])).toEqual([]);
  });

  test.each([
    ["nodes/mesh/src/added.rs", ["mesh", "mesh-peer"]],
    ["test/e2e/dht.test.ts", ["dht"]],
    [".github/workflows/test.yml", ["workflows"]],
  ])("grow with a change to %s", (file, added) => {
    expect(changedOptionalSuites([file])).toEqual(added);
  });

  test("have each optional suite once, in the order of the changes", () => {
    const changed = [".github/workflows/test.yml", "test/e2e/dht.test.ts", "action.yml"];
    expect(changedOptionalSuites(changed)).toEqual(["workflows", "dht"]);
  });
});

describe("test:changed", () => {
  const unitFilesFor = (file: string) => selectTests([file], files).get("unit");

  test.each([
    ["no file", [], []],
    ["a manual page", ["docs/reference/dht.md"], []],
    ["a system's component", ["components/mesh/mesh.ts"], ["mesh"]],
    ["a shared component", ["components/workload/run-spec.ts"], ["first", "faults"]],
    ["a test file", ["test/e2e/dht.test.ts"], ["dht"]],
    ["a helper that tests import", ["test/support/released-stack.ts"], ["releases"]],
    ["the kind target", ["kind/config.ts"], ["kind", "user"]],
    ["the minikube target", ["minikube/cli.ts"], ["minikube"]],
    ["the code that targets share", ["targets/kube-client.ts"], ["deployments", "kind", "minikube", "user"]],
    ["the table of images", ["images/table.ts"], ["images", "kind", "minikube", "user"]],
  ])("selects the suites that cover %s", (_, changed, expected) => {
    const selected = [...selectTests(changed, files).keys()];
    expect(selected.filter((name) => !suiteOf(name).isIndependent)).toEqual(expected);
  });

  test("selects the whole fixed set for a file that no suite claims", () => {
    expect([...selectTests(["package-lock.json"], files)]).toEqual(fixedSet.map((name) => [name, []]));
  });

  test.each([
    ["imports directly", "analysis/fault-search/suspects.ts", "test/unit/analysis/fault-search/suspects.test.ts"],
    ["imports indirectly", "components/mesh/mesh.ts", "test/unit/components/simulation.test.ts"],
    ["loads by a computed name", "cli/commands/status.ts", "test/unit/cli/set-option.test.ts"],
    ["loads through the registry of checkers", "checkers/durability/judge.ts", "test/unit/analysis/summary.test.ts"],
    ["reads by its path", "examples/kv.yaml", "test/unit/cli/set-option.test.ts"],
    ["has as a golden file", "test/unit/ci/preview.golden.md", "test/unit/ci/markdown.test.ts"],
    ["checks as part of the repository", "docs/reference/dht.md", "test/unit/page-links.test.ts"],
  ])("selects a unit test for a file that the test %s", (_, changed, expected) => {
    expect(unitFilesFor(changed)).toContain(expected);
  });

  test.each(["docs/reference/dht.md", "components/mesh/mesh.ts"])(
    "selects no unrelated unit test for %s",
    (changed) => {
      expect(unitFilesFor(changed)).not.toContain("test/unit/schema/units.test.ts");
      expect(unitFilesFor(changed)).not.toEqual([]);
    },
  );

  test("selects a process test that runs the changed code as a command", () => {
    expect(selectTests(["cli/commands/new.ts"], files).get("process")).toContain("test/process/cli/bad-input.test.ts");
  });

  test("committed, renamed, uncommitted and untracked changes of a branch all count, the latest first", async () => {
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
    await writeFile(join(cwd, "later"), "later");
    await git("add", "later");
    await git("commit", "--message=addition");
    for (const name of ["edited", "untracked"]) await writeFile(join(cwd, name), "new");
    expect(await changedFiles(undefined, cwd)).toEqual(["untracked", "edited", "later", "after", "before"]);
    expect((await changedFiles("HEAD", cwd)).sort()).toEqual(["edited", "untracked"]);

    await writeFile(join(cwd, "package.json"), '{\n  "@pulumi/aws": "7.49.0"\n}\n');
    await git("add", "package.json");
    const changed = await changedFiles("HEAD", cwd);
    expect([
      ...selectTests(
        changed.filter((file) => file.includes("pulumi")),
        files,
      ).keys(),
    ]).toContain("eks");
  });
});

describe("the runner", () => {
  const list = (...args: string[]) => execute(process.execPath, ["test/run.ts", "--list", ...args]);

  test("selects the fixed set for the level ci", async () => {
    expect(await list("--level", "ci")).toMatchObject({ code: 0, stdout: `${fixedSet.join("\n")}\n` });
  });

  test("lists the changed optional suites after the required ones", async () => {
    const listed = (await list("--level", "ci", "--skip-unchanged")).stdout.trim().split("\n");
    const required = fixedSet.filter((name) => !suiteOf(name).onlyIfChanged);
    expect(listed.slice(0, required.length)).toEqual(required);
  });

  test("starts no optional suite after the time limit, and names it", async () => {
    const cache = await mkdtemp(join(tmpdir(), "orrery-runner-"));
    onTestFinished(() => rm(cache, { recursive: true }));
    // The outer test run holds the lock of its own cache, and has its own tally.
    const env = { ORRERY_CACHE: cache, ORRERY_TEST_TALLY: undefined };
    const args = ["test/run.ts", "--level", "ci", "--optional-within", "0", "workflows"];
    const { code, stdout } = await execute(process.execPath, args, { env });
    expect(code).toBe(0);
    expect(stdout).toMatch(/No time was left .* -- --level ci workflows\n0 passed, 0 failed, 0 skipped\n$/);
  });

  test.each([
    [["ceramik"], "The suites are unit, slow, process"],
    [["--level", "ci", "long"], "level ci does not include long"],
    [["--since", "no-such-commit"], "cannot list the changed files"],
  ])("refuses %j", async (args, message) => {
    expect(await list(...args)).toMatchObject({ code: 3, stdout: "", stderr: expect.stringContaining(message) });
  });
});
