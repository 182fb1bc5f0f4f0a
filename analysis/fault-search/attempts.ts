import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { RunFindings } from "../../schema/study/fault-search.ts";
import { type FaultSchedule, type FaultTiming, openSpanOf, type TimedFault, type Variant } from "./schedule.ts";

/** A fault, and its timing relative to the previous fault. */
export type ScheduleStep = Pick<TimedFault, "choice" | "gap">;

/** The relative chances of exposing a bug, tuned with scripts/benchmark-search.ts. A pair of rank 0 faults has the weight 1. */
const weights = {
  /** The weight of a single rank 0 fault. */
  single: 3,
  /** The weight of two rank 0 faults in a certain order during a spanning fault. */
  triple: 0.8,
  /** The factor that is applied once per rank of each fault in a pair. */
  pairRank: 0.35,
  /** The factor that is applied once per rank of a spanning fault. */
  spanRank: 0.2,
  /** The factor for repeating a fault, which interrupts the recovery from its first occurrence. */
  same: 2,
  /** The factor for each earlier attempt. */
  retry: 0.2,
  /** The factor for a fault that waits until the network has recovered, which takes time. */
  later: 0.5,
} as const;

/** After this many attempts, the chance falls polynomially. An exponential would round to zero in a long search. */
const maxExponentialAttempts = 50;

/** A fault, or an ordered combination of faults, that may expose a bug. */
type Pattern = readonly [name: string, weight: number];

function pairOf(before: FaultChoice, gap: FaultTiming, choice: FaultChoice): Pattern {
  const weight = weights.pairRank ** (before.rank + choice.rank) * (choice === before ? weights.same : 1);
  return [`${before.name}, ${gap}: ${choice.name}`, weight];
}

const tripleOf = (span: FaultChoice, first: FaultChoice, second: FaultChoice): Pattern => [
  `${span.name} spans ${first.name}, ${second.name}`,
  weights.triple * weights.pairRank ** (first.rank + second.rank),
];

/** Returns the weights of the patterns that a step completes, by name. `span` is the fault that is active throughout. */
function patternsOf({ choice, gap }: ScheduleStep, earlier: readonly TimedFault[], span: TimedFault | undefined) {
  const single = weights.single * 2 ** -choice.rank;
  const last = earlier.at(-1);
  if (last === undefined || gap === "later") return new Map([[choice.name, single * weights.later]]);
  // There are too many crash points to try them in combination.
  if (choice.waitMs !== undefined) return new Map([[choice.name, single]]);
  if (span === undefined)
    return new Map([[choice.name, single], pairOf((openSpanOf(earlier, last.atMs) ?? last).choice, gap, choice)]);
  const triples = earlier
    .slice(earlier.indexOf(span) + 1)
    .map(({ choice: inner }) => tripleOf(span.choice, inner, choice));
  return new Map([
    [choice.name, single],
    pairOf(last.choice, gap, choice),
    pairOf(span.choice, "during", choice),
    ...triples,
  ]);
}

const spanName = ({ name }: FaultChoice): string => `${name} spans`;

const settingsKey = ({ settings = {} }: Variant): string => JSON.stringify(settings);

/** Counts how often each pattern was tried. Single faults are counted separately for each combination of settings. */
export class PatternCounts {
  readonly #combinations = new Map<string, number>();
  readonly #singles = new Map<string, Map<string, number>>();
  /** The names of the faults that some run did not apply. */
  readonly #missed = new Set<string>();

  /**
   * Counts the attempts of a conclusive run. If a fault was not applied, usually because its members were still down, its
   * first miss counts only for its combinations, so the fault is retried in another one.
   */
  addRun(schedule: FaultSchedule, seen: RunFindings): void {
    if (!seen.conclusive && seen.broken.length === 0) return;
    schedule.faults.forEach((fault, index) => {
      const { name } = fault.choice;
      const isMissed = seen.faults[index]?.atMs === null;
      if (isMissed && !seen.conclusive) return;
      this.#addCombinations(fault, schedule.faults.slice(0, index));
      if (!isMissed || this.#missed.has(name)) this.#addSingle(name, settingsKey(schedule));
      if (isMissed) this.#missed.add(name);
    });
  }

  addFault(fault: TimedFault, earlier: readonly TimedFault[], settings: string): void {
    this.#addCombinations(fault, earlier);
    this.#addSingle(fault.choice.name, settings);
  }

  countOf(name: string, settings: string): number {
    return this.#combinations.get(name) ?? this.#singles.get(settings)?.get(name) ?? 0;
  }

  #addCombinations(fault: TimedFault, earlier: readonly TimedFault[]): void {
    for (const name of patternsOf(fault, earlier, openSpanOf(earlier, fault.atMs)).keys()) {
      if (name !== fault.choice.name) increment(this.#combinations, name);
    }
    if (fault.spans) increment(this.#combinations, spanName(fault.choice));
  }

  #addSingle(name: string, settings: string): void {
    const counts = this.#singles.get(settings) ?? new Map<string, number>();
    increment(counts, name);
    this.#singles.set(settings, counts);
  }
}

function increment(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

interface EarlierAttempts {
  readonly patterns: PatternCounts;
  readonly running: readonly FaultSchedule[];
}

/**
 * Estimates the chance that a pattern exposes a bug in a new schedule. Every attempt lowers that chance. The runs in
 * progress count as attempts, so that concurrent runs try different patterns.
 */
export class Attempts {
  readonly #finished: PatternCounts;
  /** The attempts of the runs in progress and of the new schedule. */
  readonly #planned = new PatternCounts();
  readonly #settings: string;
  /** The faults that are most often nested in others. */
  readonly #likely: readonly FaultChoice[];

  constructor({ patterns, running }: EarlierAttempts, variant: Variant, choices: readonly FaultChoice[]) {
    this.#finished = patterns;
    this.#settings = settingsKey(variant);
    this.#likely = choices.filter(({ rank, forgets }) => rank < 1 && !forgets);
    for (const schedule of running) {
      for (const [index, fault] of schedule.faults.entries())
        this.#planned.addFault(fault, schedule.faults.slice(0, index), settingsKey(schedule));
    }
  }

  add(fault: TimedFault, earlier: readonly TimedFault[]): void {
    this.#planned.addFault(fault, earlier, this.#settings);
  }

  chanceOf(step: ScheduleStep, earlier: readonly TimedFault[], span: TimedFault | undefined): number {
    return this.#chanceOfAll([...patternsOf(step, earlier, span)]);
  }

  /** Ranks the faults that could span the following ones. */
  chanceOfSpan(choice: FaultChoice): number {
    const triples = this.#likely.flatMap((first) => this.#likely.map((second) => tripleOf(choice, first, second)));
    return weights.spanRank ** choice.rank * (this.#chanceOfAll(triples) + this.#discount(spanName(choice)));
  }

  /** Returns the chance of the combinations that a fault makes possible for the rest of a span. */
  chanceOfFollowers(choice: FaultChoice, earlier: readonly TimedFault[], span: TimedFault): number {
    if (earlier.slice(earlier.indexOf(span) + 1).some((inner) => inner.choice === choice)) return 0;
    return this.#chanceOfAll(this.#likely.map((second) => tripleOf(span.choice, choice, second)));
  }

  #chanceOfAll(patterns: readonly Pattern[]): number {
    return patterns.reduce((sum, [name, weight]) => sum + weight * this.#discount(name), 0);
  }

  #discount(name: string): number {
    const count = this.#finished.countOf(name, this.#settings) + this.#planned.countOf(name, this.#settings);
    if (count <= maxExponentialAttempts) return weights.retry ** count;
    return ((weights.retry * maxExponentialAttempts) / count) ** maxExponentialAttempts;
  }
}
