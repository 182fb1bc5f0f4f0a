import type { BuiltInChecker } from "../checker.ts";

/**
 * For each key, searches for an order of its operations that is consistent with all reads. Only the event log is
 * needed.
 */
export const linearizability: BuiltInChecker = {
  name: "linearizability",
  title: "Linearizability",
  check: { name: "history-unchecked", title: "Could the history of every key be checked for linearizability?" },
  appliesTo: ({ linearizable }) => linearizable === true,
  properties: { linearizability: { title: "Reads and writes are linearizable" } },
  metrics: {
    linearizable: {
      kind: "ratio",
      text: "keys whose history is linearizable / keys that were read; includes the warm-up",
      includesWarmup: true,
    },
  },
  violations: {
    "old-values": {
      description: "Clients saw results that are not linearizable.",
      metric: "linearizable",
      min: 1,
      strict: true,
    },
  },
  judge: async (run) => (await import("./judge.ts")).judge(run),
};
