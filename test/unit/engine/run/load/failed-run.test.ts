import { expect, test } from "vitest";
import { stopFailedRun } from "../../../../../engine/run/load/failed-run.ts";
import type { RunStatus } from "../../../../../schema/run/conductor-api.ts";

const failed = new Error('Job "run-r" failed');

/** Stops a failed run and returns the result and the warnings. `delivered[i]` is true if worker i has finished. */
async function stop(delivered: readonly boolean[], { problem, isInterrupted = false }: Case = {}) {
  const events: string[] = [];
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
      events.push("stopped");
      state = "complete";
    },
  };
  const command = isInterrupted ? AbortSignal.abort() : new AbortController().signal;
  const request = {
    run: "r",
    signals: { command },
    reporter: { warn: (text: string) => void events.push(text) },
  };
  const result = await stopFailedRun(failed, request, conductor).catch((error: unknown) => error);
  expect(events[0]).toBe("stopped");
  return { result, warnings: events.slice(1) };
}

interface Case {
  readonly problem?: string;
  readonly isInterrupted?: boolean;
}

test("stops a run that lost a worker and returns the partial results of the other workers", async () => {
  const { result, warnings } = await stop([true, false]);
  expect(result).toMatchObject({ state: "complete" });
  expect(warnings).toEqual([expect.stringMatching(/partial results of its drivers: Job "run-r" failed/)]);
});

test("stops the run and rethrows the error if no worker delivered results or the user interrupted the command", async () => {
  expect(await stop([false, false])).toEqual({ result: failed, warnings: [] });
  expect(await stop([true, false], { isInterrupted: true })).toEqual({ result: failed, warnings: [] });
});

test("if the conductor reports why the run failed, the error message includes that reason", async () => {
  const { result } = await stop([true, false], { problem: "the volume is full" });
  expect(result).toMatchObject({ message: "run r: the volume is full", cause: failed });
});
