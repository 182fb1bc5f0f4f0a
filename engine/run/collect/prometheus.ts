import { z } from "zod";
import type { Selector } from "../../../schema/observe/promql.ts";
import { type Evaluation, memberJobPattern } from "../../../schema/results/telemetry-files.ts";
import type { TimeWindow } from "../../../schema/workload/rate-over-time.ts";

/** Sends a GET request to Prometheus and returns the parsed response. */
export type PrometheusQuery = (path: string) => Promise<unknown>;

/** The evaluation times of a range query. */
export interface QueryRange extends TimeWindow {
  readonly stepMs: number;
}

type Series = Evaluation["series"][number];
type Input = Evaluation["inputs"][number];

/** Prometheus rejects range queries with more than 11,000 points per series. */
const pointsPerQuery = 10_000;

/** The response to a range query. See "Range vectors" in the Prometheus HTTP API documentation. */
const rangeResponseSchema = z.object({
  data: z.object({
    result: z.array(
      z.object({
        metric: z.record(z.string(), z.string()),
        values: z.array(z.tuple([z.number(), z.string()])).default([]),
        histograms: z.array(z.tuple([z.number(), z.unknown()])).default([]),
      }),
    ),
  }),
});

/** Evaluates an expression over a time range of any length, splitting it into several queries if necessary. */
export async function queryRange(
  query: PrometheusQuery,
  expression: string,
  { fromMs, toMs, stepMs }: QueryRange,
): Promise<Series[]> {
  const found = new Map<string, Series>();
  for (let startMs = fromMs; startMs <= toMs; startMs += pointsPerQuery * stepMs) {
    const endMs = Math.min(toMs, startMs + (pointsPerQuery - 1) * stepMs);
    const range = { start: String(startMs / 1000), end: String(endMs / 1000), step: String(stepMs / 1000) };
    const response = await query(`api/v1/query_range?${new URLSearchParams({ query: expression, ...range })}`);
    for (const { metric: labels, values, histograms } of rangeResponseSchema.parse(response).data.result) {
      const key = JSON.stringify(Object.entries(labels).sort());
      const series = found.get(key) ?? { labels, points: [] };
      found.set(key, series);
      for (const [seconds, text] of [...values, ...histograms.map(([at]) => [at, "NaN"] as const)]) {
        const value = text === "+Inf" || text === "-Inf" || text === "NaN" ? text : Number(text);
        series.points.push([Math.round(seconds * 1000), value]);
      }
    }
  }
  return [...found.values()];
}

/** Converts the points of a `timestamp(...)` query to distinct times in ms, in ascending order. */
const timesOf = (series: readonly Series[]): number[] =>
  [...new Set(series.flatMap(({ points }) => points.map(([, seconds]) => Math.round(Number(seconds) * 1000))))].sort(
    (left, right) => left - right,
  );

const timesByPod = (series: readonly Series[]): Map<string, number[]> =>
  new Map([...Map.groupBy(series, ({ labels }) => labels.pod ?? "")].map(([pod, group]) => [pod, timesOf(group)]));

/** Returns the series with the scrape times of a selector, by job and pod. */
export async function sampleTimes(
  query: PrometheusQuery,
  { text, name }: Selector,
  grid: QueryRange,
): Promise<Series[]> {
  // A selector without a metric name can match several metrics, whose labels would collide in timestamp().
  if (name === undefined) return [];
  // NaN is not equal to itself, so it does not count as a sample; max() and min() would skip it silently.
  return await queryRange(query, `max by (job, pod) (timestamp(${text}) and ${text} == ${text})`, grid);
}

/**
 * Returns the scrape times of the samples that a selector matches, and the members that could have provided samples.
 */
export async function describeSelectorInput(
  query: PrometheusQuery,
  selector: Selector,
  system: string,
  grid: QueryRange,
): Promise<Input> {
  const jobs = memberJobPattern(system);
  const up = `up{${[`job=~"${jobs}"`, ...selector.targetMatchers].join(",")}}`;
  const [sampled, failed, succeeded] = await Promise.all([
    sampleTimes(query, selector, grid),
    queryRange(query, `max by (job, pod) (timestamp(${up}) and ${up} == 0)`, grid),
    queryRange(query, `max by (job, pod) (timestamp(${up}) and ${up} == 1)`, grid),
  ]);
  const isMember = ({ labels }: Series) => new RegExp(`^${jobs}$`).test(labels.job ?? "");
  const ofMembers = sampled.filter(isMember);
  const others = timesByPod(sampled.filter((series) => !isMember(series)));
  const { text, name } = selector;
  return {
    selector: text,
    members: ofMembers.length === 0 && others.size > 0 ? [] : memberTargets(ofMembers, succeeded, failed),
    others: [...others].map(([pod, times]) => ({ pod, samples: times })),
    ...(name !== undefined && sampled.length === 0 && (await similarNames(query, name, jobs))),
  };
}

/**
 * Returns the scrape times of each member. A pod has one entry for each scraped container, because the scrapes of one
 * must not hide the failures of another. A container is left out if it responds and the metric is another container's.
 */
function memberTargets(
  sampled: readonly Series[],
  succeeded: readonly Series[],
  failed: readonly Series[],
): Input["members"] {
  const exportingJobs = new Set(sampled.map(({ labels }) => labels.job));
  const byPod = Map.groupBy([...succeeded, ...failed], ({ labels }) => labels.pod ?? "");
  return [...byPod].flatMap(([pod, targets]) => {
    const jobs = [...new Set(targets.map(({ labels }) => labels.job))];
    const hasExporter = jobs.some((job) => exportingJobs.has(job));
    return jobs.flatMap((job) => {
      const timesIn = (all: readonly Series[]) =>
        timesOf(all.filter(({ labels }) => labels.pod === pod && labels.job === job));
      const scrapes = timesIn(succeeded);
      if (hasExporter && !exportingJobs.has(job) && scrapes.length > 0) return [];
      return { pod, scrapes, failures: timesIn(failed), samples: timesIn(sampled) };
    });
  });
}

async function similarNames(query: PrometheusQuery, name: string, jobs: string): Promise<Pick<Input, "similarNames">> {
  const response = await query(
    `api/v1/label/__name__/values?${new URLSearchParams({ "match[]": `{job=~"${jobs}"}` })}`,
  );
  const names = z.object({ data: z.array(z.string()) }).parse(response).data;
  return names.includes(name) ? {} : { similarNames: names.filter((other) => isSimilar(name, other)).slice(0, 3) };
}

/** True for names that differ by a prefix, by `_total`, or by at most two adjacent characters. */
function isSimilar(one: string, other: string): boolean {
  const [a = "", b = ""] = [one, other].map((name) => name.replace(/_total$/, ""));
  const shorter = Math.min(a.length, b.length);
  let head = 0;
  let tail = 0;
  while (head < shorter && a[head] === b[head]) head += 1;
  while (tail < shorter && a.at(-1 - tail) === b.at(-1 - tail)) tail += 1;
  return tail === shorter || head + tail >= Math.max(a.length, b.length) - 2;
}
