import { GraphChart, LineChart } from "echarts/charts";
import { GridComponent, MarkAreaComponent, MarkLineComponent } from "echarts/components";
import { init, use } from "echarts/core";
import { SVGRenderer } from "echarts/renderers";
import { type Html, html } from "../html/markup.ts";
import type { LaneChart } from "./lanes.ts";
import { accessibleSvg, type Caption, type LegendEntry, legend } from "./svg.ts";

use([GraphChart, LineChart, GridComponent, MarkAreaComponent, MarkLineComponent, SVGRenderer]);

/**
 * The style of a line. Colors are CSS variables from html/style.ts, so that one drawing works in light mode, dark mode
 * and print.
 */
export interface LineStyle {
  readonly color: string;
  readonly width?: number;
  readonly dash?: "solid" | "dashed" | "dotted";
}

export interface Series extends LineStyle {
  readonly name: string;
  /** The x and y values. A null y leaves a gap. */
  readonly points: readonly (readonly [number, number | null])[];
  /** Draws a step line, with each point at the middle of its step, instead of a sloped line. */
  readonly level?: boolean;
  /** Draws dots instead of a line. */
  readonly dots?: boolean;
}

/** A vertical line at a point in time. */
export interface Mark extends LineStyle {
  readonly at: number;
  /** A noun. Marks that are too close for separate labels share one, such as `faults 1, 2`. */
  readonly label?: string;
  /** The number that follows the label. */
  readonly number?: number;
}

/** A shaded range of the x axis. */
export interface Band {
  readonly from: number;
  readonly to: number;
  readonly color: string;
}

export interface Axis {
  readonly log?: boolean;
  readonly min?: number;
  readonly max?: number;
  /** The exact tick positions. */
  readonly ticks?: readonly number[];
  readonly format: (value: number) => string;
}

export interface Chart extends Caption {
  readonly x: Axis;
  readonly y: Axis;
  readonly series: readonly Series[];
  readonly marks?: readonly Mark[];
  readonly bands?: readonly Band[];
  /** Legend entries in addition to those of the series. */
  readonly keys?: readonly LegendEntry[];
}

type Options = Readonly<Record<string, unknown>>;

/**
 * Each chart is drawn in two sizes, because text that is sized for a wide page is unreadable when scaled down to a
 * phone.
 */
const sizes = { wide: { width: 880, height: 280 }, narrow: { width: 360, height: 260 } } as const;
type Size = keyof typeof sizes;
const fontSize = 12;

/** Renders a chart as a figure with a legend. The style sheet displays the size that fits the screen. */
export const chartFigure = (chart: Chart): Html => html`<figure>
<figcaption><h3>${chart.title}</h3>${legend(legendEntriesOf(chart))}</figcaption>
${renderAtSize(chart, "wide")}
${renderAtSize(chart, "narrow")}
</figure>
`;

export const legendEntriesOf = ({ series, keys = [] }: Chart): LegendEntry[] => [
  ...series.map(
    ({ name, color, dash, dots }): LegendEntry => ({
      name,
      color,
      shape: dots === true ? "swatch" : (dash ?? "solid"),
    }),
  ),
  ...keys,
];

/** Renders a small chart without a legend, for groups of charts that share one. */
export const chartPanel = (chart: Chart): Html =>
  html`<figure><figcaption><h4>${chart.title}</h4></figcaption>
${renderAtSize(chart, "narrow")}</figure>
`;

function renderAtSize(chart: Chart, size: Size): Html {
  const { width, height } = sizes[size];
  const id = `${chart.id}-${size}`;
  const attributes = `class="${size}" viewBox="0 0 ${width} ${height}"`;
  return accessibleSvg({ ...chart, id }, attributes, renderEchartsSvg(optionsOf(chart, size), sizes[size], id));
}

/** Renders ECharts options to SVG. IDs are made unique in the page, and markup for interactivity is removed. */
export function renderEchartsSvg(
  options: Options,
  size: { readonly width: number; readonly height: number },
  id: string,
): string {
  const instance = init(null, null, { renderer: "svg", ssr: true, ...size });
  try {
    instance.setOption({ animation: false, textStyle: { fontFamily: "inherit", fontSize }, ...options });
    return instance
      .renderToSVGString()
      .replace(/^[\s\S]*?<svg[^>]*>/, "")
      .replace(/<\/svg>\s*$/, "")
      .replace(/<style\s*>[\s\S]*?<\/style>/, "")
      .replaceAll(/ (?:class|ecmeta_[a-z_]+|pointer-events)="[^"]*"/g, "")
      .replaceAll(/\bzr\d+-/g, `${id}-`);
  } finally {
    instance.dispose();
  }
}

/** Wraps long labels onto several lines. */
const labelWrapping = { width: 120, overflow: "break" } as const;

function optionsOf({ x, y, series, marks = [], bands = [] }: Chart, size: Size): Options {
  const axis = (which: Axis, grid: boolean): Options => ({
    type: which.log === true ? "log" : "value",
    ...(which.min === undefined ? {} : { min: which.min }),
    ...(which.max === undefined ? {} : { max: which.max }),
    axisLine: { show: !grid, lineStyle: { color: "var(--rule-strong)" } },
    axisTick: { show: !grid, lineStyle: { color: "var(--rule-strong)" }, ...ticksOf(which) },
    axisLabel: {
      color: "var(--muted)",
      fontSize,
      formatter: which.format,
      hideOverlap: true,
      ...labelWrapping,
      ...ticksOf(which),
    },
    splitLine: { show: grid, lineStyle: { color: "var(--rule)" } },
    splitNumber: 4,
  });
  return {
    // All charts have the same margin, so that their time axes line up. Longer labels widen it.
    grid: { left: 56, right: size === "wide" ? 20 : 14, top: 22, bottom: 24, outerBoundsContain: "axisLabel" },
    xAxis: axis(x, false),
    yAxis: axis(y, true),
    series: series.map(({ name, points, color, width, dash, level, dots }, index) => ({
      name,
      type: "line",
      step: level === true ? "middle" : false,
      silent: true,
      ...symbolsOf(points, color, dots === true),
      emphasis: { disabled: true },
      lineStyle: { color, width: dots === true ? 0 : (width ?? 1.5), type: dash ?? "solid" },
      data: points.map(([at, value]) => [at, value]),
      ...(index === 0 ? { markLine: markLine(marks, x, size), markArea: markArea(bands) } : {}),
    })),
  };
}

/** A line cannot show a point without neighbors, so such a point gets a small dot. */
function symbolsOf(points: Series["points"], color: string, isDotted: boolean): Options {
  if (isDotted) return { showSymbol: true, symbol: "circle", symbolSize: 7, itemStyle: { color, opacity: 0.75 } };
  const hasValue = (index: number): boolean => (points[index]?.[1] ?? null) !== null;
  const isIsolated = (index: number): boolean => hasValue(index) && !hasValue(index - 1) && !hasValue(index + 1);
  if (!points.some((_, index) => isIsolated(index))) return { showSymbol: false };
  const symbol = (_: unknown, { dataIndex }: { readonly dataIndex: number }) =>
    isIsolated(dataIndex) ? "circle" : "none";
  return { showSymbol: true, symbol, symbolSize: 4, itemStyle: { color } };
}

const ticksOf = ({ ticks }: Axis): Options => (ticks === undefined ? {} : { customValues: ticks });

/** An upper estimate of the width of a bold character, and the width of the margins of a chart, in pixels. */
const characterWidth = 7;
const marginsWidth = 90;
const maxNumbersInLabel = 3;

function sharedLabel(marks: readonly Mark[]): string {
  const texts = [...Map.groupBy(marks, ({ label }) => label)].map(([label, own]) => {
    const numbers = own.flatMap(({ number }) => number ?? []).sort((a, b) => a - b);
    const noun = own.length === 1 ? label : `${label}s`;
    return numbers.length > maxNumbersInLabel ? `${numbers.length} ${noun}` : `${noun} ${numbers.join(", ")}`.trim();
  });
  return texts.join(", ");
}

/** Merges the labels that would overlap. Returns the text of each group by its first mark, above which it is centered. */
function markLabels(marks: readonly Mark[], { min = 0, max = 1 }: Axis, size: Size): Map<Mark | undefined, string> {
  const pixelsPerUnit = (sizes[size].width - marginsWidth) / (max - min);
  const overlaps = (left: readonly Mark[], right: readonly Mark[]): boolean =>
    ((right[0]?.at ?? 0) - (left[0]?.at ?? 0)) * pixelsPerUnit <
    ((sharedLabel(left).length + sharedLabel(right).length) / 2 + 1) * characterWidth;
  const groups: Mark[][] = [];
  for (const mark of marks.filter(({ label }) => label !== undefined).sort((a, b) => a.at - b.at)) {
    let group = [mark];
    // A merged label is wider, so it can overlap the label before it as well.
    while (groups.length > 0 && overlaps(groups.at(-1) ?? [], group)) group = [...(groups.pop() ?? []), ...group];
    groups.push(group);
  }
  return new Map(groups.map((group) => [group[0], sharedLabel(group)]));
}

function markLine(marks: readonly Mark[], x: Axis, size: Size): Options {
  const labels = markLabels(marks, x, size);
  return {
    silent: true,
    animation: false,
    symbol: "none",
    data: marks.map((mark) => ({
      xAxis: mark.at,
      lineStyle: { color: mark.color, type: mark.dash ?? "solid", width: mark.width ?? 1.25 },
      label: {
        show: labels.has(mark),
        formatter: labels.get(mark) ?? "",
        color: mark.color,
        fontSize,
        fontWeight: "bold",
        textBorderWidth: 0,
      },
    })),
  };
}

function markArea(bands: readonly Band[]): Options {
  return {
    silent: true,
    animation: false,
    data: bands.map(({ from, to, color }) => [{ xAxis: from, itemStyle: { color } }, { xAxis: to }]),
  };
}

const tickStepsSeconds = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1_800, 3_600, 7_200, 14_400];

/**
 * Returns about `maxTicks` or fewer round tick positions in a time range, in seconds. All times are relative to the
 * start of the measure phase.
 */
function tickSeconds(fromMs: number, toMs: number, maxTicks: number): number[] {
  const length = (toMs - fromMs) / 1000;
  const step = tickStepsSeconds.find((candidate) => length / candidate <= maxTicks) ?? Math.ceil(length);
  const first = Math.ceil(fromMs / 1000 / step);
  const last = Math.floor(toMs / 1000 / step);
  return Array.from({ length: last - first + 1 }, (_, index) => (first + index) * step);
}

const formatTickSeconds = (seconds: number): string => `${seconds} s`;

/** Returns the time axis of a chart. */
export const timeAxis = (fromMs: number, toMs: number): Axis => {
  return { min: fromMs / 1000, max: toMs / 1000, ticks: tickSeconds(fromMs, toMs, 10), format: formatTickSeconds };
};

/** Returns the time axis labels of a lane chart. */
export const timeTicks = (fromMs: number, toMs: number): NonNullable<LaneChart["ticks"]> =>
  tickSeconds(fromMs, toMs, 6).map((seconds) => ({
    at: (seconds * 1000 - fromMs) / (toMs - fromMs),
    text: formatTickSeconds(seconds),
  }));
