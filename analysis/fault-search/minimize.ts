import { violationKinds } from "../../schema/checkers/registry.ts";
import { firstMs, lengthFor, lengthsOf, type SearchPlan } from "./generate-schedule.ts";
import { breaks, type Counted, type Experience, isSame, type Made, type Tried } from "./history.ts";
import type { Schedule, TimedFault } from "./schedule.ts";
import { suspects } from "./suspects.ts";

/** Runs that are to be made, one after the other; each result comes back before the next one is asked for. */
export type Runs<Result> = Generator<Schedule, Result, Made>;

/** Something that broke, and the shortest schedule that still shows it. */
export interface Finding {
  readonly what: string;
  readonly text: string;
  readonly schedule: Schedule;
  /** Runs of this schedule, and in how many of them it broke. */
  readonly counted: Counted;
  /** The last run of it that broke; another one's where none did. */
  readonly run: string;
}

/** A schedule still breaks the network when it does so in all but some of its runs. */
interface Rule {
  readonly runs: number;
  readonly misses: number;
  /** After so many runs that tell nothing, it counts as one that does not; {@link mostUntold} if left out. */
  readonly untold?: number;
}

/** Runs that tell how often the shortest schedule breaks the network; also those that a rare finding gets. */
const countedRuns = 8;
const rules = {
  /** For those of which nobody knows how often they break. */
  likely: { runs: 3, misses: 1 },
  /** For simpler ones than one that broke each time. */
  always: { runs: 3, misses: 0 },
  /** For the shortest one, which is to show the finding to whoever runs it. */
  surely: { runs: countedRuns, misses: 0 },
  /** For faults that are known to break it, several times in a run. */
  again: { runs: 2, misses: 1 },
} as const satisfies Readonly<Record<string, Rule>>;

const attemptsPerSuspect = 3;
/** Runs in a row that tell nothing, after which a schedule is given up. */
const mostUntold = 3;
/** Faults happen so often in a run that at most this share of runs misses the finding, and up to {@link mostTimes}. */
const missed = 0.05;
const mostTimes = 6;
const longestMs = 150_000;
const weakLoad = 0.25;
/** Crashes and violations that a metric counts need only `soonMs` of load after the faults. A missing recovery has no metric. */
const showsAtOnce = (what: string): boolean => what === "crash" || violationKinds().get(what)?.metric !== undefined;
const soonMs = 5_000;

/** The search for the cause of one finding. */
export class Shortening {
  readonly #what: string;
  readonly #plan: SearchPlan;
  readonly #experience: Experience;
  /** Time that all runs of the search may have taken by then. */
  #untilMs: number;
  readonly #report: (finding: Finding) => void;
  /** Time of a run after its last fault. */
  readonly #afterwardsMs: number;
  /** The shortest schedule that is known to break the network. */
  #best: Schedule | undefined;

  constructor(what: string, plan: SearchPlan, experience: Experience, report: (finding: Finding) => void) {
    this.#what = what;
    this.#plan = plan;
    this.#experience = experience;
    this.#untilMs = experience.spentMs + (plan.forMs - experience.spentMs) * 0.75; // others are searched for, too
    this.#report = report;
    this.#afterwardsMs = showsAtOnce(what) ? Math.min(soonMs, plan.recoverMs) : plan.recoverMs;
  }

  /**
   * Looks for the fewest, shortest faults that still break the network.
   *
   * @param sight The run in which it broke first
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
   * Tries the suspects of a run in turn, and continues with the first that reproduces the finding, down to a pair of faults.
   *
   * @returns the runs with the finding, each with fewer faults than the one before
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

  /** Leaves out half of the faults, then a quarter, and at last single ones. */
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

  /** The steps that make a run shorter or smaller, beside fewer faults. */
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

  /** Everything that makes it simpler at once or, where that does not break the network, each that does. */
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
   * The schedule itself if it breaks the network in each of the counted runs. Where it does not, or where there is no time to
   * find out, its faults happen several times in a run: a few runs cannot tell "always" from "three times in four".
   */
  *#surely(from: Schedule): Runs<Schedule> {
    if (from.repeat !== undefined || from.faults.length === 0) return from;
    const canBeCounted = this.#spentAfter(from, countedRuns - this.#has(from).of) <= this.#untilMs;
    if (canBeCounted && (yield* this.#breaks(from, rules.surely))) return from;
    const { broke, of } = this.#has(from);
    const often = this.#often(from, Math.max(2, Math.ceil(Math.log(missed) / Math.log(1 - broke / (of + 1)))));
    if (often === undefined) return from;
    // These runs come before the search for other findings.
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

  /** Faults that begin soon after the run does, with the load and the repetitions of another schedule. */
  #scheduleOf(faults: readonly TimedFault[], like?: Schedule): Schedule {
    const earlier = (faults[0]?.atMs ?? firstMs) - firstMs;
    const moved = faults.map((fault) => ({ ...fault, atMs: fault.atMs - earlier }));
    const measureMs = lengthFor(moved, this.#experience, this.#afterwardsMs);
    if (like?.repeat !== undefined) return this.#often({ ...like, faults: moved }, like.repeat.times) ?? like;
    return { load: 1, ...like, faults: moved, measureMs };
  }

  /** A shorter schedule must break the network as reliably as this one: each time, if this one does. */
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

  /** Makes one more run, unless the time is over or the last ones told nothing. */
  *#make(schedule: Schedule, untold = mostUntold): Runs<boolean> {
    if (this.#spentAfter(schedule, 1) > this.#untilMs || this.#has(schedule).untold >= untold) return false;
    this.#experience.add(schedule, yield schedule);
    const { broke, of } = this.#has(schedule);
    this.#tell(broke > 0 && broke === of ? schedule : (this.#best ?? schedule)); // what is tried is shorter than the best
    return true;
  }

  /** Time that the search will have taken after more runs of a schedule. */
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

/** The same faults on fewer members; not where they name members that would be missing, or another part of all. */
function withFewerMembers(from: Schedule, members: number | undefined): Schedule {
  const isNamed = from.faults.some(({ choice }) => /"(ordinals|weight)"/.test(JSON.stringify(choice.fault)));
  return members === undefined || isNamed ? from : { ...from, members };
}
