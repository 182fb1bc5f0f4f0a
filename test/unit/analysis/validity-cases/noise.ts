import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { type Cases, changed, health, judged, judgedWrites } from "./changes.ts";

const idleWith = (p99: number) => ({
  windowMs: 1_000,
  eventLoopDelayMs: { p50: 1, p99, max: 2 * p99 },
  roundTripMs: null,
});
const withoutIdle = (worker: WorkerResult): WorkerResult => {
  const { idle: _, ...rest } = worker.health;
  return { ...worker, health: rest };
};
/** The first two seconds of the measure phase are ten times as slow; the fault comes late enough to see it. */
const unsettled: RunOptions = {
  measureMs: 12_000,
  killAtMs: 11_000,
  serviceMs: (random, _, dueMs) => (dueMs < 4_000 ? 50 : 5) * (0.8 + 0.4 * random()),
};

export const noiseCases: Cases = {
  "noise-floor": {
    fails: [
      [
        "the bound is finer than the idle machine's own delay",
        { editWorker: health({ idle: idleWith(30) }), serviceMs: () => 40, ...judged("get.latency.p90", "25ms") },
      ],
      [
        "the same of the writes of one member",
        {
          ...judgedWrites("writes.1.latency.p50", "25ms"),
          editWorker: health({ idle: idleWith(30) }),
          serviceMs: () => 40,
        },
      ],
    ],
    warns: [
      ["the value is within chance of its bound", judged("get.latency.p50", "2.45ms")],
      ["the same of all writes together", judgedWrites("writes.latency.p50", "4.6ms")],
      ["the machine was busy before the load", { editWorker: health({ idle: idleWith(30) }) }],
    ],
    passes: [
      ["the bound is far off", judged("get.latency.p50", "20ms")],
      [
        "a bound is met in spite of the machine's delay",
        { editWorker: health({ idle: idleWith(15) }), ...judged("get.latency.p50", "10ms") },
      ],
      [
        "a bound is missed by far more than the machine's delay",
        { editWorker: health({ idle: idleWith(15) }), serviceMs: () => 400, ...judged("get.latency.p50", "10ms") },
      ],
      ["nothing is known of the idle machine", { editWorker: withoutIdle }],
    ],
  },
  "warm-up": {
    fails: [
      ["an unsettled beginning decides an objective", { ...unsettled, ...judged("get.latency.p95", "20ms") }],
      ["the same of all writes together", { ...unsettled, ...judgedWrites("writes.latency.p95", "20ms") }],
    ],
    warns: [
      ["an unsettled beginning decides nothing", unsettled],
      ["there is none", { warmupMs: 0 }],
      ["everything failed in it", { editOperations: changed((one) => one.phase === "warmup", { outcome: "timeout" }) }],
    ],
    passes: [
      ["it was slow, the measure phase no more", { serviceMs: (_, __, dueMs) => (dueMs < 1_900 ? 60 : 3) }],
      ["some of it failed", { editOperations: changed((one) => one.intendedMs < 1_000, { outcome: "timeout" }) }],
    ],
  },
};
