import { faultTraits } from "../../schema/faults/faults.ts";
import { linksOf } from "../../schema/links/link-set.ts";
import {
  type Link,
  type LinkShape,
  type MeasuredLink,
  type NetworkEvidence,
  plainLink,
} from "../../schema/links/links.ts";
import { type FaultEvidence, startOfFault } from "../../schema/run/spec.ts";
import { median } from "./numbers.ts";

/** One link in one period, beside the same link while nothing was asked of it. */
export interface LinkReading {
  readonly link: MeasuredLink;
  /** The shape asked for; as the cluster made it where nothing was asked. */
  readonly asked: LinkShape;
  readonly lastedMs: number;
  /** Median delay beyond that of the undisturbed link, so that no clock difference is in it; null when one is unknown. */
  readonly addedMs: number | null;
  /** From the p5 to the p95 of the delay, now and undisturbed; null when unknown. */
  readonly spreadMs: number | null;
  readonly usualSpreadMs: number | null;
}

/** A stretch of a run in which no link was changed. */
export interface LinkPeriod {
  /** ms since 1970. */
  readonly fromAtMs: number;
  readonly toAtMs: number;
  readonly faults: readonly number[];
  readonly readings: readonly LinkReading[];
  /** Links that were left alone are that much off their usual delay, at the median: the machine's part in all delays. */
  readonly wanderMs: number;
  /** Pods whose probe counts are incomplete, and the number of links that `readings` omits for that reason. */
  readonly miscounted: { readonly pods: readonly string[]; readonly links: number };
}

type Period = NetworkEvidence["periods"][number];

/** Fewer probes say nothing of a delay. */
export const leastProbes = 20;
/** By so much the medians of calm periods differ. */
const stillCalmMs = 1;

/** A link's name, to find it by. */
export const linkKey = ({ from, to }: Link): string => `${from} ${to}`;

/**
 * Periods as probes saw them. Older results do not tell a pod from the one that took its place: links to pods that a fault
 * was replacing are left out there.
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
    const readings = counted.map((link) => readingOf(link, period, undisturbed(link, periods, index)));
    const alone = readings.flatMap(({ link, addedMs }) => (link.shape === undefined ? (addedMs ?? []) : []));
    const { fromAtMs, toAtMs } = period;
    const wanderMs = alone.length === 0 ? 0 : Math.abs(median(alone));
    return { fromAtMs, toAtMs, faults: period.faults, readings, wanderMs, miscounted };
  });
}

/** A sender's last report can precede this many of its probes. */
const unreportedProbes = 5;

/**
 * Finds pods from which more probes arrived than their agent reported as sent. The agent then stopped reporting for that pod, so its
 * count of received probes is too low as well, and would look like packet loss.
 */
function miscountedPods({ links }: Period): string[] {
  const senders = links.filter(({ sent, received }) => received > sent + unreportedProbes).map(({ from }) => from);
  return [...new Set(senders)];
}

/** A member that a fault took from the others, and when it was back; null when that was not seen. */
export interface MemberHit {
  readonly pod: string;
  readonly backAtMs: number | null;
}

/** Members that a fault hit itself, or that it cut off from all others. */
export function membersHit(fault: FaultEvidence, pods: readonly string[]): MemberHit[] {
  const links = linksOf(fault);
  const { members, shape, replicas, healedAtMs = null } = fault;
  if (replicas !== undefined) return [];
  if (links === undefined) return members.map(({ pod, readyAtMs }) => ({ pod, backAtMs: readyAtMs }));
  if (shape?.cut !== true) return [];
  return pods
    .filter((pod) => links.countFrom(pod) + links.countTo(pod) === 2 * (pods.length - 1))
    .map((pod) => ({ pod, backAtMs: healedAtMs }));
}

/** Pods that were gone, or not yet back, at some time of a stretch. */
export function podsReplaced(
  faults: readonly FaultEvidence[],
  { fromAtMs, toAtMs }: Pick<Period, "fromAtMs" | "toAtMs">,
): ReadonlySet<string> {
  const away = faults.flatMap((fault) =>
    faultTraits[fault.kind].isReplaced && (startOfFault(fault) ?? Number.POSITIVE_INFINITY) <= toAtMs
      ? fault.members.filter(({ readyAtMs }) => (readyAtMs ?? Number.POSITIVE_INFINITY) >= fromAtMs)
      : [],
  );
  return new Set(away.map(({ pod }) => pod));
}

/**
 * The same link in periods in which nothing was asked of it: the two nearest on each side, since clocks drift apart in a
 * long run, and this one where it is such a period.
 */
function undisturbed(link: Link, periods: readonly Period[], index: number): MeasuredLink[] {
  const usual = periods.map(({ links }) =>
    links.find((one) => linkKey(one) === linkKey(link) && one.shape === undefined && one.received >= leastProbes),
  );
  const known = (found: typeof usual): MeasuredLink[] => found.flatMap((one) => one ?? []);
  return [
    ...known(usual.slice(0, index)).slice(-2),
    ...known([usual[index]]),
    ...known(usual.slice(index + 1)).slice(0, 2),
  ];
}

/** Periods in which a busy machine held up most packets are left out: their median is far above their fastest packets. */
function usualDelayMs(delays: readonly NonNullable<MeasuredLink["delayMs"]>[]): number {
  const calmestMs = Math.min(...delays.map(({ p5, p50 }) => p50 - p5));
  return median(delays.flatMap(({ p5, p50 }) => (p50 - p5 <= calmestMs + stillCalmMs ? p50 : [])));
}

function readingOf(link: MeasuredLink, period: Period, usual: readonly MeasuredLink[]): LinkReading {
  const { delayMs } = link;
  const delays = usual.flatMap((one) => one.delayMs ?? []);
  return {
    link,
    asked: link.shape ?? plainLink,
    lastedMs: period.toAtMs - period.fromAtMs,
    addedMs: delayMs === null || delays.length === 0 ? null : delayMs.p50 - usualDelayMs(delays),
    spreadMs: delayMs === null ? null : delayMs.p95 - delayMs.p5,
    usualSpreadMs: delays.length === 0 ? null : Math.max(...delays.map(({ p5, p95 }) => p95 - p5)),
  };
}
