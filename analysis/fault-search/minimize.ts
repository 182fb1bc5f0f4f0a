import { violationKinds } from "../../schema/checkers/registry.ts";
import { faultDurationsMs, firstFaultAtMs, measureDurationMs, type SearchPlan } from "./generate-schedule.ts";
import {
  hasFinding,
  isSameSchedule,
  type ReproductionCount,
  type ScheduledRun,
  type SearchHistory,
  type SearchRun,
} from "./history.ts";
import type { FaultSchedule, TimedFault } from "./schedule.ts";
import { suspectSequences } from "./suspects.ts";

/**
 * A generator that yields the schedules to run, one at a time, and receives the result of each run before it yields the
 * next.
 */
export type SearchSteps<Result> = Generator<FaultSchedule, Result, SearchRun>;

/** A failure that the search found, and the smallest schedule that still reproduces it. */
export interface SearchFinding {
  readonly what: string;
  readonly text: string;
  readonly schedule: FaultSchedule;
  /** The number of runs of this schedule, and how many of them reproduced the failure. */
  readonly counted: ReproductionCount;
  /**
   * The ID of the last run of this schedule that reproduced the failure, or of a run of another schedule if there is
   * none.
   */
  readonly run: string;
}

/** The criterion for reproducing a failure: at most `misses` of `runs` runs may pass. */
interface ReproductionRule {
  readonly runs: number;
  readonly misses: number;
  /**
   * The number of inconclusive runs after which the schedule counts as not reproducing the failure. Defaults to
   * {@link maxInconclusiveRuns}.
   */
  readonly untold?: number;
}

/**
 * The number of runs that are used to estimate the reproduction rate of the final schedule, even for a rare finding.
 */
const sampleRunCount = 8;
const reproductionRules = {
  /** For schedules whose reproduction rate is unknown. */
  likely: { runs: 3, misses: 1 },
  /** For simplifications of a schedule that reproduced the failure every time. */
  always: { runs: 3, misses: 0 },
  /** For the final schedule, which must reproduce the failure reliably for the user. */
  surely: { runs: sampleRunCount, misses: 0 },
  /** For a schedule that repeats faults that are known to cause the failure. */
  again: { runs: 2, misses: 1 },
} as const satisfies Readonly<Record<string, ReproductionRule>>;

const attemptsPerSuspect = 3;
/** The number of inconclusive runs after which a schedule is abandoned. */
const maxInconclusiveRuns = 3;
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
  /** The total search time at which this minimization must stop. */
  #untilMs: number;
  readonly #report: (finding: SearchFinding) => void;
  /** How long a run continues after its last fault. */
  readonly #recoveryMs: number;
  /** The smallest schedule that is known to reproduce the failure. */
  #best: FaultSchedule | undefined;

  constructor(what: string, plan: SearchPlan, history: SearchHistory, report: (finding: SearchFinding) => void) {
    this.#findingKind = what;
    this.#plan = plan;
    this.#history = history;
    // A quarter of the remaining time is reserved for other findings.
    this.#untilMs = history.spentMs + (plan.forMs - history.spentMs) * 0.75;
    this.#report = report;
    this.#recoveryMs = isDetectedImmediately(what) ? Math.min(shortRecoveryMs, plan.recoverMs) : plan.recoverMs;
  }

  /**
   * Searches for the fewest and shortest faults that still reproduce the failure.
   *
   * @param failingRun The run in which the failure was first observed
   */
  *minimize(failingRun: ScheduledRun): SearchSteps<void> {
    this.#setBest(failingRun.schedule);
    const cause = yield* this.#findCause(failingRun);
    if (cause === undefined) {
      yield* this.#countRuns(this.#best ?? failingRun.schedule);
      return;
    }
    const fewest = yield* this.#withFewerFaults(cause);
    this.#setBest(fewest);
    const best = yield* this.#simplified(fewest);
    this.#setBest(best);
    yield* this.#countRuns(yield* this.#ensureReliable(best));
  }

  /** Returns a short schedule that reproduces the finding in most runs, if necessary by repeating its faults. */
  *#findCause(failingRun: ScheduledRun): SearchSteps<FaultSchedule | undefined> {
    const narrowed = yield* this.#narrowDown(failingRun);
    const none = this.#scheduleOf([]);
    if (yield* this.#reproduces(none, reproductionRules.always)) return none;
    for (const { schedule } of narrowed.toReversed()) {
      if (yield* this.#reproduces(schedule, reproductionRules.likely)) return schedule;
      const repeated = this.#withRepetitions(schedule, maxRepetitions);
      if (repeated !== undefined && (yield* this.#reproduces(repeated, reproductionRules.likely))) return repeated;
    }
    const [pair] = suspectSequences(failingRun, this.#findingKind);
    const repeated = pair && this.#withRepetitions(this.#scheduleOf(pair), maxRepetitions);
    return repeated !== undefined && (yield* this.#reproduces(repeated, reproductionRules.likely))
      ? repeated
      : undefined;
  }

  /**
   * Tries the suspected fault sequences of a run in turn, and recurses into the first that reproduces the finding, down
   * to a pair of faults.
   *
   * @returns The runs that had the finding, each with fewer faults than the previous one
   */
  *#narrowDown(failingRun: ScheduledRun): SearchSteps<ScheduledRun[]> {
    const schedules = suspectSequences(failingRun, this.#findingKind).map((faults) => this.#scheduleOf(faults));
    for (let attempts = 1; attempts <= attemptsPerSuspect; attempts += 1) {
      for (const schedule of schedules) {
        if (!(yield* this.#reproduces(schedule, { runs: attempts, misses: attempts - 1, untold: attempts }))) continue;
        this.#setBest(schedule);
        return [failingRun, ...(yield* this.#narrowDown(this.#lastFailure(schedule) as ScheduledRun))];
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
        if (fewer.faults.length > 0 && (yield* this.#reproduces(fewer, reproductionRules.likely))) best = fewer;
      }
    }
    return best;
  }

  /** Returns the simplifications other than removing faults: shorter faults, less load and fewer members. */
  #simplifications({ faults }: FaultSchedule): ((one: FaultSchedule) => FaultSchedule)[] {
    return [
      ...faults.map((_, index) => (one: FaultSchedule) => this.#withShorterFault(one, index)),
      (one) => ({ ...one, load: reducedLoadFactor }),
      (one) => withFewerMembers(one, this.#plan.fewerMembers),
    ];
  }

  #simplest(from: FaultSchedule): FaultSchedule {
    const simplest = this.#simplifications(from).reduce((one, step) => step(one), from);
    return this.#plan.allows(simplest.faults, simplest.members) ? simplest : from;
  }

  /**
   * Applies all simplifications at once. If the failure then disappears, tries them one at a time and keeps those that
   * preserve it.
   */
  *#simplified(from: FaultSchedule): SearchSteps<FaultSchedule> {
    if (yield* this.#reproduces(this.#simplest(from), this.#ruleAfter(from))) return this.#simplest(from);
    let best = from;
    for (const step of this.#simplifications(from)) {
      const next = step(best);
      const isNew = !isSameSchedule(next, best) && this.#plan.allows(next.faults, next.members);
      if (isNew && (yield* this.#reproduces(next, this.#ruleAfter(best)))) best = next;
    }
    return best;
  }

  #withShorterFault(from: FaultSchedule, index: number): FaultSchedule {
    const { forMs, ...fault } = from.faults[index] as TimedFault;
    const leastMs = fault.choice.lasts ? Math.min(...faultDurationsMs(fault.choice)) : 0;
    if (forMs === undefined || forMs <= leastMs) return from;
    return this.#scheduleOf(from.faults.with(index, leastMs === 0 ? fault : { ...fault, forMs: leastMs }), from);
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
    this.#untilMs = Math.min(
      this.#plan.forMs,
      Math.max(this.#untilMs, this.#spentAfter(repeated, reproductionRules.again.runs)),
    );
    return (yield* this.#reproduces(repeated, reproductionRules.again)) ? repeated : from;
  }

  *#countRuns(schedule: FaultSchedule): SearchSteps<void> {
    this.#setBest(schedule);
    while (this.#countOf(schedule).of < sampleRunCount && (yield* this.#runOnce(schedule)));
  }

  #withRepetitions({ faults, ...others }: FaultSchedule, times: number): FaultSchedule | undefined {
    const endMs = Math.max(...faults.map((fault) => this.#history.endOf(fault)));
    const everyMs = Math.ceil((endMs - firstFaultAtMs) / 1_000) * 1_000 + 3_000;
    const most = Math.floor((maxMeasureMs - firstFaultAtMs - this.#recoveryMs) / everyMs);
    const repeat = { everyMs, times: Math.min(times, most, maxRepetitions) };
    const measureMs = measureDurationMs(faults, this.#history, this.#recoveryMs) + (repeat.times - 1) * everyMs;
    return repeat.times < 2 ? undefined : { ...others, faults, repeat, measureMs };
  }

  /**
   * Builds a schedule that moves the faults to the start of the run. The load and the repetitions are copied from
   * `like`.
   */
  #scheduleOf(faults: readonly TimedFault[], like?: FaultSchedule): FaultSchedule {
    const earlier = (faults[0]?.atMs ?? firstFaultAtMs) - firstFaultAtMs;
    const moved = faults.map((fault) => ({ ...fault, atMs: fault.atMs - earlier }));
    const measureMs = measureDurationMs(moved, this.#history, this.#recoveryMs);
    if (like?.repeat !== undefined) return this.#withRepetitions({ ...like, faults: moved }, like.repeat.times) ?? like;
    return { load: 1, ...like, faults: moved, measureMs };
  }

  /**
   * Returns the rule for simplifications of a schedule, which must reproduce the failure as reliably as the schedule
   * itself.
   */
  #ruleAfter(schedule: FaultSchedule): ReproductionRule {
    const { broke, of } = this.#countOf(schedule);
    return broke === of ? reproductionRules.always : reproductionRules.likely;
  }

  *#reproduces(schedule: FaultSchedule, { runs, misses, untold }: ReproductionRule): SearchSteps<boolean> {
    for (;;) {
      const { broke, of } = this.#countOf(schedule);
      if (of - broke > misses) return false;
      if (broke >= runs - misses) return true;
      if (!(yield* this.#runOnce(schedule, untold))) return false;
    }
  }

  /** Runs a schedule once more. Returns false if the time budget is used up or too many runs were inconclusive. */
  *#runOnce(schedule: FaultSchedule, untold = maxInconclusiveRuns): SearchSteps<boolean> {
    if (this.#spentAfter(schedule, 1) > this.#untilMs || this.#countOf(schedule).inconclusive >= untold) return false;
    this.#history.add(schedule, yield schedule);
    const { broke, of } = this.#countOf(schedule);
    // The schedule being tried is always smaller than the best one so far.
    this.#reportFinding(broke > 0 && broke === of ? schedule : (this.#best ?? schedule));
    return true;
  }

  /** Estimates the total search time after additional runs of a schedule. */
  #spentAfter({ measureMs }: FaultSchedule, runs: number): number {
    return this.#history.spentMs + runs * (measureMs + this.#history.overheadMs);
  }

  #countOf(schedule: FaultSchedule): ReproductionCount {
    return this.#history.count(schedule, this.#findingKind);
  }

  #setBest(schedule: FaultSchedule): void {
    this.#best = schedule;
    this.#reportFinding(schedule);
  }

  /** Returns the last run of a schedule that had the finding, or else the last run of any schedule that had it. */
  #lastFailure(schedule: FaultSchedule): ScheduledRun | undefined {
    const broken = this.#history.runs.filter((tried) => hasFinding(tried, this.#findingKind));
    return broken.findLast((tried) => isSameSchedule(tried.schedule, schedule)) ?? broken.at(-1);
  }

  #reportFinding(schedule: FaultSchedule): void {
    const clearest = this.#lastFailure(schedule);
    const text = clearest?.seen.broken.find(({ what }) => what === this.#findingKind)?.text ?? "";
    this.#report({
      what: this.#findingKind,
      text,
      schedule,
      counted: this.#countOf(schedule),
      run: clearest?.run ?? "",
    });
  }
}

/**
 * Returns the schedule for a smaller network. It is unchanged if a fault selects members by ordinal or by weight, which
 * depend on the network size.
 */
function withFewerMembers(from: FaultSchedule, members: number | undefined): FaultSchedule {
  const isNamed = from.faults.some(({ choice }) => /"(ordinals|weight)"/.test(JSON.stringify(choice.fault)));
  return members === undefined || isNamed ? from : { ...from, members };
}
