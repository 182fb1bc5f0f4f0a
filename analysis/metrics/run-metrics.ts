import { logMetric } from "../../schema/logs/log-format.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import { judgedOperations } from "../../schema/objectives/sample-requirements.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { CompleteRun, MeasuredRun } from "../measured-run.ts";
import { forEachOperation, type LoggedOperation } from "../results/events.ts";
import { percentilesMs } from "./histogram.ts";
import { memoryGrowth } from "./leaks.ts";
import type { OperationTotals } from "./merge-workers.ts";
import { paceRatioOf } from "./pace.ts";
import { unexpectedExits } from "./pod-changes.ts";
import { expressionMetrics } from "./promql.ts";
import { stageMetrics } from "./stages.ts";
import { systemMetricValues } from "./system-metrics.ts";

/** Metric values by name, in the unit of their kind (ms, 1/s, ratio or count). Metrics without a value are absent. */
export type Metrics = Readonly<Record<string, number>>;

/** Splits metrics into those with a finite value and the names of those that are infinite. */
function splitUnboundedMetrics(found: Metrics): Pick<CompleteRun, "metrics" | "unbounded"> {
  const entries = Object.entries(found);
  return {
    metrics: Object.fromEntries(entries.filter(([, value]) => value !== Number.POSITIVE_INFINITY)),
    unbounded: entries.filter(([, value]) => value === Number.POSITIVE_INFINITY).map(([metric]) => metric),
  };
}

type CheckedRun = MeasuredRun & Pick<CompleteRun, "checked">;
type ComputedMetrics = Pick<CompleteRun, "metrics" | "unbounded" | "unmeasured">;

interface RunMetric {
  /** Returns the value, Infinity if it was too bad to be measured, or a text that explains why there is no value. */
  readonly value: (run: MeasuredRun) => number | string;
  /** Returns the reason why the value is not based on any data, if that is the case. */
  readonly whyEmpty?: (run: MeasuredRun) => string | undefined;
}

/** Selects the results of the faults that started, from one result for each fault. */
export const ofInjectedFaults = <Result>({ conductor }: MeasuredRun, results: readonly Result[]): Result[] =>
  results.filter((_, position) => conductor.faults[position]?.actedAtMs !== null);

/**
 * The run-level metrics, named as in schema/objectives/metrics.ts. The operation ratios are computed in
 * {@link computeMetrics} instead.
 */
const runMetrics: Readonly<Record<string, RunMetric>> = {
  restarts: {
    value: (run) =>
      run.conductor.members === undefined ? "the members were not watched" : unexpectedExits(run).length,
  },
  failover: {
    value: (run) => {
      const failovers = ofInjectedFaults(run, run.failovers);
      if (failovers.length === 0) return "no fault was injected";
      if (failovers.some(({ state }) => state === "not-recovered")) return Number.POSITIVE_INFINITY;
      return failovers.some(({ state }) => state === "unknown")
        ? "too few writes preceded the fault to establish normal latency"
        : Math.max(...failovers.map(({ failoverMs }) => failoverMs ?? 0));
    },
  },
  gap: {
    value: (run) => {
      const effects = ofInjectedFaults(run, run.effects);
      const gaps = effects.flatMap((effect) => effect?.gap_ms ?? []);
      return gaps.length > 0 && gaps.length === effects.length
        ? Math.max(...gaps)
        : "some fault or action was not seen to end";
    },
    whyEmpty: ({ effects }) =>
      effects.some((effect) => effect?.operations === 0)
        ? "no operation was due while a fault or an action lasted"
        : undefined,
  },
  halt: {
    value: ({ halt, totals }) => (totals.size === 0 ? "no operation was sent" : (halt?.forMs ?? 0)),
    whyEmpty: ({ spec, experiment, totals }) => {
      const judged = judgedOperations("halt", systemOf(experiment.network), Object.keys(spec.operations));
      return judged.some((name) => totals.get(name)?.offered) ? undefined : "no write was due in the measure phase";
    },
  },
  memory_growth: { value: memoryGrowth },
};

const runMetricOf = (name: string): RunMetric | undefined =>
  Object.hasOwn(runMetrics, name) ? runMetrics[name] : undefined;

/** Returns the reason why a run-level metric has no value, or undefined for other metrics. */
export function missingRunMetricReason(name: string, run: CompleteRun): string | undefined {
  const value = runMetricOf(name)?.value(run);
  if (value === Number.POSITIVE_INFINITY) return "writes were still failing or slow when the measure phase ended";
  return typeof value === "string" ? value : emptyMetricReason(name, run);
}

/** Returns the reason why the value of a metric is not based on any data, if that is the case. */
export const emptyMetricReason = (name: string, run: CheckedRun): string | undefined =>
  runMetricOf(name)?.whyEmpty?.(run) ?? checkerExplanation(name, run);

/** Returns the explanation from a metric's checker of why the value is missing or not based on any data. */
function checkerExplanation(name: string, { checked, experiment }: CheckedRun): string | undefined {
  const owner = parseMetric(name, systemOf(experiment.network))?.checker?.name;
  return checked.find(({ checker }) => checker.name === owner)?.judgement.explain?.(name);
}

/**
 * Computes every metric in schema/objectives/metrics.ts that the run has data for. A value is infinite if it was too
 * bad to be measured. For example, failed operations rank last, so a latency percentile that falls among them is
 * infinite.
 */
export function computeMetrics(run: MeasuredRun, checked: CompleteRun["checked"]): ComputedMetrics {
  const { spec, totals, measureFromMs: fromMs } = run;
  const metrics: Record<string, number> = {};
  const toMs = fromMs + spec.phases.measureMs;
  const all = { offered: 0, succeeded: 0, achieved: 0 };
  for (const [name, operation] of totals) {
    const { offered, succeeded } = operation;
    let achieved = 0; // Counts successes that completed in the measure phase, regardless of when they were scheduled.
    const count = ({ ok, completedMs }: LoggedOperation): void => {
      if (ok && completedMs >= fromMs && completedMs < toMs) achieved += 1;
    };
    forEachOperation(run.workers, count, [name]);
    all.offered += offered;
    all.succeeded += succeeded;
    all.achieved += achieved;
    metrics[`${name}.rate`] = (achieved * 1000) / spec.phases.measureMs;
    if (offered > 0) metrics[`${name}.success_ratio`] = succeeded / offered;
    Object.assign(metrics, latencyMetrics(name, operation));
  }
  if (all.offered > 0) {
    metrics.success_ratio = all.succeeded / all.offered;
    metrics.achieved_ratio = all.achieved / all.offered;
  }
  for (const [name, { value: measure }] of Object.entries(runMetrics)) {
    const value = measure(run);
    if (typeof value === "number") metrics[name] = value;
  }
  const paceRatio = paceRatioOf({ checked });
  if (paceRatio !== undefined) metrics.pace_ratio = paceRatio;
  const found = {
    ...metrics,
    ...systemMetricValues(run),
    ...Object.assign({}, ...checked.map(({ judgement }) => judgement.metrics)),
    ...expressionMetrics(run),
    ...stageMetrics(run),
    ...Object.fromEntries(run.logged.flatMap(({ log, count, problem }) => (problem ? [] : [[logMetric(log), count]]))),
  };
  const defaults = defaultsIn({ ...run, checked }, found);
  return {
    ...splitUnboundedMetrics(
      Object.fromEntries(Object.entries<number>(found).filter(([name]) => !defaults.includes(name))),
    ),
    unmeasured: paceRatio === undefined ? [...defaults, "pace_ratio"] : defaults,
  };
}

/** Names each metric that has its best value, 0 or a ratio of 1, only because the run had nothing to measure. */
function defaultsIn(run: CheckedRun, metrics: Metrics): string[] {
  const system = systemOf(run.experiment.network);
  const isDefault = (name: string, value: number): boolean =>
    value === (parseMetric(name, system)?.kind === "ratio" ? 1 : 0) && emptyMetricReason(name, run) !== undefined;
  return Object.entries(metrics).flatMap(([name, value]) => (isDefault(name, value) ? name : []));
}

function latencyMetrics(name: string, operation: OperationTotals): Record<string, number> {
  const { succeeded, failed, successLatency, times } = operation;
  return Object.fromEntries(
    Object.entries({ latency: successLatency, ...times }).flatMap(([family, histogram]) =>
      Object.entries(percentilesMs(histogram, succeeded + failed) ?? {}).map(([percentile, ms]) => [
        `${name}.${family}.${percentile}`,
        ms,
      ]),
    ),
  );
}
