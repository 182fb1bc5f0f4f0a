import { execFileSync } from "node:child_process";
import { cp, mkdir, mkdtemp, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { changesSince } from "../../../ci/changes.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import { execute } from "../../support/cli.ts";
import { commitBase, git as gitIn, previewBranch } from "../../support/repository.ts";

/** The experiment that each test commits to the main branch of a temporary repository and then edits on a branch. */
const example = "examples/kv.yaml";
let project: string;

const git = (...args: string[]) => gitIn(project, ...args);

async function edit(replace: (text: string) => string, file = example): Promise<void> {
  const path = join(project, file);
  await writeFile(path, replace(await readFile(path, "utf8")));
}

const preview = (experiments = [example], targets = ["local"]) => previewBranch(project, experiments, targets);

beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), "orrery-preview-"));
  await mkdir(join(project, "examples"));
  await cp(example, join(project, example));
  commitBase(project);
});
afterEach(() => rm(project, { recursive: true, force: true }));

test("a change to an experiment appears as a change to its stack and its resource totals", async () => {
  await edit((text) => text.replace("storage: 1Gi", "storage: 2Gi"));
  git("commit", "--quiet", "--all", "--message", "bigger");
  const { stacks, unchanged } = await preview();
  expect(unchanged).toEqual([]);
  expect(stacks).toMatchObject([{ stack: "kv-local", source: "graphs" }]);
  const updated = stacks[0]?.changes.filter(({ kind }) => kind === "update") ?? [];
  expect(updated.some(({ type }) => type === "kubernetes:apps/v1:StatefulSet")).toBe(true);
  expect((stacks[0]?.after?.storage ?? 0) - (stacks[0]?.before?.storage ?? 0)).toBe(3 * 2 ** 30);
});

test("the preview for another target uses that target's storage class and estimates its cost", async () => {
  await edit((text) => text.replace("storage: 1Gi", "storage: 100Gi"));
  git("commit", "--quiet", "--all", "--message", "bigger");
  const { stacks } = await preview([example], ["local", "eks"]);
  expect(stacks.map(({ stack, target }) => [stack, target])).toEqual([
    ["kv-local", "local"],
    ["kv-eks", "eks"],
  ]);
  const [local, eks] = stacks;
  expect(eks?.changes.map(({ kind, type }) => `${kind} ${type}`)).toEqual(
    local?.changes.map(({ kind, type }) => `${kind} ${type}`),
  );
  expect(eks?.changes.find(({ type }) => type.endsWith(":StatefulSet"))?.diff).toMatch(/^ +storageClassName: gp3$/m);
  expect(local?.costPerHour).toBeUndefined();
  const { before, after } = eks?.costPerHour ?? {};
  expect((after ?? 0) - (before ?? 0)).toBeCloseTo((3 * 99 * 0.08) / 730, 6); // Three volumes, priced by eks/cost.ts.
});

test("a change to the workload changes no stack, because the objects of a run are not part of it", async () => {
  await edit((text) => text.replace(/measure: \d+s/, "measure: 90s"));
  git("commit", "--quiet", "--all", "--message", "longer");
  expect(await preview()).toMatchObject({ stacks: [], unchanged: ["kv-local"] });
});

test("an unchanged experiment is listed as unchanged on every target", async () => {
  const targets = ["local", "eks"];
  expect(await preview([example], targets)).toMatchObject({ stacks: [], unchanged: ["kv-local", "kv-eks"] });
});

test("an experiment is listed as unchanged if only a comment was added", async () => {
  await edit((text) => `# a remark\n${text}`);
  git("commit", "--quiet", "--all", "--message", "remark");
  expect(await preview()).toMatchObject({ stacks: [], unchanged: ["kv-local"] });
});

test("an invalid experiment is reported as an error of its stack, with the file and line", async () => {
  await edit((text) => text.replace("replicas: 3", "replicas: none"));
  git("commit", "--quiet", "--all", "--message", "mistake");
  const { stacks } = await preview();
  expect(stacks[0]?.error).toMatch(/kv\.yaml:\d+ network\.replicas/);
});

test("a new experiment creates all of its resources, and a removed experiment deletes all of its resources", async () => {
  await cp(join(project, example), join(project, "examples/second.yaml"));
  await rm(join(project, example));
  git("add", "--all");
  git("commit", "--quiet", "--message", "instead");
  const { stacks } = await preview([example, "examples/second.yaml"]);
  expect(stacks.map(({ changes }) => new Set(changes.map(({ kind }) => kind)))).toEqual([
    new Set(["create"]),
    new Set(["delete"]),
  ]);
  expect(stacks[1]?.after).toBeNull();
});

test("a change to Orrery's code appears in the preview, because the base commit is rendered with its own code", async () => {
  await rm(project, { recursive: true });
  const files = execFileSync("git", ["ls-files", "-z"], { encoding: "utf8" }).split("\0").filter(Boolean);
  for (const file of files.filter((name) => !/^(test|nodes|docs)\//.test(name))) {
    await mkdir(dirname(join(project, file)), { recursive: true });
    await cp(file, join(project, file));
  }
  commitBase(project);
  await symlink(resolve("node_modules"), join(project, "node_modules"));
  await edit((text) => text.replace('    name: "kv",', '    name: "store",'), "components/kv/kv.ts");
  git("commit", "--quiet", "--all", "--message", "another name");
  const request = JSON.stringify({ experiments: [example], targets: ["local"], cluster: false });
  const program = `import { changesSince } from "./ci/changes.ts";
    import { stackChanges } from "./ci/stack-changes.ts";
    import { registerBuiltInCheckers } from "./checkers/index.ts";
    registerBuiltInCheckers();
    const [{ before, after }] = await stackChanges(process.cwd(), await changesSince(process.cwd(), "main"), ${request});
    console.log(JSON.stringify([before, after].map((graph) => JSON.stringify(graph).includes('"name":"store"'))));`;
  const { stdout, stderr } = await execute(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: project,
  });
  expect(JSON.parse(stdout || JSON.stringify(stderr))).toEqual([false, true]);
});

test("a base branch that does not exist causes an EnvironmentError", async () => {
  await expect(changesSince(project, "origin/nowhere")).rejects.toThrow(EnvironmentError);
});
