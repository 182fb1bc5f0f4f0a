import { copyFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { projectCommit } from "../../../../../engine/run/journal/project-commit.ts";
import { markUncollected } from "../../../../../engine/run/journal/uncollected.ts";
import { loadExperiment } from "../../../../../schema/load.ts";
import { run } from "../../../../../toolchain/exec.ts";
import { commitBase, git } from "../../../../support/repository.ts";
import { temporaryFolder } from "../../../../support/toolchain.ts";

test("a run records the commit of its experiment's repository, and changes other than its own results", async () => {
  const folder = await temporaryFolder();
  await copyFile("examples/kv.yaml", join(folder, "kv.yaml"));
  const loaded = await loadExperiment(join(folder, "kv.yaml"));
  const record = async (id: string) => {
    const started = { results: join(folder, "results"), loaded, run: id };
    await markUncollected(started.results, loaded, id);
    return await projectCommit(started, { warn: expect.unreachable });
  };
  expect(await record("no-repository")).toBeUndefined();
  git(folder, "init");
  expect(await record("no-commit")).toBeUndefined();
  commitBase(folder);
  const id = (await run("git", ["rev-parse", "HEAD"], { cwd: folder })).trim();
  expect(await record("clean")).toEqual({ id, hasChanges: false });
  await writeFile(join(folder, "results.go"), "package main");
  expect(await record("changed")).toEqual({ id, hasChanges: true });
});
