import { formatReproductionRate } from "../../analysis/fault-search/text.ts";
import { failuresOf, type StudyRecord, type StudyRun } from "../../schema/study/record.ts";
import type { KnownBug } from "./examples.ts";

export type Outcome = Pick<StudyRun, "verdict" | "objectives" | "violations">;

export interface KnownBugRow {
  readonly bug: KnownBug;
  readonly faulty: readonly Outcome[];
  readonly fixed: readonly Outcome[];
  readonly search: Pick<StudyRecord, "runs" | "found"> | undefined;
}

export const validRuns = (runs: readonly Outcome[]): Outcome[] => runs.filter(({ verdict }) => verdict !== "invalid");

const failedRuns = (runs: readonly Outcome[]): Outcome[] => runs.filter(({ verdict }) => verdict === "fail");

/** Returns true if the faulty variant failed in at least 80 % of its valid runs and the fixed variant never failed. */
export function isReproduced({ faulty, fixed }: Pick<KnownBugRow, "faulty" | "fixed">, runs: number): boolean {
  const isComplete = [faulty, fixed].every((side) => validRuns(side).length >= runs);
  return isComplete && failedRuns(faulty).length >= 0.8 * validRuns(faulty).length && failedRuns(fixed).length === 0;
}

/**
 * Summarizes the failures of one variant. It names the missed objectives and violations, so that a failure unrelated to
 * the bug stands out.
 */
function variantText(runs: readonly Outcome[]): string {
  const failed = failedRuns(runs);
  const valid = validRuns(runs);
  const missed = failed.flatMap(failuresOf);
  const notes = [...Map.groupBy(missed, String)].map(([metric, { length }]) => `\`${metric}\` in ${length}`);
  if (valid.length < runs.length) notes.push(`${runs.length - valid.length} more invalid`);
  return `${failed.length} of ${valid.length}${notes.length === 0 ? "" : ` (${notes.join(", ")})`}`;
}

/** Lists each finding with the time until it first occurred, including deployments. */
function searchText(search: KnownBugRow["search"]): string {
  if (search === undefined) return "not run";
  const { runs, found = [] } = search;
  const minutes = (count: number): string =>
    `${(runs.slice(0, count).reduce((sum, { tookMs }) => sum + (tookMs ?? 0), 0) / 60_000).toFixed(1)} min`;
  const findings = found.map(({ what, faults, ...counted }) => {
    const first = runs.findIndex(({ seen }) => seen?.broken.some((broken) => broken.what === what));
    return `${what} after ${minutes(first + 1)}, ${formatReproductionRate(counted)}: ${faults}`;
  });
  return findings.join("; ") || `nothing in ${minutes(runs.length)}`;
}

export function markdownTable(rows: readonly KnownBugRow[]): string {
  const cells = rows.map(({ bug, faulty, fixed, search }) => [
    `[${bug.name}](${bug.source})`,
    ...[variantText(faulty), variantText(fixed), searchText(search)].map((text) => text.replaceAll("|", "\\|")),
  ]);
  const heads = ["Bug", "Faulty side fails", "Fixed side fails", "Fault search"];
  return [heads, heads.map(() => "---"), ...cells].map((row) => `| ${row.join(" | ")} |`).join("\n");
}
