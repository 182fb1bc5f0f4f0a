import { existsSync } from "node:fs";
import { copyFile, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { writeBaseline } from "../../../analysis/compare/baseline.ts";
import { matchFiles, readBaselines } from "../../../ci/job-inputs.ts";
import { baselineVersion } from "../../../schema/results/comparison.ts";
import { action, runAction } from "../../support/action.ts";
import { execute } from "../../support/cli.ts";
import { commitBase, git } from "../../support/repository.ts";
import { runRecord } from "../../support/results/run-records.ts";

let folder: string;
let workspace: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-job-"));
  workspace = join(folder, "workspace");
  await mkdir(workspace);
  await copyFile("examples/kv.yaml", join(workspace, "kv.yaml"));
});
afterEach(() => rm(folder, { recursive: true }));

test("matchFiles expands glob patterns, lists each file once, and rejects a pattern that matches no file", () => {
  expect(matchFiles(["./examples/mesh.yaml", "examples/{kv,mesh}.yaml"])).toEqual([
    "examples/mesh.yaml",
    "examples/kv.yaml",
  ]);
  expect(() => matchFiles(["examples/kv.yaml", "examples/*.yml"])).toThrow('"examples/*.yml": no file matches');
  expect(() => matchFiles([""])).toThrow("no file matches");
});

test("a pull request can neither replace nor delete the baselines of its base branch", async () => {
  const project = join(workspace, "project");
  const baselines = join(project, "baselines");
  const set = new Date().toISOString();
  const store = (name: string, run: string) =>
    writeBaseline(baselines, {
      schema: baselineVersion,
      name,
      set,
      runs: [runRecord(run, {})],
      latency: {},
      timeline: [],
    });
  await store("main", "original");
  await store("old", "deleted");
  await writeFile(join(baselines, "README.md"), "Not a baseline.");
  commitBase(workspace);
  await store("main", "replacement");
  await rm(join(baselines, "old.json"));
  git(workspace, "commit", "--all", "--quiet", "--message", "change");

  const runsAt = async (path: string, base?: string) =>
    (await readBaselines(project, path, base)).map(({ runs }) => runs[0]?.run);
  expect(await runsAt("baselines", "main")).toEqual(["original", "deleted"]);
  expect(await runsAt(baselines, "main")).toEqual(["original", "deleted"]);
  expect(await runsAt("baselines")).toEqual(["replacement"]);
  expect(await runsAt("absent", "main")).toEqual([]);
  await expect(runsAt("baselines", "origin/main")).rejects.toThrow("fetch-depth: 0");
});

test("outside GitHub Actions, a job with an invalid experiment file deploys nothing and replaces old reports with the error", async () => {
  await mkdir(join(workspace, "results"));
  await writeFile(join(workspace, "results/junit.xml"), "<testsuites/>");
  await writeFile(join(workspace, "wrong.yaml"), "schema: orrery/v1");
  const env = { GITHUB_OUTPUT: undefined, GITHUB_STEP_SUMMARY: undefined };
  const args = [resolve("cli/orrery.js"), "ci", "run", "*.yaml", "--outputs", "job.env"];
  const { code, stderr } = await execute(process.execPath, args, { cwd: workspace, env });
  expect(code, stderr).toBe(3);
  expect(stderr).not.toContain("running kv.yaml");
  expect(await readFile(join(workspace, "results/junit.xml"), "utf8")).toContain('<failure message="error: wrong.yaml');
  expect(await readFile(join(workspace, "job.env"), "utf8")).toMatch(/^verdict=error\n/);
});

describe("the shell steps of the GitHub action", () => {
  test("contain no workflow expressions, so an input cannot inject code", () => {
    expect(action.runs.steps.filter(({ run }) => run?.includes("${{"))).toEqual([]);
  });

  test.each([
    ["an empty input", { files: " \n" }, "the list is empty"],
    ["a pattern on a later line that matches nothing", { files: "kv.yaml\n*.yml\n" }, "no file matches"],
    ["an option and shell syntax among the files", { files: "--help $(>touched)" }, "no file matches"],
    ["a base branch that cannot be fetched", { files: "kv.yaml", base: "gone" }, "fetch-depth: 0"],
    ["a target that does not exist", { files: "kv.yaml", target: "nowhere" }, 'no target "nowhere"'],
  ])("fail for %s", async (_, inputs, message) => {
    commitBase(workspace);
    const { code, log, outputs, summary } = await runAction(workspace, inputs);
    expect(code, log).toBe(3);
    expect(outputs.verdict).toBe("error");
    expect(summary).toContain(message);
    expect(await readFile(outputs.junit ?? "", "utf8")).toContain('failures="1"');
    expect(existsSync(join(workspace, "touched"))).toBe(false);
  });

  test("fail if the command exits without running anything", async () => {
    const { code, outputs } = await runAction(workspace, { files: "kv.yaml", args: "--help" });
    expect([code, outputs.verdict]).toEqual([3, "error"]);
  });
});
