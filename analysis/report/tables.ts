import { allCheckers } from "../../schema/checkers/registry.ts";
import { hasAffectedLinks } from "../../schema/links/link-set.ts";
import { percentileNames } from "../../schema/objectives/metric-names.ts";
import type { CheckerResult, Summary, TextTable } from "../../schema/results/summary.ts";
import { endOfFault } from "../../schema/run/spec.ts";
import {
  disruptionTerm,
  faultText,
  faultVerificationOf,
  hasNewLeader,
  heightText,
  unrecoveredText,
} from "./fault-text.ts";
import {
  affectedMembersText,
  disturbedWritesText,
  failoverText,
  finalityText,
  formatCount,
  formatMs,
  formatRate,
  formatRatio,
  formatTenths,
  gapText,
  hasFinality,
  latencyText,
  percentileHeads,
  recoveryText,
  upperFirst,
} from "./format.ts";
import type { StatusBadge } from "./html/markup.ts";
import { firstViolation, requirementsOf } from "./requirements.ts";

/** A table that is shared by the HTML, terminal and Markdown reports. */
export interface SummaryTable {
  readonly caption: string;
  /** The column headers. A trailing colon marks a numeric column and is not displayed. */
  readonly heads: readonly string[];
  readonly rows: readonly (readonly (string | StatusBadge)[])[];
}

export const requirementsTable = (summary: Summary): SummaryTable => ({
  caption: summary.valid ? "Properties and objectives" : "The run is invalid, so these results do not count",
  heads: ["property or objective", "result", "evidence"],
  rows: requirementsOf(summary).map(({ name, result, evidence }) => [name, result, evidence]),
});

export const operationsTable = (summary: Summary): SummaryTable => ({
  caption:
    "Operations of the measure phase; latency is measured from the due time, and failed operations rank as the slowest",
  heads: ["operation", "completed:", "failed:", "offered:", "achieved:", ...percentileHeads],
  rows: Object.entries(summary.operations).flatMap(([name, { count, errors, offered_rate, achieved_rate }]) => [
    [
      name,
      formatCount(count),
      errors === 0 ? "0" : `${formatCount(errors)} (${formatRatio(errors / count, 1)})`,
      formatRate(offered_rate),
      formatRate(achieved_rate),
      ...percentileNames.map((percentile) => (count === 0 ? "–" : latencyText(summary, name, percentile))),
    ],
    ...(hasFinality(summary, name) ? [finalityRow(summary, name)] : []),
  ]),
});

function finalityRow(summary: Summary, name: string): string[] {
  const times = percentileNames.map((percentile) => finalityText(summary, name, percentile));
  return [`${name} finality`, "–", "–", "–", "–", ...times];
}

/** Returns the table of faults. It has a column for the new leader only if a fault changed the leader. */
export function faultsTable(summary: Summary): SummaryTable {
  const { faults } = summary;
  const ifLeaderChanged = (cell: string): string[] => (faults.some(hasNewLeader) ? [cell] : []);
  const hasBlocks = faults.some(({ finality }) => finality);
  const ifBlocks = (cell: string): string[] => (hasBlocks ? [cell] : []);
  return {
    caption: `Faults and their effect on ${hasBlocks ? "finality and on " : ""}the acknowledgement of writes`,
    heads: [
      "fault",
      "evidence",
      ...ifBlocks("finality gap:"),
      `${disruptionTerm(faults)}:`,
      "longest gap:",
      ...ifLeaderChanged("new leader:"),
      "ended:",
      "recovery:",
      "writes",
    ],
    rows: faults.map((fault, position) => {
      const { isProved, text } = faultVerificationOf(fault);
      const since = (atMs: number | null): string =>
        atMs === null || fault.actedAtMs === null ? "–" : `+${formatMs(atMs - fault.actedAtMs)}`;
      const { finality, failover } = fault;
      const disruption =
        failover.state === "not-recovered" ? unrecoveredText(summary, fault.actedAtMs) : failoverText(fault);
      return [
        `${position + 1}: ${faultText(fault)} ${hasAffectedLinks(fault) ? "on " : ""}${affectedMembersText(fault)}${heightText(fault)}`,
        { state: isProved ? "good" : "bad", text },
        ...ifBlocks(finality ? formatTenths(finality.gap_ms) : "unknown"),
        finality?.halt && failover.state === "none" ? "halted" : disruption,
        gapText(fault),
        ...ifLeaderChanged(hasNewLeader(fault) ? since(fault.leaderAfterAtMs) : "–"),
        since(endOfFault(fault)),
        faultRecoveryText(fault, summary),
        disturbedWritesText(fault),
      ];
    }),
  };
}

/** Formats the time from the end of a fault until writes were back to normal and a halted chain had resumed. */
function faultRecoveryText(fault: Summary["faults"][number], summary: Summary): string {
  const { meanwhile, finality } = fault;
  const { state, ms } = meanwhile?.recovery ?? { state: "unknown", ms: null };
  const resumedMs = finality?.halt?.recovery_ms;
  if (resumedMs === null || state === "not-recovered") return unrecoveredText(summary, endOfFault(fault));
  if (resumedMs === undefined) return recoveryText(state, ms);
  if (state === "unknown") return resumedMs === 0 ? "unknown" : `at least ${formatMs(resumedMs)}`;
  return formatMs(Math.max(resumedMs, ms ?? 0));
}

/** Splits the results of the checkers into those that reports show before the operations, and the others. */
export function orderedCheckers({ checkers = [] }: Summary): { first: CheckerResult[]; others: CheckerResult[] } {
  const first = checkers.filter(({ name }) => allCheckers().some((one) => one.name === name && one.isShownFirst));
  return { first, others: checkers.filter((result) => !first.includes(result)) };
}

/** Returns the proofs of a checker's violations, except the proof that is shown with the verdict. */
export function otherProofs({ violations }: CheckerResult, summary: Summary): TextTable[] {
  const shown = firstViolation(summary)?.violation;
  return violations.flatMap((violation) => (violation === shown ? [] : (violation.proof ?? [])));
}

/** Returns the text of a checker as a sentence, or an empty string if the row of a property has the same text. */
export const checkerText = ({ text }: CheckerResult, { properties = [] }: Summary): string =>
  text === undefined || properties.some((property) => property.text === text) ? "" : `${upperFirst(text)}.`;
