import { asSystem } from "../../../../support/results/analysed-run.ts";
import type { RunOptions } from "../../../../support/results/results.ts";
import {
  type Cases,
  changeOperations,
  counters,
  durability,
  firstWorker,
  minReplicatedRatio,
  outageAt,
  replication,
  withClosedArrival,
  withUpperBound,
  withWritesUpperBound,
} from "../../../../support/results/run-edits.ts";

/** Makes the first write time out, and removes its key and value from the record. */
const withoutAccess: NonNullable<RunOptions["editOperations"]> = (operations) => {
  const first = operations.findIndex(({ operation }) => operation === "put");
  return operations.map((entry, index) => (index === first ? { ...entry, outcome: "timeout", access: null } : entry));
};
/** Returns replication delays: every nth write takes `delayMs` to reach member 2, and all other delays are 60 ms. */
const oneIn =
  (interval: number, delayMs: number) =>
  (write: number, member: number): number =>
    member === 2 && write % interval === 0 ? delayMs : 60;
const slowReports = { members: { lagMs: { p50: 10, p99: 50, max: 80 } } };
/** Returns a run of about 1,000 transfers with an objective on the time until they are included in a block. */
const inclusion = (percentile: string): RunOptions => ({
  operations: { transfer: 1 },
  killAtMs: null,
  editExperiment: asSystem("quorum", "transfer", {}),
  ...withUpperBound(`transfer.inclusion.${percentile}`, "5s"),
});
/** Returns a run with one write every 2 s and a measure phase of 30 s. */
const rareWrites = (forMs: number, bound: string, killAtMs = 16_000): RunOptions => ({
  ratePerSecond: 0.5,
  operations: { put: 1 },
  warmupMs: 30_000,
  measureMs: 30_000,
  killAtMs,
  outage: { fromMs: killAtMs + 2, forMs, manner: "refused" },
  ...withUpperBound("failover", bound),
});

/** Returns a run whose workload includes the named operation but never generated it. */
const without = (name: string, objective: Readonly<Record<string, string | number>>): RunOptions => ({
  killAtMs: null,
  editOperations: (operations) => operations.filter(({ operation }) => operation !== name),
  editSpec: withClosedArrival,
  objectives: [objective],
});
const withRejectedWrites = (objective: Readonly<Record<string, string | number>>): RunOptions => ({
  killAtMs: null,
  editOperations: changeOperations(({ operation }) => operation === "put", { outcome: "no_leader" }),
  objectives: [objective],
});
/** A run that reads only keys that were never written, so its reads cannot reveal a member with stale data. */
const onlyEmptyReads: RunOptions = {
  ...without("put", { metric: "linearizable", min: 1 }),
  editOperations: (operations) =>
    operations.flatMap((entry) =>
      entry.access && entry.operation === "get" ? { ...entry, access: { ...entry.access, value: null } } : [],
    ),
};
/** Returns a run whose writes cycle through this number of keys. Its reads record no key or value. */
const writesTo = (keys: number): RunOptions => ({
  objectives: [{ metric: "lost_writes", max: 0 }],
  editOperations: (operations) => {
    let writes = 0;
    return operations.map((entry) => {
      if (entry.operation === "get") return { ...entry, access: null };
      writes += 1;
      return { ...entry, access: { key: `k${writes % keys}`, value: writes, effect: "once" } };
    });
  },
});
/** A run with one read every 10 s, in which the leader is down for 3 s between two reads. */
const rareReads: RunOptions = { ratePerSecond: 0.1, operations: { get: 1 }, measureMs: 40_000, killAtMs: 11_000 };

export const dataCases: Cases = {
  "events-disagree": {
    fails: [
      ["events are missing", { editEvents: (operations) => operations.slice(0, -1) }],
      ["an event is duplicated", { editEvents: (operations) => [...operations, ...operations.slice(-1)] }],
      [
        "a failure is counted as success",
        { editEvents: changeOperations((_, index) => index === 300, { outcome: "timeout" }) },
      ],
      [
        "the latencies of the events differ from the histograms",
        { editEvents: (operations) => operations.map((entry) => ({ ...entry, completedMs: entry.completedMs + 2 })) },
      ],
      [
        "an operation was sent but never completed",
        { editWorker: counters((get) => ({ offered: get.offered + 1, sent: get.sent + 1 })) },
      ],
      [
        "an operation has no counters",
        { editEvents: changeOperations((_, index) => index === 300, { operation: "delete" }) },
      ],
    ],
    passes: [
      ["operations failed", { outage: { fromMs: 4_002, forMs: 900, manner: "refused" } }],
      [
        "an operation has a latency of 0",
        { latenessMs: () => 0, serviceMs: (_, __, intendedMs) => (intendedMs % 3 < 1 ? 0 : 2) },
      ],
    ],
  },
  "nothing-judged": {
    fails: [
      ["there is an objective on lost_writes but no write", without("put", { metric: "lost_writes", max: 0 })],
      ["there is an objective on put.rate but no write", without("put", { metric: "put.rate", max: "10/s" })],
      ["there is an objective on halt but no write", without("put", { metric: "halt", max: "10s" })],
      ["there is an objective on linearizability but no read returned a value", onlyEmptyReads],
      ["there is an objective on linearizability but no read", without("get", { metric: "linearizable", min: 1 })],
      [
        "there is an objective on gap but no operation during the fault",
        { ...rareReads, ...withUpperBound("gap", "30s") },
      ],
      ["every key was overwritten after the fault", writesTo(5)],
    ],
    warns: [["few keys retain a value that was written before the fault", writesTo(50)]],
    passes: [
      ["all writes were rejected, which is a valid result", withRejectedWrites({ metric: "lost_writes", max: 0 })],
      [
        "there is no operation during the fault, but the objective on gap is missed",
        { ...rareReads, ...withUpperBound("gap", "1s") },
      ],
      ["enough keys retain a value that was written before the fault", writesTo(400)],
      [
        "both reads and writes were sent",
        {
          objectives: [
            { metric: "linearizable", min: 1 },
            { metric: "lost_writes", max: 0 },
          ],
        },
      ],
    ],
  },
  "too-few-operations": {
    fails: [
      ["an objective on p99 has about 250 samples", withUpperBound("put.latency.p99", "5s")],
      ["an objective on p999 has about 750 samples", withUpperBound("get.latency.p999", "5s")],
      [
        "an objective on p95 of one member's writes has about 80 samples",
        withWritesUpperBound("writes.0.latency.p95", "5s"),
      ],
      ["an objective on p999 of block inclusion time has about 1,000 samples", inclusion("p999")],
      ["no operation completed", { editOperations: () => [], editSpec: withClosedArrival }],
    ],
    passes: [
      ["an objective on p90 has about 250 samples", withUpperBound("put.latency.p90", "5s")],
      ["an objective on the maximum has about 250 samples", withUpperBound("put.latency.max", "5s")],
      ["an objective on p95 of block inclusion time has about 1,000 samples", inclusion("p95")],
      ["an objective on p95 of writes has about 250 samples", withWritesUpperBound("writes.latency.p95", "5s")],
      [
        "there are too few samples for p999, but no objective uses it",
        { objectives: [{ metric: "success_ratio", min: 0.5 }] },
      ],
    ],
  },
  "history-unchecked": {
    fails: [
      [
        "the key and value of a write are unknown",
        { editOperations: withoutAccess, objectives: [{ metric: "linearizable", min: 1 }] },
      ],
      ["the key and value of a write are unknown, without an objective", { editOperations: withoutAccess }],
    ],
    passes: [["every key was checked", { objectives: [{ metric: "linearizable", min: 1 }] }]],
  },
  "durability-unread": {
    fails: [
      ["a key could not be read back", { editWorker: durability({ keysUnread: 1 }) }],
      ["no key was read back", { editWorker: durability({ keysChecked: 0 }) }],
      [
        "a loss of a tenth of the writes could go undetected",
        { editWorker: durability({ sample: { writes: 5, deletes: 0 } }) },
      ],
      ["a loss of all deletes could go undetected", { editWorker: durability({ acknowledgedDeletes: 40 }) }],
      [
        "one worker did not read back its writes",
        { editWorker: firstWorker((worker) => ({ ...worker, durability: null })) },
      ],
      ["no worker read back its writes", { editWorker: (worker) => ({ ...worker, durability: null }) }],
      ["a key could not be read, without an objective", { editWorker: durability({ keysUnread: 1 }), objectives: [] }],
      [
        "no worker read back its writes, without an objective",
        { editWorker: (worker) => ({ ...worker, durability: null }), objectives: [] },
      ],
      [
        "the event log has more acknowledged writes than the read-back reports",
        { editWorker: durability({ acknowledged: 3 }) },
      ],
    ],
    warns: [
      [
        "a key could not be read in a run that misses another objective",
        { editWorker: durability({ keysUnread: 1 }), objectives: [{ metric: "success_ratio", max: 0.5 }] },
      ],
    ],
    passes: [
      [
        "too few writes were read back, but there is no objective on lost_writes",
        {
          editWorker: durability({ sample: { writes: 0, deletes: 0 } }),
          objectives: [{ metric: "success_ratio", min: 0.5 }],
        },
      ],
      ["there are few writes, and all of them were read back", { operations: { put: 1, get: 200 } }],
      ["nothing was written", { operations: { get: 1 }, objectives: [] }],
      ["writes were lost, which is a valid result", { editWorker: durability({ lost: 3 }) }],
    ],
  },
  "failover-unclear": {
    fails: [
      ["too few writes came before the fault", { killAtMs: 200, warmupMs: 0, ...withUpperBound("failover", "5s") }],
      [
        "normal latency is too close to the failover bound",
        { serviceMs: (random) => 100 + random() * 300, ...withUpperBound("failover", "500ms") },
      ],
      ["an outage longer than the bound could fit between two writes", rareWrites(1_500, "1s")],
      ["the run ended before the first write after the fault", rareWrites(600, "1s", 27_500)],
      ["the run ended before the failover bound, while writes were still failing", outageAt(8_000, 60_000)],
      [
        "the run ended too soon after the fault for an outage to start",
        { killAtMs: 9_900, ...withUpperBound("failover", "5s") },
      ],
    ],
    warns: [
      ["too few writes came before the fault, but there is no objective on failover", { killAtMs: 200, warmupMs: 0 }],
    ],
    passes: [
      [
        "normal latency is far below the failover bound",
        { serviceMs: (random) => 100 + random() * 300, ...withUpperBound("failover", "5s") },
      ],
      ["writes are rare, but the outage clearly exceeds the bound", rareWrites(8_000, "1s")],
      ["writes are rare, but the bound is longer than the interval between them", rareWrites(1_500, "5s")],
      ["writes were disturbed for longer than the bound", outageAt(4_000, 60_000)],
      ["writes recovered before the end of the run", outageAt(8_000, 600)],
      [
        "the warm-up provides enough writes before an early fault",
        { killAtMs: 200, ...withUpperBound("failover", "5s") },
      ],
    ],
  },
  replication: {
    fails: [
      [
        "unknown observations determine whether the objective is met",
        replication({ delayMs: oneIn(50, Number.NaN) }, minReplicatedRatio(0.999)),
      ],
      [
        "the members' reports lagged, and the objective is missed",
        replication(slowReports, { metric: "replication.p50", max: "30ms" }),
      ],
      [
        "there are too few writes for the objective's percentile",
        replication({}, { metric: "replication.1.p999", max: "10s" }),
      ],
    ],
    warns: [
      [
        "some observations are unknown, but the objective is met regardless",
        replication({ delayMs: oneIn(50, Number.NaN) }, minReplicatedRatio(0.9)),
      ],
      [
        "the members' reports lagged, but the objective is met",
        { ...replication(slowReports, { metric: "replication.p50", max: "1s" }), killAtMs: null },
      ],
      [
        "most reports lagged in a run with a fault",
        {
          ...replication({ members: { lagMs: { p50: 30, p99: 50, max: 80 } } }, minReplicatedRatio(1)),
          killAtMs: 4_000,
        },
      ],
    ],
    passes: [
      [
        "only the slowest reports lagged in a run with a fault",
        { ...replication(slowReports, minReplicatedRatio(1)), killAtMs: 4_000 },
      ],
      [
        "the members' reports lagged together with the acknowledgments, so the times stayed short",
        { ...replication({ ...slowReports, delayMs: () => 2 }, minReplicatedRatio(1)), killAtMs: null },
      ],
      [
        "the members' reports lagged by a small part of the times",
        { ...replication({ ...slowReports, delayMs: () => 900 }, minReplicatedRatio(1)), killAtMs: null },
      ],
      [
        "some writes never reached a member",
        replication({ delayMs: oneIn(5, Number.POSITIVE_INFINITY) }, minReplicatedRatio(0.999)),
      ],
      [
        "some writes reached a member after the deadline",
        replication({ delayMs: oneIn(5, 9_000) }, minReplicatedRatio(0.999)),
      ],
    ],
  },
};
