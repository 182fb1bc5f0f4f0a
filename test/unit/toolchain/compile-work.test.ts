import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { compileTrackerFromList, createCompileTracker } from "../../../toolchain/install/compile-progress.ts";
import { temporaryFolder } from "./support.ts";

test("small packages at the beginning do not promise an early end", () => {
  const costs = new Map([
    ...Array.from({ length: 9 }, (_, index): [string, number] => [`small${index}`, 1]),
    ["big", 91],
  ]);
  const work = createCompileTracker(costs, 0);
  for (let index = 0; index < 9; index++) work.startPackage(`small${index}`, index * 1000);
  // Nine seconds for 9 % of the work: the last package takes 91.
  expect(work.startPackage("big", 9000)).toEqual({
    done: 9,
    total: 10,
    unit: "packages",
    etaMs: 91_000,
    detail: "big",
  });
});

test("lines that name no package to compile are no step", async () => {
  const folder = await temporaryFolder();
  await mkdir(join(folder, "a"));
  await writeFile(join(folder, "a/a.go"), "package a\n");
  const work = await compileTrackerFromList(
    `go: downloading example.test/b v1.0.0\nexample.test/a\t0\t${join(folder, "a")}\ta.go\n\n`,
  );
  expect(work.size).toBe(1);
  expect(work.startPackage("example.test/b")).toBeUndefined();
  expect(work.startPackage("example.test/a")).toMatchObject({ done: 0, total: 1 });
});
