import { expect, onTestFinished, test, vi } from "vitest";
import { lineProgress } from "../../../toolchain/progress.ts";

test.each([
  [{ done: 6, detail: "Starting control-plane" }, "cluster: Starting control-plane"],
  [{ done: 6, unit: "packages", detail: "net/http" }, "cluster: 6 packages"],
  [{ done: 6, total: 9, detail: "member-0" }, "cluster: 6 of 9"],
] as const)("a log shows the step %j as %s", (step, expected) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const lines: string[] = [];
  const progress = lineProgress((line) => lines.push(line));
  progress.start("cluster");
  vi.advanceTimersByTime(10_000);
  progress.update("cluster", step);
  expect(lines).toEqual(["cluster: started", expected]);
});
