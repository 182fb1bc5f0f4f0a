import { parseMetric } from "../../schema/objectives/metrics.ts";
import {
  failoverOperations,
  failoverRequirements,
  minBeyondPercentile,
  operationsNeeded,
} from "../../schema/objectives/sample-requirements.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { CompleteRun } from "../measured-run.ts";
import { decodeHistogram, percentilesMs } from "../metrics/histogram.ts";
import { visitMeasuredOperations } from "../metrics/measured-operations.ts";
import { failureCountOf } from "../metrics/merge-workers.ts";
import { FloatList, nearestRank } from "../metrics/numbers.ts";
import { ofInjectedFaults } from "../metrics/run-metrics.ts";
import { faultName, formatCount, formatMs, plural } from "../report/format.ts";
import { forEachOperation, type LoggedOperation } from "../results/events.ts";
import type { WorkerData } from "../results/read-run.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { validityThresholds } from "./thresholds.ts";

/**
 * Checks that the three independent records of the operations agree: the counters, the histograms and the event log.
 */
export const eventConsistencyCheck: ValidityCheck<CompleteRun> = ({ workers }, found) => {
  for (const worker of workers) {
    const names = new Set([...Object.keys(worker.result.operations), ...worker.events.operations]);
    for (const name of names) compareRecords(worker, name, found);
  }
  const rows = workers.reduce((sum, worker) => sum + worker.events.rows, 0);
  return `${formatCount(rows)} events agree with the counters and the histograms.`;
};

function compareRecords(worker: WorkerData, name: string, found: CheckFindings): void {
  const counted = worker.result.operations[name];
  const { report } = reasons["events-disagree"];
  const differ = (text: string): void => found.failure(`worker ${worker.index}, ${name}: ${text}.`, report);
  if (counted === undefined) {
    differ("there are events but no counters");
    return;
  }
  const { outcomes, latenciesUs, logged } = measuredEvents(worker, name);
  const compare = (what: string, counter: number, other: number, record = "events"): boolean => {
    if (counter !== other) {
      differ(`${formatCount(counter)} ${what} by the counters, ${formatCount(other)} by the ${record}`);
    }
    return counter === other;
  };
  const answered = counted.succeeded + failureCountOf(counted);
  compare("operations offered", counted.offered, counted.sent + counted.dropped);
  compare("operations sent", counted.sent, latenciesUs.length);
  compare("operations answered", answered, latenciesUs.length);
  // Only the intervals include warm-up operations, which checkers also evaluate.
  const completed = counted.intervals.reduce((sum, interval) => sum + interval.completed, 0);
  compare("operations of all phases", completed, logged);
  const counters: Readonly<Record<string, number>> = { ok: counted.succeeded, ...counted.errors };
  for (const code of new Set([...outcomes.keys(), ...Object.keys(counters)])) {
    compare(code === "ok" ? "successes" : `errors "${code}"`, counters[code] ?? 0, outcomes.get(code) ?? 0);
  }
  const latency = decodeHistogram(counted.latency);
  const totals = [
    [answered, latency],
    [counted.succeeded, decodeHistogram(counted.successLatency)],
    [answered, decodeHistogram(counted.serviceTime)],
  ] as const;
  const agree = totals.map(([count, { totalCount }]) => compare("recorded latencies", count, totalCount, "histogram"));
  const exact = (nearestRank(latenciesUs, 0.99) ?? 0) / 1000;
  const recorded = percentilesMs(latency)?.p99 ?? 0;
  // The tolerance is 1 µs of rounding on each side, plus the width of a histogram bucket.
  if (!agree.includes(false) && Math.abs(recorded - exact) > 0.002 + exact * validityThresholds.histogramResolution) {
    differ(`p99 is ${formatMs(recorded)} by the histogram, ${formatMs(exact)} by the events`);
  }
}

/** Counts all events of an operation, and returns the outcomes and latencies of those in the measure phase. */
function measuredEvents(worker: WorkerData, name: string) {
  const outcomes = new Map<string, number>();
  const latenciesUs = new FloatList();
  let succeeded = 0;
  let logged = 0;
  const count = (one: LoggedOperation): void => {
    logged += 1;
    if (!one.measured) return;
    latenciesUs.push(one.completedUs - one.intendedUs);
    if (one.ok) succeeded += 1;
    else outcomes.set(one.outcome, (outcomes.get(one.outcome) ?? 0) + 1);
  };
  forEachOperation([worker], count, [name]);
  return { outcomes: new Map([["ok", succeeded], ...outcomes]), latenciesUs: latenciesUs.all, logged };
}

/** Checks that there are enough samples above every percentile that has an objective. */
export const sampleSizeCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const { serve, more } = reasons["too-few-operations"];
  const all = [...run.totals.values()].reduce((sum, operation) => sum + operation.latency.totalCount, 0);
  if (all === 0) found.failure("no operation was answered in the measure phase.", serve);
  const judged = new Set(run.objectives.map((objective) => objective.metric));
  for (const metric of all === 0 ? [] : judged) {
    const wanted = parseMetric(metric, systemOf(run.experiment.network));
    if (wanted?.percentile === undefined || (wanted.checker !== undefined && wanted.measure !== "latency")) {
      continue; // Checkers verify the sample size of their percentiles themselves.
    }
    const needed = operationsNeeded(wanted.percentile);
    const count = visitMeasuredOperations(run, wanted);
    if (count < needed) {
      const text = `the objective on ${metric} is based on ${plural(count, "operation")}; it needs ${formatCount(needed)}, so that ${minBeyondPercentile} lie beyond it.`;
      found.failure(text, more);
    }
  }
  return `${formatCount(all)} operations were measured, enough for every percentile judged.`;
};

/**
 * Checks that an outage as short as the failover objective is distinguishable from the latency noise of the healthy
 * network.
 */
export const failoverCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const failovers = ofInjectedFaults(run, run.failovers);
  if (failovers.length === 0) {
    return null;
  }
  const { later, faster, quieter } = reasons["failover-unclear"];
  const judged = run.objectives.filter(({ metric }) => metric === "failover");
  const bounds = judged.flatMap(({ max }) => max ?? []);
  const strictest = Math.min(...bounds);
  const coarsest = Math.max(0, ...failovers.map((failover) => failover.thresholdMs ?? 0));
  const gapMs = meanWriteIntervalMs(run);
  if (failovers.some(({ state }) => state === "unknown")) {
    const text = "failover is unknown: too few writes preceded the fault to establish normal latency.";
    found.add(judged.length > 0 ? "failure" : "warning", text, later);
  }
  if (bounds.length > 0) checkTimeAfterFaults(run, strictest, gapMs, found);
  // Failover is accurate to one write interval, so a value that exceeds the bound by more than one interval is a
  // definite miss.
  const { failover = Number.POSITIVE_INFINITY } = run.metrics;
  if (gapMs > strictest && failover <= strictest + gapMs) {
    const text = `writes were due every ${formatMs(gapMs)}, so shorter outages may go undetected, but the failover objective is at most ${formatMs(strictest)}.`;
    found.failure(text, faster);
  }
  if (coarsest > strictest) {
    const text = `outages under ${formatMs(coarsest)} do not stand out from this run's noise, but the failover objective is at most ${formatMs(strictest)}.`;
    found.failure(text, quieter);
  }
  return `Normal latency is low enough to detect outages longer than ${formatMs(coarsest)}.`;
};

/**
 * Returns the mean interval between scheduled writes in the measure phase, which is the resolution of the failover
 * time.
 */
function meanWriteIntervalMs({ spec, experiment, totals }: CompleteRun): number {
  const names = failoverOperations([...totals.keys()], systemOf(experiment.network).writes);
  const due = names.reduce((sum, name) => sum + (totals.get(name)?.offered ?? 0), 0);
  return spec.phases.measureMs / Math.max(1, due);
}

/**
 * Reports faults that started too close to the end of the run to show whether they disrupted writes, or whether writes
 * recovered in time.
 */
function checkTimeAfterFaults(
  { conductor, failovers, measureFromMs, spec }: CompleteRun,
  boundMs: number,
  gapMs: number,
  found: CheckFindings,
): void {
  const endMs = measureFromMs + spec.phases.measureMs;
  for (const [position, { index, kind, actedAtMs }] of conductor.faults.entries()) {
    const state = failovers[position]?.state;
    const neededMs = state === "not-recovered" ? boundMs + gapMs : state === "none" ? failoverRequirements.onsetMs : 0;
    const watchedMs = endMs - (actedAtMs ?? endMs);
    if (watchedMs < neededMs) {
      const text = `the measure phase ended ${formatMs(watchedMs)} after ${faultName({ index, kind })}, too soon to say whether failover takes at most ${formatMs(boundMs)}.`;
      found.failure(text, reasons["failover-unclear"].earlier);
    }
  }
}
