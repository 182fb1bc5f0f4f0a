import { mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { restoreCheckpoint } from "../../../../../engine/network/pulumi/checkpoint.ts";

test("an empty checkpoint left by a killed command is restored from its backup, or deleted if there is no backup", async () => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-checkpoint-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const stacks = join(folder, ".pulumi/stacks/orrery");
  await mkdir(stacks, { recursive: true });
  for (const [name, text] of Object.entries({
    "a.json": "",
    "a.json.bak": "old",
    "b.json": "",
    "c.json": "new",
    "c.json.bak": "old",
  }))
    await writeFile(join(stacks, name), text);
  for (const name of ["a", "b", "c", "d"]) await restoreCheckpoint(name, `file://${folder}`);
  const read = (name: string) => readFile(join(stacks, `${name}.json`), "utf8");
  expect([await read("a"), await read("c")]).toEqual(["old", "new"]);
  await expect(read("b")).rejects.toThrow("ENOENT");
});
