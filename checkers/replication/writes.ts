import { byPercentile } from "../../analysis/metrics/histogram.ts";
import { concatFloats, FloatList, nearestRank } from "../../analysis/metrics/numbers.ts";
import { forEachOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";

type Percentiles = Record<PercentileName, number>;

/** Statistics of the completed writes of the measure phase. */
export interface WriteStats {
  /** The number of completed writes, whether successful or not. `failed` counts the unsuccessful ones. */
  readonly count: number;
  readonly failed: number;
  /** The value of a member's `writes` field in the run summary. Here, failed writes count with their actual latency. */
  readonly answers: NonNullable<NonNullable<Summary["nodes"]>[number]["writes"]>;
  /**
   * Latency percentiles from the scheduled time, in milliseconds, or null if no write completed. Failed writes rank
   * last, and a percentile that falls among them is infinite.
   */
  readonly latencyMs: Percentiles | null;
}

/** Write statistics for the network and for each member. */
export interface NetworkWriteStats extends WriteStats {
  readonly members: readonly (WriteStats & { readonly endpoint: Endpoint })[];
  /** The lowest write rate of any member divided by the highest, or null if no member accepted a write. */
  readonly balance: number | null;
}

/**
 * Returns write statistics across all workers, in total and grouped by the member that responded last. Returns null if
 * the workload has no writes.
 *
 * @param operations The names of the write operations.
 * @param fromMs The start of the measure phase, in Unix milliseconds.
 */
export function computeWriteStats(
  spec: RunSpec,
  workers: readonly WorkerData[],
  operations: readonly string[],
  fromMs: number,
): NetworkWriteStats | null {
  const writing = Object.keys(spec.operations).filter((name) => operations.includes(name));
  if (writing.length === 0) {
    return null;
  }
  const byMember = new Map<number, MemberWrites>();
  forEachOperation(
    workers,
    ({ measured, endpoint, ok, latencyMs, completedMs }) => {
      const memberWrites = byMember.get(endpoint) ?? { good: new FloatList(), bad: new FloatList(), served: 0 };
      byMember.set(endpoint, memberWrites);
      if (measured) (ok ? memberWrites.good : memberWrites.bad).push(latencyMs);
      if (ok && completedMs >= fromMs && completedMs - fromMs < spec.phases.measureMs) memberWrites.served += 1;
    },
    writing,
  );
  const seconds = spec.phases.measureMs / 1000;
  const members = spec.endpoints.map((endpoint) => ({
    endpoint,
    ...summarizeWrites([byMember.get(endpoint.ordinal) ?? []].flat(), seconds),
  }));
  const rates = members.map(({ answers }) => answers.rate);
  const maxRate = Math.max(...rates);
  const balance = maxRate === 0 ? null : Math.min(...rates) / maxRate;
  return { ...summarizeWrites([...byMember.values()], seconds), members, balance };
}

/** The writes that one member responded to. */
interface MemberWrites {
  /** The latencies of the successful and the failed writes that were scheduled in the measure phase. */
  readonly good: FloatList;
  readonly bad: FloatList;
  /** The number of writes that succeeded during the measure phase, regardless of when they were scheduled. */
  served: number;
}

function summarizeWrites(members: readonly MemberWrites[], seconds: number): WriteStats {
  const good = members.map((member) => member.good.all);
  const bad = concatFloats(members.map((member) => member.bad.all));
  const all = concatFloats([...good, bad]);
  const count = all.length;
  const failed = bad.length;
  return {
    count,
    failed,
    answers: {
      count,
      rate: members.reduce((sum, { served }) => sum + served, 0) / seconds,
      success_ratio: count === 0 ? null : (count - failed) / count,
      latency_ms: percentilesOf(all),
    },
    latencyMs: percentilesOf(concatFloats([...good, bad.map(() => Number.POSITIVE_INFINITY)])),
  };
}

/** Returns nearest-rank percentiles, or null if there are no values. */
const percentilesOf = (values: Float64Array): Percentiles | null =>
  values.length === 0 ? null : byPercentile((name) => nearestRank(values, quantiles[name]) ?? Number.NaN);

/**
 * Returns the `writes.*` metrics of the network and the `writes.<ordinal>.*` metrics of each member. Latencies can be
 * infinite, as described in {@link WriteStats}.
 */
export function writeMetrics(stats: NetworkWriteStats | null): Record<string, number> {
  if (stats === null) {
    return {};
  }
  const metrics: Record<string, number> = {};
  const add = (prefix: string, { answers, latencyMs }: WriteStats): void => {
    metrics[`${prefix}.rate`] = answers.rate;
    if (answers.success_ratio !== null) metrics[`${prefix}.success_ratio`] = answers.success_ratio;
    for (const [name, ms] of Object.entries(latencyMs ?? {})) metrics[`${prefix}.latency.${name}`] = ms;
  };
  add("writes", stats);
  if (stats.balance !== null) {
    metrics["writes.balance"] = stats.balance;
  }
  for (const member of stats.members) {
    add(`writes.${member.endpoint.ordinal}`, member);
  }
  return metrics;
}
