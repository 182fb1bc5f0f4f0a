/** The experiment file that the owner of a simulated network would write. */
import { type ChainDesign, namesSet, namesSigners, reportsFinal, type StoreDesign } from "./designs.ts";
import {
  disturbedMs,
  finalityTimeMs,
  keys,
  longestGapMs,
  offeredPerSecond,
  recoverLimitMs,
  recoveryTimeMs,
  timeoutMs,
  users,
} from "./pace.ts";
import {
  isUpgraded,
  loadFromMs,
  type Member,
  measureFromMs,
  type Outage,
  restarts,
  type Timeline,
} from "./timeline.ts";

export const images = { old: "node:1", upgraded: "node:2" };

const duration = (ms: number): string => `${Math.ceil(ms)}ms`;
const selectorOf = (members: readonly Member[]) => ({ ordinals: members.map(({ ordinal }) => ordinal) });

export function experimentFileOf(timeline: Timeline): object {
  const { seed, design, experiment, outages, loadToMs } = timeline;
  const recoverMs = recoverLimitMs(timeline);
  const perSecond = offeredPerSecond(timeline);
  return {
    schema: "orrery/v1",
    name: "simulated",
    seed,
    network: {
      system: "custom",
      image: images.old,
      replicas: design.members,
      ports: { http: 8080 },
      volume: { path: "/data" },
      ...(design.whileSyncing === "unready" && { ready: { get: "/" } }),
      ...(design.kind === "chain" ? describeChain(design, timeline) : describeStore(design)),
    },
    workload: {
      operations: { write: 1, read: 1 },
      arrival:
        experiment.arrival === "closed"
          ? { users, thinkTime: duration((1000 * users) / perSecond) }
          : { rate: `${perSecond}/s`, process: experiment.arrival },
      phases: { warmup: duration(measureFromMs - loadFromMs), measure: duration(loadToMs - measureFromMs) },
      timeout: duration(timeoutMs(timeline)),
      workers: experiment.workers,
      parameters: { keys, valueSize: "32B" },
    },
    ...(isUpgraded(timeline) ? { actions: [describeUpgrade(outages)] } : { faults: outages.map(describeFault) }),
    ...(recoverMs !== null && { recover: duration(recoverMs) }),
    objectives: [...allowanceForOutages(timeline), ...(experiment.hasObjectives ? objectivesOf(timeline) : [])],
  };
}

function describeChain(design: ChainDesign, timeline: Timeline): object {
  const { members } = timeline;
  const settleMs = finalityTimeMs(timeline, design);
  const namesValidators = design.names !== "none";
  const counted = design.finality === "depth" ? { depth: design.depth } : "head";
  return {
    weights: members.toSorted((one, other) => one.ordinal - other.ordinal).map(({ weight }) => weight),
    chain: {
      head: { get: "/status", height: "json.head" },
      block: {
        get: "/block/{height}",
        hash: "json.hash",
        parent: "json.parent",
        transactions: "json.transactions",
        ...(namesValidators && { proposer: "json.proposer" }),
        ...(namesSigners(design) && { signers: "json.signers" }),
        ...(namesSet(design) && { validators: "json.validators" }),
      },
      final: reportsFinal(design) ? { get: "/status", height: "json.final" } : counted,
      // The manual asks for `settle` if transactions need more than a minute to become final.
      ...(settleMs > 60_000 && { settle: duration(settleMs) }),
      ...(namesValidators && design.reportsIdentity && { validator: { get: "/status", id: "json.id" } }),
    },
    operations: {
      write: { post: "/{key}", body: "{value}", transaction: "value" },
      read: { get: "/{key}" },
    },
  };
}

const describeStore = ({ reportsLeader, reads }: StoreDesign): object => ({
  ...(reportsLeader && { role: { get: "/status", id: "json.id", leader: "json.leader" } }),
  operations: {
    write: { put: "/{key}", body: "{value}", writes: true },
    read: { get: "/{key}", reads: "body", ...(reads === "stale" && { mayBeStale: true }) },
  },
});

const describeFault = ({ kind, members, fromMs, forMs }: Outage): object => ({
  kind,
  at: duration(fromMs - measureFromMs),
  ...(forMs > 0 && { for: duration(forMs) }),
  ...(kind === "partition" ? { links: { between: [selectorOf(members), "others"] } } : { target: selectorOf(members) }),
});

const describeUpgrade = (steps: readonly Outage[]): object => ({
  at: duration(Math.min(...steps.map(({ fromMs }) => fromMs)) - measureFromMs),
  upgrade: { image: images.upgraded, members: selectorOf(steps.flatMap(({ members }) => members)) },
});

/** An experiment whose faults may stop the network for much of the load must accept that most operations fail. */
function allowanceForOutages(timeline: Timeline): object[] {
  const outageMs = timeline.outages.length === 0 ? 0 : disturbedMs(timeline) + recoveryTimeMs(timeline);
  return outageMs > (timeline.loadToMs - measureFromMs) / 4 ? [{ metric: "success_ratio", min: 0 }] : [];
}

/** Returns objectives that the design meets with a margin. */
function objectivesOf(timeline: Timeline): object[] {
  const { design, outages, damage } = timeline;
  if (design.kind === "store") return [{ metric: "lost_writes", max: 0 }];
  const mayLose = design.acknowledges === "from mempool" && design.crashEmptiesMempool && outages.some(restarts);
  const gapMs = disturbedMs(timeline) + recoveryTimeMs(timeline) + 2 * longestGapMs(timeline) + 5_000;
  // This objective would declare shorter halts to be normal, so an owner who regards them as damage does not write it.
  const hasHalts =
    damage !== null && ["progress", "finality"].includes(damage.subject) && damage.pattern !== "permanent";
  return [
    ...(hasHalts ? [] : [{ metric: "finality_gap", max: duration(gapMs) }]),
    ...(mayLose ? [] : [{ metric: "lost_transactions", max: 0 }]),
  ];
}
