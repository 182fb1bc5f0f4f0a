import { setTimeout as delay } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import { runTaskGroup } from "../../../toolchain/parallel.ts";
import { lineProgress, runTask } from "../../../toolchain/progress.ts";

test("runs tasks concurrently, respects their dependencies, and resolves after all tasks have finished", async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const events: string[] = [];
  const work = (name: string, ms: number, dependency?: Promise<unknown>) => async () => {
    await dependency;
    events.push(`${name} begins`);
    await new Promise((resolve) => setTimeout(resolve, ms));
    events.push(`${name} ends`);
    return name;
  };
  const group = runTaskGroup(undefined, async (start) => {
    const tools = start(work("tools", 5));
    start(work("program", 60));
    return await start(work("cluster", 5, tools));
  }).then((result) => ({ result, eventsAtEnd: [...events] }));
  await vi.runAllTimersAsync();
  const { result, eventsAtEnd } = await group;
  expect(result).toBe("cluster");
  expect(eventsAtEnd).toEqual([
    "tools begins",
    "program begins",
    "tools ends",
    "cluster begins",
    "cluster ends",
    "program ends",
  ]);
});

test("cancels the other tasks if one fails, waits for them to finish, and throws the original error", async () => {
  let ended = false;
  const failed = runTaskGroup(undefined, async (start) => {
    const failing = start(async () => {
      throw new Error("no compiler");
    });
    start(async (signal) => {
      await delay(60_000, undefined, { signal }).catch(() => undefined);
      await delay(5);
      ended = true;
      signal.throwIfAborted();
    });
    await start(async () => await failing);
  });
  await expect(failed).rejects.toThrow("no compiler");
  expect(ended).toBe(true);
});

test("cancels all tasks when the caller's signal aborts", async () => {
  const interrupted = new AbortController();
  const group = runTaskGroup(interrupted.signal, async (start) => {
    await start((signal) => delay(60_000, undefined, { signal }));
  });
  interrupted.abort(new Error("stopped by the test"));
  await expect(group).rejects.toThrow("stopped by the test");
});

test("a task that is canceled does not report the failure of another task as its own", async () => {
  const lines: string[] = [];
  const progress = lineProgress((line) => lines.push(line));
  const failed = runTaskGroup(undefined, async (start) => {
    const compile = (signal: AbortSignal) => delay(60_000, undefined, { signal }).catch(() => signal.throwIfAborted());
    start((signal) => runTask(progress, "compile", () => compile(signal)));
    start(() => runTask(progress, "build", () => Promise.reject(new Error("no base image"))));
  });
  await expect(failed).rejects.toThrow("no base image");
  expect(lines.slice(2)).toEqual([
    "build: failed: no base image",
    "compile: failed: canceled because another step failed",
  ]);
});
