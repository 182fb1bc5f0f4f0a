import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { failedShareText } from "../../analysis/objectives.ts";
import { formatMs, formatRatio, plural } from "../../analysis/report/format.ts";
import { honestMembers } from "../../schema/network/validators.ts";
import { splitMetric } from "../../schema/objectives/metric-names.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { endOfFault } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { explainDowntime } from "./downtime.ts";
import type { TrackedWrites } from "./read.ts";
import {
  nodeSummaries,
  type ReplicationStats,
  replicationMetrics,
  replicationOf,
  replicationSummary,
  timesToAllMembers,
} from "./replication-times.ts";
import { replicationSection, replicationTable } from "./report-section.ts";
import { checkReplicationValidity } from "./validity.ts";
import { computeWriteStats, type NetworkWriteStats, writeMetrics } from "./writes.ts";

/**
 * Measures how quickly acknowledged writes reached the members. Slow replication is not a violation by itself: only
 * objectives limit it.
 */
export function judge({ spec, ...rest }: AnalyzedRun<TrackedWrites | null>, deadlineMs: number): BuiltInJudgement {
  const run = { ...rest, spec: { ...spec, endpoints: honestMembers(spec.endpoints) } };
  const result = replicationOf(run, deadlineMs);
  const writes = computeWriteStats(run.spec, run.workers, systemOf(run.experiment.network).writes, run.measureFromMs);
  const metrics = { ...replicationMetrics(result, writes), ...writeMetrics(writes) };
  const replication = replicationSummary(result);
  const nodes = nodeSummaries(result, writes);
  const text = explainDowntime(run, result);
  return {
    metrics,
    ...(text !== undefined && { text }),
    ...checkReplicationValidity(run, result, writes),
    coverage: `${plural(result.all.events, "write")} tracked to ${plural(result.members.length, "member")}; times are accurate to ${formatMs(result.errorMs)}.`,
    tables: [replicationTable(replication, nodes)],
    caveats: caveatsOf(result),
    samples: {
      ...(writes && { writes: writes.count }),
      replication: result.all.events,
      ...Object.fromEntries(result.members.map(({ endpoint, events }) => [`replication.${endpoint.ordinal}`, events])),
    },
    explain: (name) => (Number.isFinite(metrics[name]) ? undefined : whyNoValue(name, name in metrics, result, writes)),
    amend: (summary) => ({
      ...summary,
      replication,
      nodes,
      faults: summary.faults.map((fault) => withReplicationTimes(fault, result)),
    }),
    section: replicationSection,
  };
}

/** Describes the writes that were not persisted or not replicated. Writes that the observer may have missed are no caveat. */
function caveatsOf({ all, persisted, persistedUnknown, deadlineMs }: ReplicationStats): string[] {
  const only = (count: number, unknown: number, what: string): string[] =>
    count + unknown < all.events
      ? [`only ${formatRatio(count / all.events)} of ${plural(all.events, "acknowledged write")} ${what}`]
      : [];
  return [
    ...only(persisted, persistedUnknown, "appeared at the member that acknowledged them"),
    ...only(all.inTime, all.unknown, `reached every member within ${formatMs(deadlineMs)}`),
  ];
}

function whyNoValue(
  name: string,
  isInfinite: boolean,
  { members, all, deadlineMs }: ReplicationStats,
  writes: NetworkWriteStats | null,
): string {
  const { subject, member, percentile } = splitMetric(name);
  if (subject === "writes") {
    const stats = member === undefined ? writes : writes?.members[member];
    if (!isInfinite || percentile === undefined || stats == null) return "no write was answered";
    return failedShareText(
      stats.failed / stats.count,
      member === undefined ? subject : `${subject}.${member}`,
      percentile,
    );
  }
  if (member !== undefined && !members.some(({ endpoint }) => endpoint.ordinal === member))
    return `there is no member ${member}`;
  if (all.events === 0) return "no write was acknowledged";
  return isInfinite
    ? `it is over the deadline of ${formatMs(deadlineMs)}`
    : `member ${member} acknowledged every write itself`;
}

type Fault = Summary["faults"][number];

/** Adds the replication times of the writes that were acknowledged during a fault. */
function withReplicationTimes(fault: Fault, { writes }: ReplicationStats): Fault {
  const fromMs = fault.actedAtMs;
  const toMs = endOfFault(fault);
  if (fault.meanwhile == null || fromMs === null || toMs === null) return fault;
  const { percentiles } = timesToAllMembers(writes.filter(({ atMs }) => atMs >= fromMs && atMs < toMs));
  return { ...fault, meanwhile: { ...fault.meanwhile, replication_ms: { ...percentiles } } };
}
