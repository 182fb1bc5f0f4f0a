import { type ControlCounts, controlCounts, controlRequests } from "./controls.ts";
import {
  hasFinding,
  isSameSchedule,
  type ReproductionCount,
  type ScheduledRun,
  type SearchHistory,
} from "./history.ts";
import { ScheduleMinimizer } from "./minimize.ts";
import type { SearchPlan } from "./plan.ts";
import type { RunRequest } from "./reproduction.ts";
import type { FaultSchedule } from "./schedule.ts";

/** A failure that the search found, and the smallest schedule that still reproduces it. */
export interface SearchFinding extends ControlCounts {
  readonly what: string;
  readonly text: string;
  readonly schedule: FaultSchedule;
  /** The number of runs of this schedule, and how many of them reproduced the failure. */
  readonly counted: ReproductionCount;
  /** The ID of the last run of this schedule that reproduced the failure. */
  readonly run: string;
  /** The kind of an earlier finding with the same schedule. The two are reported as one. */
  readonly sameScheduleAs?: string;
}

/** A kind of failure shares the schedule of another one if it occurred in this share of that one's failed runs. */
const minSharedFailures = 0.75;

/** The findings of a search. Each kind of failure is minimized at most once, however many runs have it. */
export class Findings {
  readonly #plan: SearchPlan;
  readonly #history: SearchHistory;
  /** The minimization of each kind of failure. Kinds with the same cause share one. */
  readonly #minimizers = new Map<string, ScheduleMinimizer>();

  constructor(plan: SearchPlan, history: SearchHistory) {
    this.#plan = plan;
    this.#history = history;
  }

  /** The latest state of each finding, in the order of discovery. A finding is listed before its minimization starts. */
  get all(): SearchFinding[] {
    const findings = [...this.#history.failures.keys()].map((what) => this.#findingOf(what));
    return findings.map((finding, index) => {
      const same = findings.slice(0, index).find(({ schedule }) => isSameSchedule(schedule, finding.schedule));
      return same === undefined ? finding : { ...finding, sameScheduleAs: same.what };
    });
  }

  /** The runs that minimizations and controls are waiting for, the most urgent first. */
  get requests(): RunRequest[] {
    return [...this.#minimizers]
      .flatMap(([what, { isFinished, requests, schedule }]) =>
        isFinished
          ? controlRequests(schedule, this.#history.count(schedule, what), this.#plan, this.#history)
          : requests,
      )
      .sort((one, other) => Number(one.isSpeculative === true) - Number(other.isSpeculative === true));
  }

  /** Continues the minimizations after a run, and starts new ones, up to one for each slot. */
  advance(run: ScheduledRun, slots: number): void {
    for (const minimizer of new Set(this.#minimizers.values())) minimizer.advance(run, slots);
    for (const what of this.#history.failures.keys()) {
      const minimizer = this.#minimizers.get(what) ?? this.#sharedMinimizer(what) ?? this.#newMinimizer(what, slots);
      if (minimizer !== undefined) this.#minimizers.set(what, minimizer);
    }
  }

  /** Returns a finished minimization whose schedule also reproduces this kind, unless fewer faults cause it alone. */
  #sharedMinimizer(what: string): ScheduleMinimizer | undefined {
    for (const [other, minimizer] of this.#minimizers) {
      const { isFinished, schedule } = minimizer;
      if (!isFinished) continue;
      const { broke } = this.#history.count(schedule, what);
      const otherBroke = this.#history.count(schedule, other).broke;
      const isReproduced = otherBroke >= 2 && broke >= minSharedFailures * otherBroke;
      const hasSimplerCause = this.#failuresOf(what).some(
        (run) => run.schedule.faults.length < schedule.faults.length && !hasFinding(run, other),
      );
      if (isReproduced && !hasSimplerCause) return minimizer;
    }
    return undefined;
  }

  #newMinimizer(what: string, slots: number): ScheduleMinimizer | undefined {
    const active = [...this.#minimizers].filter(([, { isFinished }]) => !isFinished).map(([kind]) => kind);
    const failingRun = this.#smallestFailure(what);
    // Two failures of one run often have one cause, so the second waits for the result of the first.
    if (active.length >= slots || active.some((other) => hasFinding(failingRun, other))) return undefined;
    return new ScheduleMinimizer(what, failingRun, this.#plan, this.#history, slots);
  }

  #findingOf(what: string): SearchFinding {
    const smallest = this.#smallestFailure(what);
    const schedule = this.#minimizers.get(what)?.schedule ?? this.#borrowedSchedule(smallest, what);
    const { run, seen } = this.#history.lastFailure(schedule, what) ?? smallest;
    return {
      what,
      text: seen.broken.find((broken) => broken.what === what)?.text ?? "",
      run,
      schedule,
      counted: this.#history.count(schedule, what),
      ...controlCounts(schedule, this.#plan, this.#history),
    };
  }

  /** Returns the schedule of a finding that waits for its minimization. It follows a minimization that reproduces it. */
  #borrowedSchedule({ schedule: own }: ScheduledRun, what: string): FaultSchedule {
    const others = [...this.#minimizers.values()].map(({ schedule }) => schedule);
    return others.find((one) => one.faults.length <= own.faults.length && this.#history.lastFailure(one, what)) ?? own;
  }

  #failuresOf(what: string): readonly ScheduledRun[] {
    return this.#history.failures.get(what) ?? [];
  }

  #smallestFailure(what: string): ScheduledRun {
    return this.#failuresOf(what).reduce((best, run) =>
      run.schedule.faults.length < best.schedule.faults.length ? run : best,
    );
  }
}
