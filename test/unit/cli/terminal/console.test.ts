import { expect, onTestFinished, test, vi } from "vitest";
import { describeTasks, logDisplay } from "../../../../cli/terminal/console.ts";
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

test("a log gets the state of the load every five seconds, and no activities", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const display = logDisplay((line) => lines.push(line));
  for (let second = 0; second < 12; second += 1) {
    display.status({ type: "activity", text: "creating a Service" });
    display.status({ type: "load", run: "a", text: `${second} s` });
    vi.advanceTimersByTime(1_000);
  }
  expect(lines).toEqual(["0 s", "5 s", "10 s"]);
});

test("a log gets the table of slots every twenty seconds", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const display = logDisplay((line) => lines.push(line));
  for (let second = 0; second < 45; second += 1) {
    display.status({ type: "slots", text: `${second} s` });
    vi.advanceTimersByTime(1_000);
  }
  expect(lines).toEqual(["0 s", "20 s", "40 s"]);
});
