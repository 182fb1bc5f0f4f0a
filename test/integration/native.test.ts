import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, type TestContext, test } from "vitest";
import { stringify } from "yaml";
import { OrreryHome } from "../../toolchain/home.ts";
import { compilerFlags } from "../../toolchain/install/go-build.ts";
import { tools } from "../../toolchain/versions.ts";
import { action } from "../support/action.ts";
import { execute } from "../support/cli.ts";
import { describeExtended } from "../support/extended.ts";
import { goEnvironment } from "../support/go.ts";
import { git } from "../support/repository.ts";

/** These tests run the Rust and Go test suites with their native runners. Build output goes to the tool cache. */
const home = OrreryHome.fromEnvironment();

/** With empty caches, compiling takes minutes. */
const timeout = 1_800_000;

/** A compiled test program that hangs is ended with its child processes, so that it cannot use up the time of CI. */
const limitedRunner =
  'target."cfg(target_os = \\"linux\\")".runner = ["timeout", "--verbose", "--kill-after=10", "300"]';

const cargoTest =
  (node: string) =>
  async ({ signal }: TestContext) => {
    const target = process.env.CARGO_TARGET_DIR ?? join(home.cache, "cargo", node);
    const { code, stdout, stderr } = await execute("cargo", ["test", "--locked", "--config", limitedRunner], {
      cwd: join("nodes", node),
      env: { CARGO_TARGET_DIR: target },
      signal,
    });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout).toMatch(/test result: ok\. [1-9]/);
  };

const goTest =
  (cwd: string, packages: readonly string[], flags = compilerFlags({})) =>
  async ({ signal }: TestContext) => {
    const args = ["test", "-count=1", ...flags, ...packages];
    const { code, stdout, stderr } = await execute("go", args, { cwd, env: goEnvironment, signal });
    expect(code, stdout + stderr).toBe(0);
    expect(stdout.match(/^ok\s/gm)).toHaveLength(packages.length);
  };

// These tests run concurrently and race for ports, like those of the suite `process`.
test("nodes/fault-agent passes cargo test", { timeout, retry: process.env.CI ? 1 : 0 }, cargoTest("fault-agent"));
test("nodes/mesh passes cargo test", { timeout }, cargoTest("mesh"));
test("the Quorum node agent passes go test", { timeout }, goTest("nodes/quorum", ["./agent"]));

// With empty caches on a slow machine, these three tests would push CI past its 90-minute limit.
describeExtended("programs with long compile times", () => {
  const clusterPrograms = ["./cmd/network-policy", "./cmd/volume-provisioner"];
  const clusterFlags = tools.kubernetes.build.flatMap(compilerFlags);
  test("nodes/kv passes cargo test", { timeout }, cargoTest("kv"));
  test(
    "the local cluster's network policy controller and volume provisioner pass go test",
    { timeout },
    goTest("toolchain", clusterPrograms, clusterFlags),
  );
  test("nodes/dht passes go test", { timeout }, goTest("nodes/dht", ["."]));
});

async function actionlint(folder: string, signal: AbortSignal) {
  const files = (await readdir(folder)).map((name) => resolve(folder, name));
  expect(files.length).toBeGreaterThan(1);
  const options = { cwd: "test/tools", env: goEnvironment, signal };
  const { code, stdout, stderr } = await execute("go", ["tool", "actionlint", ...files], options);
  return { code, output: stdout + stderr };
}

test("the repository's GitHub workflows pass actionlint", { timeout }, async ({ signal }) => {
  const { code, output } = await actionlint(".github/workflows", signal);
  expect(code, output).toBe(0);
});

test("the GitHub Action and the workflows of a new project pass actionlint", { timeout }, async ({
  signal,
  onTestFinished,
}) => {
  const project = await mkdtemp(join(tmpdir(), "orrery-workflows-"));
  onTestFinished(() => rm(project, { recursive: true }));
  git(project, "init", "--quiet");
  await execute(process.execPath, [resolve("cli/orrery.js"), "new", "cometbft", "--workflow"], { cwd: project });
  await mkdir(join(project, "node_modules"));
  await symlink(resolve("."), join(project, "node_modules/orrery"));
  const folder = join(project, ".github/workflows");

  // actionlint does not check the steps of an action, so they are wrapped in a reusable workflow.
  const inputs = Object.fromEntries(Object.keys(action.inputs).map((name) => [name, { type: "string" }]));
  const outputs = Object.fromEntries(Object.entries(action.outputs).map(([name, { value }]) => [name, value]));
  const job = { "runs-on": "ubuntu-latest", outputs, steps: action.runs.steps };
  await writeFile(join(folder, "steps.yml"), stringify({ on: { workflow_call: { inputs } }, jobs: { job } }));
  const { code, output } = await actionlint(folder, signal);
  expect(code, output).toBe(0);

  const misspelled = { "runs-on": "ubuntu-latest", steps: [{ uses: "./node_modules/orrery", with: { file: "a" } }] };
  await writeFile(join(folder, "misspelled.yml"), stringify({ on: "push", jobs: { misspelled } }));
  expect((await actionlint(folder, signal)).output).toContain('input "file" is not defined in action "Orrery"');
});
