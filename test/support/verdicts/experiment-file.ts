/** The experiment file that the owner of a simulated network would write. */
import { type ChainDesign, namesSet, namesSigners, reportsFinal, type StoreDesign } from "./designs.ts";
import {
  disturbedMs,
  finalityTimeMs,
  hasDeletes,
  keys,
  longestGapMs,
  offeredPerSecond,
  recoverLimitMs,
  recoveryTimeMs,
  timeoutMs,
  users,
} from "./pace.ts";
import { longestShutdownMs } from "./planned-restarts.ts";
import {
  faultsOf,
  isGradual,
  isPlanned,
  isUpgraded,
  loadFromMs,
  type Member,
  measureFromMs,
  type Outage,
  restarts,
  startsFromSaved,
  type Timeline,
} from "./timeline.ts";

export const images = { old: "node:1", upgraded: "node:2" };

const duration = (ms: number): string => `${Math.ceil(ms)}ms`;
const selectorOf = (members: readonly Member[]) => ({ ordinals: members.map(({ ordinal }) => ordinal) });

/** The experiment is derived from a timeline without damage, so it cannot depend on the right verdict. */
export const experimentFileOf = (timeline: Timeline, savedFile: string): object =>
  describeExperiment({ ...timeline, damage: null, defect: null }, savedFile);

function describeExperiment(timeline: Timeline, savedFile: string): object {
  const { seed, design, experiment, conditions, outages, loadToMs } = timeline;
  const recoverMs = recoverLimitMs(timeline);
  const perSecond = offeredPerSecond(timeline) * (hasDeletes(timeline) ? 1.25 : 1);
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
      ...(startsFromSaved(timeline) && { from: savedFile }),
      ...(design.whileSyncing === "unready" && { ready: { get: "/" } }),
      ...(outages.some(isPlanned) && { live: { get: "/live" } }),
      ...(design.kind === "chain" ? describeChain(design, timeline) : describeStore(design, timeline)),
    },
    workload: {
      operations: hasDeletes(timeline) ? { write: 2, read: 2, delete: 1 } : { write: 1, read: 1 },
      arrival:
        experiment.arrival === "closed"
          ? { users, thinkTime: duration((1000 * users) / perSecond) }
          : { rate: `${perSecond}/s`, process: experiment.arrival },
      phases: { warmup: duration(measureFromMs - loadFromMs), measure: duration(loadToMs - measureFromMs) },
      timeout: duration(timeoutMs(timeline)),
      workers: experiment.workers,
      parameters: { keys, valueSize: "32B" },
    },
    ...(isUpgraded(timeline)
      ? { actions: [describeUpgrade(outages)] }
      : { faults: faultsOf(outages).map(([first]) => describeFault(first as Outage, conditions.startsOnEvents)) }),
    ...(recoverMs !== null && { recover: duration(recoverMs) }),
    ...(timeline.slowdown?.declaresGaps && { usualGap: "60s" }),
    objectives: [
      ...allowanceForOutages(timeline),
      ...(experiment.hasObjectives ? [...objectivesOf(timeline), ...restartObjectivesOf(timeline)] : []),
    ],
  };
}

function describeChain(design: ChainDesign, timeline: Timeline): object {
  const { members, conditions } = timeline;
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
      ...(conditions.hasState && { state: { get: "/state/{height}", value: "json.root" } }),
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

const describeStore = ({ reportsLeader, reads }: StoreDesign, timeline: Timeline): object => ({
  ...(reportsLeader && { role: { get: "/status", id: "json.id", leader: "json.leader" } }),
  operations: {
    write: { put: "/{key}", body: "{value}", writes: true },
    ...(hasDeletes(timeline) && { delete: { delete: "/{key}", deletes: true } }),
    read: { get: "/{key}", reads: "body", ...(reads === "stale" && { mayBeStale: true }) },
  },
});

const describeFault = ({ kind, members, operation, fromMs, forMs }: Outage, startsOnEvent: boolean): object => ({
  kind,
  at:
    startsOnEvent && kind !== "partition"
      ? { log: "flushing", by: duration(Math.max(1, fromMs - measureFromMs)) }
      : duration(fromMs - measureFromMs),
  ...(forMs > 0 && { for: duration(forMs) }),
  ...(kind === "partition" && { links: { between: [selectorOf(members), "others"] } }),
  ...(kind !== "partition" && kind !== "rolling-restart" && { target: selectorOf(operation?.members ?? members) }),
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

const allowedGapMs = (timeline: Timeline): number =>
  disturbedMs(timeline) + recoveryTimeMs(timeline) + 2 * longestGapMs(timeline) + 5_000;

/** The halt of a rollout can be measured only if the rollout is the only fault and ends during the load. */
function restartObjectivesOf(timeline: Timeline): object[] {
  const { outages, loadToMs } = timeline;
  if (!outages.some(isPlanned)) return [];
  const showsHalt =
    faultsOf(outages).length === 1 && outages.every((step) => isGradual(step) && step.readyAtMs < loadToMs);
  return [
    { metric: "forced_stops", max: 0 },
    { metric: "stop_time", max: duration(2 * longestShutdownMs) },
    ...(outages.some(isGradual) ? [{ metric: "rollout_time", max: duration(2 * disturbedMs(timeline)) }] : []),
    ...(showsHalt ? [{ metric: "rollout_halt", max: duration(allowedGapMs(timeline)) }] : []),
  ];
}

/** Returns objectives that the design meets with a margin. */
function objectivesOf(timeline: Timeline): object[] {
  const { design, outages } = timeline;
  if (design.kind === "store") return [{ metric: "lost_writes", max: 0 }];
  const mayLose = design.acknowledges === "from mempool" && design.crashEmptiesMempool && outages.some(restarts);
  return [
    { metric: "finality_gap", max: duration(allowedGapMs(timeline)) },
    ...(mayLose ? [] : [{ metric: "lost_transactions", max: 0 }]),
  ];
}
