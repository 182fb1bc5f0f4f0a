import { hasAffectedLinks } from "../../../schema/links/link-set.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import type { BaselineOverlay } from "../../compare/baseline.ts";
import type { CompleteRun } from "../../measured-run.ts";
import { type CurvePoint, percentileCurve } from "../../metrics/histogram.ts";
import {
  aggregateByStage,
  type OperationTotals,
  recoveryLoadMsOf,
  type TimePoint,
} from "../../metrics/merge-workers.ts";
import { disruptionTerm, hasNewLeader } from "../fault-text.ts";
import { formatMs, formatRate, formatTenths, plural } from "../format.ts";
import { emptyHtml, type Html, html, htmlTable } from "../html/markup.ts";
import { type Axis, type Band, type Chart, chartFigure, type Mark, type Series, timeAxis } from "./line-chart.ts";
import type { Caption, LegendEntry } from "./svg.ts";

/** A named baseline that is drawn in the background of a run's charts. */
export interface NamedOverlay extends BaselineOverlay {
  readonly name: string;
}

/** The phase timing of a run, which time charts need. It is also available while the run is in progress. */
export interface RunTimeline {
  readonly measureFromMs: number;
  readonly spec: Pick<CompleteRun["spec"], "phases">;
}
/** The faults and member changes of a run. */
export interface RunEvents extends Pick<Summary, "members"> {
  readonly faults: readonly Pick<
    Summary["faults"][number],
    | "actedAtMs"
    | "failover_ms"
    | "leaderBefore"
    | "leaderAfter"
    | "leaderAfterAtMs"
    | "members"
    | "healedAtMs"
    | "links"
    | "linkGroups"
  >[];
}

/** Renders the throughput and latency charts, and a table of their data. */
export function timeFigures(
  run: CompleteRun,
  summary: Summary,
  points: readonly TimePoint[],
  overlay: NamedOverlay | null = null,
): Html {
  const continuedMs = recoveryLoadMsOf(run.workers);
  const toMs = timelineEndMs(points);
  // The rates lack the operations of the recovery phase, so they would seem to fall to 0 while the load continues.
  const rates = continuedMs > 0 ? points.filter(({ startMs }) => startMs < run.spec.phases.measureMs) : points;
  const charts = [throughputChart(rates, run, summary, toMs), latencyOverTime(points, run, summary, toMs)];
  const note = `The load continued for ${formatTenths(continuedMs)} after the measure phase, while Orrery waited for the recovery. The charts and the table omit those operations.`;
  const behind = overlay === null ? [null, null] : overlaySeries(overlay, points);
  return html`${charts.map((chart, index) => chartFigure(withSeries(chart, behind[index] ?? null)))}
${continuedMs > 0 ? html`<p class="note">${note}</p>` : emptyHtml}${stagesTable(run)}
<details><summary>Data as a table</summary>
${htmlTable(
  "Rates and latency over time; the measure phase starts at 0 s, and latency covers the operations answered in each second",
  ["from:", "offered:", "achieved:", "failed:", "p50:", "p99:"],
  points
    .filter((point) => rates.includes(point) || point.p50Ms !== null)
    .map((point) => [`${point.startMs / 1000} s`, ...formatPointCells(point)]),
)}</details>
`;
}

/** @param toMs The end of the time axis, in milliseconds since the start of the measure phase */
export const timeCharts = (
  points: readonly TimePoint[],
  run: RunTimeline,
  events: RunEvents,
  toMs = timelineEndMs(points),
): readonly [Chart, Chart] => [throughputChart(points, run, events, toMs), latencyOverTime(points, run, events, toMs)];

const formatPointCells = ({ offeredRate, achievedRate, failedRate, p50Ms, p99Ms }: TimePoint): string[] => [
  ...[offeredRate, achievedRate, failedRate].map(formatRate),
  ...[p50Ms, p99Ms].map((ms) => (ms === null ? "none" : formatMs(ms))),
];

/** The maximum number of stages in the table. More stages are usually recurring peaks, which the charts show better. */
const maxStageRows = 20;

/** Renders a table of the load stages, which shows at which stage the network fell behind. */
function stagesTable(run: CompleteRun): Html {
  const stages = aggregateByStage(run.spec, run.workers);
  if (stages.length === 0 || stages.length > maxStageRows) return emptyHtml;
  const levelText = (level: number) =>
    run.spec.arrival.kind === "open" ? formatRate(level) : plural(Math.round(level), "user");
  return htmlTable(
    "Stages of the load",
    ["from:", "load", "offered:", "achieved:", "failed:", "p50:", "p99:"],
    stages.map(([{ from, to, name }, point]) => [
      `${point.startMs / 1000} s`,
      `${name === undefined ? "" : `${name}: `}${from === to ? "" : `${levelText(from)} to `}${levelText(to)}`,
      ...formatPointCells(point),
    ]),
  );
}

/** Returns the throughput and p99 series of a baseline, truncated to the duration of the run. */
function overlaySeries({ name, timeline: other }: NamedOverlay, points: readonly TimePoint[]): Series[] {
  const shown = other.filter((point) => point.startMs < timelineEndMs(points));
  const style = { color: "var(--line-4)", dash: "dotted", width: 1.75 } as const;
  const rate = { name: `achieved, ${name}`, points: stepPoints(shown, (point) => point.achievedRate), level: true };
  const p99 = { name: `p99, ${name}`, points: shown.map((point) => [midpointSeconds(point), point.p99Ms] as const) };
  return [
    { ...rate, ...style },
    { ...p99, ...style },
  ];
}

const withSeries = (chart: Chart, series: Series | null): Chart =>
  series === null ? chart : { ...chart, series: [...chart.series, series] };

export const midpointSeconds = (point: TimePoint): number => (point.startMs + point.widthMs / 2) / 1000;

/** Returns the end of the last interval, in milliseconds since the start of the measure phase. */
export function timelineEndMs(points: readonly TimePoint[]): number {
  const last = points.at(-1);
  return last === undefined ? 1_000 : last.startMs + last.widthMs;
}

function throughputChart(points: readonly TimePoint[], run: RunTimeline, events: RunEvents, toMs: number): Chart {
  const line = (name: string, rate: (point: TimePoint) => number, style: Omit<Series, "name" | "points">): Series => ({
    name,
    points: stepPoints(points, rate),
    level: true,
    ...style,
  });
  return {
    id: "throughput",
    title: "Operations per second",
    description: `Operations that were due, succeeded and failed. ${faultSentence(events, run)}`,
    x: timeAxis(points[0]?.startMs ?? 0, toMs),
    y: { min: 0, format: (value) => value.toLocaleString("en-GB") },
    series: [
      line("offered", (point) => point.offeredRate, { color: "var(--quiet)", dash: "dashed" }),
      line("achieved", (point) => point.achievedRate, { color: "var(--line-1)", width: 2 }),
      line("failed", (point) => point.failedRate, { color: "var(--bad)" }),
    ],
    ...timeAnnotations(events, run, toMs),
  };
}

/**
 * Returns the midpoint of each interval, plus the two outer edges so that the first and last steps are drawn in full.
 */
export function stepPoints(points: readonly TimePoint[], rate: (point: TimePoint) => number): [number, number][] {
  const [first] = points;
  const last = points.at(-1);
  return first === undefined || last === undefined
    ? []
    : [
        [first.startMs / 1000, rate(first)],
        ...points.map((point): [number, number] => [midpointSeconds(point), rate(point)]),
        [(last.startMs + last.widthMs) / 1000, rate(last)],
      ];
}

function latencyOverTime(points: readonly TimePoint[], run: RunTimeline, events: RunEvents, toMs: number): Chart {
  const p50: Series = {
    name: "p50",
    color: "var(--line-3)",
    points: points.map((point) => [midpointSeconds(point), point.p50Ms]),
  };
  // The p50 is not available while a run is in progress.
  const hasP50 = points.length === 0 || points.some(({ p50Ms }) => p50Ms !== null);
  return {
    id: "latency",
    title: `Latency, ${hasP50 ? "p50 and " : ""}p99 of each second`,
    description: `Latency of the operations answered in each second. ${faultSentence(events, run)}`,
    x: timeAxis(points[0]?.startMs ?? 0, toMs),
    y: logLatencyAxis(points.flatMap((point) => [point.p50Ms ?? [], point.p99Ms ?? []].flat())),
    series: [
      ...(hasP50 ? [p50] : []),
      {
        name: "p99",
        color: "var(--line-1)",
        width: 2,
        points: points.map((point) => [midpointSeconds(point), point.p99Ms]),
      },
    ],
    ...timeAnnotations(events, run, toMs),
  };
}

/** Returns a logarithmic axis in milliseconds that starts and ends at powers of ten. */
export function logLatencyAxis(values: readonly number[]): Axis {
  const positive = values.filter((value) => value > 0);
  const low = Math.floor(Math.log10(positive.reduce((least, value) => Math.min(least, value), 1_000_000)));
  const high = Math.ceil(Math.log10(positive.reduce((most, value) => Math.max(most, value), 0.001)));
  return { log: true, min: 10 ** low, max: 10 ** Math.max(high, low + 1), format: formatMs };
}

function faultSentence({ faults }: RunEvents, run: RunTimeline): string {
  const acts = faults.flatMap((fault) => fault.actedAtMs ?? []);
  return acts.length === 0
    ? "No fault was injected."
    : `${plural(acts.length, "fault")} acted, at ${acts.map((atMs) => `${((atMs - run.measureFromMs) / 1000).toFixed(1)} s`).join(", ")}.`;
}

/** Returns the shading and vertical lines that mark the warm-up, the cool-down, failovers and fault events. */
export function timeAnnotations(
  events: RunEvents,
  run: RunTimeline,
  endMs: number,
): Pick<Chart, "marks" | "bands" | "keys"> {
  const at = (atMs: number): number => (atMs - run.measureFromMs) / 1000;
  const marks: Mark[] = [];
  const bands: Band[] = [];
  const { warmupMs, measureMs } = run.spec.phases;
  if (warmupMs > 0) {
    bands.push({ from: -warmupMs / 1000, to: 0, color: "var(--unmeasured)" });
  }
  if (endMs > measureMs) {
    bands.push({ from: measureMs / 1000, to: endMs / 1000, color: "var(--unmeasured)" });
  }
  for (const [position, fault] of events.faults.entries()) {
    const { actedAtMs } = fault;
    if (actedAtMs === null) {
      continue;
    }
    marks.push({ at: at(actedAtMs), label: "fault", number: position + 1, color: "var(--bad)" });
    if (fault.failover_ms !== null) {
      bands.push({ from: at(actedAtMs), to: at(actedAtMs + fault.failover_ms), color: "var(--failover)" });
    }
    if (fault.leaderAfterAtMs !== null && hasNewLeader(fault)) {
      marks.push({ at: at(fault.leaderAfterAtMs), color: "var(--ink)", dash: "dashed", width: 1 });
    }
    for (const backAtMs of [...recoveryTimes(fault.members), fault.healedAtMs ?? null]) {
      if (backAtMs !== null) {
        marks.push({ at: at(backAtMs), color: "var(--good)", dash: "dotted", width: 1.5 });
      }
    }
  }
  const unplanned = (events.members?.changes ?? []).filter(({ by }) => by !== "fault");
  marks.push(...unplanned.map(({ atMs }) => ({ at: at(atMs), color: "var(--doubt)" })));
  const hasDash = (dash: Mark["dash"]): boolean => marks.some((mark) => mark.dash === dash);
  const hasBand = (color: string): boolean => bands.some((band) => band.color === color);
  const keys: readonly (readonly [isShown: boolean, key: LegendEntry])[] = [
    [unplanned.length > 0, { name: "member exited or replaced", color: "var(--doubt)", shape: "upright solid" }],
    [marks.length > unplanned.length, { name: "fault injected", color: "var(--bad)", shape: "upright solid" }],
    [hasDash("dashed"), { name: "new leader", color: "var(--ink)", shape: "upright dashed" }],
    [hasDash("dotted"), { name: recoveryLegendLabel(events), color: "var(--good)", shape: "upright dotted" }],
    [hasBand("var(--failover)"), { name: disruptionTerm(events.faults), color: "var(--failover)", shape: "band" }],
    [hasBand("var(--unmeasured)"), { name: "not judged", color: "var(--unmeasured)", shape: "band" }],
  ];
  return { marks, bands, keys: keys.flatMap(([isShown, key]) => (isShown ? key : [])) };
}

const maxRecoveryMarks = 10;

/**
 * Returns the times at which pods became ready again. Many marks would hide the curves, so a large fault shows only the
 * first pod and, once all are ready, the last.
 */
function recoveryTimes(members: RunEvents["faults"][number]["members"]): number[] {
  const times = members.flatMap(({ readyAtMs }) => readyAtMs ?? []);
  if (members.length <= maxRecoveryMarks || times.length === 0) return times;
  return [Math.min(...times), ...(times.length === members.length ? [Math.max(...times)] : [])];
}

function recoveryLegendLabel({ faults }: RunEvents): string {
  const hasMembers = faults.some(({ members }) => members.length > 0);
  const hasLinks = faults.some(hasAffectedLinks);
  const isSummarised = faults.some(({ members }) => members.length > maxRecoveryMarks);
  const back = isSummarised ? "first and last pod back" : "pod back";
  return [...(hasMembers ? [back] : []), ...(hasLinks ? ["links restored"] : [])].join(", ");
}

export const lineStyles = [
  { color: "var(--line-1)", dash: "solid" },
  { color: "var(--line-2)", dash: "dashed" },
  { color: "var(--line-3)", dash: "dotted" },
  { color: "var(--line-4)", dash: "solid" },
] as const;

/** Renders the percentile curve of each operation, on a logarithmic axis (p90, p99, p99.9 and so on). */
export function distributionFigure(run: CompleteRun, overlay: NamedOverlay | null = null): Html {
  const curves = [...run.totals]
    .map(([name, totals]) => ({ name, points: curveOf(totals) }))
    .filter(({ points }) => points.length > 0);
  const others = curves.map(({ name }) => overlay?.curves.get(name) ?? []);
  return percentileFigure(
    {
      id: "distribution",
      title: "Latency by percentile",
      description: `Share of ${curves.map(({ name }) => name).join(" and ")} that completed within each latency; the table below has the figures.`,
    },
    [
      ...curves.map(({ name, points }, index) => curveSeries(name, points, index, false)),
      ...others.flatMap((points, index) =>
        points.length === 0 ? [] : curveSeries(`${curves[index]?.name}, ${overlay?.name}`, points, index, true),
      ),
    ],
  );
}

export const curveOf = ({ succeeded, failed, successLatency }: OperationTotals): CurvePoint[] =>
  percentileCurve(successLatency, succeeded + failed);

/** Renders a chart of latency by percentile from curves that {@link curveOf} returns. */
export function percentileFigure(caption: Caption, series: readonly Series[]): Html {
  const all = series.flatMap(({ points }) => points);
  const odds = all.reduce((most, [one]) => Math.max(most, one), 10);
  return chartFigure({
    ...caption,
    x: { log: true, min: 1, max: 10 ** Math.ceil(Math.log10(odds)), format: percentileName },
    y: logLatencyAxis(all.flatMap(([, ms]) => ms ?? [])),
    series,
  });
}

function curveSeries(name: string, points: readonly CurvePoint[], index: number, behind: boolean): Series {
  const style = lineStyles[index % lineStyles.length] ?? lineStyles[0];
  return {
    name,
    width: behind ? 1.25 : 2,
    ...style,
    ...(behind ? { color: "var(--line-4)" } : {}),
    points: points.map((point) => [point.odds, point.ms] as const),
  };
}

/** Converts odds into a percentile label: 1 is p0, 10 is p90, 100 is p99 and 1,000 is p99.9. */
function percentileName(odds: number): string {
  const nines = Math.round(Math.log10(odds));
  return `p${nines === 0 ? "0" : nines === 1 ? "90" : nines === 2 ? "99" : `99.${"9".repeat(nines - 2)}`}`;
}
