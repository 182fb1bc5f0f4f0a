import { type Seen, tookEffect } from "../../schema/study/fault-search.ts";
import { median } from "../metrics/numbers.ts";
import { type Schedule, scheduleText, type TimedFault } from "./schedule.ts";

/** The result of one run of a fault search. */
export interface Made {
  readonly run: string;
  readonly seen: Seen;
  /** The duration of the run, or null if the command was interrupted during it. */
  readonly tookMs: number | null;
}

/** A run of a fault search, with the schedule that it was given. */
export interface Tried extends Made {
  readonly schedule: Schedule;
}

/**
 * The assumed overhead of a run in addition to its measure phase, until it has been measured. The first run is not
 * representative, because it may build images.
 */
const usualBesideMs = 20_000;

/** The assumed times until a member recovers and until a new leader is elected, before any have been measured. */
const usualMs = { back: 4_000, leader: 2_000 };

/** The runs of a search so far, and the estimates that are derived from them. */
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

  /** The typical overhead of a run in addition to its measure phase. */
  get besideLoadMs(): number {
    const times = this.runs.slice(1).map(({ tookMs, schedule }) => (tookMs ?? 0) - schedule.measureMs);
    return times.length === 0 ? usualBesideMs : median(times);
  }

  /** Counts the runs of a schedule that are conclusive for a finding, and how many of them reproduced it. */
  count(schedule: Schedule, what: string): Counted {
    const own = this.runs.filter((tried) => isSame(tried.schedule, schedule));
    const broke = own.filter((tried) => breaks(tried, what)).length;
    const held = own.filter((tried) => !breaks(tried, what) && tellsAll(tried)).length;
    return { broke, of: broke + held, untold: own.length - broke - held };
  }

  /** Estimates when the network will have recovered from a fault, based on earlier runs. */
  endOf({ choice, atMs, forMs }: TimedFault): number {
    if (choice.lasts) return atMs + (forMs ?? 0);
    return atMs + (forMs ?? 0) + this.#usual(choice.fault.kind, "back");
  }

  /** Estimates the time from a fault until a new leader is elected. */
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
  /** The number of inconclusive runs. */
  readonly untold: number;
}

/** Returns true if two schedules have the same faults and the same load. */
export const isSame = (one: Schedule, other: Schedule): boolean =>
  one === other || scheduleText(one) === scheduleText(other);

/**
 * Returns true if a run is conclusive and all of its faults took effect. Only such a run shows that the network
 * survives a schedule.
 */
const tellsAll = ({ seen }: Tried): boolean => seen.conclusive && seen.faults.every(tookEffect);

export const breaks = ({ seen }: Pick<Tried, "seen">, what: string): boolean =>
  seen.broken.some((broken) => broken.what === what);
