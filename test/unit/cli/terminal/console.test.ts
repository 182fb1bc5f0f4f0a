import { expect, test } from "vitest";
import { describeTasks } from "../../../../cli/terminal/console.ts";
import type { ProgressStep } from "../../../../toolchain/progress.ts";

const packages = { done: 40, total: 900, unit: "packages", etaMs: 84_100, detail: "net/http" } as const;

test("describeTasks shows all details of a single task, but only names and remaining times for several tasks", () => {
  const one = new Map([["build pulumi", packages]]);
  expect(describeTasks(one)).toBe("build pulumi  40 packages of 900 packages, 1 min 25 s left  net/http");
  const several = new Map<string, ProgressStep | undefined>([
    ...one,
    ["start cluster local", undefined],
    ["download coredns", { done: 5 }],
  ]);
  expect(describeTasks(several)).toBe("build pulumi 1 min 25 s  ·  start cluster local  ·  download coredns");
});
