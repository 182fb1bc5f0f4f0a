import { expect, test } from "vitest";
import { stopFailedRun } from "../../../../cli/stages/load/failed-run.ts";
import type { RunStatus } from "../../../../schema/run/spec.ts";

const failed = new Error('Job "run-r" failed');

/** Stops a run with these workers, and tells what was done. */
async function stop(delivered: readonly boolean[], { problem, isInterrupted = false }: Case = {}) {
  const done: string[] = [];
  let state: RunStatus["state"] = "running";
  const worker = { joinedAtMs: 1, lastSeenAtMs: 1, progress: null };
  const workers = delivered.map((isDone, index) => ({ ...worker, index, doneAtMs: isDone ? 2 : null }));
  const conductor = {
    status: async () => ({
      run: "r",
      state,
      startAtMs: 1,
      nowMs: 3,
      workers,
      faults: [],
      ...(state === "complete" ? { problem: "it was broken off" } : problem === undefined ? {} : { problem }),
    }),
    stop: async () => {
      done.push("stopped");
      state = "complete";
    },
  };
  const stack = { configure: async (values: object) => void done.push(JSON.stringify(Object.keys(values))) };
  const command = isInterrupted ? AbortSignal.abort() : new AbortController().signal;
  const request = { run: "r", stack, signals: { command }, console: { warn: (text: string) => void done.push(text) } };
  const result = await stopFailedRun(failed, request, conductor).catch((error: unknown) => error);
  expect(done.slice(0, 2)).toEqual(["stopped", '["run"]']);
  return { result, told: done.slice(2) };
}

interface Case {
  readonly problem?: string;
  readonly isInterrupted?: boolean;
}

test("a run that lost a driver is stopped, and what the others delivered can be judged", async () => {
  const { result, told } = await stop([true, false]);
  expect(result).toMatchObject({ state: "complete" });
  expect(told).toEqual([expect.stringMatching(/partial results of its drivers: Job "run-r" failed/)]);
});

test("a run is stopped, and nothing is judged, where nobody delivered or the user interrupted it", async () => {
  expect(await stop([false, false])).toEqual({ result: failed, told: [] });
  expect(await stop([true, false], { isInterrupted: true })).toEqual({ result: failed, told: [] });
});

test("what the conductor knows of the cause is told", async () => {
  const { result } = await stop([true, false], { problem: "the volume is full" });
  expect(result).toMatchObject({ message: "run r: the volume is full", cause: failed });
});
