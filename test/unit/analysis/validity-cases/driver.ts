import { validityThresholds } from "../../../../analysis/checks/thresholds.ts";
import type { Measurement } from "../../../../schema/results/run-files.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { asSystem } from "../run.ts";
import {
  type Cases,
  closed,
  counters,
  firstWorker,
  health,
  judged,
  judgedWrites,
  late,
  longOutage,
  supply,
} from "./changes.ts";

/** A run of a system that compares its driver with a raw sender, and what the first worker found. */
const reference = (reference_ratio: Measurement): RunOptions => ({
  editExperiment: asSystem("quorum", "transfer", { reference: {} }),
  editWorker: firstWorker((worker) => ({ ...worker, own: { reference_ratio } })),
});
/** Eight in a hundred operations are sent 40 ms late. */
const lateTail = (random: () => number): number => (random() < 0.08 ? 40 : 0.5);
const tail = (max: string): RunOptions => ({ latenessMs: lateTail, ...judged("get.latency.p95", max) });
const missedBySlowNetwork: RunOptions = { serviceMs: () => 50, ...judged("get.latency.p90", "20ms") };

export const driverCases: Cases = {
  "driver-saturated": {
    fails: [
      [
        "one operation was dropped",
        { editWorker: firstWorker(counters((get) => ({ offered: get.offered + 1, dropped: 1 }))) },
      ],
      ["a tenth was never due", { editOperations: (operations) => operations.filter((_, index) => index % 10 !== 0) }],
      [
        "more was due than planned",
        { editSpec: (spec) => ({ ...spec, arrival: { kind: "open", ratePerSecond: 90, process: "uniform" } }) },
      ],
      ["operations were sent 40 ms late", { latenessMs: (random) => random() * 40 }],
      [
        "one worker of two sent late",
        { editOperations: (operations) => operations.map((one) => (one.worker === 1 ? late(one, 60) : one)) },
      ],
      ["a latency objective is missed where the driver made the tail", tail("20ms")],
      [
        "the same of all writes together",
        { ...judgedWrites("writes.latency.p95", "20ms"), latenessMs: lateTail, killAtMs: null },
      ],
      [
        "the same, closed: answers were noticed late",
        {
          ...missedBySlowNetwork,
          editSpec: closed,
          editWorker: health({ eventLoopDelayMs: { p50: 4, p99: 60, max: 90 } }),
        },
      ],
      [
        "closed arrival noticed half of the answers late",
        {
          editSpec: closed,
          editWorker: health({ eventLoopDelayMs: { p50: 30, p99: 60, max: 90 } }),
          serviceMs: () => 40,
        },
      ],
    ],
    warns: [
      ["a latency objective is met although the driver made the tail", tail("100ms")],
      ["the driver made the tail, and nobody judges it", { latenessMs: lateTail }],
    ],
    passes: [
      ["operations were late by a timer's step", { latenessMs: (random) => random() * 3 }],
      [
        "fast networks are not measured against lateness",
        { latenessMs: (random) => random() * 2, serviceMs: () => 0.3 },
      ],
      [
        "poisson arrival varies by chance",
        { editSpec: (spec) => ({ ...spec, arrival: { kind: "open", ratePerSecond: 107, process: "poisson" } }) },
      ],
      ["a stall of the network holds nothing back", { outage: { fromMs: 4_002, forMs: 1_500, manner: "held" } }],
      [
        "closed arrival has no plan to fall short of",
        { editSpec: closed, editOperations: (operations) => operations.filter((_, index) => index % 3 > 0) },
      ],
    ],
  },
  "driver-busy": {
    warns: [
      ["the event loop was delayed by", { editWorker: health({ eventLoopDelayMs: { p50: 2, p99: 25, max: 80 } }) }],
      [
        "it used up its CPU limit",
        { editWorker: health({ cpu: { usedSeconds: 9.5, throttledSeconds: 0, limitCores: 1 } }) },
      ],
      [
        "it came near the operations it may have in flight",
        { editWorker: health({ maxInFlight: 90, inFlightLimit: 100 }) },
      ],
      ["it was throttled", { editWorker: health({ cpu: { usedSeconds: 9, throttledSeconds: 0.6, limitCores: 1 } }) }],
    ],
    passes: [
      ["the event loop stalled once", { editWorker: health({ eventLoopDelayMs: { p50: 2, p99: 19, max: 300 } }) }],
      [
        "users of a closed arrival are all in flight",
        { editSpec: closed, editWorker: health({ maxInFlight: 4, inFlightLimit: 4 }) },
      ],
      ["CPU use cannot be read", { editWorker: health({ cpu: null }) }],
    ],
  },
  "machine-starved": {
    fails: [
      [
        "the node had no CPU left",
        { ...longOutage, editWorker: supply({ nodeBusy: validityThresholds.maxNodeBusy + 0.01 }) },
      ],
      [
        "the hypervisor kept it",
        { ...longOutage, editWorker: supply({ nodeStolen: validityThresholds.maxNodeStolen + 0.01 }) },
      ],
      [
        "drivers waited for a CPU",
        { ...longOutage, editWorker: supply({ waited: validityThresholds.maxCpuWait + 0.01 }) },
      ],
      [
        "drivers were throttled",
        { ...longOutage, editWorker: supply({ throttled: validityThresholds.maxThrottled + 0.01 }) },
      ],
      [
        "their event loops stalled",
        { ...longOutage, editWorker: supply({ loopBusy: validityThresholds.maxLoopBusy + 0.01 }) },
      ],
      ["for most of the outage", { ...longOutage, editWorker: supply({ nodeBusy: 1 }, 6_000, 10_000) }],
      ["a percentile is missed", { ...missedBySlowNetwork, editWorker: supply({ nodeBusy: 1 }) }],
      [
        "a rate is missed, and no operation stands out",
        { editWorker: supply({ nodeBusy: 1 }), objectives: [{ metric: "get.rate", min: "500/s" }] },
      ],
    ],
    passes: [
      [
        "every share is at its bound",
        {
          ...longOutage,
          editWorker: supply({
            nodeBusy: validityThresholds.maxNodeBusy,
            nodeStolen: validityThresholds.maxNodeStolen,
            waited: validityThresholds.maxCpuWait,
            throttled: validityThresholds.maxThrottled,
            loopBusy: validityThresholds.maxLoopBusy,
          }),
        },
      ],
      [
        "it was short for a small part of the outage",
        { ...longOutage, editWorker: supply({ nodeBusy: 1 }, 6_000, 8_000) },
      ],
      ["it was short before the outage", { ...longOutage, editWorker: supply({ nodeBusy: 1 }, 0, 6_000) }],
      ["all objectives are met", { editWorker: supply({ nodeBusy: 1, waited: 0.6 }) }],
      [
        "the kernel does not tell",
        { ...longOutage, editWorker: supply({ nodeBusy: null, waited: null, nodeStolen: null }) },
      ],
    ],
  },
  "own-metrics": {
    warns: [
      ["it got half of a raw sender's rate through", reference({ value: 0.5 })],
      ["it could not be compared", reference({ problem: "a node was away" })],
      [
        "the connector calls a metric by another name than the definition",
        { editWorker: (worker) => ({ ...worker, own: { refrence_ratio: { value: 1 } } }) },
      ],
    ],
    passes: [["it got nearly as much through", reference({ value: 0.83 })]],
  },
};
