import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { chartFigure, timeAxis } from "../../analysis/report/charts/line-chart.ts";
import { logLatencyAxis, timeAnnotations } from "../../analysis/report/charts/run-charts.ts";
import { formatMs } from "../../analysis/report/format.ts";
import { emptyHtml, type Html, html } from "../../analysis/report/html/markup.ts";
import type { Summary, TextTable } from "../../schema/results/summary.ts";
import { endOfFault } from "../../schema/run/spec.ts";
import type { PeerTables } from "./read.ts";

type Periods = PeerTables["latencies"];

/** Renders the chart of message latency by the time of the write. It has the time axis of the other charts. */
export function latencyFigure(periods: Periods, summary: Summary, run: MeasuredRun): Html {
  const [first] = periods;
  if (first === undefined) return emptyHtml;
  const { warmupMs, measureMs } = run.spec.phases;
  const periodMs = first.seconds * 1000;
  const byIndex = new Map(
    periods.map((one) => [Math.round((one.from_time.getTime() - run.measureFromMs) / periodMs), one]),
  );
  // A period without arrivals has no row, and becomes a gap in the line.
  const pointsOf = (column: "p50_ms" | "p99_ms") =>
    Array.from({ length: Math.ceil(measureMs / periodMs) }, (_, index) => {
      return [Math.min(measureMs, (index + 0.5) * periodMs) / 1000, byIndex.get(index)?.[column] || null] as const;
    });
  const figure = chartFigure({
    id: "messagelatency",
    title: "Message latency, from a write until another peer had it",
    description: `The p50 and p99 of the writes made in each ${formatMs(periodMs)}. The highest p99 is ${highest(periods, "p99_ms")}.`,
    x: timeAxis(-warmupMs, measureMs),
    y: logLatencyAxis(periods.flatMap(({ p50_ms, p99_ms }) => [p50_ms ?? 0, p99_ms ?? 0])),
    series: [
      { name: "p50", color: "var(--line-3)", points: pointsOf("p50_ms") },
      { name: "p99", color: "var(--line-1)", width: 2, points: pointsOf("p99_ms") },
    ],
    ...timeAnnotations(summary, run, measureMs),
  });
  return html`${figure}<p class="note">Each point covers the writes that were made in ${formatMs(periodMs)}, whenever they arrived. Writes that never arrived are not included.</p>`;
}

function highest(periods: Periods, column: "p50_ms" | "p99_ms"): string {
  const values = periods.flatMap((period) => period[column] ?? []);
  return values.length === 0 ? "–" : formatMs(Math.max(...values));
}

/** Returns a table that compares the message latency during each fault with that before the first, if there are faults. */
export function latencyByFault(periods: Periods, { conductor: { faults } }: MeasuredRun): TextTable[] {
  const spans = faults.flatMap((fault, position) =>
    fault.actedAtMs === null
      ? []
      : { name: `fault ${position + 1}: ${fault.kind}`, fromMs: fault.actedAtMs, toMs: endOfFault(fault) ?? Infinity },
  );
  if (periods.length === 0 || spans.length === 0) return [];
  const endOf = ({ from_time, seconds }: Periods[number]): number => from_time.getTime() + seconds * 1000;
  const row = (name: string, some: Periods): string[] => [name, highest(some, "p50_ms"), highest(some, "p99_ms")];
  const firstMs = Math.min(...spans.map(({ fromMs }) => fromMs));
  const before = periods.filter((period) => endOf(period) <= firstMs);
  const during = spans.map(({ name, fromMs, toMs }) =>
    row(
      name,
      periods.filter((period) => endOf(period) > fromMs && period.from_time.getTime() <= toMs),
    ),
  );
  return [
    {
      caption: "Message latency of the writes made during each fault, at the worst point of the chart",
      heads: ["message latency", "highest p50:", "highest p99:"],
      rows: [row("before the first fault", before), ...during],
    },
  ];
}
