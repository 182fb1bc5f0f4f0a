import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { eachOperation } from "../../analysis/results/events.ts";

/** How one operation fared before the first fault and after the last one. Times are milliseconds since 1970. */
export interface Outage {
  readonly operation: string;
  /** The share of requests that succeeded before the first fault, rounded down by counting one more failure. */
  readonly usualSuccess: number;
  /** The last success before the last fault ended. */
  readonly lastServedMs: number;
  /** The first success after the last fault ended, or Infinity. */
  readonly servedAgainMs: number;
  /** The number of successes after the last fault ended. */
  readonly succeeded: number;
  /** The number of requests that were due after the last fault and before `servedAgainMs`. */
  readonly unanswered: number;
  /** Until when these requests waited or failed, within the load. */
  readonly unansweredUntilMs: number;
}

/** When the first fault acted, the last one ended, and the load ended. A late start acts when its members start. */
export interface Times {
  readonly firstFaultMs: number;
  readonly faultsEndMs: number;
  readonly loadEndMs: number;
}

/** Measures the outage of an operation after the last fault. */
export function outageOf(operation: string, { workers, startAtMs }: MeasuredRun, times: Times): Outage {
  const { firstFaultMs, faultsEndMs, loadEndMs } = times;
  const before = { all: 0, succeeded: 0 };
  let lastServedMs = startAtMs;
  let servedAgainMs = Number.POSITIVE_INFINITY;
  let succeeded = 0;
  eachOperation(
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
  eachOperation(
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
