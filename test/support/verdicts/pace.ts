/** The pace at which a sound network works under its load, as its owner would calculate it from the design. */
import {
  blocksPerFinality,
  blocksUntilFinal,
  type ChainDesign,
  longestRandomInterval,
  longestRoundMs,
  reportsFinal,
  showsVotes,
} from "./designs.ts";
import { type Damage, isUpgraded, type Member, restarts, type Timeline, weightOf } from "./timeline.ts";

/** The number of keys of each worker, which are the accounts of a chain, and the number of users of a closed load. */
export const keys = 4;
export const users = 6;
/** An experiment does not wait longer than this for a recovery. */
const longestRecoverMs = 300_000;

/** Returns the rate of writes and reads together. */
export const offeredPerSecond = ({ design, experiment }: Timeline): number =>
  experiment.perSecond * (design.kind === "store" ? 3 : 1);

export const hasDeletes = ({ design, conditions }: Timeline): boolean =>
  design.kind === "store" && conditions.hasDeletes;

/** Returns the mean time between two writes, which is also that between two reads. Deletes come in addition. */
function operationIntervalMs(timeline: Timeline): number {
  const { design, experiment } = timeline;
  const waitsForBlocks =
    experiment.arrival === "closed" && design.kind === "chain" && design.acknowledges === "in block";
  return 2_000 / offeredPerSecond(timeline) + (waitsForBlocks ? design.blockMs / users : 0);
}

/** Returns the mean time between two blocks, or between two writes of a store. */
function progressIntervalMs(timeline: Timeline): number {
  const { design } = timeline;
  if (design.kind === "store") return operationIntervalMs(timeline);
  return design.blockMs + (design.blocks === "always" ? 0 : operationIntervalMs(timeline));
}

export const servesOnlyFinal = ({ members }: Timeline, design: ChainDesign, member: Member): boolean =>
  design.hasFinalOnlyMember && reportsFinal(design) && member === members.at(-1);

/** Returns the number of blocks by which the head of a member rises at once. */
const stepOf = (timeline: Timeline, design: ChainDesign, member: Member): number =>
  servesOnlyFinal(timeline, design, member) ? blocksPerFinality(design) : 1;

/** Returns the mean time between two events that show a subject to work. */
export function eventIntervalMs(timeline: Timeline, { subject, member }: Damage): number {
  const { design, members, experiment } = timeline;
  const operationMs = operationIntervalMs(timeline);
  const progressMs = progressIntervalMs(timeline);
  const turnMs = (progressMs * weightOf(members)) / member.weight;
  const isChain = design.kind === "chain";
  return {
    progress: progressMs,
    finality: progressMs * (isChain ? blocksPerFinality(design) : 1),
    inclusion: operationMs,
    account: operationMs * keys * experiment.workers,
    operation: operationMs,
    endpoint: operationMs * members.length,
    member: isChain ? progressMs * stepOf(timeline, design, member) : operationMs * members.length,
    votes: progressMs,
    proposals: turnMs,
    validator: isChain && showsVotes(design) ? progressMs : turnMs,
    container: 1_000,
  }[subject];
}

/** Returns the shortest time for which a chain works between two pauses. */
export function workBetweenPausesMs({ outages }: Timeline, design: ChainDesign): number {
  const { pausesOften, intervals, blocks, pauseMs, blockMs } = design;
  const showsRhythm = intervals === "regular" && blocks === "always" && outages.length === 0;
  return pausesOften && showsRhythm ? 1.5 * (pauseMs + blockMs) : 4 * pauseMs;
}

/** Returns the number of blocks by which the run's upgrade delays finality. */
export function addedDepth(timeline: Timeline): number {
  const { design } = timeline;
  return design.kind === "chain" && reportsFinal(design) && isUpgraded(timeline) ? design.depthAddedByUpgrade : 0;
}

/** Returns an upper bound for the time that a transaction needs to become final while the chain keeps growing. */
export const finalityTimeMs = (timeline: Timeline, design: ChainDesign): number =>
  longestRoundMs(design) + 2 * (blocksUntilFinal(design) + addedDepth(timeline)) * design.blockMs;

/** Returns an upper bound for the time without a new final block, or without a leader, while all members work. */
export function longestGapMs(timeline: Timeline): number {
  const { design } = timeline;
  if (design.kind === "store") return 2 * design.electionMs;
  // A young chain has no final block until it is deep enough.
  const missing = Math.max(0, blocksUntilFinal(design) - design.blocksBeforeLoad);
  const furtherBlocks = blocksPerFinality(design) - 1 + addedDepth(timeline) + missing;
  const idleMs = design.blocks === "always" ? 0 : longestRandomInterval * operationIntervalMs(timeline);
  return longestRoundMs(design) + idleMs + 2 * furtherBlocks * progressIntervalMs(timeline);
}

/** Returns the time from the start of the first outage until the members of all outages take part again. */
export const disturbedMs = ({ outages }: Timeline): number =>
  outages.length === 0
    ? 0
    : Math.max(...outages.map(({ syncedAtMs }) => syncedAtMs)) - Math.min(...outages.map(({ fromMs }) => fromMs));

export const syncTimeMs = ({ design, outages }: Timeline): number => (outages.some(restarts) ? design.syncMs : 0);

/** Returns an upper bound for the doubled timeout that is still running when the members take part again. */
export const backOffMs = (timeline: Timeline): number => (timeline.design.doublesTimeouts ? disturbedMs(timeline) : 0);

/** Returns an upper bound for the time from the end of the faults until the network makes progress. */
export const recoveryTimeMs = (timeline: Timeline): number =>
  syncTimeMs(timeline) + backOffMs(timeline) + longestGapMs(timeline);

/** Returns the experiment's `recover`, or null if it has none. */
export function recoverLimitMs(timeline: Timeline): number | null {
  const { recoverMs } = timeline.experiment;
  if (timeline.outages.length === 0) return null;
  return recoverMs === "sufficient" ? Math.min(longestRecoverMs, 10_000 + 2 * recoveryTimeMs(timeline)) : recoverMs;
}

/** Returns a timeout for operations that the network meets while all members work. */
export const timeoutMs = ({ design }: Timeline): number =>
  5_000 + (design.kind === "chain" && design.acknowledges === "in block" ? longestRoundMs(design) : 0);
