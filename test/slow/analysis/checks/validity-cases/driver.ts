import { validityThresholds } from "../../../../../analysis/checks/thresholds.ts";
import type { Measurement } from "../../../../../schema/results/run-files.ts";
import { asSystem } from "../../../../support/results/analysed-run.ts";
import type { RunOptions } from "../../../../support/results/results.ts";
import {
  type Cases,
  counters,
  firstWorker,
  health,
  late,
  longOutage,
  withClosedArrival,
  withCpuSamples,
  withUpperBound,
  withWritesUpperBound,
} from "../../../../support/results/run-edits.ts";

/** Returns a run with the given `reference_ratio`: the driver's send rate divided by that of a minimal sender. */
const withReferenceRatio = (reference_ratio: Measurement): RunOptions => ({
  editExperiment: asSystem("quorum", "transfer", { reference: {} }),
  editWorker: firstWorker((worker) => ({ ...worker, own: { reference_ratio } })),
});
/** Sends 8 % of the operations 40 ms late. */
const lateTail = (random: () => number): number => (random() < 0.08 ? 40 : 0.5);
const lateTailWithObjective = (max: string): RunOptions => ({
  latenessMs: lateTail,
  ...withUpperBound("get.latency.p95", max),
});
const missedBySlowNetwork: RunOptions = { serviceMs: () => 50, ...withUpperBound("get.latency.p90", "20ms") };

export const driverCases: Cases = {
  "driver-saturated": {
    fails: [
      [
        "one operation was dropped",
        { editWorker: firstWorker(counters((get) => ({ offered: get.offered + 1, dropped: 1 }))) },
      ],
      [
        "a tenth of the planned operations were never scheduled",
        { editOperations: (operations) => operations.filter((_, index) => index % 10 !== 0) },
      ],
      [
        "more operations were scheduled than the arrival rate allows",
        { editSpec: (spec) => ({ ...spec, arrival: { kind: "open", ratePerSecond: 90, process: "uniform" } }) },
      ],
      ["operations were sent up to 40 ms late", { latenessMs: (random) => random() * 40 }],
      [
        "one of two workers sent its operations late",
        { editOperations: (operations) => operations.map((one) => (one.worker === 1 ? late(one, 60) : one)) },
      ],
      ["a latency objective is missed, and driver delay caused the tail latency", lateTailWithObjective("20ms")],
      [
        "an objective on the latency of all writes is missed, and driver delay caused the tail latency",
        { ...withWritesUpperBound("writes.latency.p95", "20ms"), latenessMs: lateTail, killAtMs: null },
      ],
      [
        "a latency objective is missed with closed arrival, and event loop delay inflated the tail latency",
        {
          ...missedBySlowNetwork,
          editSpec: withClosedArrival,
          editWorker: health({ eventLoopDelayMs: { p50: 4, p99: 60, max: 90 } }),
        },
      ],
      [
        "event loop delay inflated the median latency with closed arrival",
        {
          editSpec: withClosedArrival,
          editWorker: health({ eventLoopDelayMs: { p50: 30, p99: 60, max: 90 } }),
          serviceMs: () => 40,
        },
      ],
    ],
    warns: [
      ["a latency objective is met although driver delay caused the tail latency", lateTailWithObjective("100ms")],
      ["driver delay caused the tail latency, but no objective covers the tail", { latenessMs: lateTail }],
    ],
    passes: [
      ["operations were late only by the timer resolution", { latenessMs: (random) => random() * 3 }],
      [
        "the send delay is small, although it exceeds the latency of a very fast network",
        { latenessMs: (random) => random() * 2, serviceMs: () => 0.3 },
      ],
      [
        "the number of operations varies by chance with Poisson arrival",
        { editSpec: (spec) => ({ ...spec, arrival: { kind: "open", ratePerSecond: 107, process: "poisson" } }) },
      ],
      [
        "the network stalled, but the driver kept sending on schedule",
        { outage: { fromMs: 4_002, forMs: 1_500, manner: "held" } },
      ],
      [
        "fewer operations ran with closed arrival, which has no planned rate",
        { editSpec: withClosedArrival, editOperations: (operations) => operations.filter((_, index) => index % 3 > 0) },
      ],
    ],
  },
  "driver-busy": {
    warns: [
      [
        "the p99 event loop delay was 25 ms",
        { editWorker: health({ eventLoopDelayMs: { p50: 2, p99: 25, max: 80 } }) },
      ],
      [
        "the driver used nearly all of its CPU limit",
        { editWorker: health({ cpu: { usedSeconds: 9.5, throttledSeconds: 0, limitCores: 1 } }) },
      ],
      [
        "the driver came close to its limit of operations in flight",
        { editWorker: health({ maxInFlight: 90, inFlightLimit: 100 }) },
      ],
      [
        "the driver's CPU was throttled",
        { editWorker: health({ cpu: { usedSeconds: 9, throttledSeconds: 0.6, limitCores: 1 } }) },
      ],
    ],
    passes: [
      ["the event loop stalled once", { editWorker: health({ eventLoopDelayMs: { p50: 2, p99: 19, max: 300 } }) }],
      [
        "every user of a closed arrival has an operation in flight",
        { editSpec: withClosedArrival, editWorker: health({ maxInFlight: 4, inFlightLimit: 4 }) },
      ],
      ["CPU usage is unavailable", { editWorker: health({ cpu: null }) }],
    ],
  },
  "machine-starved": {
    fails: [
      [
        "the node had no idle CPU during an outage",
        { ...longOutage, editWorker: withCpuSamples({ nodeBusy: validityThresholds.maxNodeBusy + 0.01 }) },
      ],
      [
        "the hypervisor stole CPU time during an outage",
        { ...longOutage, editWorker: withCpuSamples({ nodeStolen: validityThresholds.maxNodeStolen + 0.01 }) },
      ],
      [
        "the workers waited for a CPU during an outage",
        { ...longOutage, editWorker: withCpuSamples({ waited: validityThresholds.maxCpuWait + 0.01 }) },
      ],
      [
        "the workers were throttled during an outage",
        { ...longOutage, editWorker: withCpuSamples({ throttled: validityThresholds.maxThrottled + 0.01 }) },
      ],
      [
        "the workers' event loops were saturated during an outage",
        { ...longOutage, editWorker: withCpuSamples({ loopBusy: validityThresholds.maxLoopBusy + 0.01 }) },
      ],
      [
        "the node had no idle CPU for most of an outage",
        { ...longOutage, editWorker: withCpuSamples({ nodeBusy: 1 }, 6_000, 10_000) },
      ],
      [
        "a latency objective is missed while the node has no idle CPU",
        { ...missedBySlowNetwork, editWorker: withCpuSamples({ nodeBusy: 1 }) },
      ],
      [
        "a rate objective is missed while the node has no idle CPU",
        { editWorker: withCpuSamples({ nodeBusy: 1 }), objectives: [{ metric: "get.rate", min: "500/s" }] },
      ],
    ],
    passes: [
      [
        "every CPU shortage metric is exactly at its threshold",
        {
          ...longOutage,
          editWorker: withCpuSamples({
            nodeBusy: validityThresholds.maxNodeBusy,
            nodeStolen: validityThresholds.maxNodeStolen,
            waited: validityThresholds.maxCpuWait,
            throttled: validityThresholds.maxThrottled,
            loopBusy: validityThresholds.maxLoopBusy,
          }),
        },
      ],
      [
        "the node had no idle CPU for only a small part of an outage",
        { ...longOutage, editWorker: withCpuSamples({ nodeBusy: 1 }, 6_000, 8_000) },
      ],
      [
        "the node had no idle CPU only before an outage",
        { ...longOutage, editWorker: withCpuSamples({ nodeBusy: 1 }, 0, 6_000) },
      ],
      ["all objectives are met despite a CPU shortage", { editWorker: withCpuSamples({ nodeBusy: 1, waited: 0.6 }) }],
      [
        "the kernel reports no CPU statistics",
        { ...longOutage, editWorker: withCpuSamples({ nodeBusy: null, waited: null, nodeStolen: null }) },
      ],
    ],
  },
  "own-metrics": {
    warns: [
      ["the driver reached only half the rate of a reference sender", withReferenceRatio({ value: 0.5 })],
      ["the driver could not be compared with a reference sender", withReferenceRatio({ problem: "a node was away" })],
      [
        "the connector reports a metric name that the system does not define",
        { editWorker: (worker) => ({ ...worker, own: { refrence_ratio: { value: 1 } } }) },
      ],
    ],
    passes: [["the driver reached nearly the rate of a reference sender", withReferenceRatio({ value: 0.83 })]],
  },
};
