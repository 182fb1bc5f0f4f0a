import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { execute } from "../../support/cli.ts";

let cwd: string;
beforeEach(async () => {
  cwd = await mkdtemp(join(tmpdir(), "orrery-new-"));
});
afterEach(() => rm(cwd, { recursive: true, force: true }));

const orreryNew = (...args: string[]) =>
  execute(process.execPath, [resolve("cli/orrery.js"), "new", ...args, "--json"], { cwd });

test("a first experiment comes with what a project needs, and files that are there stay", async () => {
  await writeFile(join(cwd, ".gitignore"), "results/\nsecrets");
  const first = await orreryNew();
  expect(JSON.parse(first.stdout), first.stderr).toEqual(["kv.yaml", "package.json", ".gitignore"]);
  expect(await readFile(join(cwd, ".gitignore"), "utf8")).toMatch(/^results\/\nsecrets\nnode_modules\/\n/);
  const manifest = await readFile(join(cwd, "package.json"), "utf8");
  const second = await orreryNew("mesh");
  expect(JSON.parse(second.stdout), second.stderr).toEqual(["mesh.yaml"]);
  expect(await readFile(join(cwd, "package.json"), "utf8")).toBe(manifest);
});

test("nothing is written where one of the files is there", async () => {
  await orreryNew("--workflow");
  const before = await readdir(cwd);
  const { code, stderr } = await orreryNew("quorum", "--workflow");
  expect(code).toBe(3);
  expect(stderr).toContain("preview.yml: already exists and will not be overwritten.");
  expect(await readdir(cwd)).toEqual(before);
});
