import { figure } from "../../analysis/report/chart.ts";
import { sentence } from "../../analysis/report/format.ts";
import { heightsChart } from "../../analysis/report/heights.ts";
import { type Html, html, table } from "../../analysis/report/html.ts";
import type { RunSpec } from "../../schema/run.ts";
import type { Summary, TextTable } from "../../schema/summary.ts";
import { isTwin } from "../../schema/validators.ts";
import { Timeline } from "./heights.ts";
import type { ChainRun, Findings } from "./run.ts";

const points = 300;

const shown = ({ caption, heads, rows }: TextTable): Html => table(caption, heads, rows);

/** Draws the violations with their proof, each member's height over time, and the tables. */
export function chainSection(
  run: ChainRun,
  endpoints: RunSpec["endpoints"],
  { violations, text, tables }: Findings & { readonly text: string; readonly tables: readonly TextTable[] },
  summary: Summary,
): Html {
  const [fromMs, toMs] = [-run.spec.phases.warmupMs, run.all.endMs - run.measureFromMs];
  const [honest, twins] = [Timeline.of(run.all.chain_heads), Timeline.of(run.all.chain_twin_heads)];
  const timelines = endpoints.map((one) => (isTwin(one) ? twins : honest)(one.ordinal));
  const samples = Array.from({ length: points + 1 }, (_, index) => {
    const atMs = fromMs + ((toMs - fromMs) * index) / points;
    const sightings = timelines.map((timeline) => timeline.at(run.measureFromMs + atMs));
    return { atMs, heights: sightings.map(({ state, head }) => (state === "silent" || head < 0 ? null : head)) };
  });
  const proofs = violations.map(
    ({ text, proof }) => html`<p>${{ state: "bad", text: `${sentence(text)}.` }}</p>\n${proof ? shown(proof) : ""}\n`,
  );
  return html`${proofs}<p>${sentence(text)}.</p>
${figure(heightsChart(samples, { ...run, spec: { ...run.spec, endpoints } }, summary, toMs))}
${tables.map(shown)}`;
}
