import type { WorkerResult } from "../../../../../schema/results/run-files.ts";
import type { RunOptions } from "../../../../support/results/results.ts";
import {
  type Cases,
  changeOperations,
  health,
  withUpperBound,
  withWritesUpperBound,
} from "../../../../support/results/run-edits.ts";

const idleWith = (p99: number) => ({
  windowMs: 1_000,
  eventLoopDelayMs: { p50: 1, p99, max: 2 * p99 },
  roundTripMs: null,
});
const withoutIdle = (worker: WorkerResult): WorkerResult => {
  const { idle: _, ...rest } = worker.health;
  return { ...worker, health: rest };
};
/** A run whose latencies are ten times higher in the first 2 s of the measure phase, long before the fault. */
const slowStart: RunOptions = {
  measureMs: 12_000,
  killAtMs: 11_000,
  serviceMs: (random, _, dueMs) => (dueMs < 4_000 ? 50 : 5) * (0.8 + 0.4 * random()),
};

export const noiseCases: Cases = {
  "noise-floor": {
    fails: [
      [
        "a missed latency bound is below the event loop delay of the idle machine",
        {
          editWorker: health({ idle: idleWith(30) }),
          serviceMs: () => 40,
          ...withUpperBound("get.latency.p90", "25ms"),
        },
      ],
      [
        "a missed bound on one member's write latency is below the event loop delay of the idle machine",
        {
          ...withWritesUpperBound("writes.1.latency.p50", "25ms"),
          editWorker: health({ idle: idleWith(30) }),
          serviceMs: () => 40,
        },
      ],
    ],
    warns: [
      ["a latency is within sampling error of its bound", withUpperBound("get.latency.p50", "2.45ms")],
      [
        "the latency of all writes is within sampling error of its bound",
        withWritesUpperBound("writes.latency.p50", "4.6ms"),
      ],
      ["the machine was busy before the load started", { editWorker: health({ idle: idleWith(30) }) }],
    ],
    passes: [
      ["a latency is far below its bound", withUpperBound("get.latency.p50", "20ms")],
      [
        "a latency bound is met despite the event loop delay of the idle machine",
        { editWorker: health({ idle: idleWith(15) }), ...withUpperBound("get.latency.p50", "10ms") },
      ],
      [
        "a latency bound is missed by far more than the event loop delay of the idle machine",
        {
          editWorker: health({ idle: idleWith(15) }),
          serviceMs: () => 400,
          ...withUpperBound("get.latency.p50", "10ms"),
        },
      ],
      ["the idle machine was not measured", { editWorker: withoutIdle }],
    ],
  },
  "warm-up": {
    fails: [
      [
        "an objective is missed because latency had not stabilized when the measure phase started",
        { ...slowStart, ...withUpperBound("get.latency.p95", "20ms") },
      ],
      [
        "an objective on all writes is missed because latency had not stabilized when the measure phase started",
        { ...slowStart, ...withWritesUpperBound("writes.latency.p95", "20ms") },
      ],
    ],
    warns: [
      ["latency had not stabilized when the measure phase started, but no objective is affected", slowStart],
      ["the run has no warm-up phase", { warmupMs: 0 }],
      [
        "every operation failed during the warm-up",
        { editOperations: changeOperations((one) => one.phase === "warmup", { outcome: "timeout" }) },
      ],
    ],
    passes: [
      ["latency was high only during the warm-up", { serviceMs: (_, __, dueMs) => (dueMs < 1_900 ? 60 : 3) }],
      [
        "some operations failed during the warm-up",
        { editOperations: changeOperations((one) => one.intendedMs < 1_000, { outcome: "timeout" }) },
      ],
    ],
  },
};
