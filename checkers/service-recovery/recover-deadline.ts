import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatMs } from "../../analysis/report/format.ts";
import { forEachOperation } from "../../analysis/results/events.ts";
import { chanceOfFailures, type Sample, significanceLevel } from "../shared/failure-shares.ts";
import { endOfFaults, type FaultPeriod } from "../shared/fault-periods.ts";
import type { Damage } from "./damage.ts";
import { backOffMs } from "./operation-recovery.ts";

/** The result for an operation that the load did not show to succeed within `recover`. */
export type MissedDeadline = { readonly damage: Damage } | { readonly whyUnproved: string };

/**
 * Checks that an operation succeeded within the experiment's `recover` after the last fault. Only the load can show
 * that, because probes start later.
 *
 * @param start The results of the operation at the start of the run
 */
export function checkDeadline(
  operation: string,
  start: Sample,
  run: MeasuredRun,
  periods: readonly FaultPeriod[],
): MissedDeadline | undefined {
  const { experiment, spec } = run;
  if (experiment.recover === undefined || periods.length === 0) return undefined;
  const sinceMs = endOfFaults(periods);
  // On a chain, requests can succeed only after the first new block.
  const allowedMs = experiment.recover + (spec.chain === undefined ? 0 : spec.timeoutMs);
  const { lastServedMs, servedAgainMs, unanswered, untilMs } = outageOf(operation, run, sinceMs);
  if (servedAgainMs - sinceMs <= allowedMs) return undefined;
  if (unanswered === 0)
    return { whyUnproved: `too little load followed the last fault: no ${operation} was due in time` };
  const text = `no ${operation} succeeded for ${formatMs(untilMs - sinceMs)} after the last fault was over`;
  const isProved =
    untilMs - sinceMs >= Math.max(allowedMs, backOffMs({ spec, periods }, lastServedMs)) &&
    chanceOfFailures(start, { sent: unanswered, failed: unanswered }) < significanceLevel;
  if (isProved) return { damage: { text, sinceMs, untilMs } };
  return { whyUnproved: `${text}, which is too little load to show whether it recovered within \`recover\`` };
}

/** Measures the outage of an operation after the last fault, up to its first success or the end of the load. */
function outageOf(operation: string, { workers, spec, startAtMs, measureFromMs }: MeasuredRun, faultsEndMs: number) {
  const loadEndMs = measureFromMs + spec.phases.measureMs;
  let lastServedMs = startAtMs;
  let servedAgainMs = Number.POSITIVE_INFINITY;
  forEachOperation(
    workers,
    ({ ok, completedMs }) => {
      if (ok && completedMs < faultsEndMs) lastServedMs = Math.max(lastServedMs, completedMs);
      else if (ok) servedAgainMs = Math.min(servedAgainMs, completedMs);
    },
    [operation],
  );

  let unanswered = 0;
  let untilMs = faultsEndMs;
  forEachOperation(
    workers,
    ({ intendedMs, completedMs }) => {
      if (intendedMs < faultsEndMs || intendedMs >= servedAgainMs) return;
      unanswered += 1;
      untilMs = Math.max(untilMs, Math.min(completedMs, servedAgainMs, loadEndMs));
    },
    [operation],
  );
  return { lastServedMs, servedAgainMs, unanswered, untilMs };
}
