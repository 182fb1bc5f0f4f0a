import { faultTraits, memberFaultKinds } from "../../schema/faults/faults.ts";
import { recoveredAtMs } from "../../schema/faults/overlaps.ts";
import { type RunFindings, tookEffect } from "../../schema/study/fault-search.ts";
import { PatternCounts } from "./attempts.ts";
import { type FaultSchedule, scheduleKey, type TimedFault } from "./schedule.ts";
import { SortedSamples } from "./sorted-samples.ts";

/** The result of one run of a fault search. */
export interface SearchRun {
  readonly run: string;
  readonly seen: RunFindings;
  /** The duration of the run, or null if the command was interrupted during it. */
  readonly tookMs: number | null;
  /** True if the run is invalid because the machine was busy. */
  readonly wasBusy?: boolean;
}

/** A run of a fault search, with the schedule that it was given. */
export interface ScheduledRun extends SearchRun {
  readonly schedule: FaultSchedule;
}

/**
 * The assumed overhead of a run in addition to its measure phase, until it has been measured. The first runs are not
 * representative, because they may build images.
 */
const defaultOverheadMs = 20_000;

/** The assumed times until a member recovers and until a new leader is elected, before any have been measured. */
const defaultRecoveryMs = { back: 5_000, leader: 2_000 };

/** Restarts are estimated generously, because a fault cannot be injected into a pod that has not started. */
const recoveryQuantile = { back: 0.7, leader: 0.5 };

/** The search's durations suit members that restart with their data within `usualRestartMs`. */
const restartKinds = memberFaultKinds.filter(
  (kind) => faultTraits[kind].erases === "memory" && faultTraits[kind].isReplaced && !faultTraits[kind].isGraceful,
);
const usualRestartMs = 6_000;
const maxSlowdown = 8;

/** A busy machine says nothing about a schedule. Only this many such runs in a row count as one inconclusive run. */
const busyRunsPerAttempt = 3;

/**
 * The runs of a search so far, and the estimates that are derived from them. Runs against a control are only counted: they
 * use none of the search's time, and their failures are not findings.
 */
export class SearchHistory {
  /** The finished runs, in the order in which they ended. */
  readonly runs: ScheduledRun[] = [];
  readonly patterns = new PatternCounts();
  /** The runs that had each kind of failure. */
  readonly failures = new Map<string, ScheduledRun[]>();
  /** The elapsed time of the search when the last run ended. Concurrent runs share this time. */
  spentMs = 0;
  readonly #running: FaultSchedule[] = [];
  readonly #tried: FaultSchedule[] = [];
  readonly #runsByKey = new Map<string, ScheduledRun[]>();
  readonly #overheads = new SortedSamples();
  /** The observed recovery times, by fault kind and quantity. */
  readonly #recoveries = new Map<string, SortedSamples>();

  addRunning(schedule: FaultSchedule): void {
    this.#running.push(schedule);
  }

  /** Removes a run in progress. A run that is replayed from a record is not listed. */
  removeRunning(schedule: FaultSchedule): void {
    const index = this.#running.findIndex((one) => isSameSchedule(one, schedule));
    if (index !== -1) this.#running.splice(index, 1);
  }

  /** @param startedMs The elapsed time of the search when the run started */
  add(schedule: FaultSchedule, result: SearchRun, startedMs = this.spentMs): ScheduledRun {
    const usualMs = schedule.measureMs + this.overheadMs;
    const tookMs = Math.min(result.tookMs ?? usualMs, startedMs === 0 ? 3 * usualMs : Infinity);
    const run = { ...result, schedule, tookMs };
    append(this.#runsByKey, scheduleKey(schedule), run);
    if (schedule.isControl) return run;
    this.runs.push(run);
    this.spentMs = Math.max(this.spentMs, startedMs + tookMs);
    this.patterns.addRun(schedule, run.seen);
    for (const { what } of run.seen.broken) append(this.failures, what, run);
    if (this.wasTried(schedule)) this.#tried.push(schedule);
    if (startedMs > 0) this.#overheads.add(tookMs - schedule.measureMs);
    this.#addRecoveries(run.seen);
    return run;
  }

  /** The schedules of the runs in progress. */
  get running(): FaultSchedule[] {
    return this.#running.filter(({ isControl }) => !isControl);
  }

  /** The schedules of the finished runs and of the runs in progress, without runs that had to be repeated. */
  get schedules(): FaultSchedule[] {
    return this.#tried.concat(this.running);
  }

  /** The typical overhead of a run in addition to its measure phase. */
  get overheadMs(): number {
    return this.#overheads.median ?? defaultOverheadMs;
  }

  /** Estimates the elapsed time of the search after additional consecutive runs of a schedule. */
  spentAfter({ measureMs }: FaultSchedule, runs = 1): number {
    return this.spentMs + runs * (measureMs + this.overheadMs);
  }

  runsOf(schedule: FaultSchedule): readonly ScheduledRun[] {
    return this.#runsByKey.get(scheduleKey(schedule)) ?? [];
  }

  lastFailure(schedule: FaultSchedule, what: string): ScheduledRun | undefined {
    return this.runsOf(schedule).findLast((run) => hasFinding(run, what));
  }

  countRunning(schedule: FaultSchedule): number {
    return this.#running.filter((one) => isSameSchedule(one, schedule)).length;
  }

  /**
   * Counts the runs of a schedule that are conclusive for a finding, and how many of them reproduced it.
   *
   * @param what The kind of failure. By default, every kind counts.
   */
  count(schedule: FaultSchedule, what?: string): ReproductionCount {
    const own = this.runsOf(schedule);
    const others = own.filter((run) => (what === undefined ? run.seen.broken.length === 0 : !hasFinding(run, what)));
    const undecided = others.filter((run) => !isFullyConclusive(run));
    const busy = undecided.filter(({ wasBusy }) => wasBusy);
    const busyInRow = own.length - 1 - own.findLastIndex((run) => !busy.includes(run));
    return {
      broke: own.length - others.length,
      of: own.length - undecided.length,
      inconclusive: undecided.length - busy.length + Math.floor(busyInRow / busyRunsPerAttempt),
    };
  }

  /** Returns false if a schedule has no finished run, or only a few on a busy machine. */
  wasTried(schedule: FaultSchedule): boolean {
    const { of, inconclusive } = this.count(schedule);
    return of + inconclusive > 0;
  }

  /** Estimates when the network will have recovered from a fault, based on earlier runs. */
  endOf({ choice, atMs, forMs }: TimedFault): number {
    if (choice.lasts) return atMs + (forMs ?? 0);
    if (choice.turns !== undefined) return atMs + choice.turns * this.#turnMs(choice.fault.kind);
    const restartMs = this.#typicalMs(choice.fault.kind, "back");
    if (choice.waitMs === undefined) return atMs + (forMs ?? 0) + restartMs;
    // A crash point is usually reached early, but no other fault may hit its members until the wait is over.
    const freeMs = choice.stopsAllMembers ? recoveredAtMs({ at: atMs, for: choice.waitMs }) : 0;
    return Math.max(atMs + choice.waitMs / 2 + restartMs, freeMs);
  }

  /** The factor for all durations, which is above 1 if the network's members take long to restart. */
  get slowdown(): number {
    const restartMs = Math.max(...restartKinds.map((kind) => this.#typicalMs(kind, "back")));
    return Math.min(maxSlowdown, Math.max(1, restartMs / usualRestartMs));
  }

  /** Estimates the time from a fault until a new leader is elected. */
  leaderMs({ kind }: TimedFault["choice"]["fault"]): number {
    return this.#typicalMs(kind, "leader");
  }

  /** Estimates the time for one member of an operation that restarts its members in turn. */
  #turnMs(kind: string): number {
    return this.#recoveries.get(`${kind} turn`)?.nearestRank(1) ?? 2 * defaultRecoveryMs.back;
  }

  #typicalMs(kind: string, what: keyof typeof defaultRecoveryMs): number {
    return this.#recoveries.get(`${kind} ${what}`)?.nearestRank(recoveryQuantile[what]) ?? defaultRecoveryMs[what];
  }

  #addRecoveries({ faults }: RunFindings): void {
    for (const { kind, atMs, backMs, leaderMs, downMs, crashesAgain, pods = [] } of faults) {
      if (atMs === null) continue;
      if (leaderMs !== null) this.#addRecovery(`${kind} leader`, leaderMs - atMs);
      if (backMs !== null && pods.length > 0) this.#addRecovery(`${kind} turn`, (backMs - atMs) / pods.length);
      // A downtime hides a part of the restart, and a second crash adds one.
      if (backMs !== null && !downMs && !crashesAgain) this.#addRecovery(`${kind} back`, backMs - atMs);
    }
  }

  #addRecovery(key: string, ms: number): void {
    const samples = this.#recoveries.get(key) ?? new SortedSamples();
    samples.add(ms);
    this.#recoveries.set(key, samples);
  }
}

function append(lists: Map<string, ScheduledRun[]>, key: string, run: ScheduledRun): void {
  const list = lists.get(key) ?? [];
  list.push(run);
  lists.set(key, list);
}

export interface ReproductionCount {
  readonly broke: number;
  readonly of: number;
  /** The number of inconclusive runs. */
  readonly inconclusive: number;
}

/** Returns true if two schedules have the same faults and the same load. */
export const isSameSchedule = (one: FaultSchedule, other: FaultSchedule): boolean =>
  one === other || scheduleKey(one) === scheduleKey(other);

/**
 * Returns true if a run is conclusive and all of its faults took full effect. Only such a run shows that the network
 * survives a schedule.
 */
const isFullyConclusive = ({ seen }: SearchRun): boolean =>
  seen.conclusive && seen.faults.every((fault) => tookEffect(fault) && !fault.isPartial);

export const hasFinding = ({ seen }: Pick<ScheduledRun, "seen">, what: string): boolean =>
  seen.broken.some((broken) => broken.what === what);
