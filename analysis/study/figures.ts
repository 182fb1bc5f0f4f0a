import type { ObjectiveResult } from "../../schema/results/summary.ts";
import {
  combinationsOf,
  matchesSettings,
  type Settings,
  type StudyRecord,
  type StudyRun,
  settingsText,
} from "../../schema/study/record.ts";
import { parseAxisValues } from "../../schema/study/search-range.ts";
import type { ComparisonRule } from "../compare/metric-thresholds.ts";
import { median } from "../metrics/numbers.ts";
import {
  type Axis,
  type Chart,
  chartFigure,
  chartPanel,
  legendEntriesOf,
  type Series,
} from "../report/charts/line-chart.ts";
import { legend } from "../report/charts/svg.ts";
import { formatMetric, plural } from "../report/format.ts";
import { emptyHtml, type Html, html } from "../report/html/markup.ts";
import { formatSettings, formatSettingValue, groupsOf } from "./outcome.ts";

/**
 * Plots a metric against each varied field, with one chart for every combination of the other fields. The charts share
 * their axis ranges.
 */
export function metricFigures(record: StudyRecord, measure: ComparisonRule): Html {
  const runs = record.runs.filter(
    (run) => run.verdict !== "invalid" && typeof run.record.values[measure.metric] === "number",
  );
  const fields = record.find === undefined ? Object.keys(record.vary) : [record.find.most];
  const charts = fields.map((field) => chartsAgainst(field, record, runs, measure)).filter((some) => some.length > 0);
  const [first] = charts;
  if (first === undefined) return emptyHtml;
  if (charts.length === 1 && first.length === 1) return html`${first.map(chartFigure)}`;
  return html`<div class="head"><h3>${measure.metric}</h3>${legend(first.slice(0, 1).flatMap(legendEntriesOf))}</div>
${charts.map((some, index) => html`<p class="note">against ${fields[index] ?? ""}</p><div class="panels">${some.map(chartPanel)}</div>`)}`;
}

/** Returns one chart for each combination of the other fields. */
function chartsAgainst(
  field: string,
  record: StudyRecord,
  runs: readonly StudyRun[],
  measure: ComparisonRule,
): Chart[] {
  const others = Object.fromEntries(Object.entries(record.vary).filter(([path]) => path !== field));
  const x = xAxis(field, record);
  if (x === undefined) return [];
  return combinationsOf(others).flatMap((settings, index): Chart[] => {
    const own = runs.filter(matchesSettings(settings));
    if (own.length === 0) return [];
    const points = own.map((run) => [x.placeOf(run), run.record.values[measure.metric] as number] as const);
    const places = [...new Set(points.map(([place]) => place))].sort((a, b) => a - b);
    const medians = places.map(
      (place) => [place, median(points.flatMap(([at, value]) => (at === place ? value : [])))] as const,
    );
    const limit = groupsOf(record).find((group) => sameSettings(group.settings, settings))?.limit;
    const title = formatSettings(settings);
    return [
      {
        id: idOf(`${measure.metric} ${field} ${index}`),
        title: title === "" ? `${measure.metric} against ${field}` : title,
        description: `${plural(own.length, "run")}. ${medians.map(([place, value]) => `${x.axis.format(place)}: ${formatMetric(measure.kind, value)}`).join("; ")}.`,
        x: x.axis,
        y: yAxis(runs, measure),
        series: [
          { name: "median", color: "var(--line-1)", width: 2, points: medians },
          { name: "a run", color: "var(--line-1)", dots: true, points },
          ...boundsOf(runs, measure).map(
            (bound): Series => ({
              name: "objective",
              color: "var(--bad)",
              dash: "dashed",
              width: 1.25,
              points: [x.axis.min ?? 0, x.axis.max ?? 0].map((end) => [end, bound]),
            }),
          ),
        ],
        ...(limit === undefined ? {} : { bands: [{ from: limit.low, to: limit.high, color: "var(--failover)" }] }),
      },
    ];
  });
}

const sameSettings = (one: Settings, other: Settings): boolean => settingsText(one) === settingsText(other);

const idOf = (text: string): string => text.replaceAll(/[^a-z0-9]+/gi, "-");

/** Returns the bounds of the objectives on a metric that are close enough to the data to be drawn. */
function boundsOf(runs: readonly StudyRun[], { metric }: ComparisonRule): number[] {
  const results = runs.flatMap(({ objectives }): ObjectiveResult[] =>
    objectives.filter((one) => one.metric === metric),
  );
  const most = Math.max(...runs.map(({ record }) => record.values[metric] ?? 0));
  return [...new Set(results.flatMap(({ min, max }) => [min ?? [], max ?? []].flat()))].filter(
    (bound) => bound <= most * 1.5,
  );
}

/** Returns a y axis that all charts of a metric share, so that they are comparable. */
function yAxis(runs: readonly StudyRun[], measure: ComparisonRule): Axis {
  const values = runs.flatMap(({ record }) => record.values[measure.metric] ?? []);
  const most = Math.max(...values, ...boundsOf(runs, measure));
  const least = Math.min(...values);
  const format = (value: number): string => formatMetric(measure.kind, value);
  if (measure.kind === "ratio" && least > 0.9) return { min: Math.floor(least * 100) / 100, max: 1, format };
  if (least > 0 && most / least > 30)
    return { log: true, min: 10 ** Math.floor(Math.log10(least)), max: 10 ** Math.ceil(Math.log10(most)), format };
  return { min: 0, max: roundUpToNiceNumber(most), format };
}

function roundUpToNiceNumber(value: number): number {
  const unit = 10 ** Math.floor(Math.log10(Math.max(value, 1e-9)));
  return unit * ([1, 2, 4, 5, 8, 10].find((factor) => factor * unit >= value) ?? 10);
}

/** The ratio of the highest to the lowest value at which the x axis becomes logarithmic. */
const minLogAxisRatio = 8;

const doublings = (low: number, high: number): number[] =>
  Array.from({ length: Math.floor(Math.log2(high / low)) + 1 }, (_, index) => low * 2 ** index);

/** Returns the x axis for a field. Numeric values are placed to scale, and other values are evenly spaced. */
function xAxis(
  field: string,
  { vary, find, runs }: StudyRecord,
): { readonly axis: Axis; readonly placeOf: (run: StudyRun) => number } | undefined {
  const isSearched = find?.most === field;
  const texts = isSearched ? [...new Set(runs.flatMap(({ settings }) => settings[field] ?? []))] : (vary[field] ?? []);
  const numbers = isSearched
    ? texts.map(Number.parseFloat)
    : (parseAxisValues(texts) ?? texts.map((_, index) => index + 1));
  const low = Math.min(...numbers);
  const high = Math.max(...numbers);
  if (texts.length < 2) return undefined;
  const unit = /\D*$/.exec(texts[0] ?? "")?.[0] ?? "";
  const log = low > 0 && high / low >= minLogAxisRatio;
  const margin = log ? (high / low) ** 0.06 : (high - low) * 0.08;
  return {
    axis: {
      ...(log ? { log } : {}),
      min: log ? low / margin : low - margin,
      max: log ? high * margin : high + margin,
      ticks: isSearched && log ? doublings(low, high) : numbers,
      format: (value) =>
        formatSettingValue(
          texts[numbers.findIndex((number) => Math.abs(number - value) <= Math.abs(value) * 1e-6)] ?? "",
        ) || `${Number(value.toPrecision(3))}${unit}`,
    },
    placeOf: ({ settings }) => numbers[texts.indexOf(settings[field] ?? "")] ?? 0,
  };
}
