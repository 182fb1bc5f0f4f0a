import { startAtMember } from "../../schema/faults/evidence.ts";
import { faultTraits, replacesPods } from "../../schema/faults/faults.ts";
import { linksOf } from "../../schema/links/link-set.ts";
import {
  type Link,
  type LinkShape,
  type MeasuredLink,
  type NetworkEvidence,
  unshapedLink,
} from "../../schema/links/links.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import { median } from "./numbers.ts";

/** The measurements of one link in one period, compared with the same link when it was unshaped. */
export interface LinkReading {
  readonly link: MeasuredLink;
  /** The configured shape, or a neutral shape if the link was not changed. */
  readonly asked: LinkShape;
  readonly lastedMs: number;
  /** The median delay minus that of the unshaped link, which cancels out clock offsets. Null if either is unknown. */
  readonly addedMs: number | null;
  /**
   * The distance from p5 to p95 of the delay, or null if unknown. `usualSpreadMs` is the same for the unshaped link.
   */
  readonly spreadMs: number | null;
  readonly usualSpreadMs: number | null;
}

/** A period of a run in which the link configuration stayed the same. */
export interface LinkPeriod {
  /** The start of the period, in epoch milliseconds. */
  readonly fromAtMs: number;
  readonly toAtMs: number;
  readonly faults: readonly number[];
  readonly readings: readonly LinkReading[];
  /**
   * The median deviation of unshaped links from their normal delay, which is the machine's contribution to all delays.
   */
  readonly wanderMs: number;
  /** Pods whose probe counts are incomplete, and the number of links that `readings` omits for that reason. */
  readonly miscounted: { readonly pods: readonly string[]; readonly links: number };
}

type Period = NetworkEvidence["periods"][number];

/** The minimum number of probes for a meaningful delay measurement. */
export const minProbes = 20;
/** The normal variation of the median delay between periods in which the machine is not busy. */
const calmToleranceMs = 1;

/** Returns the lookup key of a link. */
export const linkKey = ({ from, to }: Link): string => `${from} ${to}`;

/**
 * Returns the probe measurements for each period. Older results do not distinguish a pod from its replacement, so they
 * omit the links of pods that a fault was replacing.
 */
export function linkPeriods(network: NetworkEvidence, faults: readonly FaultEvidence[]): LinkPeriod[] {
  const periods = network.periods.map((period) => {
    const away = period.pods === undefined ? podsReplaced(faults, period) : new Set();
    return { ...period, links: period.links.filter(({ from, to }) => !away.has(from) && !away.has(to)) };
  });
  return periods.map((period, index) => {
    const pods = miscountedPods(period);
    const counted = period.links.filter(({ from, to }) => !pods.includes(from) && !pods.includes(to));
    const miscounted = { pods, links: period.links.length - counted.length };
    const readings = counted.map((link) => readingOf(link, period, unshapedMeasurements(link, periods, index)));
    const alone = readings.flatMap(({ link, addedMs }) => (link.shape === undefined ? (addedMs ?? []) : []));
    const { fromAtMs, toAtMs } = period;
    const wanderMs = alone.length === 0 ? 0 : Math.abs(median(alone));
    return { fromAtMs, toAtMs, faults: period.faults, readings, wanderMs, miscounted };
  });
}

/** The number of probes that a pod may send after its agent's last report. */
const unreportedProbes = 5;

/**
 * Finds pods from which more probes arrived than their agent reported as sent. The agent then stopped reporting for that pod, so its
 * count of received probes is too low as well, and would look like packet loss.
 */
function miscountedPods({ links }: Period): string[] {
  const senders = links.filter(({ sent, received }) => received > sent + unreportedProbes).map(({ from }) => from);
  return [...new Set(senders)];
}

/** A member that a fault affected or isolated, and the time of its recovery (null if not observed). */
export interface MemberHit {
  readonly pod: string;
  readonly backAtMs: number | null;
}

/** Returns the members that a fault affected directly or isolated from all others. */
export function membersHit(fault: FaultEvidence, pods: readonly string[]): MemberHit[] {
  const links = linksOf(fault);
  const { members, shape, replicas, healedAtMs = null } = fault;
  if (replicas !== undefined) return [];
  if (links === undefined) {
    const hit = members.filter(({ goneAtMs }) => goneAtMs !== null || !faultTraits[fault.kind].isGradual);
    return hit.map(({ pod, readyAtMs }) => ({ pod, backAtMs: readyAtMs }));
  }
  if (shape?.cut !== true || fault.relayGroups !== undefined) return [];
  return pods
    .filter((pod) => links.countFrom(pod) + links.countTo(pod) === 2 * (pods.length - 1))
    .map((pod) => ({ pod, backAtMs: healedAtMs }));
}

/** Returns the pods that were deleted, or not yet ready again, at some point in a period. */
export function podsReplaced(
  faults: readonly FaultEvidence[],
  { fromAtMs, toAtMs }: Pick<Period, "fromAtMs" | "toAtMs">,
): ReadonlySet<string> {
  const away = faults.flatMap((fault) =>
    fault.members.filter(
      (member) =>
        replacesPods(fault) &&
        (startAtMember(fault, member) ?? Infinity) <= toAtMs &&
        (member.readyAtMs ?? Infinity) >= fromAtMs,
    ),
  );
  return new Set(away.map(({ pod }) => pod));
}

/**
 * Returns the measurements of a link from periods in which it was unshaped. Because clocks drift in a long run, only
 * the two nearest on each side are used, plus the current period if it qualifies.
 */
function unshapedMeasurements(link: Link, periods: readonly Period[], index: number): MeasuredLink[] {
  const usual = periods.map(({ links }) =>
    links.find((one) => linkKey(one) === linkKey(link) && one.shape === undefined && one.received >= minProbes),
  );
  const known = (found: typeof usual): MeasuredLink[] => found.flatMap((one) => one ?? []);
  return [
    ...known(usual.slice(0, index)).slice(-2),
    ...known([usual[index]]),
    ...known(usual.slice(index + 1)).slice(0, 2),
  ];
}

/**
 * Returns the normal delay of a link. Periods in which a busy machine delayed most packets are excluded: their median
 * is far above their p5.
 */
function baselineDelayMs(delays: readonly NonNullable<MeasuredLink["delayMs"]>[]): number {
  const calmestMs = Math.min(...delays.map(({ p5, p50 }) => p50 - p5));
  return median(delays.flatMap(({ p5, p50 }) => (p50 - p5 <= calmestMs + calmToleranceMs ? p50 : [])));
}

function readingOf(link: MeasuredLink, period: Period, usual: readonly MeasuredLink[]): LinkReading {
  const { delayMs } = link;
  const delays = usual.flatMap((one) => one.delayMs ?? []);
  return {
    link,
    asked: link.shape ?? unshapedLink,
    lastedMs: period.toAtMs - period.fromAtMs,
    addedMs: delayMs === null || delays.length === 0 ? null : delayMs.p50 - baselineDelayMs(delays),
    spreadMs: delayMs === null ? null : delayMs.p95 - delayMs.p5,
    usualSpreadMs: delays.length === 0 ? null : Math.max(...delays.map(({ p5, p95 }) => p95 - p5)),
  };
}
