import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { heatMap } from "../../analysis/report/charts/lanes.ts";
import { timeTicks } from "../../analysis/report/charts/line-chart.ts";
import { faultText } from "../../analysis/report/fault-text.ts";
import { faultTargetText, formatBytes, formatMs, formatRatio, plural } from "../../analysis/report/format.ts";
import { emptyHtml, type Html, html, htmlTable } from "../../analysis/report/html/markup.ts";
import type { OptionalResult } from "../../analysis/results/optional-files.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { latencyByFault, latencyFigure } from "./latency-over-time.ts";
import type { PeerTables } from "./read.ts";

/** Renders the report section for peer-to-peer latency, catch-up times and link traffic. */
export function peersSection(
  tables: NonNullable<OptionalResult<PeerTables>>,
  summary: Summary,
  run: MeasuredRun,
): Html {
  if ("reason" in tables) return html`<p class="note">${tables.reason}</p>`;
  return html`${latencyFigure(tables.latencies, summary, run)}
${latencyByFault(tables.latencies, run).map(({ caption, heads, rows }) => htmlTable(caption, heads, rows))}
${resyncTable(tables.resyncs, summary)}
${latencyMatrix(tables.pairs)}
${linkHeatMap(tables.linkUse, run)}`;
}

function resyncTable(resyncs: PeerTables["resyncs"], { faults }: Summary): Html {
  const after = (ms: number | null): string => (ms === null ? "" : formatMs(ms));
  const rows = resyncs.map(({ fault, peers, p50_ms, last_ms, sent, whole }) => {
    const found = faults[fault - 1];
    return [
      found === undefined ? String(fault) : `${fault}: ${faultText(found)} ${faultTargetText(found)}`,
      peers === 0 ? "none" : String(peers),
      after(p50_ms),
      after(last_ms),
      whole === 0 ? "none" : formatBytes(sent),
      whole === 0 ? "" : `${formatBytes(whole)} (${formatRatio(sent / whole, 1)})`,
    ];
  });
  return rows.length === 0
    ? emptyHtml
    : htmlTable(
        "Catch-up times, from the end of each fault or the restart of a killed peer",
        ["fault", "peers behind:", "half caught up after:", "all after:", "sent over new links:", "full documents:"],
        rows,
      );
}

/** Renders a heat map of the median latency between each pair of peers. */
function latencyMatrix(pairs: PeerTables["pairs"]): Html {
  const ordinals = [...new Set(pairs.flatMap(({ writer, reader }) => [writer, reader]))].sort((a, b) => a - b);
  const writers = new Set(pairs.map(({ writer }) => writer));
  const found = new Map(pairs.map(({ writer, reader, p50_ms }) => [`${writer} ${reader}`, p50_ms]));
  const all = pairs.flatMap(({ p50_ms }) => p50_ms ?? []);
  if (all.length === 0) return emptyHtml;
  const range = (values: readonly number[]): string =>
    values.length === 0
      ? "nothing received"
      : `${formatMs(values.reduce((a, b) => Math.min(a, b)))} to ${formatMs(values.reduce((a, b) => Math.max(a, b)))}`;
  const every = Math.ceil(ordinals.length / 10);
  return heatMap({
    id: "pairs",
    title: "Median latency from peer to peer",
    description: `A row for each peer that wrote, a column for each that received: ${range(all)}.`,
    family: "heat",
    format: formatMs,
    rows: ordinals
      .filter((ordinal) => writers.has(ordinal))
      .map((writer) => {
        const values = ordinals.map((reader) => found.get(`${writer} ${reader}`) ?? null);
        const known = values.flatMap((value) => value ?? []);
        return { name: `from ${writer}`, hint: `from peer ${writer}: ${range(known)}`, values };
      }),
    ticks: ordinals.flatMap((ordinal, index) =>
      index % every === 0 ? { at: (index + 0.5) / ordinals.length, text: `${index === 0 ? "to " : ""}${ordinal}` } : [],
    ),
  });
}

const secondMs = 1000;
const maxColumns = 90; // Longer runs get wider columns.

/** Renders a heat map of the traffic on each link over time, summed over both directions. */
function linkHeatMap(use: PeerTables["linkUse"], { startAtMs, spec: { phases } }: MeasuredRun): Html {
  const links = [
    ...Map.groupBy(
      use.flatMap(({ neighbour, ...one }) => (neighbour === null ? [] : { ...one, neighbour })),
      ({ peer, neighbour }) => `${Math.min(peer, neighbour)} – ${Math.max(peer, neighbour)}`,
    ),
  ].sort(([a], [b]) => a.localeCompare(b, "en", { numeric: true }));
  if (links.length === 0) return emptyHtml;
  const lengthMs = phases.warmupMs + phases.measureMs;
  const slotMs = use.reduce((most, { seconds }) => Math.max(most, seconds * secondMs), secondMs);
  const widthMs = slotMs * Math.ceil(lengthMs / slotMs / maxColumns);
  const format = (rate: number): string => `${formatBytes(rate)}/s`;
  return heatMap({
    id: "linkuse",
    title: "Bytes per second on each link, both ways",
    description: `${plural(links.length, "row")}, one per link; empty where nothing was received.`,
    family: "rate",
    format,
    rows: links.map(([name, linkRows]) => {
      const rates = new Array<number>(Math.ceil(lengthMs / widthMs)).fill(0);
      for (const { from_time, seconds, received } of linkRows) {
        const column = Math.floor((from_time.getTime() + (seconds * secondMs) / 2 - startAtMs) / widthMs);
        if (column in rates) rates[column] = (rates[column] ?? 0) + (received * secondMs) / widthMs;
      }
      const mean = rates.reduce((sum, rate) => sum + rate, 0) / rates.length;
      return { name, hint: `peers ${name}: ${format(mean)} on average`, values: rates.map((rate) => rate || null) };
    }),
    ticks: timeTicks(-phases.warmupMs, phases.measureMs),
  });
}
