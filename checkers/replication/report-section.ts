import { type Bar, renderLanes } from "../../analysis/report/charts/lanes.ts";
import {
  formatCount,
  formatMs,
  formatRate,
  formatRatio,
  latencyText,
  percentileHeads,
} from "../../analysis/report/format.ts";
import { emptyHtml, type Html, html, htmlTable } from "../../analysis/report/html/markup.ts";
import { percentileNames } from "../../schema/objectives/metric-names.ts";
import type { Summary, TextTable } from "../../schema/results/summary.ts";

type ReplicationSummary = NonNullable<Summary["replication"]>;
type Nodes = NonNullable<Summary["nodes"]>;

/** A member that acknowledged every write itself has no replication times. */
const hasReplicationTimes = (node: Nodes[number]): boolean => node.replicated_ratio !== null;

/** Renders the report section on replication times. Returns null if nothing was written. */
export function replicationSection(summary: Summary): Html | null {
  const { replication, nodes = [] } = summary;
  if (replication === undefined || replication.events === 0) {
    return null;
  }
  const { caption, heads, rows } = replicationTable(replication, nodes);
  return html`${replicationFigure(replication, nodes)}
${htmlTable(caption, heads, rows)}
${writesTable(summary)}
${faultTable(summary, replication)}
<p class="note">Accepted: acknowledged writes, at a member those that it acknowledged. Persisted: the share that appeared at the member that acknowledged them. Replicated: the share that appeared within ${formatMs(replication.deadline_ms)}. At a member, this share and the times cover only the writes that other members acknowledged. 0 ms: the write appeared before the client received the acknowledgement. Each time may be off by ${formatMs(replication.error_ms)} to either side.</p>`;
}

/** Renders the replication times to a majority, to all members and to each member, as ranges on a logarithmic scale. */
function replicationFigure({ all_ms, majority_ms, deadline_ms: deadlineMs }: ReplicationSummary, nodes: Nodes): Html {
  const spreads = [
    { name: "majority", times: majority_ms },
    { name: "all members", times: all_ms },
    ...nodes.filter(hasReplicationTimes).map(({ pod, replication_ms }) => ({ name: pod, times: replication_ms })),
  ];
  const all = spreads.flatMap(({ times }) => Object.values(times).flatMap((ms) => (ms !== null && ms > 0 ? ms : [])));
  const low = Math.floor(Math.log10(Math.min(deadlineMs / 10, ...all)));
  const decades = Math.ceil(Math.log10(deadlineMs)) - low;
  const position = (ms: number | null): number => (Math.log10(Math.max(ms ?? deadlineMs, 10 ** low)) - low) / decades;
  const format = (ms: number | null): string => (ms === null ? "over the deadline" : formatMs(ms));
  const colors = { usual: "var(--line-1)", slow: "var(--line-2)", deadline: "var(--bad)" };
  const rows = spreads.map(({ name, times: { p50, p99, p999 } }) => {
    const bars: Bar[] = [
      { from: 0, to: position(p50), color: "var(--rule)" },
      { from: position(p50), to: position(p99), color: colors.usual },
      { from: position(p99), to: position(p999), color: colors.slow },
      { from: position(deadlineMs), to: position(deadlineMs), color: colors.deadline },
    ];
    return { name, hint: `${name}: p50 ${format(p50)}, p99 ${format(p99)}, p99.9 ${format(p999)}`, bars };
  });
  return renderLanes({
    id: "replication",
    title: "Time from acknowledgement to being seen elsewhere",
    description: `${rows
      .slice(0, 12)
      .map(({ hint }) => hint)
      .join(". ")}.`,
    keys: [
      { name: "p50 to p99", color: colors.usual, shape: "swatch" },
      { name: "p99 to p99.9", color: colors.slow, shape: "swatch" },
      { name: "deadline", color: colors.deadline, shape: "upright solid" },
    ],
    rows,
    ticks: Array.from({ length: decades + 1 }, (_, index) => {
      return { at: index / decades, text: formatMs(10 ** (low + index)) };
    }),
  });
}

/** Renders the table of all writes and of the writes per member, or nothing if the summary has no such data. */
function writesTable(summary: Summary): Html {
  const members = (summary.nodes ?? []).flatMap(({ pod, ordinal, writes }) =>
    writes === undefined ? [] : { name: pod, subject: `writes.${ordinal}`, ...writes },
  );
  if (members.length === 0) return emptyHtml;
  const all = {
    name: "all writes",
    subject: "writes",
    count: members.reduce((sum, { count }) => sum + count, 0),
    rate: summary.metrics["writes.rate"] ?? 0,
    success_ratio: summary.metrics["writes.success_ratio"] ?? null,
  };
  const rows = [all, ...members].map(({ name, subject, count, rate, success_ratio: share }) => [
    name,
    formatCount(count),
    formatRate(rate),
    share === null ? "none" : formatRatio(share),
    ...percentileNames.map((percentile) => (count === 0 ? "none" : latencyText(summary, subject, percentile))),
  ]);
  const heads = ["member", "answered:", "rate:", "success:", ...percentileHeads];
  return htmlTable("Writes by the member that answered", heads, rows);
}

/** Formats a replication time. Null means that the deadline was exceeded. */
const formatReplicationTime = (ms: number | null, deadlineMs: number): string =>
  ms === null ? `> ${formatMs(deadlineMs)}` : formatMs(ms);

/** Returns the table of replication times. It has no rows if nothing was written. */
export function replicationTable(found: ReplicationSummary, nodes: Nodes): TextTable {
  const share = (ratio: number | null): string => (ratio === null ? "–" : formatRatio(ratio));
  const row = (name: string, spread: Nodes[number]["replication_ms"] | null, ...shares: readonly string[]) => [
    name,
    ...shares,
    ...percentileNames.map((one) => (spread === null ? "–" : formatReplicationTime(spread[one], found.deadline_ms))),
  ];
  const counts = (count: number, persisted: number | null, replicated: number | null): string[] => {
    return [formatCount(count), share(persisted), share(replicated)];
  };
  return {
    caption: "From the acknowledgement of a write until it appeared at other members",
    heads: ["replication to", "accepted:", "persisted:", "replicated:", ...percentileHeads],
    rows:
      found.events === 0
        ? []
        : [
            row("every member", found.all_ms, ...counts(found.events, found.persisted_ratio, found.replicated_ratio)),
            row(`${found.majority} of ${nodes.length}`, found.majority_ms, "", "", ""),
            ...nodes.map((node) =>
              row(
                node.pod,
                hasReplicationTimes(node) ? node.replication_ms : null,
                ...counts(node.accepted, node.persisted_ratio, node.replicated_ratio),
              ),
            ),
          ],
  };
}

function faultTable({ faults }: Summary, { deadline_ms }: ReplicationSummary): Html {
  const rows = faults.flatMap(({ kind, meanwhile }, position) => {
    const spread = meanwhile?.replication_ms;
    return spread === undefined
      ? []
      : [
          [
            `${position + 1}: ${kind}`,
            ...percentileNames.map((one) => formatReplicationTime(spread[one], deadline_ms)),
          ],
        ];
  });
  const caption = "Time until every member had the writes that were acknowledged during each fault";
  return rows.length === 0 ? emptyHtml : htmlTable(caption, ["fault", ...percentileHeads], rows);
}
