import { expect, test } from "vitest";
import type { RunSpec } from "../../../../../schema/run/spec.ts";
import { SecondStartBarrier } from "../../../../../workloads/conductor/upgrades/second-start-barrier.ts";
import { sleepUntil } from "../../../../../workloads/core/clock.ts";
import { awaitSecondStart } from "../../../../../workloads/core/second-start.ts";
import { VirtualClock } from "../../../../support/virtual-clock.ts";

/** Returns the seconds at which a restart of 9.9 s starts and at which the workers continue, in a run with two workers. */
async function timesOf(arrivals: number[], faultsEnd: number, faults: object[] = [{ kind: "upgrade", program: {} }]) {
  const clock = new VirtualClock();
  const over = new AbortController();
  const restarts: number[] = [];
  const restart = async () => {
    restarts.push(Math.round(clock.nowUs() / 1e6));
    await sleepUntil(clock, clock.nowUs() + 9.9e6);
  };
  const barrier = new SecondStartBarrier({
    workers: 2,
    faultsDone: sleepUntil(clock, faultsEnd * 1e6),
    over: over.signal,
    restart,
  });
  const continued = Promise.all(
    arrivals.map(async (seconds, worker) => {
      await sleepUntil(clock, seconds * 1e6);
      const conductor = { reachSecondStart: async () => barrier.arrive([worker]) };
      await awaitSecondStart({ faults, afterLoadMs: 60_000 } as RunSpec, conductor, clock, over.signal);
      return Math.round(clock.nowUs() / 1e6);
    }),
  );
  await clock.runUntil(continued);
  over.abort();
  return { restarts, continued: await continued };
}

test("the restart waits for all workers and faults, and the workers wait for the restart", async () => {
  expect(await timesOf([1, 7], 2)).toEqual({ restarts: [7], continued: [17, 17] });
  expect(await timesOf([1, 7], 9)).toEqual({ restarts: [9], continued: [19, 19] });
});

test("a worker continues at its time limit if another one never arrives", async () => {
  expect(await timesOf([1], 2)).toEqual({ restarts: [], continued: [61] });
});

test("workers do not wait in a run without an upgrade", async () => {
  expect(await timesOf([1, 7], 2, [])).toEqual({ restarts: [], continued: [1, 7] });
});
