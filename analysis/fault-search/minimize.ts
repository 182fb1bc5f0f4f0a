import { violationKinds } from "../../schema/checkers/registry.ts";
import { anchorSchedule } from "./anchors.ts";
import { measureDurationMs } from "./generate-schedule.ts";
import {
  hasFinding,
  isSameSchedule,
  type ReproductionCount,
  type ScheduledRun,
  type SearchHistory,
} from "./history.ts";
import type { SearchPlan } from "./plan.ts";
import {
  type Candidate,
  candidatesOf,
  maxInconclusiveRuns,
  type ReproductionRule,
  type RunRequest,
  reproductionRules,
  sampleRunCount,
} from "./reproduction.ts";
import { type FaultSchedule, firstFaultAtMs, scheduleKey, type TimedFault } from "./schedule.ts";
import { erasesData, startsLate } from "./schedule-builder.ts";
import {
  variationRemovals,
  withDefault,
  withFewerMembers,
  withoutActions,
  withoutCrashPoints,
  withShorterFault,
  withTightSpans,
} from "./simplifications.ts";
import { suspectSequences } from "./suspects.ts";
import { upgradeMeasureMs } from "./upgrade-schedule.ts";

/**
 * A generator that yields the runs that it is waiting for. It is resumed whenever any run ends, and reads the results
 * from the history.
 */
type SearchSteps<Result> = Generator<readonly RunRequest[], Result, void>;

type Simplification = (schedule: FaultSchedule) => FaultSchedule;

const attemptsPerSuspect = 3;
/**
 * The acceptable fraction of runs that miss the finding. Faults are repeated within a run to reach it, up to
 * {@link maxRepetitions} times.
 */
const maxMissRate = 0.05;
const maxRepetitions = 6;
const maxMeasureMs = 150_000;
const reducedLoadFactor = 0.25;
/**
 * Returns true for crashes and for violations that a metric counts, which need only `shortRecoveryMs` of load after the
 * faults. A missing recovery has no metric.
 */
const isDetectedImmediately = (what: string): boolean =>
  what === "crash" || violationKinds().get(what)?.metric !== undefined;
const shortRecoveryMs = 5_000;

/** Reduces the schedule that triggered a finding to a minimal one that reproduces it. */
export class ScheduleMinimizer {
  readonly #findingKind: string;
  readonly #plan: SearchPlan;
  readonly #history: SearchHistory;
  /** The time of one slot that is left to other findings. */
  #reservedMs: number;
  #slots: number;
  /** How long a run continues after its last fault. */
  readonly #recoveryMs: number;
  /** The smallest schedule that is known to reproduce the failure. */
  #best: FaultSchedule;
  readonly #validity = new Map<string, boolean>();
  readonly #steps: SearchSteps<void>;
  /** The runs that the minimization is waiting for, the most urgent first. Empty once it is finished. */
  requests: readonly RunRequest[];

  /** @param failingRun A run in which the failure was observed */
  constructor(what: string, failingRun: ScheduledRun, plan: SearchPlan, history: SearchHistory, slots: number) {
    this.#findingKind = what;
    this.#plan = plan;
    this.#history = history;
    this.#slots = slots;
    this.#reservedMs = (plan.forMs - history.spentMs) / 4;
    this.#recoveryMs = isDetectedImmediately(what) ? Math.min(shortRecoveryMs, plan.recoverMs) : plan.recoverMs;
    this.#best = failingRun.schedule;
    this.#steps = this.#minimize(failingRun);
    this.requests = this.#steps.next().value ?? [];
  }

  get isFinished(): boolean {
    return this.requests.length === 0;
  }

  /** The best schedule so far. The schedule being tried is never larger, and is preferred while it always fails. */
  get schedule(): FaultSchedule {
    const tried = this.requests[0]?.schedule ?? this.#best;
    const { broke, of } = this.#countOf(tried);
    return broke > 0 && broke === of ? tried : this.#best;
  }

  /** Continues after a run has been added to the history. */
  advance(run: ScheduledRun, slots: number): void {
    this.#slots = slots;
    this.requests = this.#steps.next().value ?? [];
    if (!this.isFinished || !hasFinding(run, this.#findingKind)) return;
    // Runs can still be in progress when the time is up. Their schedules replace one that was never reproduced.
    const isSmaller = run.schedule.faults.length < this.#best.faults.length;
    const { broke, of } = this.#countOf(this.#best);
    if (isSmaller && broke < 2 && of < sampleRunCount) this.#best = run.schedule;
  }

  /** Searches for the fewest and shortest faults that still reproduce the failure. */
  *#minimize(failingRun: ScheduledRun): SearchSteps<void> {
    const cause = yield* this.#findCause(failingRun);
    if (cause === undefined) {
      yield* this.#countRuns(this.#best);
      return;
    }
    const fewest = yield* this.#withFewerFaults(cause);
    this.#best = fewest;
    // A failure often needs its crash points, so they are not removed together with the other simplifications.
    const plain = yield* this.#trySimplifications(fewest, [withoutCrashPoints]);
    this.#best = plain;
    const best = yield* this.#simplified(plain);
    this.#best = best;
    yield* this.#countRuns((yield* this.#anchored(best)) ?? (yield* this.#ensureReliable(best)));
  }

  /** Returns a short schedule that reproduces the finding in most runs, if necessary by repeating its faults. */
  *#findCause(failingRun: ScheduledRun): SearchSteps<FaultSchedule | undefined> {
    const none = this.#excerptOf([], failingRun);
    // An upgrade is a likelier cause than any of the faults around it.
    if (none.upgrade !== undefined && (yield* this.#reproduces(none, reproductionRules.always))) return none;
    const narrowed = yield* this.#narrowDown(failingRun);
    const shortest = (narrowed.at(-1) ?? failingRun).schedule;
    const later = candidatesOf([shortest, ...this.#removals(shortest, Math.ceil(shortest.faults.length / 2))], 2);
    if (yield* this.#reproduces(none, reproductionRules.always, later)) return none;
    for (const { schedule } of narrowed.toReversed()) {
      if (yield* this.#reproduces(schedule, reproductionRules.likely, later)) return schedule;
      const repeated = this.#withRepetitions(schedule, maxRepetitions);
      if (repeated !== undefined && (yield* this.#reproduces(repeated, reproductionRules.likely))) return repeated;
    }
    const [pair] = suspectSequences(failingRun, this.#findingKind);
    const repeated = pair && this.#withRepetitions(this.#excerptOf(pair, failingRun), maxRepetitions);
    return repeated !== undefined && (yield* this.#reproduces(repeated, reproductionRules.likely))
      ? repeated
      : undefined;
  }

  /**
   * Tries the suspected fault sequences of a run in turn, and recurses into the first that reproduces the finding, down
   * to a pair of faults. The failure may need all faults of the run, so its own schedule is repeated before any suspect
   * gets a second attempt, and before the time runs out.
   *
   * @returns The runs that had the finding, each with fewer faults than the previous one
   */
  *#narrowDown(failingRun: ScheduledRun): SearchSteps<ScheduledRun[]> {
    const suspects = suspectSequences(failingRun, this.#findingKind);
    // Shortened spans make the runs faster, but the failure may need a long fault, so the last attempt has both forms.
    const tight = suspects.map((faults) => withTightSpans(faults, this.#history));
    for (let attempts = 1; attempts <= attemptsPerSuspect; attempts += 1) {
      const sequences = attempts < attemptsPerSuspect ? tight : [...tight, ...suspects];
      const schedules = sequences.map((faults) => this.#excerptOf(faults, failingRun));
      const later = [
        ...candidatesOf(schedules, attempts),
        ...candidatesOf([failingRun.schedule], reproductionRules.twice.runs),
        ...candidatesOf([this.#excerptOf([], failingRun)], 1),
        ...candidatesOf(schedules, Math.min(attempts + 1, attemptsPerSuspect)),
      ];
      for (const schedule of schedules) {
        const afterBothMs =
          this.#history.spentAfter(failingRun.schedule) + schedule.measureMs + this.#history.overheadMs;
        if (attempts > 1 || (this.#slots === 1 && afterBothMs > this.#untilMs)) {
          yield* this.#reproduces(failingRun.schedule, reproductionRules.twice, later);
        }
        yield* this.#reproduces(schedule, { runs: attempts, misses: attempts - 1, untold: attempts }, later);
        // A later suspect may have failed in another slot.
        const [failed] = schedules.flatMap((one) => this.#history.lastFailure(one, this.#findingKind) ?? []);
        if (failed === undefined) continue;
        this.#best = failed.schedule;
        return [failingRun, ...(yield* this.#narrowDown(failed))];
      }
    }
    return [failingRun];
  }

  /** Tries to remove half of the faults, then a quarter, and finally individual faults. */
  *#withFewerFaults(from: FaultSchedule): SearchSteps<FaultSchedule> {
    let best = from;
    for (let size = Math.ceil(from.faults.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      for (let first = best.faults.length - size; first >= 0 && best.faults.length > 1; first -= size) {
        const fewer = this.#scheduleOf(best.faults.toSpliced(first, size), best);
        const later = candidatesOf(
          [...this.#removals(best, size), ...this.#removals(best, 1), this.#simplest(best)],
          2,
        );
        if (fewer.faults.length > 0 && (yield* this.#reproduces(fewer, reproductionRules.likely, later))) best = fewer;
      }
    }
    return best;
  }

  /** Returns the schedules that lack `size` consecutive faults and still have a fault, starting from the end. */
  #removals(from: FaultSchedule, size: number): FaultSchedule[] {
    const { faults } = from;
    const length = size < faults.length ? Math.floor(faults.length / size) : 0;
    return Array.from({ length }, (_, index) => this.#scheduleOf(faults.toSpliced(-(index + 1) * size, size), from));
  }

  /** Tries simplifications in turn, and keeps those that preserve the failure. */
  *#trySimplifications(from: FaultSchedule, steps: readonly Simplification[]): SearchSteps<FaultSchedule> {
    let best = from;
    for (const [index, step] of steps.entries()) {
      const next = step(best);
      if (isSameSchedule(next, best)) continue;
      // The following steps continue from one of these two schedules.
      const following = steps.slice(index + 1).flatMap((other) => [other(next), other(best)]);
      if (yield* this.#reproduces(next, this.#ruleAfter(best), candidatesOf(following, 1))) best = next;
    }
    return best;
  }

  /** Returns the simplifications other than removing faults. */
  #simplifications(from: FaultSchedule): Simplification[] {
    const { faults, settings = {} } = from;
    const steps: Simplification[] = [
      // Without its coordinated upgrade, a chain can halt by design.
      ...(this.#plan.upgrade?.isCoordinated ? [] : [withoutActions]),
      ...variationRemovals(from),
      ...Object.keys(settings).map((path) => (one: FaultSchedule) => withDefault(one, path)),
      (one) => ({ ...one, faults: withTightSpans(one.faults, this.#history) }),
      ...faults.map((_, index) => (one: FaultSchedule) => withShorterFault(one, index)),
      (one) => ({ ...one, load: reducedLoadFactor }),
      (one) => withFewerMembers(one, this.#plan.fewerMembers),
    ];
    return steps.map((step) => (one) => {
      const next = step(one);
      return this.#scheduleOf(next.faults, next);
    });
  }

  /** Applies every simplification that leaves the experiment valid. */
  #simplest(from: FaultSchedule): FaultSchedule {
    return this.#simplifications(from).reduce((schedule, step) => {
      const next = step(schedule);
      return this.#plan.allows(next.faults, next) ? next : schedule;
    }, from);
  }

  /**
   * Applies all simplifications at once. If the failure then disappears, tries them one at a time and keeps those that
   * preserve it.
   */
  *#simplified(from: FaultSchedule): SearchSteps<FaultSchedule> {
    const simplest = this.#simplest(from);
    const steps = this.#simplifications(from);
    const later = candidatesOf(
      steps.map((step) => step(from)),
      1,
    );
    if (yield* this.#reproduces(simplest, this.#ruleAfter(from), later)) return simplest;
    return yield* this.#trySimplifications(from, steps);
  }

  /** Returns the schedule with events in place of times, if it reproduces the failure in that form. */
  *#anchored(from: FaultSchedule): SearchSteps<FaultSchedule | undefined> {
    if (from.faults.length < 2 || from.repeat !== undefined || from.hasActions) return undefined;
    const anchored = anchorSchedule(from, this.#history);
    return (yield* this.#reproduces(anchored, reproductionRules.always)) ? anchored : undefined;
  }

  /**
   * Returns the schedule unchanged if it reproduces the failure in every sample run. Otherwise, or if there is no time
   * to check, repeats its faults within a run, because a few runs cannot distinguish "always" from "three times in
   * four".
   */
  *#ensureReliable(from: FaultSchedule): SearchSteps<FaultSchedule> {
    if (from.repeat !== undefined || from.faults.length === 0) return from;
    const canBeCounted = this.#spentAfter(from, sampleRunCount - this.#countOf(from).of) <= this.#untilMs;
    if (canBeCounted && (yield* this.#reproduces(from, reproductionRules.surely))) return from;
    const { broke, of } = this.#countOf(from);
    const repeated = this.#withRepetitions(
      from,
      Math.max(2, Math.ceil(Math.log(maxMissRate) / Math.log(1 - broke / (of + 1)))),
    );
    if (repeated === undefined) return from;
    // These runs take priority over the search for other findings.
    const leftMs = this.#plan.forMs - this.#spentAfter(repeated, reproductionRules.again.runs);
    this.#reservedMs = Math.min(this.#reservedMs, leftMs);
    return (yield* this.#reproduces(repeated, reproductionRules.again)) ? repeated : from;
  }

  *#countRuns(schedule: FaultSchedule): SearchSteps<void> {
    this.#best = schedule;
    while (this.#countOf(schedule).of < sampleRunCount && this.#canRun(schedule))
      yield [{ schedule, runs: sampleRunCount - this.#countOf(schedule).of }];
  }

  #withRepetitions({ faults, ...others }: FaultSchedule, times: number): FaultSchedule | undefined {
    if (others.hasActions || faults.some(({ anchors, choice }) => anchors || startsLate(choice))) return undefined;
    // A member that has lost its data needs time to get it back before the next one loses its own.
    const pauseMs = faults.some(({ choice }) => erasesData(choice)) ? Math.max(3_000, this.#plan.recoverMs) : 3_000;
    const endMs = Math.max(...faults.map((fault) => this.#history.endOf(fault)));
    const everyMs = Math.ceil((endMs - firstFaultAtMs) / 1_000) * 1_000 + pauseMs;
    const most = Math.floor((maxMeasureMs - firstFaultAtMs - this.#recoveryMs) / everyMs);
    const repeat = { everyMs, times: Math.min(times, most, maxRepetitions) };
    const measureMs = measureDurationMs(faults, this.#history, this.#recoveryMs) + (repeat.times - 1) * everyMs;
    return repeat.times < 2 ? undefined : { ...others, faults, repeat, measureMs };
  }

  /**
   * Builds a schedule that has other faults than `like`. It moves them to the start of the run, unless they must keep
   * their distance from actions.
   */
  #scheduleOf(faults: readonly TimedFault[], like: FaultSchedule): FaultSchedule {
    if (like.upgrade !== undefined)
      return { ...like, faults, measureMs: upgradeMeasureMs(faults, like.upgrade, this.#plan, this.#history) };
    const earlier = like.hasActions ? 0 : (faults[0]?.atMs ?? firstFaultAtMs) - firstFaultAtMs;
    const moved = faults.map(({ anchors: _, ...fault }) => ({ ...fault, atMs: fault.atMs - earlier }));
    const measureMs = measureDurationMs(
      moved,
      this.#history,
      this.#recoveryMs,
      like.hasActions && this.#plan.actionsEndMs,
    );
    if (like.repeat !== undefined) return this.#withRepetitions({ ...like, faults: moved }, like.repeat.times) ?? like;
    return { ...like, faults: moved, measureMs };
  }

  /** Builds a schedule with some faults of a run, on the same variant of the experiment. */
  #excerptOf(faults: readonly TimedFault[], { schedule: { repeat: _, ...like } }: ScheduledRun): FaultSchedule {
    return this.#scheduleOf(faults, like);
  }

  /**
   * Returns the rule for simplifications of a schedule, which must reproduce the failure as reliably as the schedule
   * itself.
   */
  #ruleAfter(schedule: FaultSchedule): ReproductionRule {
    const { broke, of } = this.#countOf(schedule);
    return broke === of ? reproductionRules.always : reproductionRules.likely;
  }

  /** @param later The schedules that free slots can run in the meantime */
  *#reproduces(
    schedule: FaultSchedule,
    rule: ReproductionRule,
    later: readonly Candidate[] = [],
  ): SearchSteps<boolean> {
    const { runs, misses, untold } = rule;
    for (;;) {
      const { broke, of } = this.#countOf(schedule);
      if (of - broke > misses) return false;
      if (broke >= runs - misses) return true;
      if (!this.#canRun(schedule, untold)) return false;
      const speculative = [...later, { schedule, total: runs }].flatMap((one) => this.#speculativeRequest(one) ?? []);
      yield [{ schedule, runs: runs - misses - broke }, ...speculative];
    }
  }

  #speculativeRequest({ schedule, total }: Candidate): RunRequest | undefined {
    const runs = total - this.#countOf(schedule).of;
    return runs > 0 && this.#canRun(schedule, total) ? { schedule, runs, isSpeculative: true } : undefined;
  }

  /** Returns false if a schedule is invalid, the time is up, or too many of its runs were inconclusive. */
  #canRun(schedule: FaultSchedule, untold = maxInconclusiveRuns): boolean {
    if (this.#spentAfter(schedule, 1) > this.#untilMs || this.#countOf(schedule).inconclusive >= untold) return false;
    const isValid = this.#validity.get(scheduleKey(schedule)) ?? this.#plan.allows(schedule.faults, schedule);
    this.#validity.set(scheduleKey(schedule), isValid);
    return isValid;
  }

  /** The elapsed time of the search at which this minimization must stop. */
  get #untilMs(): number {
    return this.#plan.forMs - Math.max(0, this.#reservedMs) / this.#slots;
  }

  /** Estimates the elapsed time of the search after additional runs of a schedule in all slots. */
  #spentAfter(schedule: FaultSchedule, runs: number): number {
    return this.#history.spentAfter(schedule, Math.ceil(runs / this.#slots));
  }

  #countOf(schedule: FaultSchedule): ReproductionCount {
    return this.#history.count(schedule, this.#findingKind);
  }
}
