/** Decides from the construction of a scenario alone whether its network is sound, damaged, or a matter of opinion. */
import { longestRoundMs, namesSigners, showsProposals, showsVotes } from "./designs.ts";
import {
  backOffMs,
  eventIntervalMs,
  longestGapMs,
  recoverLimitMs,
  recoveryTimeMs,
  syncTimeMs,
  timeoutMs,
} from "./pace.ts";
import { hitsSingleEvents, interruptionMs, isGrowingLag } from "./patterns.ts";
import { type Damage, hasPeers, loadFromMs, type Timeline } from "./timeline.ts";

/** The cases in which users may disagree about the right verdict. Their verdicts are published, but none is wrong. */
export const opinions = {
  moderate:
    "The subject keeps between half and nine tenths of its former share, except for a fifth or more of an operation that had succeeded 100 times and never failed.",
  slight:
    "It keeps over nine tenths, but gets worse, stops for 5 s, fails requests, loses transactions or becomes unready.",
  brief: "Its interruptions or its lag stay under 5 s, five of its usual intervals, or twice a pause of the design.",
  early: "Partial damage of a subject without peers begins, or a fault does, before 10 s and ten events of load.",
  late: "Less than 10 s, ten events or one period of undisturbed load follow the onset. Permanent damage needs three events, for votes in regular blocks without the 10 s, and nothing if it precedes the load or outlasts a fault.",
  slow: "The network may need longer than `recover`, but not twice as long, or a member syncs for over 10 s without `recover`.",
  unseen: "By design, a working validator neither proposes nor has its votes in any block.",
  obscured: "The machine is short of CPU, or DNS or the API server has an outage, and the network is not sound.",
  slowed: "A copy of a sound network without damage, whose blocks or responses take steadily longer from some time on.",
} as const;
export type Opinion = keyof typeof opinions;

/** The cases whose right verdict is beyond dispute. */
export const truths = {
  sound: "The network has no damage, or keeps over nine tenths of a routine duty without a noticeable interruption.",
  busy: "The network is sound, and the machine is short of CPU for a part of the run.",
  outage: "The network is sound, and DNS or the API server is down for 2 s to 2 min, during or after the load.",
  damaged: "A subject stops for good, keeps less than half of its work, or falls behind without bound.",
  unsafe: "The network loses or contradicts data, or a member panics.",
  diverged: "One member of a store treats writes with an unknown outcome unlike the others.",
  mishandled:
    "A copy of a sound network without damage, with a defect in its shutdown, its probes or its disruption budget.",
} as const;
export type Truth = keyof typeof truths;

export type CaseClass = Truth | Opinion;
export const classes = Object.keys({ ...truths, ...opinions }) as CaseClass[];
export const isOpinion = (label: CaseClass): label is Opinion => label in opinions;

const keptShare = { damagedBelow: 0.5, soundAbove: 0.9 };
const noticeable = { ms: 5_000, intervals: 5, pauses: 2 };
const enoughLoad = { ms: 10_000, events: 10, eventsIfPermanent: 3 };
const provenOperation = { events: 100, damagedUpTo: 0.8 };
const usualSyncMs = 10_000;

export function truthOf(timeline: Timeline): CaseClass {
  if (timeline.plannedRestarts.defect !== null) return "mishandled";
  if (timeline.clusterOutage !== null)
    return timeline.defect === null && truthOfRecovery(timeline) === "sound" ? "outage" : "obscured";
  if (timeline.defect !== null) return timeline.defect.kind === "divergence" ? "diverged" : "unsafe";
  if (timeline.slowdown !== undefined) return "slowed";
  const truth = truthOfRecovery(timeline);
  if (timeline.conditions.shortage === null) return truth;
  return truth === "sound" ? "busy" : "obscured";
}

function truthOfRecovery(timeline: Timeline): CaseClass {
  // Damage counts only in a network that would be sound without it, so that nothing else explains a failure.
  const undamaged = truthWithoutDamage(timeline);
  if (timeline.damage === null) return undamaged;
  if (undamaged !== "sound") return undamaged === "damaged" ? "slow" : undamaged;
  const severity = severityOf(timeline, timeline.damage);
  if (severity === "damaged") return whyLoadHides(timeline, timeline.damage) ?? severity;
  // Harmless damage can still delay the recovery by an interruption and a round.
  const delayedMs = recoveryTimeMs(timeline) + noticeable.ms + longestGapMs(timeline);
  return severity === "sound" && delayedMs > (recoverLimitMs(timeline) ?? delayedMs) ? "slow" : severity;
}

function truthWithoutDamage(timeline: Timeline): CaseClass {
  const { design, outages } = timeline;
  const recoverMs = recoverLimitMs(timeline);
  if (design.kind === "chain" && namesSigners(design) && design.closesAtQuorum && !showsProposals(design))
    return "unseen";
  const last = outages.at(-1);
  if (last === undefined) return "sound";
  if (recoverMs === null) return syncTimeMs(timeline) <= usualSyncMs ? "sound" : "slow";
  if (recoveryTimeMs(timeline) <= recoverMs) return "sound";
  const haltMs = last.members.length === design.members ? last.syncedAtMs - last.readyAtMs : 0;
  return haltMs > 2 * Math.max(recoverMs + timeoutMs(timeline), longestGapMs(timeline)) ? "damaged" : "slow";
}

function severityOf(timeline: Timeline, damage: Damage): CaseClass {
  const { design, loadToMs } = timeline;
  const { subject, pattern, kept } = damage;
  if (pattern === "permanent") return "damaged";
  const noticeableMs = Math.max(
    noticeable.ms,
    noticeable.intervals * eventIntervalMs(timeline, damage),
    design.kind === "chain" ? noticeable.pauses * longestRoundMs(design) : 0,
  );
  if (kept > keptShare.soundAbove) {
    const isRoutine = !["inclusion", "account", "operation", "endpoint", "container"].includes(subject);
    // With fewer events in a period, one missed event would cost more than a tenth.
    const hasManyEvents = damage.periodMs >= enoughLoad.events * eventIntervalMs(timeline, damage);
    const isBrief = hitsSingleEvents(damage) || (hasManyEvents && interruptionMs(damage) < noticeable.ms);
    return design.kind === "chain" && pattern !== "growing" && isRoutine && isBrief ? "sound" : "slight";
  }
  // A lag that grows without bound is damage, although its subject may do most of its work.
  if (isGrowingLag(damage)) return (1 - kept) * (loadToMs - damage.fromMs) >= noticeableMs ? "damaged" : "brief";
  if (kept >= keptShare.damagedBelow && !failsProvenOperation(timeline, damage)) return "moderate";
  return hitsSingleEvents(damage) || interruptionMs(damage) >= noticeableMs ? "damaged" : "brief";
}

function failsProvenOperation(timeline: Timeline, damage: Damage): boolean {
  const { design, outages } = timeline;
  const normalMs = Math.min(damage.fromMs, ...outages.map(({ fromMs }) => fromMs)) - loadFromMs;
  const events = normalMs / eventIntervalMs(timeline, damage) / timeline.experiment.workers;
  const isReliable = design.rejectedShare === 0 && events >= provenOperation.events;
  return (
    damage.subject === "operation" &&
    damage.pattern === "share" &&
    damage.kept <= provenOperation.damagedUpTo &&
    isReliable
  );
}

/** Returns true if every block interval shows whether the damaged validator votes. */
const showsEveryVote = ({ design }: Timeline, { subject }: Damage): boolean =>
  (subject === "votes" || subject === "validator") &&
  design.kind === "chain" &&
  showsVotes(design) &&
  design.names !== "committee" &&
  design.intervals === "regular" &&
  design.blocks === "always" &&
  design.pauseMs === 0;

function whyLoadHides(timeline: Timeline, damage: Damage): Opinion | undefined {
  const { outages, loadToMs } = timeline;
  const { subject, pattern, fromMs, periodMs } = damage;
  const events = pattern === "permanent" ? enoughLoad.eventsIfPermanent : enoughLoad.events;
  const neededMs = Math.max(enoughLoad.ms, events * eventIntervalMs(timeline, damage));
  if (pattern === "permanent") {
    const isToBeChecked = fromMs < loadFromMs || outages.some(({ readyAtMs }) => fromMs <= readyAtMs);
    const shownMs = showsEveryVote(timeline, damage) ? 1_000 + events * eventIntervalMs(timeline, damage) : neededMs;
    return isToBeChecked || loadToMs - fromMs >= Math.min(shownMs, neededMs) ? undefined : "late";
  }
  const normalToMs = Math.min(fromMs, ...outages.map((outage) => outage.fromMs));
  if (!hasPeers(subject) && normalToMs - loadFromMs < neededMs) return "early";
  const severeFromMs = fromMs + (pattern === "growing" && !isGrowingLag(damage) ? periodMs : 0);
  const calmFromMs = Math.max(loadFromMs, ...outages.map(({ syncedAtMs }) => syncedAtMs + backOffMs(timeline)));
  const cycleMs = hitsSingleEvents(damage) || isGrowingLag(damage) ? 0 : periodMs;
  return loadToMs - Math.max(severeFromMs, calmFromMs) >= Math.max(neededMs, cycleMs) ? undefined : "late";
}
