import { type Seen, tookEffect } from "../../schema/study/fault-search.ts";
import { median } from "../metrics/numbers.ts";
import { type Schedule, scheduleText, type TimedFault } from "./schedule.ts";

/** A run of a search. */
export interface Made {
  readonly run: string;
  readonly seen: Seen;
  /** Null where the command died meanwhile. */
  readonly tookMs: number | null;
}

/** A run with what was asked for. */
export interface Tried extends Made {
  readonly schedule: Schedule;
}

/** Time that a run takes beside its load, until some have shown it; the first one may build images and take much longer. */
const usualBesideMs = 20_000;

/** Times of a network that nobody has seen yet. */
const usualMs = { back: 4_000, leader: 2_000 };

/** The runs of a search so far, and what can be learned from them. */
export class Experience {
  readonly runs: Tried[] = [];
  spentMs = 0;
  /** Medians over the runs so far, by fault kind and quantity. */
  readonly #medians = new Map<string, number>();

  add(schedule: Schedule, made: Made): Tried {
    const usualMs = schedule.measureMs + this.besideLoadMs;
    const tookMs = this.runs.length === 0 ? Math.min(made.tookMs ?? usualMs, 3 * usualMs) : (made.tookMs ?? usualMs);
    const tried = { ...made, schedule, tookMs };
    this.runs.push(tried);
    this.spentMs += tookMs;
    this.#medians.clear();
    return tried;
  }

  /** Time that a run takes beside its load. */
  get besideLoadMs(): number {
    const times = this.runs.slice(1).map(({ tookMs, schedule }) => (tookMs ?? 0) - schedule.measureMs);
    return times.length === 0 ? usualBesideMs : median(times);
  }

  /** Runs of a schedule that tell something of a finding, and in how many of them it broke. */
  count(schedule: Schedule, what: string): Counted {
    const own = this.runs.filter((tried) => isSame(tried.schedule, schedule));
    const broke = own.filter((tried) => breaks(tried, what)).length;
    const held = own.filter((tried) => !breaks(tried, what) && tellsAll(tried)).length;
    return { broke, of: broke + held, untold: own.length - broke - held };
  }

  /** When everything that a fault did will be undone, as far as earlier ones tell. */
  endOf({ choice, atMs, forMs }: TimedFault): number {
    if (choice.lasts) return atMs + (forMs ?? 0);
    return atMs + (forMs ?? 0) + this.#usual(choice.fault.kind, "back");
  }

  /** Time from a fault to the next leader. */
  leaderMs({ kind }: TimedFault["choice"]["fault"]): number {
    return this.#usual(kind, "leader");
  }

  #usual(kind: string, what: keyof typeof usualMs): number {
    const known = this.#medians.get(`${kind} ${what}`);
    if (known !== undefined) return known;
    const pick = ({ backMs, downMs = 0, leaderMs }: Seen["faults"][number]) =>
      what === "leader" ? leaderMs : backMs && backMs - downMs;
    const times = this.runs.flatMap(({ seen }) =>
      seen.faults.flatMap((fault) => {
        const ms = fault.kind === kind ? pick(fault) : null;
        return ms === null || fault.atMs === null ? [] : ms - fault.atMs;
      }),
    );
    const ms = times.length === 0 ? usualMs[what] : median(times);
    this.#medians.set(`${kind} ${what}`, ms);
    return ms;
  }
}

export interface Counted {
  readonly broke: number;
  readonly of: number;
  /** Runs that say nothing. */
  readonly untold: number;
}

/** True for schedules with the same faults and the same load. */
export const isSame = (one: Schedule, other: Schedule): boolean =>
  one === other || scheduleText(one) === scheduleText(other);

/** A schedule holds only where all of its faults acted. */
const tellsAll = ({ seen }: Tried): boolean => seen.conclusive && seen.faults.every(tookEffect);

export const breaks = ({ seen }: Pick<Tried, "seen">, what: string): boolean =>
  seen.broken.some((broken) => broken.what === what);
