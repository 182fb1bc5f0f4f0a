import { mkdir, mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findRun } from "../../../../analysis/results/run-folders.ts";

let results: string;
beforeAll(async () => {
  results = await mkdtemp(join(tmpdir(), "orrery-results-"));
  for (const run of ["1", "2", "3.incomplete"]) {
    await mkdir(join(results, "kv", run), { recursive: true });
  }
});
afterAll(() => rm(results, { recursive: true, force: true }));

test.each([
  ["kv", "2"],
  ["kv/", "2"], // Shell completion adds the trailing slash.
  ["kv/1", "1"],
  ["kv/1/", "1"],
  ["results/kv/1", "1"],
])("findRun resolves %s to run %s", async (argument, run) => {
  expect(await findRun(results, argument)).toBe(join(results, "kv", run));
});

test("findRun rejects a run whose results were not completely collected", async () => {
  await expect(findRun(results, "kv/3.incomplete")).rejects.toThrow(/no such run/);
});
