import { formatNameList } from "../../../schema/errors.ts";
import type { PodChange, Summary } from "../../../schema/results/summary.ts";
import { type Endpoint, type FaultEvidence, startOfFault } from "../../../schema/run/spec.ts";
import { type AnySystem, systems } from "../../../schema/systems/index.ts";
import type { CompleteRun } from "../../measured-run.ts";
import { type MemberHit, membersHit } from "../../metrics/links.ts";
import { gridTimeRange, type MemberCell, type MemberGrid, type MemberRow } from "../../metrics/members.ts";
import type { PlacedRecord } from "../../metrics/placement.ts";
import { type HeatMap, heatMap } from "../charts/lanes.ts";
import { timeTicks } from "../charts/line-chart.ts";
import { renderRing } from "../charts/ring.ts";
import { type LegendEntry, legend } from "../charts/svg.ts";
import { type Connections, connectionsOf, pairsOf } from "../connections.ts";
import {
  formatCount,
  formatMetric,
  formatMs,
  formatRate,
  formatRatio,
  formatTenths,
  maxListedMembers,
  plural,
} from "../format.ts";
import { renderOutliers } from "../outliers.ts";
import { placementTable } from "../placement-table.ts";
import { collapseIfLong, emptyHtml, type Html, html, htmlMatrix, htmlTable } from "./markup.ts";

/** The leadership of a member in a run, and the faults that affected it. */
interface MemberHistory {
  /** The observed leadership: the current or final leader, a former leader, or empty. */
  readonly role: LeaderLabel | "led before a fault" | "";
  readonly hits: readonly (MemberHit & {
    readonly kind: string;
    readonly actedAtMs: number;
    readonly fromMs: number;
  })[];
}
type LeaderLabel = "leader" | "leader at the end";
type MemberIdentity = Pick<MemberRow, "pod" | "group" | "ordinal">;
type Member = MemberRow & MemberHistory;

/** Renders the topology, heat maps of each member's rate and latency over time, and a table of totals. */
export function memberFigures(grid: MemberGrid, run: CompleteRun, summary: Summary): Html {
  const members = withMemberHistory(grid.rows, run.spec.endpoints, summary.faults, "leader at the end");
  const { measureFromMs } = run;
  const { toMs } = gridTimeRange(grid);
  const place = (atMs: number | null): number =>
    atMs === null ? 1 : (atMs - measureFromMs - grid.fromMs) / (toMs - grid.fromMs);
  const isHit = members.some(({ hits }) => hits.length > 0);
  const map = (look: Omit<HeatMap, "rows" | "description">, measure: (cell: MemberCell) => number | null): Html =>
    heatMap({
      ...look,
      description: `${plural(members.length, "row")}, one per member, over time; the table below has the totals.`,
      keys: isHit ? [{ name: "hit, until back", color: "var(--bad)", shape: "ring" }] : [],
      ticks: timeTicks(grid.fromMs, toMs),
      rows: members.map(({ pod, count, failed, p50Ms, p99Ms, cells, hits }) => ({
        name: pod,
        hint: `${pod}: ${plural(count, "operation")} answered, ${formatCount(failed)} badly; p50 ${formatOptionalMs(p50Ms)}, p99 ${formatOptionalMs(p99Ms)}`,
        values: cells.map(measure),
        frames: hits.map(({ fromMs, backAtMs }) => {
          return { from: place(fromMs), to: place(backAtMs), color: "var(--bad)", isFrame: true };
        }),
      })),
    });
  return html`${topologyFigure(members, measureFromMs, topologiesOf(run))}${run.spec.endpoints.length > maxListedMembers ? renderOutliers(members) : emptyHtml}
${map(
  { id: "memberrate", title: "Operations per second by member", family: "rate", format: formatRate },
  ({ count }) => (count === 0 ? null : (count * 1000) / grid.widthMs),
)}${map({ id: "memberlatency", title: "Latency p99 by member", family: "heat", format: formatMs }, ({ p99Ms }) => p99Ms)}
<details><summary>Member data as a table</summary>
${memberTable(members, measureFromMs)}</details>
`;
}

/** Adds to each member its leadership and the faults that affected it. */
export function withMemberHistory<Row extends MemberIdentity>(
  rows: readonly Row[],
  endpoints: readonly Pick<Endpoint, "pod">[],
  faults: readonly FaultEvidence[],
  leading: LeaderLabel,
): (Row & MemberHistory)[] {
  const leaders = faults
    .toSorted((a, b) => (a.actedAtMs ?? 0) - (b.actedAtMs ?? 0))
    .flatMap(({ leaderBefore, leaderAfter }) => [leaderBefore ?? [], leaderAfter ?? []].flat());
  const pods = endpoints.map(({ pod }) => pod);
  const hits = faults.flatMap((fault) => {
    const { container, actedAtMs } = fault;
    const kind = container === undefined ? fault.kind : `${fault.kind} of container ${container}`;
    const fromMs = startOfFault(fault) ?? 0;
    return actedAtMs === null ? [] : membersHit(fault, pods).map((hit) => ({ ...hit, kind, actedAtMs, fromMs }));
  });
  const byPod = Map.groupBy(hits, ({ pod }) => pod);
  return rows.map((row) => ({
    ...row,
    role: row.pod === leaders.at(-1) ? leading : leaders.includes(row.pod) ? "led before a fault" : "",
    hits: byPod.get(row.pod) ?? [],
  }));
}

/** The connections at one time, with the words that name the time. */
type Topology = readonly [when: string, connections: Connections];

/** Returns the connections at the start of the measure phase, and those at its end if they differ. */
function topologiesOf(run: CompleteRun): Topology[] {
  const [first, last] = [0, run.spec.phases.measureMs].map((ms) => connectionsOf(run)(run.measureFromMs + ms));
  const topologies: Topology[] = first === undefined ? [] : [["at the start", first]];
  return last === undefined || last.key === first?.key ? topologies : [...topologies, ["at the end", last]];
}

/**
 * Draws the members on a ring, highlighting the leader and the members that faults affected. Lines are drawn only for
 * known connections.
 */
export function topologyFigure(
  all: readonly (MemberIdentity & MemberHistory)[],
  measureFromMs: number,
  topologies: readonly Topology[] = [],
): Html {
  const members = all.filter(({ ordinal }) => ordinal >= 0);
  const groups = [...Map.groupBy(members, ({ group }) => group)].map(([group, own]) => `${own.length} × ${group}`);
  const leader = members.find(({ role }) => role.startsWith("leader"));
  const hit = members.filter(({ hits }) => hits.length > 0);
  const description = [
    `${groups.join(", ")}.`,
    ...(leader === undefined ? [] : [`${leader.pod} ${leader.role === "leader" ? "leads" : "led at the end"}.`]),
    hit.length === 0
      ? "No member fault was injected."
      : members.length > maxListedMembers
        ? `Faults hit ${formatNameList(hit.map(({ pod }) => pod))}.`
        : hit.map((one) => `${one.pod}: ${describeMemberHistory(one, measureFromMs)}.`).join(" "),
  ].join(" ");
  if (members.length > maxListedMembers) return html`<h3>Who took part</h3>\n<p>${description}</p>`;
  const keys: LegendEntry[] = [
    ...(leader === undefined ? [] : [{ name: leader.role, color: "var(--line-1)", shape: "swatch" as const }]),
    ...(hit.length === 0 ? [] : [{ name: "hit by a fault", color: "var(--bad)", shape: "ring" as const }]),
  ];
  const drawn = members.map((member) => ({
    ...member,
    isFilled: member === leader,
    ...(member.hits.length > 0 && { color: "var(--bad)" }),
  }));
  const figures = topologies.map(([when, connections], index) => {
    const lines = pairsOf(drawn, connections).map(([one, other]) => {
      return { from: one.pod, to: other.pod, color: "var(--quiet)", width: 1 };
    });
    const title = `${plural(connections.size, "connection")} ${when} of the measure phase`;
    return html`<figure>${renderRing({ id: `topology-${index + 1}`, title, description }, drawn, lines)}<figcaption>${title}</figcaption></figure>`;
  });
  return html`<div class="head"><h3>Who took part</h3>${legend(keys)}</div>
<div class="rings">${figures.length > 0 ? figures : html`<figure>${renderRing({ id: "topology", title: "Topology", description }, drawn, [])}</figure>`}<p>${description}</p></div>`;
}

const formatOptionalMs = (ms: number | null): string => (ms === null ? "none" : formatMs(ms));

/** Describes the history of a member, such as `leader at the end; kill at 4 s, back 3.2 s later`. */
export const describeMemberHistory = ({ role, hits }: MemberHistory, measureFromMs: number): string =>
  [
    ...(role === "" ? [] : [role]),
    ...hits.map(({ kind, actedAtMs, backAtMs }) => {
      const back = backAtMs === null ? "not seen back" : `back ${formatMs(backAtMs - actedAtMs)} later`;
      return `${kind} at ${formatMs(actedAtMs - measureFromMs)}, ${back}`;
    }),
  ].join("; ");

function memberTable(members: readonly Member[], measureFromMs: number): Html {
  const all = members.reduce((sum, { count }) => sum + count, 0);
  return htmlTable(
    "Operations by the member that answered last, warm-up included",
    ["member", "group", "answered:", "share:", "failed:", "p50:", "p99:", "part"],
    members.map((member) => [
      member.pod,
      member.group || "none",
      formatCount(member.count),
      all === 0 ? "none" : formatRatio(member.count / all, 1),
      formatCount(member.failed),
      formatOptionalMs(member.p50Ms),
      formatOptionalMs(member.p99Ms),
      describeMemberHistory(member, measureFromMs),
    ]),
  );
}

const causes: Readonly<Record<PodChange["by"], string>> = {
  fault: "the experiment",
  itself: "the member itself",
  others: "an outside change, so the run is invalid",
};

/** Renders tables of the pod changes and pod versions. Older results do not record them. */
export function podTables({ members }: Summary, placed: readonly PlacedRecord[], measureFromMs: number): Html {
  if (members === undefined) return emptyHtml;
  const { changes } = members;
  const at = (atMs: number): string => formatTenths(atMs - measureFromMs);
  const events = htmlTable(
    "Members that exited or were replaced, timed from the start of the measure phase",
    ["when:", "pod", "what", "because of"],
    changes.map(({ pod, atMs, by, what }) => [at(atMs), pod, what, causes[by]]),
  );
  const hasZones = placed.some(({ zone }) => zone !== null);
  const hasSeveralContainers = placed.some(({ containers }) => containers.length > 1);
  const versions = htmlTable(
    "Pods of the network; a replacement pod has its own row",
    [
      "pod",
      "node",
      ...(hasZones ? ["zone"] : []),
      "from:",
      ...(hasSeveralContainers ? ["container"] : []),
      "image",
      "digest",
    ],
    placed.flatMap(({ pod, node, zone, seenAtMs, containers }) =>
      containers.map(({ name, image, digest }) => [
        pod,
        node ?? "none",
        ...(hasZones ? [zone ?? "none"] : []),
        at(seenAtMs),
        ...(hasSeveralContainers ? [name] : []),
        image,
        html`<code>${digest?.slice(0, "sha256:".length + 12) ?? "unknown"}</code>`,
      ]),
    ),
  );
  return html`${placementTable(placed)}${changes.length === 0 ? emptyHtml : collapseIfLong(changes.length, "changes of pods", events)}
<details><summary>Versions of the members</summary>
${versions}</details>
`;
}

/** Renders a matrix for each metric that is measured between pairs of network parts. */
export function pairwiseMetricTables({ system, metrics }: Summary): Html {
  const definitions: Readonly<Record<string, Pick<AnySystem, "metrics"> | undefined>> = systems;
  const tables = Object.entries(definitions[system]?.metrics ?? {}).flatMap(
    ([metric, { kind, scopes = [], pairs }]) => {
      const value = (row: string, column: string) => metrics[`${metric}.${row}.${column}`];
      const present = scopes.filter((one) => scopes.some((other) => value(one, other) ?? value(other, one)));
      if (pairs === undefined || present.length < 2) return [];
      const values = present.flatMap((row) => present.flatMap((column) => value(row, column) ?? []));
      const least = Math.min(...values);
      const most = Math.max(...values);
      const caption = `${metric.replaceAll("_", " ")}, by who ${pairs[0]} (rows) and who ${pairs[1]} (columns)`;
      return htmlMatrix(caption, pairs[0], present, (row, column) => {
        const found = value(row, column);
        return found === undefined
          ? undefined
          : { text: formatMetric(kind, found), share: (found - least) / (most - least || 1) };
      });
    },
  );
  return tables.length === 0 ? emptyHtml : html`<div class="matrices">${tables}</div>`;
}
