import type { RunOptions } from "../../../support/results/results.ts";
import { asSystem } from "../run.ts";
import {
  type Cases,
  changed,
  closed,
  counters,
  durability,
  firstWorker,
  judged,
  judgedWrites,
  outageAt,
  replication,
  shareOf,
} from "./changes.ts";

/** The first write hung for ever, so that nobody knows what it wrote. */
const withoutAccess: NonNullable<RunOptions["editOperations"]> = (operations) => {
  const first = operations.findIndex(({ operation }) => operation === "put");
  return operations.map((one, index) => (index === first ? { ...one, outcome: "timeout", access: null } : one));
};
/** Gives one in so many writes this fate at one member. */
const oneIn =
  (share: number, delayMs: number) =>
  (write: number, member: number): number =>
    member === 2 && write % share === 0 ? delayMs : 60;
const slowReports = { members: { lagMs: { p50: 10, p99: 50, max: 80 } } };
/** Transfers, judged by the time until a block has them; some 1,000. */
const inclusion = (percentile: string): RunOptions => ({
  operations: { transfer: 1 },
  killAtMs: null,
  editExperiment: asSystem("quorum", "transfer", {}),
  ...judged(`transfer.inclusion.${percentile}`, "5s"),
});
/** A write every two seconds for 30 s. */
const rareWrites = (forMs: number, bound: string, killAtMs = 16_000): RunOptions => ({
  ratePerSecond: 0.5,
  operations: { put: 1 },
  warmupMs: 30_000,
  measureMs: 30_000,
  killAtMs,
  outage: { fromMs: killAtMs + 2, forMs, manner: "refused" },
  ...judged("failover", bound),
});

/** None of these operations was drawn, though the load has them. */
const without = (name: string, objective: Readonly<Record<string, string | number>>): RunOptions => ({
  killAtMs: null,
  editOperations: (operations) => operations.filter(({ operation }) => operation !== name),
  editSpec: closed,
  objectives: [objective],
});
const refusing = (objective: Readonly<Record<string, string | number>>): RunOptions => ({
  killAtMs: null,
  editOperations: changed(({ operation }) => operation === "put", { outcome: "no_leader" }),
  objectives: [objective],
});
/** Reads of keys that nobody ever wrote: a member with old data would answer the same. */
const foundNothing: RunOptions = {
  ...without("put", { metric: "linearizable", min: 1 }),
  editOperations: (operations) =>
    operations.flatMap((one) =>
      one.access && one.operation === "get" ? { ...one, access: { ...one.access, value: null } } : [],
    ),
};
/** Writes go to so many keys in turn, and reads may find old values. */
const writesTo = (keys: number): RunOptions => ({
  objectives: [{ metric: "lost_writes", max: 0 }],
  editOperations: (operations) => {
    let writes = 0;
    return operations.map((one) => {
      if (one.operation === "get") return { ...one, access: null };
      writes += 1;
      return { ...one, access: { key: `k${writes % keys}`, value: writes, effect: "once" } };
    });
  },
});
/** An operation every ten seconds; the leader is away for three in between. */
const rareReads: RunOptions = { ratePerSecond: 0.1, operations: { get: 1 }, measureMs: 40_000, killAtMs: 11_000 };

export const dataCases: Cases = {
  "events-disagree": {
    fails: [
      ["events are missing", { editEvents: (operations) => operations.slice(0, -1) }],
      ["an event is there twice", { editEvents: (operations) => [...operations, ...operations.slice(-1)] }],
      ["a failure is counted as success", { editEvents: changed((_, index) => index === 300, { outcome: "timeout" }) }],
      [
        "latencies differ",
        { editEvents: (operations) => operations.map((one) => ({ ...one, completedMs: one.completedMs + 2 })) },
      ],
      [
        "an operation was never answered",
        { editWorker: counters((get) => ({ offered: get.offered + 1, sent: get.sent + 1 })) },
      ],
      ["an operation has no counters", { editEvents: changed((_, index) => index === 300, { operation: "delete" }) }],
    ],
    passes: [
      ["operations failed", { outage: { fromMs: 4_002, forMs: 900, manner: "refused" } }],
      [
        "an operation took no time",
        { latenessMs: () => 0, serviceMs: (_, __, intendedMs) => (intendedMs % 3 < 1 ? 0 : 2) },
      ],
    ],
  },
  "nothing-judged": {
    fails: [
      ["no write was to be lost", without("put", { metric: "lost_writes", max: 0 })],
      ["no write was due", without("put", { metric: "put.rate", max: "10/s" })],
      ["no write could have been halted", without("put", { metric: "halt", max: "10s" })],
      ["nothing was there to be read", foundNothing],
      ["nothing was read", without("get", { metric: "linearizable", min: 1 })],
      ["nobody asked anything during the fault", { ...rareReads, ...judged("gap", "30s") }],
      ["every key was written again after the fault", writesTo(5)],
    ],
    warns: [["few keys keep what was written before the fault", writesTo(50)]],
    passes: [
      ["all writes were refused, which is a result", refusing({ metric: "lost_writes", max: 0 })],
      ["users waited for answers", { ...rareReads, ...judged("gap", "1s") }],
      ["enough keys keep what was written before the fault", writesTo(400)],
      [
        "everything was sent",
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
      ["p99 of some 250", judged("put.latency.p99", "5s")],
      ["p999 of some 750", judged("get.latency.p999", "5s")],
      ["p95 of some 80 writes of one member", judgedWrites("writes.0.latency.p95", "5s")],
      ["p999 of the time to be in a block, of some 1,000", inclusion("p999")],
      ["nothing was answered", { editOperations: () => [], editSpec: closed }],
    ],
    passes: [
      ["p90 of some 250", judged("put.latency.p90", "5s")],
      ["the slowest of some 250", judged("put.latency.max", "5s")],
      ["p95 of the time to be in a block, of some 1,000", inclusion("p95")],
      ["p95 of some 250 writes", judgedWrites("writes.latency.p95", "5s")],
      ["p999 that nobody judges", { objectives: [{ metric: "success_ratio", min: 0.5 }] }],
    ],
  },
  "history-unchecked": {
    fails: [
      [
        "nobody knows what a write wrote",
        { editOperations: withoutAccess, objectives: [{ metric: "linearizable", min: 1 }] },
      ],
      ["the same without an objective", { editOperations: withoutAccess }],
    ],
    passes: [["every key was checked", { objectives: [{ metric: "linearizable", min: 1 }] }]],
  },
  "durability-unread": {
    fails: [
      ["a key could not be read back", { editWorker: durability({ keysUnread: 1 }) }],
      ["no key was read back", { editWorker: durability({ keysChecked: 0 }) }],
      ["a tenth of the writes could be lost unseen", { editWorker: durability({ sample: { writes: 5, deletes: 0 } }) }],
      ["all deletes could be lost unseen", { editWorker: durability({ acknowledgedDeletes: 40 }) }],
      ["one worker did not look", { editWorker: firstWorker((worker) => ({ ...worker, durability: null })) }],
      ["no worker looked", { editWorker: (worker) => ({ ...worker, durability: null }) }],
      ["a key could not be read, without an objective", { editWorker: durability({ keysUnread: 1 }), objectives: [] }],
      [
        "no worker read back, without an objective",
        { editWorker: (worker) => ({ ...worker, durability: null }), objectives: [] },
      ],
      ["the event log has more acknowledged writes", { editWorker: durability({ acknowledged: 3 }) }],
    ],
    warns: [
      [
        "a key could not be read in a run that misses another objective",
        { editWorker: durability({ keysUnread: 1 }), objectives: [{ metric: "success_ratio", max: 0.5 }] },
      ],
    ],
    passes: [
      [
        "too few were read back, which nobody judges",
        {
          editWorker: durability({ sample: { writes: 0, deletes: 0 } }),
          objectives: [{ metric: "success_ratio", min: 0.5 }],
        },
      ],
      ["a few writes, all of them read back", { operations: { put: 1, get: 200 } }],
      ["nothing was written", { operations: { get: 1 }, objectives: [] }],
      ["lost writes are a result, not a doubt", { editWorker: durability({ lost: 3 }) }],
    ],
  },
  "failover-unclear": {
    fails: [
      ["too few writes came before the fault", { killAtMs: 200, warmupMs: 0, ...judged("failover", "5s") }],
      ["noise hides what is judged", { serviceMs: (random) => 100 + random() * 300, ...judged("failover", "500ms") }],
      ["an outage fits between two writes", rareWrites(1_500, "1s")],
      ["the end came before the next write", rareWrites(600, "1s", 27_500)],
      ["the end came before the bound, writes still disturbed", outageAt(8_000, 60_000)],
      ["the end came before anything could set in", { killAtMs: 9_900, ...judged("failover", "5s") }],
    ],
    warns: [["too few writes, which nobody judges", { killAtMs: 200, warmupMs: 0 }]],
    passes: [
      [
        "noise is far below what is judged",
        { serviceMs: (random) => 100 + random() * 300, ...judged("failover", "5s") },
      ],
      ["writes are rare, and the outage is longer than the bound for certain", rareWrites(8_000, "1s")],
      ["writes are rare, and the bound is longer than their gap", rareWrites(1_500, "5s")],
      ["writes were disturbed for longer than the bound", outageAt(4_000, 60_000)],
      ["writes were served again before the end", outageAt(8_000, 600)],
      ["the warm-up makes up for an early fault", { killAtMs: 200, ...judged("failover", "5s") }],
    ],
  },
  replication: {
    fails: [
      ["what may have been missed decides", replication({ delayMs: oneIn(50, Number.NaN) }, shareOf(0.999))],
      ["reports waited, and a bound is missed", replication(slowReports, { metric: "replication.p50", max: "30ms" })],
      ["too few writes are judged", replication({}, { metric: "replication.1.p999", max: "10s" })],
    ],
    warns: [
      ["some may have been missed", replication({ delayMs: oneIn(50, Number.NaN) }, shareOf(0.9))],
      ["reports waited", replication(slowReports, { metric: "replication.p50", max: "1s" })],
    ],
    passes: [
      ["some never showed", replication({ delayMs: oneIn(5, Number.POSITIVE_INFINITY) }, shareOf(0.999))],
      ["some showed too late", replication({ delayMs: oneIn(5, 9_000) }, shareOf(0.999))],
    ],
  },
};
