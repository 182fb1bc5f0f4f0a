import { setTimeout as delay } from "node:timers/promises";
import { membersScrapedQuery, usageSeries } from "../../../components/observability/queries.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { promqlExpressionsOf } from "../../../schema/observe/observe.ts";
import { analyzePromql } from "../../../schema/observe/promql.ts";
import {
  type Evaluation,
  type MetricsFile,
  metricsFileSchema,
  metricsVersion,
  scrapeIntervalMs,
  scrapeTimeoutMs,
} from "../../../schema/results/telemetry-files.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import type { TimeWindow } from "../../../schema/workload/rate-over-time.ts";
import { describeSelectorInput, type PrometheusQuery, type QueryRange, queryRange, sampleTimes } from "./prometheus.ts";

/** Identifies a run for Prometheus and Jaeger queries. */
export interface ObservedRun {
  readonly run: string;
  /**
   * The period from the start of the run until its last driver finished, in Unix milliseconds on the cluster's clock.
   */
  readonly window: TimeWindow;
}

/**
 * In runs up to this length, objectives are evaluated every second so that window edges are exact. Longer runs are
 * evaluated twice per scrape interval.
 */
const fineStepLimitMs = 3_600_000;

/**
 * Reads the content of `metrics.json` from Prometheus. A query that fails causes a warning and does not affect the
 * others.
 *
 * @param pollMs The polling interval while waiting for the final scrapes
 * @throws if every query fails
 */
export async function collectMetrics(
  query: PrometheusQuery,
  experiment: Pick<Experiment, "observe" | "network" | "objectives" | "faults">,
  { run, window }: ObservedRun,
  warn: (text: string) => void,
  pollMs: number,
): Promise<MetricsFile> {
  const { network, objectives } = experiment;
  const objectiveQueries = [...new Set(objectives.flatMap(({ promql }) => promql ?? []))];
  const toMs = objectiveQueries.length === 0 ? window.toMs : await awaitScrapesAfter(query, window.toMs, pollMs);
  const wanted = [
    ...usageSeries,
    ...systemOf(network).series,
    membersScrapedQuery(network.system),
    ...promqlExpressionsOf(experiment).map((text) => ({ name: text, query: text, keepsInfinite: true })),
  ];
  const grid = { fromMs: window.fromMs, toMs, stepMs: scrapeIntervalMs };
  const answers = await Promise.allSettled(wanted.map((one) => seriesOf(query, one, grid)));
  const [first] = answers;
  if (first?.status === "rejected" && answers.every(({ status }) => status === "rejected")) throw first.reason;
  const series = answers.flatMap((answer, index) => {
    if (answer.status === "fulfilled") return answer.value;
    warn(`metrics.json lacks ${wanted[index]?.name}: ${messageOf(answer.reason)}`);
    return [];
  });
  const stepMs = toMs - window.fromMs <= fineStepLimitMs ? 1_000 : scrapeIntervalMs / 2;
  const fine = { ...grid, toMs: toMs + stepMs, stepMs };
  const evaluations = await Promise.all(objectiveQueries.map((text) => evaluate(query, text, network.system, fine)));
  return metricsFileSchema.parse({ schema: metricsVersion, run, stepMs: scrapeIntervalMs, series, evaluations });
}

/**
 * Waits until every target has been scraped after `atMs`, or until those scrapes are overdue. Only they capture the
 * last moments before `atMs`.
 *
 * @returns the time up to which expressions must be evaluated to include those scrapes
 */
async function awaitScrapesAfter(query: PrometheusQuery, atMs: number, pollMs: number): Promise<number> {
  const latestMs = atMs + scrapeIntervalMs + scrapeTimeoutMs + 1_000;
  const isDone = `min(timestamp(up)) > ${atMs / 1000} or vector(time()) > ${latestMs / 1000}`;
  for (let attempt = 0; attempt < 40; attempt += 1) {
    const answer = await query(`api/v1/query?${new URLSearchParams({ query: isDone })}`);
    if ((answer as { data: { result: unknown[] } }).data.result.length > 0) break;
    await delay(pollMs);
  }
  return atMs + scrapeIntervalMs;
}

/**
 * Fetches series for charts and SQL. Each point is timestamped with the latest scrape that it is based on, not with its
 * evaluation time.
 */
async function seriesOf(
  query: PrometheusQuery,
  { name, query: text, keepsInfinite }: { name: string; query: string; keepsInfinite?: boolean },
  grid: QueryRange,
): Promise<MetricsFile["series"]> {
  const result = await queryRange(query, text, grid);
  if (result.length === 0) return [];
  const sources = (await Promise.all(analyzePromql(text).selectors.map((one) => sampleTimes(query, one, grid)))).flat();
  const byPod = Map.groupBy(sources, ({ labels }) => labels.pod ?? "");
  return result.map(({ labels, points }) => {
    const scrapedAt = new Map<number, number>();
    for (const [atMs, seconds] of ((labels.pod && byPod.get(labels.pod)) || sources).flatMap((one) => one.points)) {
      const scrapeMs = Math.round(Number(seconds) * 1000);
      if (scrapeMs > (scrapedAt.get(atMs) ?? 0)) scrapedAt.set(atMs, scrapeMs);
    }
    const placed: MetricsFile["series"][number]["points"] = [];
    for (const [atMs, value] of points) {
      const scrapeMs = scrapedAt.get(atMs) ?? atMs;
      // Without a new scrape, Prometheus only repeats the previous value from its lookback window.
      const isNew = scrapeMs > (placed.at(-1)?.[0] ?? grid.fromMs - 1);
      if (isNew && value !== "NaN" && (keepsInfinite || typeof value === "number")) placed.push([scrapeMs, value]);
    }
    return { name, labels, points: placed };
  });
}

/**
 * Evaluates an objective's PromQL expression. A failure is recorded instead of thrown, so that the verdict can report
 * it.
 */
async function evaluate(
  query: PrometheusQuery,
  expression: string,
  system: string,
  grid: QueryRange,
): Promise<Evaluation> {
  const { stepMs } = grid;
  try {
    const series = await queryRange(query, expression, grid);
    const inputs = await Promise.all(
      analyzePromql(expression).selectors.map((one) => describeSelectorInput(query, one, system, grid)),
    );
    return { expression, stepMs, series, inputs };
  } catch (error) {
    return { expression, stepMs, series: [], inputs: [], problem: messageOf(error) };
  }
}
