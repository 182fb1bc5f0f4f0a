import { emptyHtml, escapeHtml, type Html, html } from "../html/markup.ts";
import { accessibleSvg, type Caption, type LegendEntry, legend } from "./svg.ts";

/** A bar in a row. Its ends are fractions of the chart width. */
export interface Bar {
  readonly from: number;
  readonly to: number;
  readonly color: string;
  /** Draws an outline on top of all other bars. */
  readonly isFrame?: true;
}

export interface Lane {
  readonly name: string;
  /** The text to the right of the bars. */
  readonly value?: string;
  /** The tooltip of the row. */
  readonly hint: string;
  readonly bars: readonly Bar[];
}

/**
 * Rows of bars on a shared axis. Names and values are HTML text outside the SVG, so that one drawing fits every screen
 * size.
 */
export interface LaneChart extends Caption {
  readonly keys?: readonly LegendEntry[];
  readonly rows: readonly Lane[];
  /** The axis labels below the bars. `at` is a fraction of the width. */
  readonly ticks?: readonly { readonly at: number; readonly text: string }[];
  /**
   * The height of the bars, as a fraction of the row height.
   *
   * @default 0.5
   */
  readonly thickness?: number;
}

const width = 1_000;
const rowHeight = 100; // These sizes are in SVG units. The drawing is stretched to fit its container.
const minBarWidth = 3;

export function renderLanes({ rows, keys = [], ticks = [], thickness = 0.5, ...caption }: LaneChart): Html {
  const shownHeight = Math.min(24, Math.max(5, 420 / rows.length));
  const labelStep = Math.ceil(14 / shownHeight); // If the rows are thin, only every nth row has space for a label.
  const texts = rows.flatMap(({ name, value }, row) =>
    row % labelStep === 0
      ? html`<span style="grid-row:${row + 1}/span ${labelStep}">${name}</span>${value === undefined ? emptyHtml : html`<b style="grid-row:${row + 1}/span ${labelStep}">${value}</b>`}`
      : [],
  );
  const attributes = `viewBox="0 0 ${width} ${rows.length * rowHeight}" preserveAspectRatio="none" style="grid-row:1/span ${rows.length}"`;
  const hints = rows.map(
    ({ hint }, row) =>
      `<path d="M0 ${row * rowHeight}h${width}v${rowHeight}H0z" fill="transparent"><title>${escapeHtml(hint)}</title></path>`,
  );
  return html`<figure>
<figcaption><h3>${caption.title}</h3>${legend(keys)}</figcaption>
<div class="lanes" style="grid-template-rows:repeat(${rows.length},${Math.round(shownHeight)}px)">
${accessibleSvg(caption, attributes, [...pathsOf(rows, thickness), ...hints].join(""))}
${texts}${ticks.length === 0 ? emptyHtml : html`<div class="ticks">${ticks.map(({ at, text }) => html`<span style="left:${Math.round(1000 * at) / 10}%">${text}</span>`)}</div>`}</div>
</figure>
`;
}

/** Returns one SVG path for all bars with the same style, because a page can have ten thousand bars. */
function pathsOf(rows: readonly Lane[], thickness: number): string[] {
  const paths = new Map<string, string>();
  const height = Math.round(rowHeight * thickness);
  for (const [row, { bars }] of rows.entries()) {
    for (const { from, to, color, isFrame } of bars) {
      const left = Math.min(width - minBarWidth, Math.round(width * Math.max(0, from)));
      const right = Math.max(left + minBarWidth, Math.round(width * Math.min(1, to)));
      const attributes = isFrame ? `class="frame" stroke="${color}"` : `fill="${color}"`;
      const bar = `M${left} ${row * rowHeight + Math.floor((rowHeight - height) / 2)}H${right}v${height}H${left}z`;
      paths.set(attributes, (paths.get(attributes) ?? "") + bar);
    }
  }
  return [...paths]
    .sort(([a], [b]) => (a < b ? 1 : -1))
    .map(([attributes, path]) => `<path ${attributes} d="${path}"/>`);
}

/** The number of colors in a scale. They are defined in html/style.ts. */
const shadeCount = 6;

/** A grid of cells in which higher values are darker. */
export interface HeatMap extends Omit<LaneChart, "rows" | "thickness"> {
  /** The color scale. */
  readonly family: "rate" | "heat";
  readonly format: (value: number) => string;
  readonly rows: readonly (Omit<Lane, "bars"> & {
    /** One value per column. Null leaves the cell empty. */
    readonly values: readonly (number | null)[];
    readonly frames?: readonly Bar[];
  })[];
}

/**
 * The maximum number of rows and columns. More would be thinner than a line, and the cell count grows quadratically
 * with the member count.
 */
const maxCells = 120;

/** Splits a list into at most {@link maxCells} parts of adjacent items. */
function bands<Item>(items: readonly Item[]): Item[][] {
  const size = Math.ceil(items.length / maxCells);
  return Array.from({ length: Math.ceil(items.length / size) }, (_, band) =>
    items.slice(band * size, (band + 1) * size),
  );
}

/** Returns the maximum of the values. Merged cells use it, so that a slow member stays visible among its neighbors. */
const highest = (values: readonly (number | null | undefined)[]): number | null =>
  values.reduce<number | null>((most, value) => (value == null ? most : Math.max(most ?? value, value)), null);

/** Merges adjacent rows and columns of a large map. */
function condenseRows(rows: HeatMap["rows"]): HeatMap["rows"] {
  if (rows.length <= maxCells && rows.every(({ values }) => values.length <= maxCells)) return rows;
  return bands(rows).map((band) => {
    const first = band[0]?.name ?? "";
    const last = band.at(-1)?.name;
    const values = (band[0]?.values ?? []).map((_, column) => highest(band.map((row) => row.values[column])));
    return {
      name: first,
      hint: band.length === 1 ? (band[0]?.hint ?? "") : `${first} to ${last}`,
      values: bands(values).map(highest),
      frames: band.flatMap(({ frames = [] }) => frames),
    };
  });
}

export function heatMap({ family, format, rows: all, keys = [], ...rest }: HeatMap): Html {
  const rows = condenseRows(all);
  const bounds = boundsOf(rows.flatMap(({ values }) => values.flatMap((value) => value ?? [])));
  // Spread the shades over the entire scale, unless there are only two or three, which would exaggerate their
  // differences.
  const colorOf = (place: number): string =>
    `var(--${family}-${1 + Math.round((place * (shadeCount - 1)) / Math.max(3, bounds.length))})`;
  const names = [...bounds.map((bound) => `under ${format(bound)}`), bounds.length === 0 ? "any" : "more"];
  return renderLanes({
    ...rest,
    ...(rows !== all && { title: `${rest.title} (each cell shows the highest of adjacent values)` }),
    thickness: 0.94,
    keys: [...names.map((name, place) => ({ name, color: colorOf(place), shape: "swatch" as const })), ...keys],
    rows: rows.map(({ values, frames = [], ...row }) => {
      const cells = values.flatMap((value, column): Bar[] => {
        const color = colorOf(bounds.filter((bound) => (value ?? 0) >= bound).length);
        return value === null ? [] : [{ from: column / values.length, to: (column + 1) / values.length, color }];
      });
      return { ...row, bars: [...cells, ...frames] };
    }),
  });
}

/** Returns round boundaries between the smallest and the largest value, evenly spaced on a logarithmic scale. */
function boundsOf(values: readonly number[]): number[] {
  const positive = values.filter((value) => value > 0);
  const low = positive.reduce((least, value) => Math.min(least, value), Number.POSITIVE_INFINITY);
  const high = positive.reduce((most, value) => Math.max(most, value), 0);
  const round = Array.from({ length: 16 }, (_, decade) => [1, 2, 5].map((factor) => factor * 10 ** (decade - 4)))
    .flat()
    .filter((bound) => bound > low && bound < high);
  const every = Math.ceil(round.length / (shadeCount - 1));
  return round.filter((_, index) => index % every === every - 1);
}
