import { formatNameList } from "../../../schema/errors.ts";
import { type LinkSet, linksOf } from "../../../schema/links/link-set.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import type { LinkOutcome } from "../../../schema/results/summary-faults.ts";
import type { Endpoint, FaultEvidence } from "../../../schema/run/spec.ts";
import type { CompleteRun } from "../../measured-run.ts";
import { linkTolerances } from "../../metrics/link-aspects.ts";
import { type RingLine, renderRing } from "../charts/ring.ts";
import { type LegendEntry, legend } from "../charts/svg.ts";
import { type Connections, type ConnectionsAt, connectionsOf, pairsOf } from "../connections.ts";
import { faultText, formatConfiguredAspect, formatMeasuredAspect, toleranceText } from "../fault-text.ts";
import { faultTargetText, formatRange, formatTenths, linkChoiceText, maxListedMembers, plural } from "../format.ts";
import type { Section } from "./document.ts";
import { emptyHtml, type Html, html, htmlMatrix, htmlTable } from "./markup.ts";

type Profile = NonNullable<NonNullable<Summary["links"]>["profile"]>;

/**
 * Returns the section that compares the configured and the measured links between members. Null if no links were
 * changed.
 */
export function linksSection(summary: Summary, run: CompleteRun): Section | null {
  const { links } = summary;
  if (links === undefined) return null;
  const content = html`${links.probes === 0 ? unmeasuredNotice(links.problems) : emptyHtml}
${linkRings(summary.faults, run.spec.endpoints, run.measureFromMs, connectionsOf(run))}
${outcomesTable(summary, run.measureFromMs)}
${links.profile === undefined ? emptyHtml : delayMatrices(links.profile)}`;
  return { id: "links", title: "Links between members", content };
}

function unmeasuredNotice(problems: readonly string[]): Html {
  const noted = problems.slice(0, 5).map((what) => html`<li>${what}</li>\n`);
  return html`<p><span class="state bad">Nobody measured these links.</span> The fault agents, one on each node, send probes between members; none was sent in this run. What follows is what was asked for, and nothing shows that it was done.</p>
${noted.length === 0 ? emptyHtml : html`<p>The conductor noted:</p><ul>${noted}</ul>`}`;
}

const states = { "as asked": "good", off: "bad", unproven: "doubt" } as const;

/** Renders a table of configured and measured values, with one row per configured aspect. */
function outcomesTable({ faults, links }: Summary, measureFromMs: number): Html {
  const at = (atMs: number): string => formatTenths(atMs - measureFromMs);
  const row = (name: string, where: string, when: string) => (outcome: LinkOutcome, index: number) => {
    const text = outcome.state === "unproven" ? "not proved" : outcome.state;
    const off = outcome.off === 0 ? "" : `: ${outcome.off} of ${plural(outcome.links, "link")}`;
    return [
      name,
      index === 0 ? where : "",
      index === 0 ? when : "",
      formatConfiguredAspect(outcome),
      formatMeasuredAspect(outcome),
      toleranceText(outcome),
      { state: states[outcome.state], text: `${text}${off}` },
    ];
  };
  const rows = [
    ...(links?.profile?.measured ?? []).map(row(`profile ${links?.profile?.name}`, "all links", "the whole run")),
    ...faults.flatMap((fault, position) => {
      const { measured = [], actedAtMs, healedAtMs } = fault;
      const when =
        actedAtMs === null
          ? "never"
          : healedAtMs == null
            ? `from ${at(actedAtMs)}, not seen healed`
            : formatRange(at(actedAtMs), at(healedAtMs));
      const where = fault.choice === undefined ? "" : linkChoiceText(fault.choice);
      return measured.map(row(`${position + 1}: ${fault.kind}`, where, when));
    }),
  ];
  return rows.length === 0
    ? emptyHtml
    : html`${htmlTable(
        "Configured link behavior and probe measurements",
        ["fault", "links", "when", "asked for", "measured", "tolerance", "result"],
        rows,
      )}<p class="note">The tolerance is wider where packets came unevenly, as they do on a busy machine.</p>`;
}

/** Renders matrices of the configured and the measured delays between regions. */
function delayMatrices({ delays, regions }: Profile): Html {
  const names = [...new Set(delays.flatMap(({ from, to }) => [from, to]))];
  if (names.length < 2) return emptyHtml;
  const most = Math.max(1, ...delays.map(({ asked_ms }) => asked_ms));
  const delayMatrix = (caption: string, value: (delay: Profile["delays"][number]) => number | null): Html =>
    htmlMatrix(caption, "from", names, (from, to) => {
      const delay = delays.find((one) => one.from === from && one.to === to);
      const ms = delay === undefined ? null : value(delay);
      if (delay === undefined || ms === null) return delay && { text: "?" };
      const tolerance = Math.max(linkTolerances.delayMs, linkTolerances.delayShare * delay.asked_ms);
      return { text: String(roundDelayMs(ms)), share: ms / most, isOff: Math.abs(ms - delay.asked_ms) > tolerance };
    });
  const members = names.map((name) => {
    const pods = Object.keys(regions).filter((pod) => regions[pod] === name);
    return html`<dt>${name}</dt><dd>${pods.length > maxDrawnMembers ? formatNameList(pods) : pods.join(", ")}</dd>\n`;
  });
  return html`<div class="matrices">
${delayMatrix("Configured one-way delay, ms", ({ asked_ms }) => asked_ms)}${delayMatrix("Measured median delay, ms", ({ measured_ms }) => measured_ms)}</div>
${delays.some(({ measured_ms }) => measured_ms === null) ? html`<p class="note">?: no link between them was measured.</p>` : emptyHtml}
<details><summary>Members by region</summary>
<dl class="facts">${members}</dl></details>
`;
}

/**
 * Rounds a delay to whole milliseconds. Configured delays are multiples of 0.5 ms, so a half rounds down, as do
 * measurements close to it.
 */
const roundDelayMs = (ms: number): number => Math.max(0, Math.round(ms - 0.25));

/** Faults that applied the same shape to the same links at different times. */
interface FaultGroup {
  readonly fault: FaultEvidence;
  readonly links: LinkSet;
  /** The connections when the fault started, if they are known. */
  readonly connections: Connections | undefined;
  /** A description of each occurrence, with its fault number and time range. */
  readonly times: readonly string[];
}

const maxFaultGroups = 12;
const maxDrawnMembers = 24;

/**
 * Samples the members of a large network for drawing, in proportion to the size of each side and at least one per side.
 */
function sampleOf(sides: readonly (readonly Endpoint[])[]): Endpoint[] {
  const all = sides.reduce((sum, side) => sum + side.length, 0);
  return sides
    .flatMap((side) => side.slice(0, Math.ceil((maxDrawnMembers * side.length) / all)))
    .slice(0, maxListedMembers);
}

/**
 * Draws a ring of the members for each link fault, with the affected links highlighted. The lines are the members'
 * connections if those are known, and otherwise the network paths between all pairs.
 */
export function linkRings(
  faults: readonly FaultEvidence[],
  members: readonly Endpoint[],
  measureFromMs: number,
  connectionsAt?: ConnectionsAt,
): Html {
  const groups = groupsOf(faults, measureFromMs, connectionsAt);
  if (groups.length === 0) return emptyHtml;
  const keys: LegendEntry[] = [
    { name: "cut", color: "var(--bad)", shape: "dashed" },
    { name: "changed", color: "var(--line-2)", shape: "solid" },
    { name: "unchanged", color: "var(--quiet)", shape: "solid" },
  ];
  if (groups.some(({ fault }) => fault.leaderBefore !== null))
    keys.push({ name: "previous leader", color: "var(--line-1)", shape: "swatch" });
  const rest = groups.length - maxFaultGroups;
  return html`<div class="head"><h3>The topology during each fault</h3>${legend(keys)}</div>
<div class="rings">${groups.slice(0, maxFaultGroups).map((group, index) => drawGroup(group, members, `ring-${index + 1}`))}</div>
${rest <= 0 ? emptyHtml : html`<p class="note">${plural(rest, "fault")} more had other links; the tables have them all.</p>`}`;
}

function groupsOf(
  faults: readonly FaultEvidence[],
  measureFromMs: number,
  connectionsAt?: ConnectionsAt,
): FaultGroup[] {
  const groups = new Map<string, FaultGroup>();
  for (const [position, fault] of faults.entries()) {
    const links = linksOf(fault);
    const { shape, actedAtMs, healedAtMs } = fault;
    if (links === undefined || links.size === 0 || actedAtMs === null) continue;
    const at = (atMs: number): string => formatTenths(atMs - measureFromMs);
    const end = healedAtMs == null ? "not seen to end" : `to ${at(healedAtMs)}`;
    const time = `fault ${position + 1}: ${at(actedAtMs)} ${end}`;
    const connections = connectionsAt?.(actedAtMs);
    const key = JSON.stringify([shape, fault.links ?? fault.linkGroups, connections?.key]);
    groups.set(key, { fault, links, connections, times: [...(groups.get(key)?.times ?? []), time] });
  }
  return [...groups.values()];
}

function drawGroup({ fault, links, connections, times }: FaultGroup, all: readonly Endpoint[], id: string): Html {
  // Members that lost or kept the same links are placed next to each other.
  const sides = [...Map.groupBy(all, ({ pod }) => links.sideOf(pod)).values()];
  const members = all.length <= maxListedMembers ? all : sampleOf(sides);
  const isCut = fault.shape?.cut === true;
  const { size } = links;
  const lines = pairsOf(members, connections).map(([{ pod: one }, { pod: other }]): RingLine => {
    const there = links.has(one, other);
    const back = links.has(other, one);
    const ends = there ? { from: one, to: other } : { from: other, to: one };
    if (!there && !back) return { ...ends, color: "var(--quiet)", width: 0.7 };
    const color = isCut ? "var(--bad)" : "var(--line-2)";
    return {
      ...ends,
      color,
      width: (connections?.size ?? size) > 60 ? 0.7 : 1.5,
      isDashed: isCut,
      isArrow: there !== back,
    };
  });
  const drawn = sides
    .flat()
    .filter((one) => members.includes(one))
    .map((one) => ({ ...one, isFilled: one.pod === fault.leaderBefore }));
  const description = `${faultText(fault)} ${faultTargetText(fault)}; ${times.join("; ")}. ${plural(size, "link")}, one way each.`;
  return html`<figure>
${renderRing({ id, title: faultText(fault), description }, drawn, lines)}
<figcaption><strong>${faultText(fault)}</strong> <span>${faultTargetText(fault)}</span> <span>${times.join("; ")}</span> <span>Lines: ${connections === undefined ? "network paths between all pairs" : "connections when it started"}</span>${members === all ? emptyHtml : html` <span>${members.length} of ${plural(all.length, "member")} are drawn</span>`}</figcaption>
</figure>
`;
}
