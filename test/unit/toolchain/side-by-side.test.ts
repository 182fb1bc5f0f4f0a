import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { runTaskGroup } from "../../../toolchain/parallel.ts";
import { lineProgress, runTask } from "../../../toolchain/progress.ts";

test("each piece of a plan waits for those that it needs, and all have ended when the plan has", async () => {
  const seen: string[] = [];
  const work = (name: string, ms: number, needs?: Promise<unknown>) => async () => {
    await needs;
    seen.push(`${name} begins`);
    await delay(ms);
    seen.push(`${name} ends`);
    return name;
  };
  const result = await runTaskGroup(undefined, async (start) => {
    const tools = start(work("tools", 5));
    start(work("program", 60));
    return await start(work("cluster", 5, tools));
  });
  expect(result).toBe("cluster");
  expect(seen).toEqual([
    "tools begins",
    "program begins",
    "tools ends",
    "cluster begins",
    "cluster ends",
    "program ends",
  ]);
});

test("a failure ends the others, whose end is waited for, and is the error", async () => {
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

test("whoever ends the plan ends its pieces", async () => {
  const interrupted = new AbortController();
  const ended = runTaskGroup(interrupted.signal, async (start) => {
    await start((signal) => delay(60_000, undefined, { signal }));
  });
  interrupted.abort(new Error("enough"));
  await expect(ended).rejects.toThrow("enough");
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
