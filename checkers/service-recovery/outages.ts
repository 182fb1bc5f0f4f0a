import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { forEachOperation } from "../../analysis/results/events.ts";

/** The results of one operation before the first fault and after the last fault. Times are in Unix milliseconds. */
export interface Outage {
  readonly operation: string;
  /** The success ratio before the first fault. One extra failure is counted to keep the estimate conservative. */
  readonly usualSuccess: number;
  /** The time of the last success before the last fault ended. */
  readonly lastServedMs: number;
  /** The time of the first success after the last fault ended, or infinity. */
  readonly servedAgainMs: number;
  /** The number of successes after the last fault ended. */
  readonly succeeded: number;
  /** The number of requests that were scheduled after the last fault and before `servedAgainMs`. */
  readonly unanswered: number;
  /** The time until which those requests were pending or failing, capped at the end of the load. */
  readonly unansweredUntilMs: number;
}

/**
 * The times at which the first fault was injected, the last fault ended, and the load ended. A late-start fault counts
 * as injected when its members start.
 */
export interface FaultTimes {
  readonly firstFaultMs: number;
  readonly faultsEndMs: number;
  readonly loadEndMs: number;
}

/** Measures the outage of an operation after the last fault. */
export function outageOf(operation: string, { workers, startAtMs }: MeasuredRun, times: FaultTimes): Outage {
  const { firstFaultMs, faultsEndMs, loadEndMs } = times;
  const before = { all: 0, succeeded: 0 };
  let lastServedMs = startAtMs;
  let servedAgainMs = Number.POSITIVE_INFINITY;
  let succeeded = 0;
  forEachOperation(
    workers,
    ({ ok, completedMs }) => {
      if (completedMs < firstFaultMs) {
        before.all += 1;
        before.succeeded += Number(ok);
      }
      if (!ok) return;
      if (completedMs < faultsEndMs) {
        lastServedMs = Math.max(lastServedMs, completedMs);
      } else {
        servedAgainMs = Math.min(servedAgainMs, completedMs);
        succeeded += 1;
      }
    },
    [operation],
  );

  let unanswered = 0;
  let unansweredUntilMs = faultsEndMs;
  forEachOperation(
    workers,
    ({ intendedMs, completedMs }) => {
      if (intendedMs < faultsEndMs || intendedMs >= servedAgainMs) return;
      unanswered += 1;
      unansweredUntilMs = Math.max(unansweredUntilMs, Math.min(completedMs, servedAgainMs, loadEndMs));
    },
    [operation],
  );
  const usualSuccess = before.succeeded / (before.all + 1);
  return { operation, usualSuccess, lastServedMs, servedAgainMs, succeeded, unanswered, unansweredUntilMs };
}
