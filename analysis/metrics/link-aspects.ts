import { type LinkAspect, type LinkShape, linkAspects } from "../../schema/links/links.ts";
import { type LinkPeriod, type LinkReading, minProbes } from "./links.ts";

/** The maximum deviations of a measured link from its configured shape. */
export const linkTolerances = {
  /** The tolerance of the median delay is this value or `delayShare` of the configured delay, whichever is larger. */
  delayMs: 2,
  delayShare: 0.03,
  jitterShare: 0.1,
  /** A busy machine delays one packet in twenty by this much, which looks like jitter. */
  latePacketsMs: 4,
  bandwidthShare: 0.1,
  /** The relative tolerance of packet ratios, such as loss, in addition to the sampling error. */
  shareOfShare: 0.1,
  /** The fraction of lost or duplicated packets that the cluster network or a busy agent may cause. */
  strayShare: 0.005,
  /**
   * The significance level for packet ratios. A run has hundreds of such ratios, so a 99 % interval for each would flag
   * almost every good run.
   */
  chance: 1e-5,
  /** Bandwidth is measured once per second, so a missing value after this time is an error. */
  bandwidthKnownAfterMs: 5_000,
} as const;

interface LinkAspectRules {
  /** Returns the configured value in milliseconds, as a ratio or in bits per second. 0 means not configured. */
  readonly asked: (shape: LinkShape) => number;
  /** Returns the measured value in the same unit, or null if it is unknown. */
  readonly measured: (reading: LinkReading) => number | null;
  /** Whether links on which this aspect is not configured are also checked. */
  readonly isJudgedAtZero?: true;
  readonly judge: (readings: readonly LinkReading[], period: LinkPeriod) => LinkAspectResult;
  /**
   * Returns the allowed deviation below the configured value, in the same unit. Absent for ratios, which use a
   * statistical test.
   */
  readonly tolerance?: (reading: LinkReading, period: LinkPeriod) => number;
}

interface LinkAspectResult {
  readonly off: readonly LinkReading[];
  /** True if the links are out of tolerance in aggregate, which is possible even if no individual link is. */
  readonly isOffTogether: boolean;
  /** True if the measurements match the configuration and are distinguishable from an unshaped link. */
  readonly isProven: boolean;
}

/** The result for the links that have the same configured value of one aspect in one period. */
export interface LinkComparison extends LinkAspectResult {
  readonly aspect: LinkAspect;
  readonly asked: number;
  readonly period: LinkPeriod;
  readonly readings: readonly LinkReading[];
}

/** Defines an aspect that has one measured value per link, which must lie within a range. */
const rangeAspect = (
  asked: LinkAspectRules["asked"],
  measured: LinkAspectRules["measured"],
  range: (reading: LinkReading, period: LinkPeriod) => ExpectedRange,
): LinkAspectRules => ({
  asked,
  measured,
  tolerance: (reading, period) => asked(reading.asked) - range(reading, period).low,
  judge: (readings, period) => {
    const judged = readings.map((reading) => ({ reading, value: measured(reading), ...range(reading, period) }));
    const off = judged.filter(({ value, low, high, isDue }) => (value === null ? isDue : value < low || value > high));
    const proven = judged.filter(({ value, low, high, absent }) => value !== null && (absent < low || absent > high));
    return {
      off: off.map(({ reading }) => reading),
      isOffTogether: false,
      isProven: off.length === 0 && proven.length > 0,
    };
  },
});

interface ExpectedRange {
  readonly low: number;
  readonly high: number;
  /** The value that an unshaped link would have. */
  readonly absent: number;
  /** True if a measurement was expected, so that a missing value is an error. */
  readonly isDue?: boolean;
}

interface PacketCount {
  readonly count: number;
  readonly total: number;
}

/** Defines an aspect that is measured as a fraction of the packets. */
const ratioAspect = (
  asked: LinkAspectRules["asked"],
  count: (reading: LinkReading) => PacketCount,
  most: (reading: LinkReading) => number,
): LinkAspectRules => ({
  asked,
  measured: (reading) => shareOf(count(reading)),
  judge: (readings) => {
    const isOff = ({ count: found, total }: PacketCount, least: number, highest: number): boolean =>
      binomialTails(found, total, least).atMost < linkTolerances.chance ||
      binomialTails(found, total, Math.min(1, highest)).atLeast < linkTolerances.chance;
    const all = readings.map((reading) => ({
      reading,
      counts: count(reading),
      least: asked(reading.asked) * (1 - linkTolerances.shareOfShare),
      highest: most(reading),
    }));
    const off = all.filter(({ counts, least, highest }) => isOff(counts, least, highest));
    const sum = { count: 0, total: 0 };
    for (const { counts } of all) {
      sum.count += counts.count;
      sum.total += counts.total;
    }
    const least = Math.min(...all.map((one) => one.least));
    const isOffTogether = isOff(sum, least, Math.max(...all.map(({ highest }) => highest)));
    return {
      off: off.map(({ reading }) => reading),
      isOffTogether,
      isProven: off.length === 0 && !isOffTogether && isOff({ count: 0, total: sum.total }, least, 1),
    };
  },
});

const shareOf = ({ count, total }: PacketCount): number | null => (total === 0 ? null : count / total);

const lostPackets = ({ link }: LinkReading): PacketCount => ({
  count: Math.max(0, link.sent - link.received),
  total: link.sent,
});

/** Returns the highest packet ratio that is within the tolerance of a configured ratio. */
const maxAcceptedRatio = (share: number): number =>
  share * (1 + linkTolerances.shareOfShare) + linkTolerances.strayShare;

export const linkAspectRules: Readonly<Record<LinkAspect, LinkAspectRules>> = {
  cut: {
    asked: ({ cut }) => (cut ? 1 : 0),
    measured: (reading) => shareOf(lostPackets(reading)),
    judge: (readings) => {
      const off = readings.filter(({ link }) => link.received > 0);
      const isProven = off.length === 0 && readings.some(({ link }) => link.sent >= minProbes);
      return { off, isOffTogether: false, isProven };
    },
  },
  delay: {
    ...rangeAspect(
      ({ delayMs }) => delayMs,
      ({ link, addedMs }) => (link.received < minProbes ? null : addedMs),
      delayRange,
    ),
    isJudgedAtZero: true,
  },
  jitter: rangeAspect(({ jitterMs }) => jitterMs, jitterOf, jitterRange),
  loss: { ...ratioAspect(({ loss }) => loss, lostPackets, maxAcceptedLoss), isJudgedAtZero: true },
  duplicates: {
    ...ratioAspect(
      ({ duplicate }) => duplicate,
      ({ link }) => ({ count: Math.min(link.duplicates, link.received), total: link.received }),
      ({ asked }) => maxAcceptedRatio(asked.duplicate),
    ),
    isJudgedAtZero: true,
  },
  reordering: ratioAspect(
    ({ reorder }) => reorder,
    reorderedPackets,
    // One packet in twenty is later than the p95. If the p95 is close to the reordering delay, these packets are
    // indistinguishable from reordered ones.
    ({ asked, usualSpreadMs }) =>
      (usualSpreadMs ?? 0) < asked.reorderMs / 2 ? maxAcceptedRatio(asked.reorder) + 0.05 : 1,
  ),
  bandwidth: rangeAspect(
    ({ bitsPerSecond }) => bitsPerSecond ?? 0,
    ({ link }) => link.bitsPerSecond,
    ({ asked, lastedMs }) => ({
      low: (asked.bitsPerSecond ?? 0) * (1 - linkTolerances.bandwidthShare),
      high: (asked.bitsPerSecond ?? 0) * (1 + linkTolerances.bandwidthShare),
      absent: Number.POSITIVE_INFINITY,
      isDue: lastedMs >= linkTolerances.bandwidthKnownAfterMs,
    }),
  ),
};

/** Counts the reordered packets. Returns no samples if the jitter is large enough to hide the reordering. */
function reorderedPackets({ asked, link }: LinkReading): PacketCount {
  const isHidden = asked.jitterMs > asked.reorderMs / 4;
  return isHidden
    ? { count: 0, total: 0 }
    : { count: Math.round((link.heldBack ?? 0) * link.received), total: link.received };
}

/**
 * Returns the highest acceptable loss. A bandwidth-limited link may drop any amount, and packets in flight at the end
 * of a run count as lost.
 */
function maxAcceptedLoss({ asked, lastedMs }: LinkReading): number {
  const underWay = (asked.delayMs + asked.jitterMs + asked.reorderMs) / Math.max(1, lastedMs);
  return asked.bitsPerSecond === null ? maxAcceptedRatio(asked.loss) + underWay : 1;
}

function delayRange(reading: LinkReading, { wanderMs }: LinkPeriod): ExpectedRange {
  const { delayMs, jitterMs, reorder, reorderMs, bitsPerSecond } = reading.asked;
  const { delayMs: least, delayShare } = linkTolerances;
  const tolerance = Math.max(least, delayShare * delayMs) + wanderMs + medianSamplingErrorMs(reading);
  const heldBackMs = reorder < 0.5 ? Math.min(reorderMs, (jitterMs * reorder) / (1 - reorder)) : reorderMs;
  return { low: delayMs - tolerance, high: delayMs + tolerance + heldBackMs + queueMs(bitsPerSecond), absent: 0 };
}

/**
 * Returns the maximum queuing delay on a bandwidth-limited link. The agent's buffer holds 100 ms of traffic or 45 kB,
 * whichever is more.
 */
const queueMs = (bitsPerSecond: number | null): number =>
  bitsPerSecond === null ? 0 : Math.max(100, (45_000 * 8 * 1_000) / bitsPerSecond);

/** Returns the sampling error of the median delay of a link's probes. */
function medianSamplingErrorMs({ asked, link, spreadMs, lastedMs }: LinkReading): number {
  const drawn = (2 * (spreadMs ?? 0)) / Math.sqrt(Math.max(1, link.received));
  // Order-preserving jitter takes about 20 times its width to traverse its range, so an incomplete traversal biases the
  // median.
  return drawn + (asked.inOrder ? (20 * asked.jitterMs ** 2) / Math.max(1, lastedMs) : 0);
}

/** Returns the expected distance from p5 to p95 for the configured jitter. Delays cannot be negative. */
const expectedSpreadMs = ({ delayMs, jitterMs }: LinkShape): number =>
  delayMs + 0.9 * jitterMs - Math.max(0, delayMs - 0.9 * jitterMs);

function jitterOf({ asked, link, spreadMs }: LinkReading): number | null {
  return spreadMs === null || link.received < minProbes ? null : (spreadMs * asked.jitterMs) / expectedSpreadMs(asked);
}

function jitterRange(reading: LinkReading): ExpectedRange {
  const { asked, usualSpreadMs } = reading;
  const { jitterMs, reorder, bitsPerSecond } = asked;
  const tolerance = linkTolerances.jitterShare * jitterMs + medianSamplingErrorMs(reading);
  const isBlurred = reorder > 0 || bitsPerSecond !== null;
  const usual = ((usualSpreadMs ?? 0) * jitterMs) / expectedSpreadMs(asked);
  return {
    low: jitterMs - tolerance,
    high: isBlurred ? Number.POSITIVE_INFINITY : jitterMs + tolerance + usual + linkTolerances.latePacketsMs,
    absent: usual,
  };
}

/** Compares the links of a period with their configuration, grouping links that have the same configured value. */
export function compareLinks(period: LinkPeriod): LinkComparison[] {
  return linkAspects.flatMap((aspect) => {
    const { asked, isJudgedAtZero, judge, measured } = linkAspectRules[aspect];
    const open = period.readings.filter((reading) => aspect === "cut" || !reading.asked.cut);
    const values = [...new Set(open.map((reading) => asked(reading.asked)))];
    return values
      .filter((value) => value > 0 || isJudgedAtZero)
      .map((value) => {
        const readings = open.filter((reading) => asked(reading.asked) === value);
        const judged = judge(readings, period);
        const deviation = (reading: LinkReading): number => Math.abs((measured(reading) ?? 0) - value);
        const off = judged.off.toSorted((a, b) => deviation(b) - deviation(a));
        return { aspect, asked: value, period, readings, ...judged, off };
      });
  });
}

/**
 * Returns the binomial probabilities of at most and of at least `count` successes in `total` trials with the
 * probability `share`. Terms are summed outward from the mode and relative to it, which avoids underflow.
 */
export function binomialTails(
  count: number,
  total: number,
  share: number,
): { readonly atMost: number; readonly atLeast: number } {
  if (share <= 0 || share >= 1) {
    const only = share <= 0 ? 0 : total;
    return { atMost: count >= only ? 1 : 0, atLeast: count <= only ? 1 : 0 };
  }
  const odds = share / (1 - share);
  const mode = Math.min(total, Math.floor((total + 1) * share));
  let all = 0;
  let below = 0;
  let above = 0;
  const add = (at: number, weight: number): void => {
    all += weight;
    if (at <= count) below += weight;
    if (at >= count) above += weight;
  };
  const negligible = 1e-20;
  for (let [at, weight] = [mode, 1]; at <= total && weight > negligible; at += 1) {
    add(at, weight);
    weight *= ((total - at) / (at + 1)) * odds;
  }
  for (let [at, weight] = [mode - 1, mode / ((total - mode + 1) * odds)]; at >= 0 && weight > negligible; at -= 1) {
    add(at, weight);
    weight *= at / ((total - at + 1) * odds);
  }
  return { atMost: below / all, atLeast: above / all };
}
