import { withoutGroupPods } from "../../schema/network/groups.ts";
import type { Objective } from "../../schema/objectives/objectives.ts";
import { analyzePromql } from "../../schema/observe/promql.ts";
import {
  type Evaluation,
  type MetricsFile,
  membersScrapedSeries,
  scrapeIntervalMs,
} from "../../schema/results/telemetry-files.ts";
import type { TimeWindow } from "../../schema/workload/rate-over-time.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { isWithin, stageTimeRanges } from "./measured-operations.ts";
import { sortedFloats } from "./numbers.ts";

type Run = Pick<MeasuredRun, "spec" | "conductor" | "startAtMs" | "observed" | "objectives">;

/** Two scrapes that are farther apart than this have a missed one between them. */
export const longestScrapeGapMs = 1.5 * scrapeIntervalMs;

/** Returns the time at which the last driver finished. */
export const endOfRun = ({ conductor, startAtMs }: Run): number =>
  Math.max(startAtMs, ...conductor.workers.flatMap(({ doneAtMs }) => doneAtMs ?? []));

/** Returns the time ranges that a PromQL objective covers. */
export function objectiveTimeRanges({ stage, during }: Objective, run: Run): TimeWindow[] {
  const { warmupMs, measureMs } = run.spec.phases;
  const measureAtMs = run.startAtMs + warmupMs;
  if (stage !== undefined) return stageTimeRanges(stage, run);
  if (during !== "run") return [{ fromMs: measureAtMs, toMs: measureAtMs + measureMs }];
  const toMs = run.observed?.evaluations === undefined ? Number.POSITIVE_INFINITY : endOfRun(run);
  return [{ fromMs: run.startAtMs, toMs }];
}

export const evaluationOf = ({ promql }: Objective, { observed }: Run): Evaluation | undefined =>
  observed?.evaluations?.find(({ expression }) => expression === promql);

/**
 * A window of an objective, translated to evaluation times. An evaluation uses the latest scrape of each member, which
 * is up to one scrape interval old. `judged` and `closing` include both of their ends.
 */
export interface ScrapeWindow extends TimeWindow {
  /** The evaluations that use only scrapes from inside the window. */
  readonly judged: TimeWindow;
  /**
   * The evaluations that use the first scrapes after the window. They cover its last moments and some time after it.
   */
  readonly closing: TimeWindow;
}

export function scrapeWindows(objective: Objective, run: Run, { inputs, stepMs }: Evaluation): ScrapeWindow[] {
  const members = inputs.flatMap((input) => input.members);
  /** Returns the first evaluation time at which every responsive member has been scraped since `edgeMs`. */
  const refreshedAfter = (edgeMs: number): number => {
    const firsts = members
      .flatMap(({ scrapes }) => scrapes.find((atMs) => atMs >= edgeMs) ?? [])
      .filter((atMs) => atMs < edgeMs + longestScrapeGapMs);
    const hasAll = firsts.length > 0 && firsts.length === members.length;
    const atMs = Math.max(...firsts, ...(hasAll ? [] : [edgeMs + scrapeIntervalMs]));
    return run.startAtMs + Math.ceil((atMs - run.startAtMs) / stepMs) * stepMs;
  };
  return objectiveTimeRanges(objective, run).map(({ fromMs, toMs }) => {
    const openedMs = refreshedAfter(fromMs);
    // A window that is shorter than the scrape interval is evaluated on the first scrapes after its start.
    const judged = { fromMs: openedMs, toMs: Math.max(openedMs, toMs) };
    return { fromMs, toMs, judged, closing: { fromMs: judged.toMs + 1, toMs: refreshedAfter(toMs + 1) } };
  });
}

export const isBetween = ({ fromMs, toMs }: TimeWindow, atMs: number): boolean => atMs >= fromMs && atMs <= toMs;

export const violatesBounds = ({ min, max }: Objective, value: number): boolean =>
  (min !== undefined && value < min) || (max !== undefined && value > max);

/**
 * Returns false for NaN, and for an infinite value within the bounds, which comes from a division by zero. Neither is
 * evidence.
 */
export const isUsableValue = (objective: Objective, value: number): boolean =>
  Number.isFinite(value) || violatesBounds(objective, value);

/** Returns the usable values of all series within a range of evaluation times. */
export const valuesBetween = (objective: Objective, { series }: Evaluation, times: TimeWindow): number[] =>
  series
    .flatMap(({ points }) =>
      points.filter(([atMs]) => isBetween(times, atMs)).map(([, value]) => parseSampleValue(value)),
    )
    .filter((value) => isUsableValue(objective, value));

/**
 * Returns true for an upper bound on counters that no member ever exported. Client libraries create a counter with its
 * first event, so it counts as 0, unless a similar name suggests a typo.
 */
export function isUnusedCounter({ promql = "", min }: Objective, { inputs }: Evaluation): boolean {
  const { countsEvents, handlesAbsence } = analyzePromql(promql);
  const isUnused = ({ members, others, similarNames = [] }: Evaluation["inputs"][number]) =>
    members.length > 0 && others.length + similarNames.length === 0 && members.every(({ samples }) => !samples.length);
  return countsEvents && !handlesAbsence && min === undefined && inputs.length > 0 && inputs.every(isUnused);
}

/** Returns the values, from all series, that a PromQL objective is evaluated on. */
export function objectiveValues(objective: Objective, run: Run): number[] {
  const evaluation = evaluationOf(objective, run);
  if (evaluation === undefined) {
    // Older results have no scrape times.
    const time = objectiveTimeRanges(objective, run);
    return seriesOf(objective.promql, run.observed).flatMap(({ points }) =>
      points.filter(([atMs]) => isWithin(time, atMs)).map(([, value]) => parseSampleValue(value)),
    );
  }
  if (isUnusedCounter(objective, evaluation)) return [0];
  const { countsEvents } = analyzePromql(evaluation.expression);
  const loadEndMs = run.startAtMs + run.spec.phases.warmupMs + run.spec.phases.measureMs;
  return scrapeWindows(objective, run, evaluation).flatMap(({ toMs, judged, closing }) => {
    // No operation or fault starts after the load, so events that the next scrape reveals belong to the load.
    const late = countsEvents && toMs >= loadEndMs ? valuesBetween(objective, evaluation, closing) : [];
    const { max = Number.POSITIVE_INFINITY } = objective;
    return [...valuesBetween(objective, evaluation, judged), ...late.filter((value) => value > max)];
  });
}

/** Returns the worst value with respect to the bounds of an objective, or undefined if there are no values. */
export function worstValue(objective: Objective, run: Run): number | undefined {
  const values = sortedFloats(objectiveValues(objective, run));
  const lowest = values.at(0);
  const highest = values.at(-1);
  if (lowest === undefined || highest === undefined) return undefined;
  const { min = Number.NEGATIVE_INFINITY, max } = objective;
  return max === undefined || (lowest < min && highest <= max) ? lowest : highest;
}

/** Returns the worst value of each expression, for comparisons and queries. */
export const expressionMetrics = (run: Run): Record<string, number> =>
  Object.fromEntries(
    run.objectives.flatMap((objective) => {
      const value = objective.promql === undefined ? undefined : worstValue(objective, run);
      return value === undefined ? [] : [[objective.metric, value]];
    }),
  );

/** Returns the members whose application metrics Prometheus never scraped. Empty if no scraping was configured. */
export function unscrapedMembers({ spec, observed }: Run): string[] {
  const read = seriesOf(membersScrapedSeries, observed);
  const pods = new Set(
    read.filter(({ points }) => points.some(([, value]) => value === 1)).map(({ labels }) => labels.pod),
  );
  return read.length === 0
    ? []
    : withoutGroupPods(spec.endpoints)
        .map(({ pod }) => pod)
        .filter((pod) => !pods.has(pod));
}

export const seriesOf = (name: string | undefined, observed: MetricsFile | null): MetricsFile["series"] =>
  observed?.series.filter((series) => series.name === name) ?? [];

export const parseSampleValue = (value: number | "+Inf" | "-Inf" | "NaN"): number =>
  typeof value === "number" ? value : Number(value.replace("Inf", "Infinity"));
