/** The rules that decide whether a schedule reproduces a failure, and the requests for the runs that they need. */
import type { FaultSchedule } from "./schedule.ts";

/** A request for more runs of a schedule. Its runs in progress count toward `runs`. */
export interface RunRequest {
  readonly schedule: FaultSchedule;
  readonly runs: number;
  /** True if the results of other runs may make these runs unnecessary. */
  readonly isSpeculative?: boolean;
}

/** A schedule that a later step will probably try, with the total number of conclusive runs that it needs. */
export interface Candidate {
  readonly schedule: FaultSchedule;
  readonly total: number;
}

export const candidatesOf = (schedules: readonly FaultSchedule[], total: number): Candidate[] =>
  schedules.map((schedule) => ({ schedule, total }));

/** The number of inconclusive runs after which a schedule is abandoned. */
export const maxInconclusiveRuns = 3;

/** The criterion for reproducing a failure: at most `misses` of `runs` runs may pass. */
export interface ReproductionRule {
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
export const sampleRunCount = 8;
export const reproductionRules = {
  /** For schedules whose reproduction rate is unknown. */
  likely: { runs: 3, misses: 1 },
  /** For simplifications of a schedule that reproduced the failure every time. */
  always: { runs: 3, misses: 0 },
  /** For the final schedule, which must reproduce the failure reliably for the user. */
  surely: { runs: sampleRunCount, misses: 0 },
  /** For a schedule that repeats faults that are known to cause the failure. */
  again: { runs: 2, misses: 1 },
  /** For a schedule that has failed once, which gets one more conclusive run. */
  twice: { runs: 2, misses: 0 },
} as const satisfies Readonly<Record<string, ReproductionRule>>;
