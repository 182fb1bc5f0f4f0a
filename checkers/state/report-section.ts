import type { Judgement } from "../../analysis/checkers/judgement.ts";
import { type Chart, chartFigure, timeAxis } from "../../analysis/report/charts/line-chart.ts";
import { type RunTimeline, timeAnnotations } from "../../analysis/report/charts/run-charts.ts";
import { type Html, html, htmlTable } from "../../analysis/report/html/markup.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { sumOf } from "./block-usage.ts";
import type { StateObservations } from "./observations.ts";

const maxPoints = 300;
const charts = [
  { field: "transactions", id: "block-transactions", title: "Transactions per block" },
  { field: "gasUsed", id: "block-gas", title: "Gas per block" },
] as const;

/** Renders the evidence for each violation, and the transactions and the gas of the final blocks over time. */
export function stateSection(
  run: RunTimeline,
  observed: StateObservations,
  { violations = [], coverage, tables = [] }: Pick<Judgement, "violations" | "coverage" | "tables">,
  summary: Summary,
): Html {
  const all = [...violations.flatMap(({ proof }) => proof ?? []), ...tables];
  return html`<p>${coverage}</p>
${all.map(({ caption, heads, rows }) => htmlTable(caption, heads, rows))}
${usageCharts(run, observed, summary).map(chartFigure)}`;
}

function usageCharts(run: RunTimeline, { blocks, heads }: StateObservations, summary: Summary): Chart[] {
  const { warmupMs, measureMs } = run.spec.phases;
  const blocksPerPoint = Math.ceil(blocks.length / maxPoints);
  const groups = [...Map.groupBy(blocks, (_, index) => Math.floor(index / blocksPerPoint)).values()]
    .map((group) => {
      const reached = heads.find(({ height }) => height >= (group[0]?.height ?? 0));
      return { group, atMs: (reached?.atMs ?? 0) - run.measureFromMs };
    })
    .filter(({ atMs }) => atMs >= -warmupMs);
  if (groups.length === 0) return [];
  const toMs = Math.max(measureMs, groups.at(-1)?.atMs ?? 0);
  return charts.map(({ field, id, title }) => ({
    id,
    title,
    description: `${title} of the final chain, at the time when a member first reached the block's height.`,
    x: timeAxis(-warmupMs, toMs),
    y: { min: 0, format: (value) => value.toLocaleString("en-US", { notation: "compact" }) },
    series: [
      {
        name: blocksPerPoint === 1 ? "final block" : `mean of ${blocksPerPoint} final blocks`,
        color: "var(--line-1)",
        dots: true,
        points: groups.map(({ group, atMs }) => [atMs / 1000, sumOf(group, field) / group.length]),
      },
    ],
    ...timeAnnotations(summary, run, toMs),
  }));
}
