import { heightsChart } from "../../analysis/report/charts/block-heights.ts";
import { figure } from "../../analysis/report/charts/line-chart.ts";
import { sentence } from "../../analysis/report/format.ts";
import { type Html, html, table } from "../../analysis/report/html/markup.ts";
import { isTwin } from "../../schema/network/validators.ts";
import type { Summary, TextTable } from "../../schema/results/summary.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { Timeline } from "./heights.ts";
import type { ChainRun, Findings } from "./run.ts";

const points = 300;

const shown = ({ caption, heads, rows }: TextTable): Html => table(caption, heads, rows);

/**
 * Renders the report section: a chart of each member's height over time, the evidence for each violation, and the
 * tables.
 */
export function chainSection(
  run: ChainRun,
  endpoints: RunSpec["endpoints"],
  { violations, text, tables }: Pick<Findings, "violations" | "tables"> & { readonly text: string },
  summary: Summary,
): Html {
  const fromMs = -run.spec.phases.warmupMs;
  const toMs = run.all.endMs - run.measureFromMs;
  const honest = Timeline.of(run.all.chain_heads);
  const twins = Timeline.of(run.all.chain_twin_heads);
  const timelines = endpoints.map((one) => (isTwin(one) ? twins : honest)(one.ordinal));
  const samples = Array.from({ length: points + 1 }, (_, index) => {
    const atMs = fromMs + ((toMs - fromMs) * index) / points;
    const sightings = timelines.map((timeline) => timeline.at(run.measureFromMs + atMs));
    return { atMs, heights: sightings.map(({ state, head }) => (state === "silent" || head < 0 ? null : head)) };
  });
  const proofs = violations.flatMap(({ proof }) => (proof === undefined ? [] : shown(proof)));
  return html`${figure(heightsChart(samples, { ...run, spec: { ...run.spec, endpoints } }, summary, toMs))}
${proofs}<p>${sentence(text)}.</p>
${tables.map(shown)}`;
}
