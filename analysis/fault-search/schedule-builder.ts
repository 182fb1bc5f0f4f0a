import { faultTraits } from "../../schema/faults/faults.ts";
import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import { Attempts, type ScheduleStep } from "./attempts.ts";
import type { SearchHistory } from "./history.ts";
import type { SearchPlan } from "./plan.ts";
import { faultTimings, firstFaultAtMs, openSpanOf, type TimedFault, toTenths, type Variant } from "./schedule.ts";
import { hasUntriedValue, pick } from "./variants.ts";

/**
 * The latest start time of a fault. The first run of a network is short, because most bugs need only one or two faults.
 * Concurrent runs are shorter than usual, because a finding has to wait for their slots.
 */
const lastFaultAtMs = { first: 30_000, newValue: 55_000, concurrent: 70_000, usual: 110_000 };
/**
 * Returns the fault durations to choose from, the shortest first. Each side of a partition of twins needs time to
 * finalize a block.
 */
export const faultDurationsMs = ({ separatesTwins }: FaultChoice): number[] =>
  separatesTwins ? [10_000, 15_000, 30_000] : [3_000, 3_000, 5_000, 5_000, 10_000];
/** The limit for a fault that spans others. Like all durations, it is scaled for a network that restarts slowly. */
const longestSpanMs = 50_000;
/** The time that the rest of a span needs to try every likely fault once. */
const fullFollowersMs = 30_000;
/** The time for which a spanning fault outlasts the last fault within it. */
export const spanMarginMs = 1_000;
/** The probability that the next fault spans others, after the first run. */
const spanShare = 0.8;
/** The probability that a crash has a downtime. */
const downtimeShare = 0.3;
/** After this many faults in close succession, the network gets time to recover. */
const maxConsecutiveFaults = 16;
/** The duration of the fault that lists a member's disk operations. */
const surveyMs = 6_000;
/** The number of members that are tried for a fault, because some may already have another one. */
const maxOrdinalAttempts = 3;
/** The largest random factor on the chance of a step, so that different seeds produce different schedules. */
const jitter = 1.5;

/** Returns true for a late start. The member is down from the start of the run, so this must be the first fault. */
export const startsLate = ({ fault }: FaultChoice): boolean => faultTraits[fault.kind].startsLate === true;

/** Returns true if the members lose data that they may have acknowledged. */
export const erasesData = (choice: FaultChoice): boolean => choice.forgets && !startsLate(choice);

/**
 * Returns true for faults that no correct network survives in close succession. A member without its data, and another
 * one that has missed or lost the latest writes, can be a majority.
 */
function isFatalPair(one: FaultChoice, other: FaultChoice): boolean {
  const endangers = (first: FaultChoice, second: FaultChoice) =>
    erasesData(first) && (second.forgets || faultTraits[second.fault.kind].canLoseData);
  return endangers(one, other) || endangers(other, one);
}

/**
 * Builds the faults of a run. Each step picks the fault with the best estimated chance of exposing a bug, either alone or
 * together with the previous faults. Earlier attempts lower that chance, which spreads the search over members and
 * combinations of faults.
 */
export class ScheduleBuilder {
  readonly #plan: SearchPlan;
  readonly #variant: Variant;
  readonly #history: SearchHistory;
  readonly #random: () => number;
  readonly #attempts: Attempts;
  readonly #faults: TimedFault[] = [];
  #survey: TimedFault | undefined;

  constructor(plan: SearchPlan, variant: Variant, history: SearchHistory, random: () => number) {
    this.#plan = plan;
    this.#variant = variant;
    this.#history = history;
    this.#random = random;
    this.#attempts = new Attempts(history, variant, plan.choices);
  }

  /** Starts the run with one of the faults that list disk operations. */
  addSurvey(surveys: readonly FaultChoice[]): void {
    this.#survey = this.#best(
      surveys.map((choice) => ({ choice, gap: "later" })),
      (step) => this.#attempts.chanceOf(step, [], undefined),
      (step) => ({ ...step, atMs: firstFaultAtMs, forMs: surveyMs }),
    );
    if (this.#survey !== undefined) this.#add(this.#survey);
  }

  build(): TimedFault[] {
    const run = this.#kindOfRun();
    const lastAtMs = lastFaultAtMs[run] * this.#history.slowdown + (this.#survey?.forMs ?? 0);
    return this.buildUntil(lastAtMs, run === "usual" || run === "concurrent");
  }

  #kindOfRun(): keyof typeof lastFaultAtMs {
    if (this.#history.schedules.length === 0) return "first";
    if (hasUntriedValue(this.#variant, this.#history)) return "newValue";
    return this.#history.running.length > 0 ? "concurrent" : "usual";
  }

  /** Adds faults that start by `lastAtMs`. */
  buildUntil(lastAtMs: number, hasSpans = false): TimedFault[] {
    for (;;) {
      const wantsSpan = hasSpans && this.#plan.atOnce > 1 && this.#random() < spanShare;
      const fault = (wantsSpan ? this.#nextSpan() : undefined) ?? this.#nextFault();
      if (fault === undefined || fault.atMs > lastAtMs) return this.#faults;
      this.#add(fault);
      if (fault.spans) this.#fill(fault);
    }
  }

  #nextFault(): TimedFault | undefined {
    const steps = this.#plan.choices.flatMap((choice) => faultTimings.map((gap) => ({ choice, gap })));
    return this.#best(
      steps.filter((step) => this.#canFollow(step)),
      (step) => this.#attempts.chanceOf(step, this.#faults, undefined),
      (step) => {
        const lasts = step.choice.lasts || (step.choice.mayLast === true && this.#random() < downtimeShare);
        const forMs = pick(faultDurationsMs(step.choice), this.#random);
        const atMs = this.#startOf(step) + (startsLate(step.choice) ? forMs : 0);
        return { ...step, atMs, ...(lasts && { forMs: this.#scaled(step.choice, forMs) }) };
      },
    );
  }

  #nextSpan(): TimedFault | undefined {
    const steps = this.#plan.choices
      .filter(({ lasts, mayLast, forgets, stopsAllMembers }) => (lasts || mayLast) && !forgets && !stopsAllMembers)
      .map((choice): ScheduleStep => ({ choice, gap: this.#canFollow({ choice, gap: "back" }) ? "back" : "later" }));
    return this.#best(
      steps,
      // The number of combinations per second grows with the length of a span.
      ({ choice }) => this.#attempts.chanceOfSpan(choice) * this.#scaled(choice, longestSpanMs),
      (step) => ({ ...step, atMs: this.#startOf(step), forMs: this.#scaled(step.choice, longestSpanMs), spans: true }),
    );
  }

  /** Adds short faults one after another while a spanning fault lasts, and then shortens that fault to fit them. */
  #fill(span: TimedFault): void {
    const marginMs = this.#plan.quietMs ?? spanMarginMs;
    const limitMs = span.atMs + (span.forMs ?? 0) - marginMs;
    const choices = this.#plan.choices.filter(
      (choice) => !choice.forgets && !(choice === span.choice && choice.separatesTwins),
    );
    let endMs = span.atMs + this.#history.leaderMs(span.choice.fault);
    for (;;) {
      const gap = this.#faults.at(-1) === span ? "during" : "back";
      const fault = this.#best(
        choices.map((choice): ScheduleStep => ({ choice, gap })).filter(({ choice }) => this.#isSurvivable(choice)),
        (step) =>
          this.#attempts.chanceOf(step, this.#faults, span) +
          this.#attempts.chanceOfFollowers(step.choice, this.#faults, span) *
            Math.min(1, (limitMs - endMs) / fullFollowersMs),
        (step) => {
          const forMs = this.#scaled(step.choice, Math.min(...faultDurationsMs(step.choice)));
          return { ...step, atMs: this.#soonAfter(endMs), ...(step.choice.lasts && { forMs }) };
        },
      );
      if (fault === undefined) break;
      // The last fault may outlast the span, unless the span must end with a quiet period.
      if ((this.#plan.quietMs === undefined ? fault.atMs : this.#history.endOf(fault)) > limitMs) break;
      this.#add(fault);
      endMs = this.#history.endOf(fault);
    }
    const forMs = Math.max(toTenths(endMs + marginMs - span.atMs), Math.min(...faultDurationsMs(span.choice)));
    this.#faults[this.#faults.indexOf(span)] = { ...span, marginMs, forMs: Math.min(forMs, span.forMs ?? forMs) };
  }

  /** Returns the most promising step that can be added, as a fault with its times. */
  #best(
    steps: readonly ScheduleStep[],
    chanceOf: (step: ScheduleStep) => number,
    schedule: (step: ScheduleStep) => TimedFault,
  ): TimedFault | undefined {
    const ranked = steps
      .map((step) => ({ step, chance: chanceOf(step) * jitter ** this.#random() }))
      .sort((one, other) => other.chance - one.chance);
    for (const { step } of ranked) {
      const fault = schedule(step);
      const lasting = this.#faults.filter((one) => this.#history.endOf(one) > fault.atMs).length;
      if (lasting >= this.#plan.atOnce) continue;
      const allowed = this.#withOrdinals(fault).find((one) => this.#plan.allows([...this.#faults, one], this.#variant));
      if (allowed !== undefined) return allowed;
    }
    return undefined;
  }

  /** Returns the fault on a few different members, if it can target any member. */
  #withOrdinals(fault: TimedFault): TimedFault[] {
    const { anyOf: members } = fault.choice;
    if (members === undefined) return [fault];
    const first = Math.floor(this.#random() * members);
    const length = Math.min(members, maxOrdinalAttempts);
    const restarting = this.#faults.filter((one) => !one.choice.lasts && this.#history.endOf(one) > fault.atMs);
    return Array.from({ length }, (_, index) => (first + index) % members)
      .filter((ordinal) => "links" in fault.choice.fault || restarting.every((one) => one.ordinal !== ordinal))
      .map((ordinal) => ({ ...fault, ordinal }));
  }

  #add(fault: TimedFault): void {
    this.#attempts.add(fault, this.#faults);
    this.#faults.push(fault);
  }

  /** The faults since the network last had time to recover. */
  get #row(): TimedFault[] {
    return this.#faults.slice(this.#faults.findLastIndex(({ gap }) => gap === "later"));
  }

  #isSurvivable(choice: FaultChoice): boolean {
    return !this.#row.some((earlier) => isFatalPair(earlier.choice, choice));
  }

  #canFollow({ choice, gap }: ScheduleStep): boolean {
    const before = this.#faults.at(-1);
    if (before === undefined) return gap === "later";
    if (startsLate(choice)) return false;
    if (gap === "later") return true;
    // A member that is restarting has no process to hit.
    const isRestarting = before.choice.stopsAllMembers && faultTraits[before.choice.fault.kind].isReplaced;
    if (gap === "during" && isRestarting && "target" in choice.fault) return false;
    // A crash would end a survey. Twins that are already separated cannot be separated again in the same way.
    const cannotOverlap =
      before === this.#survey ||
      openSpanOf(this.#faults, before.atMs) !== undefined ||
      (choice === before.choice && choice.separatesTwins);
    return (
      this.#row.length < maxConsecutiveFaults && this.#isSurvivable(choice) && !(gap === "during" && cannotOverlap)
    );
  }

  #startOf({ gap }: ScheduleStep): number {
    const before = this.#faults.at(-1);
    if (before === undefined) return firstFaultAtMs;
    if (gap === "during") return this.#soonAfter(before.atMs + this.#history.leaderMs(before.choice.fault));
    const overMs = Math.max(...this.#faults.map((fault) => this.#history.endOf(fault)));
    return gap === "back" ? this.#soonAfter(overMs) : toTenths(overMs + this.#plan.recoverMs / 2);
  }

  #soonAfter(atMs: number): number {
    return toTenths(atMs + 200 + 800 * this.#random());
  }

  #scaled({ fault }: FaultChoice, forMs: number): number {
    return Math.min(toTenths(forMs * this.#history.slowdown), faultTraits[fault.kind].search.longestMs ?? Infinity);
  }
}
