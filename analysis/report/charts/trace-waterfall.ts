import type { Span, TracesFile } from "../../../schema/results/telemetry-files.ts";
import { formatMs, plural } from "../format.ts";
import { type Html, html } from "../html/markup.ts";
import { type Bar, renderLanes } from "./lanes.ts";
import { type LegendEntry, legend } from "./svg.ts";

type Trace = TracesFile["traces"][number];

/** A trace that was selected for display, and the reason for selecting it. */
interface SelectedTrace {
  readonly trace: Trace;
  readonly root: Span;
  readonly why: string;
}

const maxOperations = 3;
const maxSpans = 12;

/**
 * Draws waterfalls of sampled traces from the driver through the members: the median and the slowest trace of the most
 * frequent operations.
 */
export function traceFigures({ traces }: TracesFile, measureFromMs: number): Html {
  const shown = selectTraces(traces);
  const services = [...new Set(shown.flatMap(({ trace }) => trace.spans.map(({ service }) => service)))];
  const colors = new Map(
    services.map((service, index) => [service, serviceColors[index % serviceColors.length] ?? serviceColors[0]]),
  );
  const keys: LegendEntry[] = [
    ...[...colors].map(([name, color]): LegendEntry => ({ name, color, shape: "swatch" })),
    { name: "failed", color: "var(--bad)", shape: "ring" },
  ];
  return html`<div class="head"><p>${shown.length} of ${plural(traces.length, "sampled operation")}, from driver to member</p>${legend(keys)}</div>
${shown.map((one, index) => waterfall(one, `trace-${index + 1}`, colors, measureFromMs))}
<p class="note">Each bar uses the clock of the node that recorded it, so clock skew can make a bar start before the one above it.</p>`;
}

function waterfall(
  { trace: { spans }, root, why }: SelectedTrace,
  id: string,
  colors: ReadonlyMap<string, string>,
  measureFromMs: number,
): Html {
  const startUs = Math.min(...spans.map((span) => span.startUs));
  const lengthUs = Math.max(1, ...spans.map((span) => span.startUs + span.durationUs - startUs));
  const rows = spans.slice(0, maxSpans).map((span) => {
    const name = `${"· ".repeat(depthOf(span, spans))}${span.service} ${span.operation}`;
    const value = `${formatMs(span.durationUs / 1000)}${span.failed ? ", failed" : ""}`;
    const from = (span.startUs - startUs) / lengthUs;
    const bar: Bar = {
      from,
      to: from + span.durationUs / lengthUs,
      color: colors.get(span.service) ?? serviceColors[0],
    };
    return {
      name,
      value,
      hint: `${name}: ${value}`,
      bars: span.failed ? [bar, { ...bar, color: "var(--bad)", isFrame: true as const }] : [bar],
    };
  });
  const more = spans.length > rows.length ? `, and ${plural(spans.length - rows.length, "span")} more` : "";
  const at = ((root.startUs / 1000 - measureFromMs) / 1000).toFixed(2);
  return renderLanes({
    id,
    title: `${root.operation}, ${why}: ${formatMs(root.durationUs / 1000)}`,
    description: `Sent ${at} s after the measure phase began. ${rows.map(({ hint }) => hint).join("; ")}${more}.`,
    rows,
  });
}

const serviceColors = ["var(--line-1)", "var(--line-2)", "var(--line-3)", "var(--line-4)"] as const;

/** Selects the median and the slowest trace of each operation. Traces that are marked as warm-up are skipped. */
function selectTraces(traces: readonly Trace[]): SelectedTrace[] {
  const rooted = traces.flatMap((trace) => {
    const root = trace.spans.find(({ parent }) => parent === null) ?? trace.spans[0];
    return root === undefined || root.attributes["orrery.phase"] === "warmup" ? [] : { trace, root };
  });
  return [...Map.groupBy(rooted, ({ root }) => root.operation).values()]
    .sort((a, b) => b.length - a.length)
    .slice(0, maxOperations)
    .flatMap((all) => {
      const ordered = [...all].sort((a, b) => a.root.durationUs - b.root.durationUs);
      const median = ordered[Math.ceil(ordered.length / 2) - 1];
      const slowest = ordered.at(-1);
      return median === undefined || slowest === undefined || median === slowest
        ? ordered.slice(-1).map((one) => ({ ...one, why: "the only one" }))
        : [
            { ...median, why: "the median" },
            { ...slowest, why: "the slowest" },
          ];
    });
}

/** Returns the number of ancestors of a span. `maxDepth` stops the recursion if the parent links form a cycle. */
function depthOf({ parent }: Span, spans: readonly Span[], maxDepth = spans.length): number {
  const above = spans.find(({ id }) => id === parent);
  if (parent === null || maxDepth === 0) return 0;
  return 1 + (above === undefined ? 0 : depthOf(above, spans, maxDepth - 1));
}
