import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { SearchHistory } from "./history.ts";
import { type FaultTiming, openSpanOf, type TimedFault, type Variant } from "./schedule.ts";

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

/** Counts how often each pattern was tried. Every attempt lowers the estimated chance that the pattern exposes a bug. */
export class Attempts {
  readonly #counts = new Map<string, number>();
  /** The faults that are most often nested in others. */
  readonly #likely: readonly FaultChoice[];

  /**
   * Counts the attempts in conclusive runs. If a fault was not applied, usually because its members were still down, its
   * first miss counts only for its combinations, so the fault is retried in another one.
   *
   * @param variant Single faults that were tried with other settings do not count.
   */
  constructor({ runs }: Pick<SearchHistory, "runs">, variant: Variant, choices: readonly FaultChoice[]) {
    this.#likely = choices.filter(({ rank, forgets }) => rank < 1 && !forgets);
    const missed = new Set<string>();
    for (const { schedule, seen } of runs.filter(({ seen }) => seen.conclusive || seen.broken.length > 0)) {
      const isOtherNetwork = JSON.stringify(schedule.settings) !== JSON.stringify(variant.settings);
      schedule.faults.forEach((fault, index) => {
        const { name } = fault.choice;
        const isMissed = seen.faults[index]?.atMs === null;
        if (isMissed && !seen.conclusive) return;
        this.add(fault, schedule.faults.slice(0, index));
        if (isMissed && !missed.has(name)) this.#change(name, -1);
        else if (isOtherNetwork) this.#change(name, -1);
        if (isMissed) missed.add(name);
      });
    }
  }

  add(fault: TimedFault, earlier: readonly TimedFault[]): void {
    for (const name of patternsOf(fault, earlier, openSpanOf(earlier, fault.atMs)).keys()) this.#change(name, 1);
    if (fault.spans) this.#change(spanName(fault.choice), 1);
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
    return weights.retry ** (this.#counts.get(name) ?? 0);
  }

  #change(name: string, by: number): void {
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + by);
  }
}
