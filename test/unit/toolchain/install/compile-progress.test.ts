import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { compileTrackerFromList, createCompileTracker } from "../../../../toolchain/install/compile-progress.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

test("estimates the remaining compile time from the sizes of the packages, not from their number", () => {
  const costs = new Map([
    ...Array.from({ length: 9 }, (_, index): [string, number] => [`small${index}`, 1]),
    ["big", 91],
  ]);
  const tracker = createCompileTracker(costs, 0);
  for (let index = 0; index < 9; index++) tracker.startPackage(`small${index}`, index * 1000);
  // The first 9 % of the work took 9 seconds, so the last package takes 91 seconds.
  expect(tracker.startPackage("big", 9000)).toEqual({
    done: 9,
    total: 10,
    unit: "packages",
    etaMs: 91_000,
    detail: "big",
  });
});

test("ignores output lines that do not name a package to compile", async () => {
  const folder = await temporaryFolder();
  await mkdir(join(folder, "a"));
  await writeFile(join(folder, "a/a.go"), "package a\n");
  const tracker = await compileTrackerFromList(
    `go: downloading example.test/b v1.0.0\nexample.test/a\t0\t${join(folder, "a")}\ta.go\n\n`,
  );
  expect(tracker.size).toBe(1);
  expect(tracker.startPackage("example.test/b")).toBeUndefined();
  expect(tracker.startPackage("example.test/a")).toMatchObject({ done: 0, total: 1 });
});
