import { byPercentile } from "../../analysis/metrics/histogram.ts";
import { joined, Numbers, nearestRank } from "../../analysis/metrics/numbers.ts";
import { eachOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read.ts";
import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { Endpoint, RunSpec } from "../../schema/run/spec.ts";

type Percentiles = Record<PercentileName, number>;

/** Writes that were answered, of the measure phase. */
export interface WriteFigures {
  /** Answered, well or badly, and of these badly. */
  readonly count: number;
  readonly failed: number;
  /** `writes` of a member in the summary: failed writes count as long as they took. */
  readonly answers: NonNullable<NonNullable<Summary["nodes"]>[number]["writes"]>;
  /**
   * Percentiles from the intended time, ms; null without an answer. Failed writes rank behind all others, and a
   * percentile that falls among them is infinite.
   */
  readonly latencyMs: Percentiles | null;
}

/** Figures of writes, for the network and for each member. */
export interface Writes extends WriteFigures {
  readonly members: readonly (WriteFigures & { readonly endpoint: Endpoint })[];
  /** Rate of the member that took fewest by that of the one that took most; null where none took any. */
  readonly balance: number | null;
}

/**
 * Writes over all workers and by the member that answered last; null where the load has none.
 *
 * @param operations Names of the operations that write.
 * @param fromMs Start of the measure phase, ms since 1970.
 */
export function writesOf(
  spec: RunSpec,
  workers: readonly WorkerData[],
  operations: readonly string[],
  fromMs: number,
): Writes | null {
  const writing = Object.keys(spec.operations).filter((name) => operations.includes(name));
  if (writing.length === 0) {
    return null;
  }
  const byMember = new Map<number, Answered>();
  eachOperation(
    workers,
    ({ measured, endpoint, ok, latencyMs, completedMs }) => {
      const own = byMember.get(endpoint) ?? { good: new Numbers(), bad: new Numbers(), served: 0 };
      byMember.set(endpoint, own);
      if (measured) (ok ? own.good : own.bad).push(latencyMs);
      if (ok && completedMs >= fromMs && completedMs - fromMs < spec.phases.measureMs) own.served += 1;
    },
    writing,
  );
  const seconds = spec.phases.measureMs / 1000;
  const members = spec.endpoints.map((endpoint) => ({
    endpoint,
    ...figuresOf([byMember.get(endpoint.ordinal) ?? []].flat(), seconds),
  }));
  const rates = members.map(({ answers }) => answers.rate);
  const most = Math.max(...rates);
  const balance = most === 0 ? null : Math.min(...rates) / most;
  return { ...figuresOf([...byMember.values()], seconds), members, balance };
}

/** The writes that one member answered. */
interface Answered {
  /** Latencies of those that were due in the measure phase. */
  readonly good: Numbers;
  readonly bad: Numbers;
  /** Answered well in the measure phase, whenever they were due. */
  served: number;
}

function figuresOf(members: readonly Answered[], seconds: number): WriteFigures {
  const good = members.map((member) => member.good.all);
  const bad = joined(members.map((member) => member.bad.all));
  const all = joined([...good, bad]);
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
    latencyMs: percentilesOf(joined([...good, bad.map(() => Number.POSITIVE_INFINITY)])),
  };
}

/** Percentiles by nearest rank; null of nothing. */
const percentilesOf = (values: Float64Array): Percentiles | null =>
  values.length === 0 ? null : byPercentile((name) => nearestRank(values, quantiles[name]) ?? Number.NaN);

/** Metrics of writes: `writes.*` of the network, `writes.<ordinal>.*` of each member; infinite as in {@link WriteFigures}. */
export function writeMetrics(found: Writes | null): Record<string, number> {
  if (found === null) {
    return {};
  }
  const metrics: Record<string, number> = {};
  const add = (prefix: string, { answers, latencyMs }: WriteFigures): void => {
    metrics[`${prefix}.rate`] = answers.rate;
    if (answers.success_ratio !== null) metrics[`${prefix}.success_ratio`] = answers.success_ratio;
    for (const [name, ms] of Object.entries(latencyMs ?? {})) metrics[`${prefix}.latency.${name}`] = ms;
  };
  add("writes", found);
  if (found.balance !== null) {
    metrics["writes.balance"] = found.balance;
  }
  for (const member of found.members) {
    add(`writes.${member.endpoint.ordinal}`, member);
  }
  return metrics;
}
