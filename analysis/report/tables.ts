import { isOnLinks } from "../../schema/link-set.ts";
import { endOfFault } from "../../schema/run.ts";
import type { CheckerResult, Summary } from "../../schema/summary.ts";
import { faultText, heightText, proofOf } from "./fault-text.ts";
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
} from "./format.ts";
import type { Result } from "./html.ts";

/** A table that the report, the terminal and Markdown have in common. */
export interface SummaryTable {
  readonly caption: string;
  /** Those that end with a colon are of figures; it is not shown. */
  readonly heads: readonly string[];
  readonly rows: readonly (readonly (string | Result)[])[];
}

export const objectivesTable = ({ objectives, valid }: Summary): SummaryTable => ({
  caption: valid ? "Objectives and measured values" : "The run is invalid, so these results do not count",
  heads: ["metric", "wanted", "measured", "result"],
  rows: objectives.map((one) => [
    one.metric,
    formatBounds(one),
    one.value === null ? "no value" : formatMetric(one.kind, one.value),
    { state: valid ? (one.met ? "good" : "bad") : "open", text: one.met ? "met" : "missed" },
  ]),
});

export const operationsTable = (summary: Summary): SummaryTable => ({
  caption:
    "Operations of the measure phase; latency is measured from the due time, and failed operations rank as the slowest",
  heads: ["operation", "completed:", "failed:", "offered:", "achieved:", "p50:", "p99:", "p99.9:", "max:"],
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
  caption: "Faults and their effect on writes",
  heads: ["fault", "evidence", "failover:", "longest gap:", "new leader:", "ended:", "recovery:", "writes"],
  rows: faults.map((fault, position) => {
    const { isProved, text } = proofOf(fault);
    const since = (atMs: number | null): string =>
      atMs === null || fault.actedAtMs === null ? "–" : `+${formatMs(atMs - fault.actedAtMs)}`;
    const { state, ms } = fault.meanwhile?.recovery ?? { state: "unknown", ms: null };
    return [
      `${position + 1}: ${faultText(fault)} ${isOnLinks(fault) ? "on " : ""}${hitText(fault)}${heightText(fault)}`,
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

/** Returns the tables of a checker. Proofs of violations are cut to a number of rows. */
export const checkerTables = (
  { violations, tables }: CheckerResult,
  mostProofRows = Number.POSITIVE_INFINITY,
): SummaryTable[] => [
  ...violations.flatMap(({ proof }) =>
    proof === undefined ? [] : { ...proof, rows: proof.rows.slice(0, mostProofRows) },
  ),
  ...tables,
];
