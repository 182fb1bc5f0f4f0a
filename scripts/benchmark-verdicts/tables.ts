import { binomialTails } from "../../analysis/metrics/link-aspects.ts";
import { median } from "../../analysis/metrics/numbers.ts";
import { formatCount } from "../../analysis/report/format.ts";
import { markdownTable } from "../../analysis/report/markdown.ts";
import type { Verdict } from "../../schema/results/summary.ts";
import type { JudgedCase } from "../../test/support/verdicts/cases.ts";
import { isWrong } from "../../test/support/verdicts/cases.ts";
import { traitsOf } from "../../test/support/verdicts/describe.ts";
import { timelineOf } from "../../test/support/verdicts/timeline.ts";
import { opinions, type Truth } from "../../test/support/verdicts/truth.ts";

type Cases = readonly JudgedCase[];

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

function shareOf(cases: Cases, verdict: Verdict): string {
  if (cases.length === 0) return "–";
  const count = cases.filter((one) => one.verdict === verdict).length;
  const { low, high } = confidenceBounds(count, cases.length);
  const percent = (share: number): string => (100 * share).toFixed(1);
  return `${formatCount(count)}: ${percent(count / cases.length)} % (${percent(low)}–${percent(high)})`;
}

const medianWait = (cases: Cases): string =>
  cases.length === 0 ? "–" : `${(median(cases.map(({ waitedMs }) => waitedMs)) / 1000).toFixed(0)} s`;

const withTruth = (cases: Cases, wanted: Truth): Cases => cases.filter(({ truth }) => truth === wanted);

/** Returns a table with one row for each group. A case can be in several groups. */
function verdictTable(title: string, cases: Cases, groupsOf: (judged: JudgedCase) => readonly string[]): string {
  const entries = cases.flatMap((judged) => groupsOf(judged).map((group) => ({ group, judged })));
  const groups = Map.groupBy(entries, ({ group }) => group);
  const rows = [...groups.keys()].sort().map((group) => {
    const own = groups.get(group)?.map(({ judged }) => judged) ?? [];
    return [
      group,
      formatCount(own.length),
      shareOf(own, "pass"),
      shareOf(own, "fail"),
      shareOf(own, "invalid"),
      medianWait(own),
    ];
  });
  return markdownTable([title, "runs:", "pass:", "fail:", "invalid:", "median wait:"], rows);
}

function errorTable(cases: Cases): string {
  const rows = cases
    .filter(isWrong)
    .map(({ id, truth, verdict, reasons: [reason = "–"] }) => [id, truth, verdict, reason]);
  return rows.length === 0
    ? "No verdict was wrong."
    : markdownTable(["wrong verdict", "network", "verdict", "reason"], rows);
}

/** @param drawn The truth of every scenario that was drawn, or the reason why it has none */
export function renderTables(cases: Cases, drawn: readonly string[]): string {
  const damaged = withTruth(cases, "damaged");
  const byDesign = ({ scenario }: JudgedCase) => traitsOf(scenario.design);
  const byDamage =
    (field: "pattern" | "subject") =>
    ({ scenario }: JudgedCase) => [timelineOf(scenario).damage?.[field] ?? "misses `recover`"];
  const excluded = Object.entries(opinions).map(([name, text]) => [
    name,
    formatCount(drawn.filter((one) => one === name).length),
    text,
  ]);
  return [
    "A sound network should pass, and a damaged one should fail. The ranges are 95 % confidence intervals, and the wait follows the load.",
    verdictTable("network", cases, ({ truth }) => [truth]),
    verdictTable("sound, by design", withTruth(cases, "sound"), byDesign),
    verdictTable("damaged, by design", damaged, byDesign),
    verdictTable("damaged, by pattern", damaged, byDamage("pattern")),
    verdictTable("damaged, by subject", damaged, byDamage("subject")),
    errorTable(cases),
    markdownTable(["matter of opinion, not judged", `of ${formatCount(drawn.length)} drawn:`, "definition"], excluded),
  ].join("\n\n");
}
