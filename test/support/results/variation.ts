import { readFileSync } from "node:fs";
import { z } from "zod";
import { median } from "../../../analysis/metrics/numbers.ts";
import type { RunRecord } from "../../../schema/results/comparison.ts";
import { uniformRandom } from "../random.ts";

/** Simulates runs that differ only by random variation. They are used to measure the error rates of run comparisons. */

/** Generates a run with one value for each metric. `factors` multiplies metrics to simulate a real change. */
export type RunGenerator = (random: () => number, run: string, factors?: Readonly<Record<string, number>>) => RunRecord;

/** Returns a standard normal sample (Box-Muller transform). */
export const normal = (random: () => number): number =>
  Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());

/** Returns a heavy-tailed sample with variance 1, from Student's t distribution with three degrees of freedom. */
export function heavyTailed(random: () => number): number {
  const chi = [0, 1, 2].reduce((sum) => sum + normal(random) ** 2, 0);
  return normal(random) / Math.sqrt(chi / 3) / Math.sqrt(3);
}

function record(run: string, values: Record<string, number>): RunRecord {
  return {
    experiment: "kv",
    run,
    started: null,
    values,
    operations: { put: 100_000, get: 100_000 },
    conditions: { "workload.arrival.rate": "300" },
    surroundings: {},
    images: {},
  };
}

const operations = ["put", "get"] as const;
const percentiles = { p50: 5, p90: 9, p95: 12, p99: 20, p999: 35 } as const;

/** The median latencies of the simulated network by metric, in milliseconds. */
export const simulatedMedians: Readonly<Record<string, number>> = Object.fromEntries(
  operations.flatMap((name) => Object.entries(percentiles).map(([tail, ms]) => [`${name}.latency.${tail}`, ms])),
);

/**
 * Returns a generator of runs whose latency metrics (ten by default) have the given coefficient of variation. Half of
 * the variance is common to all metrics of a run, because in a slow run every latency is higher.
 */
export function simulatedRuns(
  variation: number,
  draw: (random: () => number) => number = normal,
  metrics: readonly string[] = Object.keys(simulatedMedians),
): RunGenerator {
  const sigma = Math.sqrt(Math.log(1 + variation ** 2));
  return (random, run, factors = {}) => {
    const shared = draw(random);
    const values = metrics.map((metric) => {
      const deviation = (shared + draw(random)) / Math.SQRT2;
      return [metric, (simulatedMedians[metric] ?? 1) * Math.exp(sigma * deviation) * (factors[metric] ?? 1)];
    });
    return record(run, Object.fromEntries(values));
  };
}

const recordedSchema = z.strictObject({
  conditions: z.record(z.string(), z.string()),
  runs: z.array(z.strictObject({ started: z.iso.datetime(), values: z.record(z.string(), z.number()) })),
});

/** Consecutive runs of one network, recorded on a real cluster. */
export interface RecordedRuns {
  readonly all: readonly RecordedRun[];
  /** The runs in which the network kept up with the load. */
  readonly served: readonly RecordedRun[];
}
type RecordedRun = z.output<typeof recordedSchema>["runs"][number];

function recorded(name: string): RecordedRuns {
  const fixture = new URL(`../../fixtures/${name}.json`, import.meta.url);
  const all = recordedSchema.parse(JSON.parse(readFileSync(fixture, "utf8"))).runs;
  return { all, served: all.filter(({ values }) => (values.success_ratio ?? 0) >= 0.9) };
}

/** Runs recorded on an otherwise idle machine. The fixture files describe the conditions. */
export const quietRuns = recorded("run-to-run");
/** Runs recorded while other builds, tests and clusters shared the same two cores. */
export const busyRuns = recorded("run-to-run-busy");

const recordedValues = ({ served }: RecordedRuns, metric: string): number[] =>
  served.map(({ values }) => values[metric] ?? Number.NaN);

/** Estimates a metric's relative variation between runs as the standard deviation of the metric's logarithm. */
export function recordedVariation(runs: RecordedRuns, metric: string): number {
  const logs = recordedValues(runs, metric).map(Math.log);
  const mean = logs.reduce((sum, value) => sum + value, 0) / logs.length;
  return Math.sqrt(logs.reduce((sum, value) => sum + (value - mean) ** 2, 0) / (logs.length - 1));
}

/**
 * Returns a generator of runs that resemble the recorded runs in `served`. It resamples complete runs to preserve the
 * correlation between metrics, adds noise of half the standard deviation, and rescales to the original variance
 * (smoothed bootstrap, Silverman and Young 1987).
 */
export function runsLike(runs: RecordedRuns): RunGenerator {
  const bandwidth = 0.5;
  const metrics = Object.keys(runs.served[0]?.values ?? {});
  const centres = new Map(metrics.map((metric) => [metric, median(recordedValues(runs, metric).map(Math.log))]));
  const spreads = new Map(metrics.map((metric) => [metric, recordedVariation(runs, metric)]));
  return (random, run, factors = {}) => {
    const sampled = runs.served[Math.floor(random() * runs.served.length)]?.values ?? {};
    const values = metrics.map((metric) => {
      const centre = centres.get(metric) ?? 0;
      const noise = bandwidth * (spreads.get(metric) ?? 0) * normal(random);
      const residual = (Math.log(sampled[metric] ?? Number.NaN) - centre + noise) / Math.sqrt(1 + bandwidth ** 2);
      return [metric, Math.exp(centre + residual) * (factors[metric] ?? 1)];
    });
    return record(run, Object.fromEntries(values));
  };
}

/** Splits the recorded runs at random into a baseline and a candidate. */
export const splitRecorded =
  ({ all }: RecordedRuns) =>
  (seed: number): { baseline: { runs: RunRecord[] }; candidate: { runs: RunRecord[] } } => {
    const random = uniformRandom(seed);
    const shuffled = all
      .map(({ values, started }) => ({ key: random(), run: record(started, values) }))
      .sort((a, b) => a.key - b.key)
      .map(({ run }) => run);
    const half = shuffled.length >> 1;
    return { baseline: { runs: shuffled.slice(0, half) }, candidate: { runs: shuffled.slice(half) } };
  };

/** Generates `count` runs from one random number generator. */
const generateRuns = (
  generator: RunGenerator,
  random: () => number,
  count: number,
  name: string,
  factors?: Readonly<Record<string, number>>,
): RunRecord[] => Array.from({ length: count }, (_, index) => generator(random, `${name}${index}`, factors));

/** Returns the baseline and candidate runs of a trial. The candidate's metrics are multiplied by the factors. */
export function trial(generator: RunGenerator, seed: number, runs: number, factors?: Readonly<Record<string, number>>) {
  const random = uniformRandom(seed);
  return {
    baseline: { runs: generateRuns(generator, random, runs, "a") },
    candidate: { runs: generateRuns(generator, random, runs, "b", factors) },
  };
}

/** Returns the probability of at most `count` successes in `trials` trials, each with probability `p`. */
export function binomialAtMost(count: number, trials: number, p: number): number {
  let term = trials * Math.log(1 - p);
  let sum = Math.exp(term);
  for (let k = 1; k <= count; k += 1) {
    term += Math.log((trials - k + 1) / k) + Math.log(p / (1 - p));
    sum += Math.exp(term);
  }
  return sum;
}
