import { podsWithChain } from "../../../schema/network/groups.ts";
import type { HaltPeriod } from "../../../schema/results/summary-damage.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { median } from "../../metrics/numbers.ts";
import { type Chart, type Series, timeAxis } from "./line-chart.ts";
import { type RunEvents, type RunTimeline, timeAnnotations } from "./run-charts.ts";

/**
 * The block height of each member at a time after the start of the measure phase. A height is null if the member did
 * not respond.
 */
export interface HeightSample {
  readonly atMs: number;
  readonly heights: readonly (number | null)[];
  /** The highest final height of any member. Omitted if it is unknown, or if every block is final at once. */
  readonly final?: number;
}

/**
 * The maximum number of members to draw individually. A larger network is drawn as its highest, median and lowest
 * height.
 */
const maxLines = 8;

const haltColor = "var(--failover)";

/** Returns the chart of the members' heights over time, with the faults marked and the halts shaded. */
export function heightsChart(
  samples: readonly HeightSample[],
  run: RunTimeline & { readonly spec: Pick<RunSpec, "endpoints"> },
  events: RunEvents,
  toMs: number,
  halts: readonly HaltPeriod[] = [],
): Chart {
  const { phases } = run.spec;
  const endpoints = podsWithChain(run.spec.endpoints);
  type Line = readonly [name: string, valueIn: (heights: HeightSample["heights"]) => number | null];
  const overAll = (name: string, combine: (known: number[]) => number): Line => [
    name,
    (heights) => (heights.some((one) => one !== null) ? combine(heights.filter((one) => one !== null)) : null),
  ];
  const lines: Line[] =
    endpoints.length <= maxLines
      ? endpoints.map(({ pod, twin }, place) => [
          twin === undefined ? pod : `${pod} (twin)`,
          (heights) => heights[place] ?? null,
        ])
      : [
          overAll("highest", (all) => Math.max(...all)),
          overAll("median", median),
          overAll("lowest", (all) => Math.min(...all)),
        ];
  // Members are usually at the same height, so each line is thinner than the one below it.
  const series = lines.map(
    ([name, valueIn], index): Series => ({
      name,
      color: `var(--line-${(index % 4) + 1})`,
      width: index < 4 ? 4.5 - index : 1.5,
      dash: index < 4 ? "solid" : "dashed",
      points: samples.map(({ atMs, heights }) => [atMs / 1000, valueIn(heights)]),
    }),
  );
  if (samples.some(({ final }) => final !== undefined)) {
    const points = samples.map(({ atMs, final }) => [atMs / 1000, final ?? null] as const);
    series.push({ name: "final", color: "var(--ink)", width: 1.5, dash: "dotted", points });
  }
  const lowest = Math.min(...series.flatMap(({ points }) => points.flatMap(([, height]) => height ?? [])));
  // A disruption of acknowledgements says nothing about blocks, so this chart does not shade it.
  const faults = events.faults.map((fault) => ({ ...fault, failover_ms: null }));
  const { keys = [], bands = [], ...layer } = timeAnnotations({ ...events, faults }, run, toMs);
  const haltBands = halts.map(({ from_ms, to_ms }) => ({
    from: from_ms / 1000,
    to: (to_ms ?? toMs) / 1000,
    color: haltColor,
  }));
  const haltKeys = halts.length === 0 ? [] : [{ name: "halt", color: haltColor, shape: "band" } as const];
  return {
    id: "heights",
    title: "Block height of each member",
    description: "The height of each member's latest block. A line has a gap while the member did not answer.",
    x: timeAxis(-phases.warmupMs, toMs),
    y: {
      min: Number.isFinite(lowest) ? 10 * Math.floor(lowest / 10) : 0,
      format: (value) => value.toLocaleString("en-GB"),
    },
    series,
    ...layer,
    bands: [...bands, ...haltBands],
    // Blocks are compared outside the measure phase as well.
    keys: [
      ...keys.map((key) => (key.color === "var(--unmeasured)" ? { ...key, name: "outside the measure phase" } : key)),
      ...haltKeys,
    ],
  };
}
