import { heightsChart } from "../../../analysis/report/charts/block-heights.ts";
import { chartFigure } from "../../../analysis/report/charts/line-chart.ts";
import { upperFirst } from "../../../analysis/report/format.ts";
import { type Html, html, htmlTable } from "../../../analysis/report/html/markup.ts";
import { isExempt } from "../../../schema/network/validators.ts";
import type { Summary, TextTable } from "../../../schema/results/summary.ts";
import type { HaltPeriod } from "../../../schema/results/summary-damage.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { HeightTimeline } from "../heights.ts";
import type { ChainFindings, ChainRun } from "../judge/run.ts";
import type { SignedBlock } from "../signed-blocks.ts";
import { participationChart } from "./participation-chart.ts";
import { switchTable, upgradeSeries } from "./upgrade-report.ts";

interface SectionContent extends Pick<ChainFindings, "violations" | "tables"> {
  readonly text: string;
  readonly halts: readonly HaltPeriod[];
}

const chartPoints = 300;

const renderTable = ({ caption, heads, rows }: TextTable): Html => htmlTable(caption, heads, rows);

/**
 * Renders the report section: a chart of each member's height over time, the evidence for each violation, and the
 * tables.
 */
export function chainSection(
  run: ChainRun,
  endpoints: RunSpec["endpoints"],
  { violations, text, tables, halts }: SectionContent,
  signedBlocks: readonly SignedBlock[],
  summary: Summary,
): Html {
  const fromMs = -run.spec.phases.warmupMs;
  const toMs = run.all.endMs - run.measureFromMs;
  const honest = HeightTimeline.of(run.all.chain_heads);
  const twins = HeightTimeline.of(run.all.chain_twin_heads);
  const timelines = endpoints.map((one) => (isExempt(one) ? twins : honest)(one.ordinal));
  const isFinalityDelayed = run.finals.steps.some(({ atMs }) => run.finals.at(atMs) < run.heads.at(atMs));
  const samples = Array.from({ length: chartPoints + 1 }, (_, index) => {
    const atMs = fromMs + ((toMs - fromMs) * index) / chartPoints;
    const memberSamples = timelines.map((timeline) => timeline.at(run.measureFromMs + atMs));
    const heights = memberSamples.map(({ state, head }) => (state === "silent" || head < 0 ? null : head));
    const final = run.finals.at(run.measureFromMs + atMs);
    return { atMs, heights, ...(isFinalityDelayed && final >= 0 && { final }) };
  });
  const proofs = violations.flatMap(({ proof }) => (proof === undefined ? [] : renderTable(proof)));
  const chart = heightsChart(samples, { ...run, spec: { ...run.spec, endpoints } }, summary, toMs, halts);
  const forks = violations.flatMap(({ kind, atMs }) =>
    kind === "forked-chain" && atMs !== undefined ? { at: atMs / 1000, label: "fork", color: "var(--ink)" } : [],
  );
  const { upgrades } = run;
  const series = [...chart.series, ...upgradeSeries(run, upgrades, chart)];
  return html`${chartFigure({ ...chart, series, marks: [...(chart.marks ?? []), ...forks] })}
${switchTable(run, upgrades)}${participationChart(run, signedBlocks)}${proofs}<p>${upperFirst(text)}.</p>
${tables.map(renderTable)}`;
}
