import { crashPointsText } from "../../schema/faults/crash-points.ts";
import { faultTraits, type storedParameters } from "../../schema/faults/faults.ts";
import { type LinkAspect, type LinkShape, linkAspects } from "../../schema/links/links.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { LinkOutcome } from "../../schema/results/summary-faults.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import { linkAspectRules, linkTolerances } from "../metrics/link-aspects.ts";
import { formatBits, formatMs, formatRange, formatRatio, plural, recoveryText } from "./format.ts";

const formatPacketRatio = (value: number): string => formatRatio(value, 1);

/** For each aspect of a link: a noun that precedes "of 50 ms", and the format of its value. */
export const aspectFormats: Readonly<Record<LinkAspect, { noun: string; format: (value: number) => string }>> = {
  cut: { noun: "a loss", format: formatPacketRatio },
  delay: { noun: "a delay", format: formatMs },
  jitter: { noun: "a jitter", format: (ms) => `±${formatMs(ms)}` },
  loss: { noun: "a loss", format: formatPacketRatio },
  duplicates: { noun: "a share of duplicates", format: formatPacketRatio },
  reordering: { noun: "a share of packets held back", format: formatPacketRatio },
  bandwidth: { noun: "a bandwidth", format: formatBits },
};

export const formatAspect = (aspect: LinkAspect, value: number): string => aspectFormats[aspect].format(value);

/**
 * Returns a short label for a fault, such as `delay 50 ms ±10 ms`, `loss 5 %`, `partition`, `reconfigure to 5 members`,
 * `clock 5 min behind` or `disk, syncs fail`.
 */
export function faultText(
  fault: Pick<
    FaultEvidence,
    "kind" | "shape" | "replicas" | "image" | "versionName" | "container" | keyof typeof storedParameters
  >,
): string {
  const { kind, shape, replicas, image, container } = fault;
  if (image !== undefined) return `${kind} to ${fault.versionName ?? image}:`;
  if (replicas !== undefined) return `${kind} to ${plural(replicas, "member")}`;
  if (shape !== undefined && !shape.cut) return `${kind} ${shapeText(shape)}`;
  const points = crashPointsText(fault).trim();
  const label =
    faultTraits[kind].label?.(fault, { ms: formatMs, ratio: formatRatio }) ?? (points ? `${kind} (${points})` : kind);
  return container === undefined ? label : `${label} (container ${container})`;
}

/** Returns a suffix such as ` at height 20` for a fault that started at a block, and otherwise an empty string. */
export const heightText = ({ height, effective_height }: Summary["faults"][number]): string =>
  height?.seen == null ? "" : ` at height ${effective_height ?? height.seen}`;

/** Returns the sentences that the legend of the fault table needs for a chain, with a leading space. */
export const finalityLegend = ({ faults }: Summary): string =>
  faults.some(({ finality }) => finality)
    ? " The finality gap is the longest time without a new final block; the longest gap covers only responses. After a halt, recovery also waits for a final block."
    : "";

/**
 * Describes a disturbance that began at `fromMs` and outlasted the measure phase. If the run passed, the network
 * worked later, so only a lower bound is known.
 */
export function unrecoveredText({ verdict, started, phases }: Summary, fromMs: number | null): string {
  if (verdict !== "pass") return recoveryText("not-recovered", null);
  if (fromMs === null || started === null || phases === null) return "unknown";
  const observedMs = Date.parse(started) + phases.warmup_ms + phases.measure_ms - fromMs;
  return observedMs > 0 ? `at least ${formatMs(observedMs)}` : "unknown";
}

export type ObservedLeaders = Pick<FaultEvidence, "leaderBefore" | "leaderAfter">;

/** Returns true if a leader was observed before the fault and a different one after it. */
export const hasNewLeader = ({ leaderBefore, leaderAfter }: ObservedLeaders): boolean =>
  leaderBefore !== null && leaderAfter !== null && leaderAfter !== leaderBefore;

/** Names the metric `failover` in reports. Without a leader, nothing fails over. */
export const disruptionTerm = (faults: readonly ObservedLeaders[]): string =>
  faults.some(({ leaderBefore, leaderAfter }) => (leaderBefore ?? leaderAfter) !== null) ? "failover" : "disruption";

/** Describes the shape of a link that is not cut. */
function shapeText(shape: LinkShape): string {
  const values = linkAspects.flatMap((aspect) => {
    const asked = linkAspectRules[aspect].asked(shape);
    return asked === 0 ? [] : formatAspect(aspect, asked);
  });
  return [...values, ...(shape.reorder > 0 ? [`by ${formatMs(shape.reorderMs)}`] : [])].join(" ");
}

const rangeText = (aspect: LinkAspect, least: number, most: number): string =>
  formatRange(formatAspect(aspect, least), formatAspect(aspect, most));

export const formatConfiguredAspect = ({ aspect, asked }: LinkOutcome): string =>
  aspect === "cut" ? "cut" : `${aspect} ${rangeText(aspect, asked.least, asked.most)}`;

export function formatMeasuredAspect({ aspect, measured, probes, links }: LinkOutcome): string {
  if (probes === 0) return "not measured";
  if (measured === null) return `nothing could be measured with ${plural(probes, "probe")}`;
  if (aspect === "cut") {
    return measured.least === 1
      ? `none of ${plural(probes, "probe")} arrived`
      : `up to ${formatRatio(1 - measured.least, 1)} of ${plural(probes, "probe")} arrived`;
  }
  const range = rangeText(aspect, measured.least, measured.most);
  const isShare = ["loss", "duplicates", "reordering"].includes(aspect);
  return isShare && links > 1 ? `${formatAspect(aspect, measured.mean)}, by link ${range}` : range;
}

/** Describes the tolerance that was applied to a link measurement. */
export function toleranceText({ aspect, tolerance, probes }: LinkOutcome): string {
  if (aspect === "cut") return "no probe";
  if (tolerance !== null) return `±${formatAspect(aspect, tolerance).replace("±", "")}`;
  return probes === 0 ? "" : `±${formatRatio(linkTolerances.shareOfShare)} plus sampling error`;
}

/** Returns the reason why the probes do not confirm a link fault, or undefined if they do or if it needs none. */
export function measurementDoubtOf({ measured = [] }: Summary["faults"][number]): string | undefined {
  if (measured.some(({ state }) => state === "off")) return "not as requested";
  if (measured.length > 0 && measured.every(({ probes }) => probes === 0)) return "not measured";
  return measured.some(({ state }) => state === "unproven") ? "too few probes" : undefined;
}

/** Returns whether a fault is verified, which means that it was applied and that its links measured as configured. */
export function faultVerificationOf(fault: Summary["faults"][number]): { isProved: boolean; text: string } {
  const { applied, relayGroups } = fault;
  if (!applied && fault.blocked !== undefined) return { isProved: false, text: "did not end" };
  if (fault.cutShort) return { isProved: false, text: "cut short" };
  const doubt = measurementDoubtOf(fault) ?? (relayGroups && "may be bridged");
  return { isProved: applied && doubt === undefined, text: applied ? (doubt ?? "proved") : "not applied" };
}

/** Describes the groups that may have bridged a partition. */
export const relayText = (groups: readonly string[]): string =>
  `pods of ${groups.length === 1 ? "the group" : "the groups"} ${groups.join(", ")} were on neither side and may have relayed traffic`;

export type FaultEvent = readonly [atMs: number | null, what: string];

/** Returns the events of one member that a fault hit. A single container is named as `<pod>/<container>`. */
export function memberEvents(
  { kind, container }: FaultEvidence,
  member: FaultEvidence["members"][number],
): FaultEvent[] {
  const { pod, goneAtMs, readyAtMs, restartedAtMs, down, endedByCrash } = member;
  const name = container === undefined ? pod : `${pod}/${container}`;
  return [
    [goneAtMs, `${name} ${faultTraits[kind].state}`],
    ...(down === undefined ? [] : [[down.untilMs, `${name} allowed to start`] satisfies FaultEvent]),
    ...(restartedAtMs === undefined ? [] : [[restartedAtMs, `${name} restarted`] satisfies FaultEvent]),
    [readyAtMs, `${name} ${endedByCrash ? "crashed by another fault" : faultTraits[kind].back}`],
  ];
}
