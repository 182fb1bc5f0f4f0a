import { writesNeeded } from "../../schema/workload/key-sample.ts";
import type { BuiltInChecker } from "../checker.ts";

/** Reads writes back from every member after the load, counts those that were lost, and compares the members. */
export const durability: BuiltInChecker = {
  name: "durability",
  title: "Durability",
  check: { name: "durability-unread", title: "Were enough acknowledged writes read back to detect a loss?" },
  properties: {
    durability: { title: "Acknowledged writes are kept" },
    convergence: { title: "No member lacks writes that others have" },
    integrity: { title: "No read returns an altered value or another key's" },
  },
  metrics: {
    lost_writes: {
      kind: "count",
      text: "acknowledged writes that were read back and that no member had",
      includesWarmup: true,
      keyFigure: { name: "writes lost" },
    },
    missing_writes: {
      kind: "count",
      text: "writes that some members had and others lacked, also if they failed or timed out",
      includesWarmup: true,
      keyFigure: { name: "writes missing at some members", hidesZero: true },
    },
  },
  violations: {
    "lost-writes": {
      description: "The network lost acknowledged writes.",
      property: "durability",
      metric: "lost_writes",
      max: 0,
    },
    "foreign-values": {
      description: "Reads returned altered values, or the values of other keys.",
      property: "integrity",
      sharesName: true,
    },
    "different-data": {
      description: "Members still disagreed after the run.",
      property: "convergence",
      metric: "missing_writes",
      max: 0,
      needsHealthyCluster: true,
    },
  },
  judgedOperations: ({ subject }, { judged }) =>
    (subject === "missing_writes" ? judged?.missing_writes : undefined) ?? judged?.lost_writes,
  operationsNeeded: (expected, { workload: { parameters } }) =>
    writesNeeded(expected, "keys" in parameters ? parameters.keys : undefined),
  objectiveProblem: (metric, place, _, system) =>
    system.described !== undefined && durability.judgedOperations?.(metric, system)?.length === 0
      ? {
          rule: `${metric.subject} needs a write operation and a read operation; the workload does not have to use the read.`,
          fix: [{ [place]: null }, "describe them with `writes` and `reads`"],
        }
      : undefined,
  scenarioSettings: ({ observe }) => ({ "observe.earlierWrites": String(observe.earlierWrites ?? true) }),
  plan: ({ observe }) => (observe.earlierWrites ? { spec: { earlierWrites: true }, afterLoadMs: 0 } : undefined),
  record: async (worker) => (await import("./record.ts")).record(worker),
  judge: async (run) => (await import("./judge.ts")).judge(run),
};
