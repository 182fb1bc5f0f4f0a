import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { CompleteRun } from "../measured-run.ts";
import { formatCount, formatMs } from "../report/format.ts";
import { forEachOperation } from "../results/events.ts";
import type { WorkerData } from "../results/read-run.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { validityThresholds } from "./thresholds.ts";

const fixes = reasons.clock;

/**
 * Checks that the clocks agree, that every worker followed the planned phases, and that the event log has no impossible
 * timestamps.
 */
export const clockCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const { workers, spec, startAtMs } = run;
  const resolution = driftLimitOf(run);
  for (const worker of workers) {
    checkRoundTrip(worker, found);
    checkDrift(worker, resolution, found);
    checkPhases(worker, spec, startAtMs, found);
    checkEventTimestamps(worker, spec, startAtMs, found);
  }
  const worst = Math.max(0, ...workers.map(({ result }) => result.clock.roundTripMs));
  const drifts = workers.flatMap(({ result }) => clockDriftMs(result) ?? []);
  const drift =
    drifts.length === 0 ? "" : ` and drifted by at most ${formatMs(Math.max(...drifts.map(Math.abs)))} in the run`;
  return `Every worker's clock offset is known to within ${formatMs(worst / 2)}${drift}.`;
};

function checkRoundTrip({ index, result }: WorkerData, found: CheckFindings): void {
  const { roundTripMs } = result.clock;
  if (roundTripMs > validityThresholds.clockRoundTripWarnMs) {
    const severity = roundTripMs > validityThresholds.clockRoundTripMs ? "failure" : "warning";
    found.add(
      severity,
      `worker ${index}'s clock offset is only known to within ${formatMs(roundTripMs / 2)}.`,
      fixes.nearer,
    );
  }
}

/**
 * Returns the largest clock drift that the objectives tolerate, in milliseconds, and a text that explains the effect of
 * exceeding it.
 */
function driftLimitOf({ objectives }: CompleteRun): { readonly limitMs: number; readonly judged: string } {
  const bounds = objectives.flatMap(({ metric, max }) => (metric === "failover" && max !== undefined ? max : []));
  const limitMs = Math.min(
    validityThresholds.clockMovedMs,
    ...bounds.map((bound) => bound * validityThresholds.clockShareOfBound),
  );
  return limitMs < validityThresholds.clockMovedMs
    ? {
        limitMs,
        judged: `failover cannot be timed precisely enough for its objective of ${formatMs(Math.min(...bounds))}`,
      }
    : { limitMs, judged: "operations cannot be aligned with the planned phases and faults" };
}

/**
 * Returns the drift of a worker's clock relative to the conductor's, in milliseconds. Null if the offset was measured
 * only once.
 */
export function clockDriftMs({ clock }: WorkerResult): number | null {
  return clock.end == null ? null : clock.end.offsetMs - clock.offsetMs;
}

/**
 * Reports a clock that drifted from the conductor's by more than the measurement uncertainty, or that was stepped
 * during the run.
 */
function checkDrift(
  { index, result }: WorkerData,
  { limitMs, judged }: ReturnType<typeof driftLimitOf>,
  found: CheckFindings,
): void {
  const { clock, node } = result;
  const drift = clockDriftMs(result);
  if (drift === null) {
    const text = `worker ${index}'s clock was only compared before the run, so its drift is unknown.`;
    found.warning(text, fixes.unanswered);
  } else {
    const uncertaintyMs = (clock.roundTripMs + (clock.end?.roundTripMs ?? 0)) / 2;
    const provenMs = Math.abs(drift) - uncertaintyMs;
    const text = `worker ${index}'s clock (${node}) drifted ${formatMs(Math.abs(drift))} ± ${formatMs(uncertaintyMs)} against the conductor's during the run`;
    if (provenMs > limitMs) {
      found.failure(`${text}: ${judged}.`, fixes.steady);
    } else if (provenMs > validityThresholds.clockRoundTripWarnMs / 2) {
      found.warning(`${text}.`, fixes.steady);
    }
  }
  const stepMs = Math.abs(clock.wallStepMs ?? 0);
  if (stepMs > validityThresholds.clockMovedMs) {
    const text = `the wall clock of ${node} was set by ${formatMs(stepMs)} during the run, or the machine slept: timestamps from before and after are not comparable.`;
    found.failure(text, fixes.steady);
  }
}

function checkPhases({ index, result }: WorkerData, spec: RunSpec, startAtMs: number, found: CheckFindings): void {
  const startOffsetMs = result.startAtMs - startAtMs;
  if (Math.abs(startOffsetMs) > validityThresholds.clockSlackMs) {
    found.failure(`worker ${index} started ${formatMs(startOffsetMs)} off the shared start time.`, fixes.again);
    return;
  }
  const measure = result.phases.find(({ name }) => name === "measure");
  const fromMs = spec.phases.warmupMs;
  const toMs = fromMs + spec.phases.measureMs;
  const isOff = (atMs: number | undefined, plannedMs: number): boolean =>
    atMs === undefined || Math.abs(atMs - plannedMs) > validityThresholds.phaseSlackMs;
  if (isOff(measure?.startMs, fromMs) || isOff(measure?.endMs, toMs)) {
    const measured = measure === undefined ? "not at all" : `from ${measure.startMs} to ${measure.endMs} ms`;
    found.failure(`worker ${index} measured ${measured}; planned was ${fromMs} to ${toMs} ms.`, fixes.again);
  }
}

function checkEventTimestamps(worker: WorkerData, spec: RunSpec, startAtMs: number, found: CheckFindings): void {
  const slackUs = validityThresholds.clockSlackMs * 1000;
  const startUs = startAtMs * 1000;
  const measureUs = startUs + spec.phases.warmupMs * 1000;
  const endUs = measureUs + spec.phases.measureMs * 1000;
  const latestUs = endUs + (spec.timeoutMs + spec.phases.cooldownMs + validityThresholds.lateAnswerSlackMs) * 1000;
  let impossible = 0;
  forEachOperation([worker], ({ measured, intendedUs, sentUs, completedUs }) => {
    const inPhase = measured
      ? intendedUs >= measureUs - slackUs && intendedUs <= endUs + slackUs
      : intendedUs >= startUs - slackUs && intendedUs <= measureUs + slackUs;
    const inOrder = sentUs >= intendedUs - slackUs && completedUs >= sentUs && completedUs <= latestUs;
    impossible += inPhase && inOrder ? 0 : 1;
  });
  if (impossible > 0) {
    const text = `${formatCount(impossible)} of worker ${worker.index}'s events lie outside their phase, or end before they begin.`;
    found.failure(text, fixes.jumped);
  }
}
