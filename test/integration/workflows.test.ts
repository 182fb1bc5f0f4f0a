import { mkdir, mkdtemp, readdir, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { OrreryHome } from "../../toolchain/home.ts";
import { resolveTools } from "../../toolchain/toolchain.ts";
import { action } from "../support/action.ts";
import { execute } from "../support/cli.ts";
import { git } from "../support/repository.ts";

async function actionlint(folder: string, signal: AbortSignal) {
  const files = (await readdir(folder)).map((name) => resolve(folder, name));
  expect(files.length).toBeGreaterThan(1);
  const tools = await resolveTools(OrreryHome.fromEnvironment(), ["actionlint"], { signal });
  const { code, stdout, stderr } = await execute(tools.path("actionlint"), files, { signal });
  return { code, output: stdout + stderr };
}

test("the repository's GitHub workflows pass actionlint", async ({ signal }) => {
  const { code, output } = await actionlint(".github/workflows", signal);
  expect(code, output).toBe(0);
});

test("the GitHub Action and the workflows of a new project pass actionlint", async ({ signal, onTestFinished }) => {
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
