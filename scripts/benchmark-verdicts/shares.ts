import { binomialTails } from "../../analysis/metrics/link-aspects.ts";
import { formatCount } from "../../analysis/report/format.ts";
import type { JudgedCase } from "../../test/support/verdicts/cases.ts";

export type Cases = readonly JudgedCase[];

/** Returns the exact (Clopper-Pearson) 95 % confidence interval of a share. */
export function confidenceBounds(count: number, total: number): { low: number; high: number } {
  const upperBound = (hits: number): number => {
    let share = 0;
    for (let step = 0.5; step > 1e-7; step /= 2)
      if (binomialTails(hits, total, share + step).atMost > 0.025) share += step;
    return share;
  };
  return { low: 1 - upperBound(total - count), high: upperBound(count) };
}

export function shareOf(cases: Cases, counts: (judged: JudgedCase) => boolean): string {
  if (cases.length === 0) return "–";
  const count = cases.filter(counts).length;
  const { low, high } = confidenceBounds(count, cases.length);
  const percent = (share: number): string => (100 * share).toFixed(1);
  return `${formatCount(count)}: ${percent(count / cases.length)} % (${percent(low)}–${percent(high)})`;
}
