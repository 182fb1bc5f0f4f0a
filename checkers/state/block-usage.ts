import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { formatCount, formatRate, formatRatio } from "../../analysis/report/format.ts";
import type { TextTable } from "../../schema/results/summary.ts";
import type { StateObservations } from "./observations.ts";

export const sumOf = <Field extends string>(rows: readonly Readonly<Record<Field, number>>[], field: Field): number =>
  rows.reduce((sum, row) => sum + row[field], 0);

/** Measures the final blocks whose heights were first reached in the measure phase. */
export function measureBlockUsage(
  { blocks, heads, end }: StateObservations,
  { spec, measureFromMs }: Pick<AnalyzedRun, "spec" | "measureFromMs">,
): { readonly metrics: Record<string, number>; readonly tables: TextTable[] } {
  const { measureMs } = spec.phases;
  const headAt = (timeMs: number) => heads.findLast(({ atMs }) => atMs <= timeMs)?.height ?? Number.NaN;
  const above = headAt(measureFromMs);
  const upTo = Math.min(headAt(measureFromMs + measureMs), end?.height ?? Number.NaN);
  const measured = blocks.filter(({ height }) => height > above && height <= upTo);
  if (measured.length === 0 || measured.length < upTo - above) return { metrics: {}, tables: [] };
  const metrics = {
    finalized_rate: (1000 * sumOf(measured, "sent")) / measureMs,
    transactions_per_block: sumOf(measured, "transactions") / measured.length,
    gas_per_block: sumOf(measured, "gasUsed") / measured.length,
  };
  const gasLimit = sumOf(measured, "gasLimit");
  const table = {
    caption: "The final blocks of the measure phase",
    heads: ["final blocks:", "transactions per block:", "gas per block:", "of the gas limit:", "finalized:"],
    rows: [
      [
        formatCount(measured.length),
        formatCount(metrics.transactions_per_block),
        formatCount(metrics.gas_per_block),
        gasLimit > 0 ? formatRatio(sumOf(measured, "gasUsed") / gasLimit, 1) : "–",
        formatRate(metrics.finalized_rate),
      ],
    ],
  };
  return { metrics, tables: [table] };
}
