import type { BuiltInJudgement } from "../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { failedShareText } from "../../analysis/objectives.ts";
import { formatMs, plural } from "../../analysis/report/format.ts";
import { honestMembers } from "../../schema/network/validators.ts";
import { splitMetric } from "../../schema/objectives/metric-names.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { endOfFault } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { FollowedWrites } from "./read.ts";
import { replicationSection, replicationTable } from "./section.ts";
import {
  nodesOf,
  type Replication,
  replicationMetrics,
  replicationOf,
  replicationSummary,
  spreadToAll,
} from "./spread.ts";
import { doubtsOf } from "./validity.ts";
import { type Writes, writeMetrics, writesOf } from "./writes.ts";

/**
 * Measures how quickly acknowledged writes reached the members. Slow replication is not a violation by itself: only
 * objectives limit it.
 */
export function judge({ spec, ...rest }: AnalyzedRun<FollowedWrites | null>, deadlineMs: number): BuiltInJudgement {
  const run = { ...rest, spec: { ...spec, endpoints: honestMembers(spec.endpoints) } };
  const found = replicationOf(run, deadlineMs);
  const writes = writesOf(run.spec, run.workers, systemOf(run.experiment.network).writes, run.measureFromMs);
  const metrics = { ...replicationMetrics(found, writes), ...writeMetrics(writes) };
  const replication = replicationSummary(found);
  const nodes = nodesOf(found, writes);
  return {
    metrics,
    ...doubtsOf(run, found, writes),
    coverage: `${plural(found.all.events, "write")} tracked to ${plural(found.members.length, "member")}; times are accurate to ${formatMs(found.errorMs)}.`,
    tables: [replicationTable(replication, nodes)],
    samples: { ...(writes && { writes: writes.count }), replication: found.all.events },
    explain: (name) => (Number.isFinite(metrics[name]) ? undefined : whyNoValue(name, name in metrics, found, writes)),
    amend: (summary) => ({
      ...summary,
      replication,
      nodes,
      faults: summary.faults.map((fault) => withSpread(fault, found)),
    }),
    section: replicationSection,
  };
}

function whyNoValue(
  name: string,
  isInfinite: boolean,
  { members, all, deadlineMs }: Replication,
  writes: Writes | null,
): string {
  const { subject, member, percentile } = splitMetric(name);
  if (subject === "writes") {
    const own = member === undefined ? writes : writes?.members[member];
    if (!isInfinite || percentile === undefined || own == null) return "no write was answered";
    return failedShareText(own.failed / own.count, member === undefined ? subject : `${subject}.${member}`, percentile);
  }
  if (member !== undefined && !members.some(({ endpoint }) => endpoint.ordinal === member))
    return `there is no member ${member}`;
  return all.events === 0 ? "no write was acknowledged" : `it is over the deadline of ${formatMs(deadlineMs)}`;
}

type Fault = Summary["faults"][number];

/** Adds the replication times of the writes that were acknowledged during a fault. */
function withSpread(fault: Fault, { writes }: Replication): Fault {
  const fromMs = fault.actedAtMs;
  const toMs = endOfFault(fault);
  if (fault.meanwhile == null || fromMs === null || toMs === null) return fault;
  const { percentiles } = spreadToAll(writes.filter(({ atMs }) => atMs >= fromMs && atMs < toMs));
  return { ...fault, meanwhile: { ...fault.meanwhile, replication_ms: { ...percentiles } } };
}
