import type { LogLine } from "../../../schema/logs/log-format.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import type { CompleteRun } from "../../measured-run.ts";
import { parseSampleValue, seriesOf } from "../../metrics/promql.ts";
import { type Chart, chartFigure, timeAxis } from "../charts/line-chart.ts";
import { lineStyles, timeAnnotations } from "../charts/run-charts.ts";
import { formatMetric, plural } from "../format.ts";
import type { Section } from "./document.ts";
import { type Html, html, htmlTable } from "./markup.ts";

/** The maximum number of lines that remain distinguishable in one chart. */
const maxLines = 12;

/**
 * Returns the section with charts of the application metrics, and the log lines that objectives count.
 *
 * @param toMs The end of the time axis, in milliseconds since the start of the measure phase
 */
export function applicationMetricsSection(run: CompleteRun, summary: Summary, toMs: number): Section | null {
  const { observe, objectives } = run.experiment;
  const charts = Object.entries(observe.charts ?? {});
  const drawn = new Set(charts.map(([, promql]) => promql));
  const judged = objectives.flatMap(({ promql }) => (promql === undefined || drawn.has(promql) ? [] : promql));
  const figures = [...charts, ...[...new Set(judged)].map((promql) => [promql, promql] as const)].flatMap(
    ([title, promql], index) => chartOf({ id: `own-${index}`, title, promql, toMs }, run, summary) ?? [],
  );
  const lines = run.logged.filter(({ count }) => count > 0);
  if (figures.length + lines.length === 0) return null;
  const tables = lines.map(({ log, count, first }) =>
    htmlTable(
      `${plural(count, "line")} with /${log}/${count > first.length ? `, of which the first ${first.length}` : ""}`,
      ["when:", "member", "line", "fault before it"],
      first.map((line) => [
        formatRunTime(line.atMs, run),
        line.pod,
        html`<code>${line.text}</code>`,
        faultBefore(line, summary),
      ]),
    ),
  );
  return { id: "own", title: "Application metrics and logs", content: html`${figures.map(chartFigure)}${tables}` };
}

interface ChartRequest {
  readonly id: string;
  readonly title: string;
  readonly promql: string;
  readonly toMs: number;
}

function chartOf({ id, title, promql, toMs }: ChartRequest, run: CompleteRun, summary: Summary): Chart | undefined {
  const { warmupMs } = run.spec.phases;
  const series = seriesOf(promql, run.observed).map(({ labels, points }, index) => ({
    name: Object.values(labels).join(" ") || "value",
    ...(lineStyles[index % lineStyles.length] ?? lineStyles[0]),
    points: points
      .map(([atMs, value]) => [(atMs - run.measureFromMs) / 1000, parseSampleValue(value)] as const)
      .filter(([at, value]) => at <= toMs / 1000 && Number.isFinite(value)),
  }));
  if (series.every(({ points }) => points.length === 0)) return undefined;
  const more = series.length > maxLines ? ` The first ${maxLines} of ${series.length} are drawn.` : "";
  return {
    id,
    title,
    description: `${promql}, as Prometheus evaluated it every 5 s.${more}`,
    x: timeAxis(-warmupMs, toMs),
    y: { format: (value) => formatMetric("value", value) },
    series: series.slice(0, maxLines),
    ...timeAnnotations(summary, run, toMs),
  };
}

const formatRunTime = (atMs: number, { measureFromMs }: CompleteRun): string =>
  `${((atMs - measureFromMs) / 1000).toFixed(1)} s`;

function faultBefore({ atMs }: LogLine, { faults }: Summary): Html | string {
  const last = faults.findLastIndex(({ actedAtMs }) => actedAtMs !== null && actedAtMs <= atMs);
  return last < 0 ? "none" : `${last + 1}: ${faults[last]?.kind}`;
}
