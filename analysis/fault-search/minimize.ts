import { violationKinds } from "../../schema/checkers/registry.ts";
import { firstMs, lengthFor, lengthsOf, type SearchPlan } from "./generate-schedule.ts";
import { breaks, type Counted, type Experience, isSame, type Made, type Tried } from "./history.ts";
import type { Schedule, TimedFault } from "./schedule.ts";
import { suspects } from "./suspects.ts";

/**
 * A generator that yields the schedules to run, one at a time, and receives the result of each run before it yields the
 * next.
 */
export type Runs<Result> = Generator<Schedule, Result, Made>;

/** A failure that the search found, and the smallest schedule that still reproduces it. */
export interface Finding {
  readonly what: string;
  readonly text: string;
  readonly schedule: Schedule;
  /** The number of runs of this schedule, and how many of them reproduced the failure. */
  readonly counted: Counted;
  /**
   * The ID of the last run of this schedule that reproduced the failure, or of a run of another schedule if there is
   * none.
   */
  readonly run: string;
}

/** The criterion for reproducing a failure: at most `misses` of `runs` runs may pass. */
interface Rule {
  readonly runs: number;
  readonly misses: number;
  /**
   * The number of inconclusive runs after which the schedule counts as not reproducing the failure. Defaults to
   * {@link mostUntold}.
   */
  readonly untold?: number;
}

/**
 * The number of runs that are used to estimate the reproduction rate of the final schedule, even for a rare finding.
 */
const countedRuns = 8;
const rules = {
  /** For schedules whose reproduction rate is unknown. */
  likely: { runs: 3, misses: 1 },
  /** For simplifications of a schedule that reproduced the failure every time. */
  always: { runs: 3, misses: 0 },
  /** For the final schedule, which must reproduce the failure reliably for the user. */
  surely: { runs: countedRuns, misses: 0 },
  /** For a schedule that repeats faults that are known to cause the failure. */
  again: { runs: 2, misses: 1 },
} as const satisfies Readonly<Record<string, Rule>>;

const attemptsPerSuspect = 3;
/** The number of inconclusive runs after which a schedule is abandoned. */
const mostUntold = 3;
/**
 * The acceptable fraction of runs that miss the finding. Faults are repeated within a run to reach it, up to
 * {@link mostTimes} times.
 */
const missed = 0.05;
const mostTimes = 6;
const longestMs = 150_000;
const weakLoad = 0.25;
/**
 * Returns true for crashes and for violations that a metric counts, which need only `shortRecoveryMs` of load after the
 * faults. A missing recovery has no metric.
 */
const showsAtOnce = (what: string): boolean => what === "crash" || violationKinds().get(what)?.metric !== undefined;
const soonMs = 5_000;

/** Reduces the schedule that triggered a finding to a minimal one that reproduces it. */
export class Shortening {
  readonly #what: string;
  readonly #plan: SearchPlan;
  readonly #experience: Experience;
  /** The total search time at which this minimization must stop. */
  #untilMs: number;
  readonly #report: (finding: Finding) => void;
  /** How long a run continues after its last fault. */
  readonly #afterwardsMs: number;
  /** The smallest schedule that is known to reproduce the failure. */
  #best: Schedule | undefined;

  constructor(what: string, plan: SearchPlan, experience: Experience, report: (finding: Finding) => void) {
    this.#what = what;
    this.#plan = plan;
    this.#experience = experience;
    // A quarter of the remaining time is reserved for other findings.
    this.#untilMs = experience.spentMs + (plan.forMs - experience.spentMs) * 0.75;
    this.#report = report;
    this.#afterwardsMs = showsAtOnce(what) ? Math.min(soonMs, plan.recoverMs) : plan.recoverMs;
  }

  /**
   * Searches for the fewest and shortest faults that still reproduce the failure.
   *
   * @param failingRun The run in which the failure was first observed
   */
  *from(sight: Tried): Runs<void> {
    this.#take(sight.schedule);
    const cause = yield* this.#cause(sight);
    if (cause === undefined) {
      yield* this.#countRuns(this.#best ?? sight.schedule);
      return;
    }
    const fewest = yield* this.#withFewerFaults(cause);
    this.#take(fewest);
    const best = yield* this.#simplified(fewest);
    this.#take(best);
    yield* this.#countRuns(yield* this.#surely(best));
  }

  /** Returns a short schedule that reproduces the finding in most runs, if necessary by repeating its faults. */
  *#cause(sight: Tried): Runs<Schedule | undefined> {
    const narrowed = yield* this.#narrowed(sight);
    const none = this.#scheduleOf([]);
    if (yield* this.#breaks(none, rules.always)) return none;
    for (const { schedule } of narrowed.toReversed()) {
      if (yield* this.#breaks(schedule, rules.likely)) return schedule;
      const often = this.#often(schedule, mostTimes);
      if (often !== undefined && (yield* this.#breaks(often, rules.likely))) return often;
    }
    const [pair] = suspects(sight, this.#what);
    const often = pair && this.#often(this.#scheduleOf(pair), mostTimes);
    return often !== undefined && (yield* this.#breaks(often, rules.likely)) ? often : undefined;
  }

  /**
   * Tries the suspected fault sequences of a run in turn, and recurses into the first that reproduces the finding, down
   * to a pair of faults.
   *
   * @returns The runs that had the finding, each with fewer faults than the previous one
   */
  *#narrowed(sight: Tried): Runs<Tried[]> {
    const schedules = suspects(sight, this.#what).map((faults) => this.#scheduleOf(faults));
    for (let attempts = 1; attempts <= attemptsPerSuspect; attempts += 1) {
      for (const schedule of schedules) {
        if (!(yield* this.#breaks(schedule, { runs: attempts, misses: attempts - 1, untold: attempts }))) continue;
        this.#take(schedule);
        return [sight, ...(yield* this.#narrowed(this.#lastFailure(schedule) as Tried))];
      }
    }
    return [sight];
  }

  /** Tries to remove half of the faults, then a quarter, and finally individual faults. */
  *#withFewerFaults(from: Schedule): Runs<Schedule> {
    let best = from;
    for (let size = Math.ceil(from.faults.length / 2); size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
      for (let first = best.faults.length - size; first >= 0 && best.faults.length > 1; first -= size) {
        const fewer = this.#scheduleOf(best.faults.toSpliced(first, size), best);
        if (fewer.faults.length > 0 && (yield* this.#breaks(fewer, rules.likely))) best = fewer;
      }
    }
    return best;
  }

  /** Returns the simplifications other than removing faults: shorter faults, less load and fewer members. */
  #simplerBy({ faults }: Schedule): ((one: Schedule) => Schedule)[] {
    return [
      ...faults.map((_, index) => (one: Schedule) => this.#withShorterFault(one, index)),
      (one) => ({ ...one, load: weakLoad }),
      (one) => withFewerMembers(one, this.#plan.fewerMembers),
    ];
  }

  #simplest(from: Schedule): Schedule {
    const simplest = this.#simplerBy(from).reduce((one, step) => step(one), from);
    return this.#plan.allows(simplest.faults, simplest.members) ? simplest : from;
  }

  /**
   * Applies all simplifications at once. If the failure then disappears, tries them one at a time and keeps those that
   * preserve it.
   */
  *#simplified(from: Schedule): Runs<Schedule> {
    if (yield* this.#breaks(this.#simplest(from), this.#ruleAfter(from))) return this.#simplest(from);
    let best = from;
    for (const step of this.#simplerBy(from)) {
      const next = step(best);
      const isNew = !isSame(next, best) && this.#plan.allows(next.faults, next.members);
      if (isNew && (yield* this.#breaks(next, this.#ruleAfter(best)))) best = next;
    }
    return best;
  }

  #withShorterFault(from: Schedule, index: number): Schedule {
    const { forMs, ...fault } = from.faults[index] as TimedFault;
    const leastMs = fault.choice.lasts ? Math.min(...lengthsOf(fault.choice)) : 0;
    if (forMs === undefined || forMs <= leastMs) return from;
    return this.#scheduleOf(from.faults.with(index, leastMs === 0 ? fault : { ...fault, forMs: leastMs }), from);
  }

  /**
   * Returns the schedule unchanged if it reproduces the failure in every sample run. Otherwise, or if there is no time
   * to check, repeats its faults within a run, because a few runs cannot distinguish "always" from "three times in
   * four".
   */
  *#surely(from: Schedule): Runs<Schedule> {
    if (from.repeat !== undefined || from.faults.length === 0) return from;
    const canBeCounted = this.#spentAfter(from, countedRuns - this.#has(from).of) <= this.#untilMs;
    if (canBeCounted && (yield* this.#breaks(from, rules.surely))) return from;
    const { broke, of } = this.#has(from);
    const often = this.#often(from, Math.max(2, Math.ceil(Math.log(missed) / Math.log(1 - broke / (of + 1)))));
    if (often === undefined) return from;
    // These runs take priority over the search for other findings.
    this.#untilMs = Math.min(this.#plan.forMs, Math.max(this.#untilMs, this.#spentAfter(often, rules.again.runs)));
    return (yield* this.#breaks(often, rules.again)) ? often : from;
  }

  *#countRuns(schedule: Schedule): Runs<void> {
    this.#take(schedule);
    while (this.#has(schedule).of < countedRuns && (yield* this.#make(schedule)));
  }

  #often({ faults, ...others }: Schedule, times: number): Schedule | undefined {
    const endMs = Math.max(...faults.map((fault) => this.#experience.endOf(fault)));
    const everyMs = Math.ceil((endMs - firstMs) / 1_000) * 1_000 + 3_000;
    const most = Math.floor((longestMs - firstMs - this.#afterwardsMs) / everyMs);
    const repeat = { everyMs, times: Math.min(times, most, mostTimes) };
    const measureMs = lengthFor(faults, this.#experience, this.#afterwardsMs) + (repeat.times - 1) * everyMs;
    return repeat.times < 2 ? undefined : { ...others, faults, repeat, measureMs };
  }

  /**
   * Builds a schedule that moves the faults to the start of the run. The load and the repetitions are copied from
   * `like`.
   */
  #scheduleOf(faults: readonly TimedFault[], like?: Schedule): Schedule {
    const earlier = (faults[0]?.atMs ?? firstMs) - firstMs;
    const moved = faults.map((fault) => ({ ...fault, atMs: fault.atMs - earlier }));
    const measureMs = lengthFor(moved, this.#experience, this.#afterwardsMs);
    if (like?.repeat !== undefined) return this.#often({ ...like, faults: moved }, like.repeat.times) ?? like;
    return { load: 1, ...like, faults: moved, measureMs };
  }

  /**
   * Returns the rule for simplifications of a schedule, which must reproduce the failure as reliably as the schedule
   * itself.
   */
  #ruleAfter(schedule: Schedule): Rule {
    const { broke, of } = this.#has(schedule);
    return broke === of ? rules.always : rules.likely;
  }

  *#breaks(schedule: Schedule, { runs, misses, untold }: Rule): Runs<boolean> {
    for (;;) {
      const { broke, of } = this.#has(schedule);
      if (of - broke > misses) return false;
      if (broke >= runs - misses) return true;
      if (!(yield* this.#make(schedule, untold))) return false;
    }
  }

  /** Runs a schedule once more. Returns false if the time budget is used up or too many runs were inconclusive. */
  *#make(schedule: Schedule, untold = mostUntold): Runs<boolean> {
    if (this.#spentAfter(schedule, 1) > this.#untilMs || this.#has(schedule).untold >= untold) return false;
    this.#experience.add(schedule, yield schedule);
    const { broke, of } = this.#has(schedule);
    // The schedule being tried is always smaller than the best one so far.
    this.#tell(broke > 0 && broke === of ? schedule : (this.#best ?? schedule));
    return true;
  }

  /** Estimates the total search time after additional runs of a schedule. */
  #spentAfter({ measureMs }: Schedule, runs: number): number {
    return this.#experience.spentMs + runs * (measureMs + this.#experience.besideLoadMs);
  }

  #has(schedule: Schedule): Counted {
    return this.#experience.count(schedule, this.#what);
  }

  #take(schedule: Schedule): void {
    this.#best = schedule;
    this.#tell(schedule);
  }

  /** Returns the last run of a schedule that had the finding, or else the last run of any schedule that had it. */
  #lastFailure(schedule: Schedule): Tried | undefined {
    const broken = this.#experience.runs.filter((tried) => breaks(tried, this.#what));
    return broken.findLast((tried) => isSame(tried.schedule, schedule)) ?? broken.at(-1);
  }

  #tell(schedule: Schedule): void {
    const clearest = this.#lastFailure(schedule);
    const text = clearest?.seen.broken.find(({ what }) => what === this.#what)?.text ?? "";
    this.#report({ what: this.#what, text, schedule, counted: this.#has(schedule), run: clearest?.run ?? "" });
  }
}

/**
 * Returns the schedule for a smaller network. It is unchanged if a fault selects members by ordinal or by weight, which
 * depend on the network size.
 */
function withFewerMembers(from: Schedule, members: number | undefined): Schedule {
  const isNamed = from.faults.some(({ choice }) => /"(ordinals|weight)"/.test(JSON.stringify(choice.fault)));
  return members === undefined || isNamed ? from : { ...from, members };
}
