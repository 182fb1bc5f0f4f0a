import type { RunRecord } from "../../../schema/results/comparison.ts";
import { logNormal, uniformRandom } from "../random.ts";

/** Returns a run record for comparisons. All records have the same conditions unless `overrides` changes them. */
export function runRecord(run: string, values: RunRecord["values"], overrides: Partial<RunRecord> = {}): RunRecord {
  return {
    experiment: "kv",
    run,
    started: null,
    values,
    operations: { put: 10_000, get: 90_000 },
    conditions: { "network.replicas": "3", target: '"local"' },
    surroundings: { kubernetes: '"v1.34.2"' },
    images: { kv: "sha256:aa" },
    ...overrides,
  };
}

/** Returns one run record for each value of a metric. */
export const runsOf = (metric: string, values: readonly (number | null)[], prefix = "r"): RunRecord[] =>
  values.map((value, index) => runRecord(`${prefix}${index}`, { [metric]: value }));

/** Returns log-normally distributed values with the given median and relative variation. */
export function noisyValues(seed: number, count: number, median: number, variation: number): number[] {
  const random = uniformRandom(seed);
  return Array.from({ length: count }, () => logNormal(random, median, variation));
}
