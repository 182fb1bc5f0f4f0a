import type { CompleteRun } from "../../measured-run.ts";
import { mergeTimeline } from "../../metrics/merge-workers.ts";
import { formatRate } from "../format.ts";
import { type Html, html } from "../html/markup.ts";
import { chartFigure, type LineStyle, type Series, timeAxis } from "./line-chart.ts";
import {
  curveOf,
  lineStyles,
  logLatencyAxis,
  midpointSeconds,
  percentileFigure,
  stepPoints,
  timelineEndMs,
} from "./run-charts.ts";

const dashes = ["solid", "dashed", "dotted"] as const;

/** Returns the line style of a run. When the colors repeat, the dash pattern changes. */
const runLineStyle = (index: number): LineStyle => ({
  color: (lineStyles[index % lineStyles.length] ?? lineStyles[0]).color,
  dash: dashes[Math.floor(index / lineStyles.length) % dashes.length] ?? "solid",
  width: 2,
});

/** Renders charts that overlay several runs, with their time axes aligned at the start of the measure phase. */
export function overlaidFigures(runs: readonly { readonly name: string; readonly run: CompleteRun }[]): Html {
  const all = runs.map(({ name, run }, index) => {
    return { name, run, look: runLineStyle(index), points: mergeTimeline(run.workers, run.spec.phases.warmupMs) };
  });
  const x = timeAxis(
    Math.min(...all.map(({ points }) => points[0]?.startMs ?? 0)),
    Math.max(...all.map(({ points }) => timelineEndMs(points))),
  );
  const description = `One line each for ${all.map(({ name }) => name).join(", ")}.`;
  const operations = [...new Set(all.flatMap(({ run }) => [...run.totals.keys()]))];
  return html`${chartFigure({
    id: "rates",
    title: "Successful operations per second",
    description,
    x,
    y: { min: 0, format: formatRate },
    series: all.map(({ name, look, points }) => ({
      name,
      ...look,
      level: true,
      points: stepPoints(points, ({ achievedRate }) => achievedRate),
    })),
  })}${chartFigure({
    id: "latencies",
    title: "Latency, p99 of each second",
    description,
    x,
    y: logLatencyAxis(all.flatMap(({ points }) => points.flatMap(({ p99Ms }) => p99Ms ?? []))),
    series: all.map(({ name, look, points }) => ({
      name,
      ...look,
      points: points.map((point) => [midpointSeconds(point), point.p99Ms] as const),
    })),
  })}${operations.map((operation, index) => {
    const series = all.flatMap(({ name, run, look }): Series[] => {
      const totals = run.totals.get(operation);
      const points = totals === undefined ? [] : curveOf(totals);
      return points.length === 0 ? [] : [{ name, ...look, points: points.map(({ odds, ms }) => [odds, ms]) }];
    });
    return series.length === 0
      ? ""
      : percentileFigure({ id: `curve-${index}`, title: `Latency of ${operation} by percentile`, description }, series);
  })}`;
}
