/** Resolves the shares and indexes of a scenario to times and members. Times are milliseconds on the virtual clock. */
import type { DefectKind, DrawnDefect } from "./defects.ts";
import { type Design, reportsFinal, showsProposals, showsVotes } from "./designs.ts";
import type { PlannedKind } from "./planned-restarts.ts";
import type { DrawnDamage, DrawnFault, Scenario, Subject } from "./scenarios.ts";

export const loadFromMs = 100_000_000;
export const measureFromMs = loadFromMs + 5_000;
/** The time that Kubernetes needs to start a pod. */
export const podStartMs = 2_000;
/** The limits of experiment files for the length of a fault, and for the time between two faults of a member. */
const shortestFaultMs = 2_000;
const longestPauseMs = 20_000;
const shortestRestMs = 2_000;
/** An experiment file must end its faults before its load. */
const marginMs = 100;
/** The time from the readiness of a pod until the next step. A refused eviction is repeated every second. */
const nextStepMs = { "rolling-restart": 100, evict: 1_000 };

export interface Member {
  readonly ordinal: number;
  readonly pod: string;
  readonly weight: number;
  readonly delayMs: number;
}

/** A fault, or the step of an upgrade, a rolling restart or an eviction that replaces one member. */
export interface Outage {
  readonly kind: DrawnFault["kind"] | PlannedKind | "upgrade";
  readonly members: readonly Member[];
  readonly fromMs: number;
  readonly forMs: number;
  /** The times at which the members run again, are ready, and take part again. */
  readonly runsAtMs: number;
  readonly readyAtMs: number;
  readonly syncedAtMs: number;
  /** The times at which the restarted programs exit, if an outage of DNS makes them do so more than once. */
  readonly exitsAtMs?: readonly number[];
  /** The planned restart that the outage belongs to. Its steps share this object. */
  readonly operation?: { readonly members: readonly Member[] };
  /** The time from SIGTERM at `fromMs` until the members exit. The downtime `forMs` follows it. */
  readonly shutdownMs?: number;
  readonly worksUntilExit?: boolean;
  /** The exit code of a shutdown that is not clean. */
  readonly exitCode?: number;
}

export interface Damage extends Pick<DrawnDamage, "operation" | "pattern" | "kept" | "periodMs"> {
  readonly subject: Subject;
  readonly member: Member;
  readonly fromMs: number;
  /** The time that the chain loses in addition to the round, whenever the member misses its turn to propose. */
  readonly missedTurnMs: number;
  /** True if the member reports another identity from the onset on. */
  readonly hasNewKey: boolean;
}

export interface Defect extends Omit<DrawnDefect, "kinds" | "victim" | "onset" | "start" | "crashAfterMs"> {
  readonly kind: DefectKind;
  readonly member: Member;
  readonly fromMs: number;
}

export interface Timeline extends Omit<Scenario, "damage" | "defect"> {
  /** The members from the nearest to the farthest. The first one is the initial leader or the fixed proposer. */
  readonly members: readonly Member[];
  readonly loadToMs: number;
  /** The outages in the order in which they end. */
  readonly outages: readonly Outage[];
  readonly damage: Damage | null;
  readonly defect: Defect | null;
}

type Network = Omit<Timeline, "outages" | "damage" | "defect">;

export const restarts = ({ kind }: Pick<Outage, "kind">): boolean => kind !== "pause" && kind !== "partition";
export const isPlanned = ({ operation }: Outage): boolean => operation !== undefined;
export const isGradual = ({ kind }: Outage): boolean => kind in nextStepMs;
export const exitAtMs = ({ fromMs, shutdownMs = 0 }: Pick<Outage, "fromMs" | "shutdownMs">): number =>
  fromMs + shutdownMs;
export const isUpgraded = ({ outages }: Timeline): boolean => outages[0]?.kind === "upgrade";
const memberAt = (members: readonly Member[], index: number) => members[index % members.length] as Member;
export const weightOf = (members: readonly Member[]): number => members.reduce((sum, { weight }) => sum + weight, 0);

/** Groups outages by the fault or the upgrade that they are steps of, in the order of the experiment file. */
export const faultsOf = (outages: readonly Outage[]): Outage[][] => [
  ...Map.groupBy(outages, (one) => one.operation ?? (one.kind === "upgrade" ? one.kind : one)).values(),
];

/** Returns the step that the scenario's restart defect hits, if it has one. */
export const defectiveStepOf = ({ plannedRestarts: { defect }, outages }: Timeline): Outage | undefined =>
  defect === null ? undefined : outages[defect.step % outages.length];

export const endLater = (outage: Outage, lateMs: number): Outage => ({
  ...outage,
  runsAtMs: outage.runsAtMs + lateMs,
  readyAtMs: outage.readyAtMs + lateMs,
  syncedAtMs: outage.syncedAtMs + lateMs,
});

export function timelineOf(scenario: Scenario): Timeline {
  const { design, experiment, damage, defect } = scenario;
  const isWeighted = design.kind === "chain" && design.proposers === "weighted";
  const members = experiment.ordinals
    .filter((ordinal) => ordinal < design.members)
    .map((ordinal, index) => ({
      ordinal,
      pod: `member-${ordinal}`,
      weight: isWeighted ? 2 ** (index % 3) : 1,
      delayMs: (design.delayMs * index) / (design.members - 1),
    }));
  const network = { ...scenario, members, loadToMs: measureFromMs + 1000 * experiment.measureSeconds };
  const outages =
    experiment.upgradeStart === null ? placeFaults(network) : placeUpgrade(network, experiment.upgradeStart);
  outages.sort((one, other) => one.runsAtMs - other.runsAtMs);
  return defect === null
    ? {
        ...network,
        outages,
        defect,
        damage: damage && withSilence(network, outages, placeDamage(network, outages, damage)),
      }
    : { ...network, outages, defect: placeDefect(network, outages, defect), damage: null };
}

export const startsFromSaved = ({ design, conditions }: Network): boolean =>
  conditions.startsFromSaved && !(design.kind === "chain" && design.prunes);

/** Returns the time from the release of a stopped member until its pod is ready. */
const startupMs = ({ whileSyncing, syncMs }: Design): number => podStartMs + (whileSyncing === "unready" ? syncMs : 0);

function outageOf(design: Design, planned: Omit<Outage, "runsAtMs" | "readyAtMs" | "syncedAtMs">): Outage {
  const toMs = exitAtMs(planned) + planned.forMs;
  if (!restarts(planned)) return { ...planned, runsAtMs: toMs, readyAtMs: toMs, syncedAtMs: toMs };
  const runsAtMs = toMs + podStartMs;
  return { ...planned, runsAtMs, readyAtMs: toMs + startupMs(design), syncedAtMs: runsAtMs + design.syncMs };
}

/** Gives each fault a part of the measure phase. A fault is left out if its members would not be ready for the next. */
function placeFaults(network: Network): Outage[] {
  const { design, experiment, members, loadToMs } = network;
  const { faults, faultsOverlap } = experiment;
  const partMs = (loadToMs - measureFromMs) / (faultsOverlap ? 1 : faults.length);
  return faults.flatMap((fault, index) => {
    const { kind, victims } = fault;
    const isFollowed = !faultsOverlap && index < faults.length - 1;
    const restMs = Math.max(shortestRestMs, restarts(fault) ? startupMs(design) : 0);
    const usableMs = partMs - marginMs - (isFollowed ? restMs : 0);
    if (usableMs < shortestFaultMs) return [];
    const part = { fromMs: measureFromMs + (faultsOverlap ? 0 : index * partMs), usableMs };
    const half = Math.floor(members.length / 2);
    const count = { one: 1, half, all: kind === "partition" ? half : members.length }[victims];
    const hit = faultsOverlap
      ? [memberAt(members, index)]
      : Array.from({ length: count }, (_, place) => memberAt(members, fault.firstVictim + place));
    const planned = kind === "kill" ? placePlannedRestart(network, index, hit, part) : [];
    if (planned.length > 0) return planned;
    const { fromMs, forMs } = placeDowntime(fault, part);
    const excessMs = kind === "pause" ? Math.max(0, forMs - longestPauseMs) : 0;
    return outageOf(design, { kind, members: hit, fromMs: fromMs + excessMs, forMs: forMs - excessMs });
  });
}

/** The part of the measure phase in which a fault must release its members. */
interface Part {
  readonly fromMs: number;
  readonly usableMs: number;
}

function placeDowntime({ kind, start, length }: DrawnFault, { fromMs, usableMs }: Part) {
  const offsetMs = start * (usableMs - shortestFaultMs);
  const isRestartOnly = kind === "kill" && length === 0;
  const forMs = isRestartOnly ? 0 : Math.max(shortestFaultMs, Math.floor(length * (usableMs - offsetMs)));
  return { fromMs: Math.floor(fromMs + offsetMs), forMs };
}

/** Returns the steps of the planned restart that replaces a kill, or none if the kill stays. */
function placePlannedRestart(network: Network, index: number, hit: readonly Member[], part: Part): Outage[] {
  const { design, experiment, members, plannedRestarts } = network;
  const { kinds, shutdownsMs, worksUntilExit } = plannedRestarts;
  const fault = experiment.faults[index] as DrawnFault;
  const kind = kinds[index] ?? null;
  if (kind === null) return [];
  if (kind === "stop") {
    const shutdownMs = shutdownsMs[index] ?? 0;
    const usableMs = part.usableMs - shutdownMs;
    const stop = { kind, members: hit, operation: { members: hit }, shutdownMs, worksUntilExit };
    return usableMs < shortestFaultMs
      ? []
      : [outageOf(design, { ...stop, ...placeDowntime(fault, { ...part, usableMs }) })];
  }
  // Another fault at the same time would hold up the operation.
  if (experiment.faultsOverlap && experiment.faults.length > 1) return [];
  const operation = { members: kind === "evict" ? hit : members.toSorted((one, other) => other.ordinal - one.ordinal) };
  const stepsFrom = (firstMs: number): Outage[] => {
    let fromMs = firstMs;
    return operation.members.map((member, position) => {
      const shutdown = { shutdownMs: shutdownsMs[position] ?? 0, worksUntilExit };
      const step = outageOf(design, { kind, members: [member], operation, fromMs, forMs: 0, ...shutdown });
      fromMs = step.readyAtMs + nextStepMs[kind];
      return step;
    });
  };
  const spareMs = part.usableMs - Math.max(...stepsFrom(0).map(exitAtMs));
  return spareMs < 0 ? [] : stepsFrom(Math.floor(part.fromMs + fault.start * spareMs));
}

/** Replaces as many members, one after another, as can be ready before the load ends. */
function placeUpgrade({ design, members, loadToMs }: Network, start: number): Outage[] {
  const stepMs = startupMs(design) + marginMs;
  const upgraded = members.slice(0, Math.floor((loadToMs - measureFromMs) / stepMs));
  const firstMs = measureFromMs + Math.floor(start * (loadToMs - measureFromMs - upgraded.length * stepMs));
  return upgraded.map((member, index) =>
    outageOf(design, { kind: "upgrade", members: [member], fromMs: firstMs + index * stepMs, forMs: 0 }),
  );
}

function hasSubject(design: Design, subject: Subject): boolean {
  if (design.kind === "store") return ["progress", "operation", "endpoint", "member", "container"].includes(subject);
  if (subject === "finality") return reportsFinal(design);
  if (subject === "votes") return showsVotes(design);
  if (subject === "proposals") return showsProposals(design);
  return subject !== "validator" || showsVotes(design) || showsProposals(design);
}

function isNeededForBlocks(member: Member, members: readonly Member[], design: Design): boolean {
  if (design.kind === "store" || design.finality !== "immediate") return false;
  const otherWeights = members.filter((other) => other !== member).map(({ weight }) => weight);
  const unseatedWeight = design.names === "committee" ? Math.max(...otherWeights) : 0;
  return 3 * member.weight >= weightOf(members) - unseatedWeight;
}

/** These subjects can be damaged from the start, because their peers show what is normal. */
export const hasPeers = (subject: Subject): boolean => ["member", "proposals", "validator"].includes(subject);

function placeDamage({ design, members, loadToMs }: Network, outages: readonly Outage[], drawn: DrawnDamage): Damage {
  const { onset, pattern, periodMs } = drawn;
  const cause = onset === "after the faults" ? outages.at(-1) : undefined;
  const member = memberAt(cause?.members ?? members, drawn.victim);
  // A vote that every block needs is never missing from one. Its loss is a halt, which is damage of `progress`.
  const isHalt = (one: Subject) =>
    (one === "votes" || one === "validator") && isNeededForBlocks(member, members, design);
  const subject = drawn.subjects.find((one) => hasSubject(design, one) && !isHalt(one)) ?? "progress";
  const spontaneousMs = measureFromMs + Math.floor(drawn.start * (loadToMs - measureFromMs));
  const isInitial = onset === "before the load" && hasPeers(subject);
  const onsetMs = cause?.runsAtMs ?? (isInitial ? loadFromMs - 5_000 : spontaneousMs);
  // An unready container would hold up the remaining faults.
  const earliestMs = subject === "container" ? Math.max(...outages.map(({ readyAtMs }) => readyAtMs)) : 0;
  // A follower that redirects writes has only reads to fail at.
  const servesOnlyReads = subject === "endpoint" && design.kind === "store" && design.followers === "redirect";
  return {
    subject,
    member,
    operation: servesOnlyReads ? "read" : drawn.operation,
    fromMs: Math.max(onsetMs, earliestMs),
    pattern,
    kept: pattern === "permanent" ? 0 : drawn.kept,
    periodMs,
    missedTurnMs: 0,
    hasNewKey: false,
  };
}

/** Adds the effects of silence.ts to the damage of a validator's duties. */
function withSilence({ design, members, silence }: Network, outages: readonly Outage[], drawn: Damage): Damage {
  if (!["votes", "proposals", "validator"].includes(drawn.subject)) return drawn;
  const restart = silence.losesKey ? outages.findLast(restarts) : undefined;
  const member = restart?.members.find((one) => !isNeededForBlocks(one, members, design));
  const damage: Damage =
    restart === undefined || member === undefined
      ? drawn
      : {
          ...drawn,
          subject: "validator",
          member,
          fromMs: restart.runsAtMs,
          pattern: "permanent",
          kept: 0,
          hasNewKey: true,
        };
  // Halts would make lighter damage severe, and would use up the interruptions of periodic damage in a single turn.
  const causesHalts = damage.subject !== "votes" && damage.kept < 0.5 && damage.pattern !== "periodic";
  return causesHalts ? { ...damage, missedTurnMs: silence.missedTurnMs } : damage;
}

function canHave(network: Network, kind: DefectKind): boolean {
  const { design, conditions } = network;
  if (kind === "crash") return true;
  if (kind === "lost saved data") return startsFromSaved(network);
  if (kind === "lost deletes") return design.kind === "store" && conditions.hasDeletes;
  if (kind === "lost inserts" || kind === "lost updates") return design.kind === "store";
  return design.kind === "chain" && (kind !== "wrong state" || conditions.hasState);
}

function placeDefect(network: Network, outages: readonly Outage[], drawn: DrawnDefect): Defect {
  const { kinds, victim, onset, start, crashAfterMs, ...extent } = drawn;
  const diverges = network.design.kind === "store" && network.unknownOutcomes?.diverges && outages.length > 0;
  const kind = diverges ? "divergence" : (kinds.find((one) => canHave(network, one)) ?? "crash");
  const candidates = kind === "crash" ? outages.filter(restarts) : outages;
  const cause = onset === "with the last fault" ? candidates.at(-1) : undefined;
  const spontaneousMs = measureFromMs + Math.floor(start * (network.loadToMs - measureFromMs));
  const causedMs = kind === "crash" ? cause && cause.runsAtMs + crashAfterMs : cause?.fromMs;
  const member = memberAt(cause?.members ?? network.members, victim);
  if (diverges) return { ...extent, kind, member, scope: "one", pattern: "share", fromMs: loadFromMs };
  return { ...extent, kind, member, fromMs: causedMs ?? spontaneousMs };
}
