import { endOfFault } from "../../schema/run.ts";
import type { Summary } from "../../schema/summary.ts";
import { faultText, proofOf } from "./fault-text.ts";
import {
  disturbedText,
  failoverText,
  formatBounds,
  formatCount,
  formatMetric,
  formatMs,
  formatRate,
  formatRatio,
  gapText,
  hitText,
  latencyText,
  recoveryText,
  spreadText,
} from "./format.ts";
import type { Result } from "./html.ts";
import { lostWriteCells, lostWriteHeads } from "./lost-writes.ts";

/** A table that the report, the terminal and Markdown have in common. */
export interface SummaryTable {
  readonly caption: string;
  /** Those that end with a colon are of figures; it is not shown. */
  readonly heads: readonly string[];
  readonly rows: readonly (readonly (string | Result)[])[];
}

export const objectivesTable = ({ objectives, valid }: Summary): SummaryTable => ({
  caption: valid ? "What the network was to achieve, and did" : "The run is invalid, so these results decide nothing",
  heads: ["metric", "wanted", "measured", "result"],
  rows: objectives.map((one) => [
    one.metric,
    formatBounds(one),
    one.value === null ? "no value" : formatMetric(one.kind, one.value),
    { state: valid ? (one.met ? "good" : "bad") : "open", text: one.met ? "met" : "missed" },
  ]),
});

export const operationsTable = (summary: Summary): SummaryTable => ({
  caption: "Operations of the measure phase; latency counts from the due time, and failed ones rank behind all others",
  heads: ["operation", "answered:", "failed:", "offered:", "achieved:", "p50:", "p99:", "p99.9:", "max:"],
  rows: Object.entries(summary.operations).map(([name, { count, errors, offered_rate, achieved_rate }]) => [
    name,
    formatCount(count),
    errors === 0 ? "0" : `${formatCount(errors)} (${formatRatio(errors / count, 1)})`,
    formatRate(offered_rate),
    formatRate(achieved_rate),
    ...(["p50", "p99", "p999", "max"] as const).map((percentile) =>
      count === 0 ? "–" : latencyText(summary, name, percentile),
    ),
  ]),
});

export const faultsTable = ({ faults }: Summary): SummaryTable => ({
  caption: "What was done, and what it did to writes",
  heads: ["fault", "evidence", "failover:", "longest gap:", "new leader:", "ended:", "recovery:", "writes"],
  rows: faults.map((fault, position) => {
    const { isProved, text } = proofOf(fault);
    const since = (atMs: number | null): string =>
      atMs === null || fault.actedAtMs === null ? "–" : `+${formatMs(atMs - fault.actedAtMs)}`;
    const { state, ms } = fault.meanwhile?.recovery ?? { state: "unknown", ms: null };
    return [
      `${position + 1}: ${faultText(fault)} ${fault.links === undefined ? "" : "on "}${hitText(fault)}`,
      { state: isProved ? "good" : "bad", text },
      failoverText(fault),
      gapText(fault),
      since(fault.leaderAfterAtMs),
      since(endOfFault(fault)),
      recoveryText(state, ms),
      disturbedText(fault),
    ];
  }),
});

/** Empty where replication was not observed, or nothing was written. */
export function replicationTable({ replication: found, nodes = [] }: Summary): SummaryTable {
  const share = (ratio: number | null): string => (ratio === null ? "–" : formatRatio(ratio));
  const row = (name: string, spread: (typeof nodes)[number]["replication_ms"], ...shares: readonly string[]) => [
    ...[name, ...shares],
    ...[spread.p50, spread.p99, spread.p999, spread.max].map((ms) => spreadText(ms, found?.deadline_ms ?? 0)),
  ];
  const counts = (count: number, persisted: number | null, replicated: number | null): string[] => {
    return [formatCount(count), share(persisted), share(replicated)];
  };
  return {
    caption: "From the acknowledgement of a write until it showed there",
    heads: ["replication to", "accepted:", "persisted:", "replicated:", "p50:", "p99:", "p99.9:", "max:"],
    rows:
      found === undefined || found.events === 0
        ? []
        : [
            row("every member", found.all_ms, ...counts(found.events, found.persisted_ratio, found.replicated_ratio)),
            row(`${found.majority} of ${nodes.length}`, found.majority_ms, "", "", ""),
            ...nodes.map((node) =>
              row(node.pod, node.replication_ms, ...counts(node.accepted, node.persisted_ratio, node.replicated_ratio)),
            ),
          ],
  };
}

export const lostWritesTable = ({ durability }: Summary): SummaryTable => ({
  caption: "Lost and missing writes",
  heads: lostWriteHeads,
  rows: (durability?.examples ?? []).map(lostWriteCells),
});
