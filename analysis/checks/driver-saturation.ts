import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import { driverQueueCode } from "../../schema/results/driver-queue.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { scheduleOf } from "../../schema/workload/rate-over-time.ts";
import type { CompleteRun } from "../measured-run.ts";
import { byPercentile, mergeHistograms, percentilesMs } from "../metrics/histogram.ts";
import { parseLatencyMetric } from "../metrics/measured-operations.ts";
import { FloatList, nearestRank } from "../metrics/numbers.ts";
import { formatCount, formatMs, formatRatio } from "../report/format.ts";
import { forEachOperation } from "../results/events.ts";
import type { WorkerData } from "../results/read-run.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { validityThresholds } from "./thresholds.ts";

const { relieve, tooSlow } = reasons["driver-saturated"];

/**
 * Checks that the load was offered as planned, and that the latencies come from the network rather than from the
 * driver.
 */
export const saturationCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const { spec, workers, totals } = run;
  const all = [...totals.values()];
  const offered = all.reduce((sum, operation) => sum + operation.offered, 0);
  const sent = all.reduce((sum, operation) => sum + operation.sent, 0);
  const dropped = all.reduce((sum, operation) => sum + operation.dropped, 0);
  checkOfferedLoad(spec, offered, found);
  if (dropped > 0) {
    const text = `${formatCount(dropped)} of ${formatCount(offered)} operations were never sent: too many were in flight.`;
    found.failure(text, tooSlow);
  } else if (offered > 0 && sent / offered < validityThresholds.minOfferedShare) {
    found.failure(`only ${formatRatio(sent / offered)} of the operations due were sent.`, relieve);
  }
  const queued = all.reduce((sum, operation) => sum + (operation.errorsByCode[driverQueueCode] ?? 0), 0);
  if (queued > 0) {
    const text = `${formatCount(queued)} operations timed out while they waited for one of the driver's connections.`;
    found.failure(
      text,
      "Add workers or lower the rate. Each worker keeps at most 256 submissions in flight at each member.",
    );
  }
  const late = workers.map((worker) => ({ worker, byMs: sendDelaysMs(worker) }));
  for (const { worker, byMs } of late) checkDriverDelay(worker, byMs, run, found);
  const lateness = Math.max(0, ...late.map(({ byMs }) => nearestRank(byMs, 0.99) ?? 0));
  return `${formatRatio(offered === 0 ? 0 : sent / offered)} of ${formatCount(offered)} operations due were sent, 99 % of them within ${formatMs(lateness)} of their due time.`;
};

/**
 * Checks the offered load of an open-model run. Fewer operations than planned mean that the driver fell behind its
 * schedule.
 */
function checkOfferedLoad(spec: RunSpec, offered: number, found: CheckFindings): void {
  if (spec.arrival.kind !== "open") {
    return;
  }
  const { warmupMs, measureMs } = spec.phases;
  const planned = scheduleOf(spec.arrival.levels ?? spec.arrival.ratePerSecond).dueBetween(
    warmupMs,
    warmupMs + measureMs,
  );
  const byChance = spec.arrival.process === "poisson" ? validityThresholds.poissonSigmas * Math.sqrt(planned) : 0;
  // Each worker's count can be off by one operation at the phase boundaries.
  const least = planned * validityThresholds.minOfferedShare - byChance - spec.workers;
  const most = planned / validityThresholds.minOfferedShare + byChance + spec.workers;
  if (offered < least || offered > most) {
    const text = `${formatCount(offered)} operations were offered where the rate plans ${formatCount(planned)}.`;
    found.failure(text, relieve, offered < least ? "machine" : undefined);
  }
}

/** Returns the actual minus the scheduled send time of each operation in the measure phase, in milliseconds. */
function sendDelaysMs(worker: WorkerData): Float64Array {
  const late = new FloatList();
  forEachOperation([worker], ({ measured, intendedUs, sentUs }) => {
    if (measured) {
      late.push((sentUs - intendedUs) / 1000);
    }
  });
  return late.all;
}

/** Checks the delay that a worker caused by sending late or, in the closed model, by processing responses late. */
function checkDriverDelay(worker: WorkerData, lateByMs: Float64Array, run: CompleteRun, found: CheckFindings): void {
  const delay =
    run.spec.arrival.kind === "open"
      ? {
          ms: byPercentile((name) => nearestRank(lateByMs, quantiles[name]) ?? 0),
          limitMs: validityThresholds.latenessMs,
          text: `worker ${worker.index} sent operations late by`,
        }
      : {
          ms: atAllPercentiles(worker.result.health.eventLoopDelayMs),
          limitMs: validityThresholds.eventLoopDelayMs,
          text: `worker ${worker.index} noticed answers late by up to`,
        };
  checkOwnDelay(worker, { ...delay, source: "driver", fix: relieve }, run, found);
}

/** Fills in the percentiles that were not recorded with the next higher one. */
export const atAllPercentiles = ({ p50, p99, max }: Record<"p50" | "p99" | "max", number>): OwnDelay["ms"] => ({
  p50,
  p90: p99,
  p95: p99,
  p99,
  p999: max,
  max,
});

/** A delay that the load generator adds to the latency of a worker's operations. */
interface OwnDelay {
  readonly ms: Record<PercentileName, number>;
  /** A delay up to this limit is never reported. */
  readonly limitMs: number;
  /** The start of a sentence that ends with the delay. */
  readonly text: string;
  readonly source: string;
  readonly fix: string;
}

/**
 * Checks how much of the latency a worker caused itself. This delay can only increase latency. If the objectives are met
 * anyway, the run stays valid with a warning. If one is missed, the delay may be the cause, so the run is invalid. A delay of
 * more than half the median latency always invalidates the run, because the driver did not offer the configured load.
 */
export function checkOwnDelay(worker: WorkerData, delay: OwnDelay, run: CompleteRun, found: CheckFindings): void {
  const operations = Object.values(worker.result.operations);
  const latency = percentilesMs(mergeHistograms(operations.map((operation) => operation.latency)));
  if (latency === null) {
    return;
  }
  const { ms: delayMs, limitMs, text, source, fix } = delay;
  const share = (percentile: PercentileName): string =>
    `${text} ${formatMs(delayMs[percentile])} (${percentile}), of a ${percentile} latency of ${formatMs(latency[percentile])}`;
  const excessive = (percentile: PercentileName): boolean =>
    delayMs[percentile] > limitMs && delayMs[percentile] > validityThresholds.maxOwnShare * latency[percentile];
  const blamed = missedPercentiles(run).filter(({ percentile }) => excessive(percentile));
  if (excessive("p50")) {
    found.failure(`${share("p50")}.`, fix, "machine");
  } else if (blamed.length > 0) {
    for (const { metric, percentile } of blamed) {
      found.failure(`the objective on ${metric} is missed, but ${share(percentile)}.`, fix, "machine");
    }
  } else if (excessive("p99")) {
    found.warning(`${share("p99")}: the ${source} causes more of that tail latency than the network.`, fix, "machine");
  }
}

/** Returns the latency percentiles whose objective is missed. */
function missedPercentiles(run: CompleteRun): { metric: string; percentile: PercentileName }[] {
  return run.objectives.flatMap(({ metric, max = Number.POSITIVE_INFINITY }) => {
    const wanted = parseLatencyMetric(metric, run);
    return wanted !== undefined && (run.metrics[metric] ?? 0) > max ? [{ metric, percentile: wanted.percentile }] : [];
  });
}

/**
 * Warns if a driver is close to its resource limits. It never fails a run, because `saturationCheck` measures the
 * actual consequences.
 */
export const driverHeadroomCheck: ValidityCheck<CompleteRun> = ({ spec, workers }, found) => {
  const { measureMs } = spec.phases;
  for (const { index, result } of workers) {
    const { cpu, eventLoopDelayMs, maxInFlight, inFlightLimit = Number.POSITIVE_INFINITY } = result.health;
    const { usedSeconds = 0, throttledSeconds = 0, limitCores = null } = cpu ?? {};
    if (eventLoopDelayMs.p99 > validityThresholds.eventLoopDelayMs) {
      const text = `worker ${index}'s event loop was delayed by ${formatMs(eventLoopDelayMs.p99)} (p99).`;
      found.warning(text, relieve, "machine");
    }
    const used = limitCores === null ? 0 : (1000 * usedSeconds) / (limitCores * measureMs);
    if (used > validityThresholds.maxCpuShare) {
      const text = `worker ${index} used ${formatRatio(used)} of its limit of ${limitCores} CPU cores in the measure phase.`;
      found.warning(text, relieve, "machine");
    }
    if (spec.arrival.kind === "open" && maxInFlight > validityThresholds.maxInFlightShare * inFlightLimit) {
      const text = `worker ${index} had ${formatCount(maxInFlight)} operations in flight, of ${formatCount(inFlightLimit)} it allows; beyond that it drops them.`;
      found.warning(text, relieve);
    }
    const throttled = (1000 * throttledSeconds) / measureMs;
    if (throttled > validityThresholds.maxThrottledShare) {
      const text = `worker ${index} was throttled for ${formatRatio(throttled)} of the measure phase.`;
      found.warning(text, relieve, "machine");
    }
  }
  const most = (values: readonly number[]): string => formatMs(Math.max(0, ...values));
  const known = workers.flatMap((worker) => worker.result.health.cpu ?? []);
  const cpuText =
    known.length === 0
      ? "CPU use could not be read"
      : `CPU used ${most(known.map((cpu) => 1000 * cpu.usedSeconds))}, throttled ${most(known.map((cpu) => 1000 * cpu.throttledSeconds))} of ${formatMs(measureMs)}`;
  return `Event loop delay ${most(workers.map(({ result }) => result.health.eventLoopDelayMs.p99))} at p99; ${cpuText}.`;
};
