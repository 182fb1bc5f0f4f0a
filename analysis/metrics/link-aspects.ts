import { type LinkAspect, type LinkShape, linkAspects } from "../../schema/links/links.ts";
import { type LinkPeriod, type LinkReading, leastProbes } from "./links.ts";

/** Largest distance of a link from what was asked for. */
export const linkTolerances = {
  /** The median of the delay: this, or this share of it, whichever is more. */
  delayMs: 2,
  delayShare: 0.03,
  jitterShare: 0.1,
  /** A busy machine is that late with one packet in twenty, which looks like jitter. */
  latePacketsMs: 4,
  bandwidthShare: 0.1,
  /** Shares of packets: this part of what was asked for, beside chance. */
  shareOfShare: 0.1,
  /** Losses and duplicates that a cluster's own network, or a busy agent, may have. */
  strayShare: 0.005,
  /**
   * A share of packets is off when chance alone would make it so in one case of 100,000. A run has hundreds of such
   * shares: a 99 % interval for each would find some fault with every good run.
   */
  chance: 1e-5,
  /** A bandwidth is measured once a second; after this time the lack of any value is no matter of chance. */
  bandwidthKnownAfterMs: 5_000,
} as const;

interface Aspect {
  /** Value asked for, 0 for nothing: ms, a share, bits per second. */
  readonly asked: (shape: LinkShape) => number;
  /** In the same unit; null when unknown. */
  readonly measured: (reading: LinkReading) => number | null;
  /** Links of which nobody asked it are looked at too. */
  readonly isJudgedAtZero?: true;
  readonly judge: (readings: readonly LinkReading[], period: LinkPeriod) => Judgement;
  /** Largest distance below what was asked for, in the same unit; absent for shares, where chance has its part. */
  readonly tolerance?: (reading: LinkReading, period: LinkPeriod) => number;
}

interface Judgement {
  readonly off: readonly LinkReading[];
  /** Together they are off, though none is by itself. */
  readonly isOffTogether: boolean;
  /** It is as asked for, and would not look so if nothing had been done. */
  readonly isProven: boolean;
}

/** Links of one period of which the same was asked, and how they did. */
export interface Comparison extends Judgement {
  readonly aspect: LinkAspect;
  readonly asked: number;
  readonly period: LinkPeriod;
  readonly readings: readonly LinkReading[];
}

/** An aspect with a value of its own for each link, which has to lie in a range. */
const valued = (
  asked: Aspect["asked"],
  measured: Aspect["measured"],
  range: (reading: LinkReading, period: LinkPeriod) => Range,
): Aspect => ({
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

interface Range {
  readonly low: number;
  readonly high: number;
  /** Value of a link of which nothing was asked. */
  readonly absent: number;
  /** A value was to be had, so that there is something wrong without one. */
  readonly isDue?: boolean;
}

interface Counted {
  readonly count: number;
  readonly total: number;
}

/** An aspect that is a share of the packets. */
const counted = (
  asked: Aspect["asked"],
  count: (reading: LinkReading) => Counted,
  most: (reading: LinkReading) => number,
): Aspect => ({
  asked,
  measured: (reading) => shareOf(count(reading)),
  judge: (readings) => {
    const isOff = ({ count: found, total }: Counted, least: number, highest: number): boolean =>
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

const shareOf = ({ count, total }: Counted): number | null => (total === 0 ? null : count / total);

const lost = ({ link }: LinkReading): Counted => ({
  count: Math.max(0, link.sent - link.received),
  total: link.sent,
});

/** Highest share that is still as asked for. */
const upTo = (share: number): number => share * (1 + linkTolerances.shareOfShare) + linkTolerances.strayShare;

export const aspects: Readonly<Record<LinkAspect, Aspect>> = {
  cut: {
    asked: ({ cut }) => (cut ? 1 : 0),
    measured: (reading) => shareOf(lost(reading)),
    judge: (readings) => {
      const off = readings.filter(({ link }) => link.received > 0);
      const isProven = off.length === 0 && readings.some(({ link }) => link.sent >= leastProbes);
      return { off, isOffTogether: false, isProven };
    },
  },
  delay: {
    ...valued(
      ({ delayMs }) => delayMs,
      ({ link, addedMs }) => (link.received < leastProbes ? null : addedMs),
      delayRange,
    ),
    isJudgedAtZero: true,
  },
  jitter: valued(({ jitterMs }) => jitterMs, jitterOf, jitterRange),
  loss: { ...counted(({ loss }) => loss, lost, mostLost), isJudgedAtZero: true },
  duplicates: {
    ...counted(
      ({ duplicate }) => duplicate,
      ({ link }) => ({ count: Math.min(link.duplicates, link.received), total: link.received }),
      ({ asked }) => upTo(asked.duplicate),
    ),
    isJudgedAtZero: true,
  },
  reordering: counted(
    ({ reorder }) => reorder,
    heldBack,
    // One packet in twenty is later than the p95; where that is as late as those held back, nobody can tell them apart.
    ({ asked, usualSpreadMs }) => ((usualSpreadMs ?? 0) < asked.reorderMs / 2 ? upTo(asked.reorder) + 0.05 : 1),
  ),
  bandwidth: valued(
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

/** Jitter of that size hides which packets were held back. */
function heldBack({ asked, link }: LinkReading): Counted {
  const isHidden = asked.jitterMs > asked.reorderMs / 4;
  return isHidden
    ? { count: 0, total: 0 }
    : { count: Math.round((link.heldBack ?? 0) * link.received), total: link.received };
}

/** A full link drops packets; and what is under way when a run ends is not seen to arrive. */
function mostLost({ asked, lastedMs }: LinkReading): number {
  const underWay = (asked.delayMs + asked.jitterMs + asked.reorderMs) / Math.max(1, lastedMs);
  return asked.bitsPerSecond === null ? upTo(asked.loss) + underWay : 1;
}

function delayRange(reading: LinkReading, { wanderMs }: LinkPeriod): Range {
  const { delayMs, jitterMs, reorder, reorderMs, bitsPerSecond } = reading.asked;
  const { delayMs: least, delayShare } = linkTolerances;
  const tolerance = Math.max(least, delayShare * delayMs) + wanderMs + chanceOfMedian(reading);
  const heldBackMs = reorder < 0.5 ? Math.min(reorderMs, (jitterMs * reorder) / (1 - reorder)) : reorderMs;
  return { low: delayMs - tolerance, high: delayMs + tolerance + heldBackMs + queueMs(bitsPerSecond), absent: 0 };
}

/** Packets wait for a narrow link: the agent's buffer holds 100 ms, or 45 kB where these take longer. */
const queueMs = (bitsPerSecond: number | null): number =>
  bitsPerSecond === null ? 0 : Math.max(100, (45_000 * 8 * 1_000) / bitsPerSecond);

/** Distance of a median of these probes from the true one, more than which is no chance. */
function chanceOfMedian({ asked, link, spreadMs, lastedMs }: LinkReading): number {
  const drawn = (2 * (spreadMs ?? 0)) / Math.sqrt(Math.max(1, link.received));
  // Jitter in order goes from end to end in 20 times its width on average; a part of such a way is left over.
  return drawn + (asked.inOrder ? (20 * asked.jitterMs ** 2) / Math.max(1, lastedMs) : 0);
}

/** Distance from the p5 to the p95 that a jitter makes; no packet comes before it was sent. */
const spreadOf = ({ delayMs, jitterMs }: LinkShape): number =>
  delayMs + 0.9 * jitterMs - Math.max(0, delayMs - 0.9 * jitterMs);

function jitterOf({ asked, link, spreadMs }: LinkReading): number | null {
  return spreadMs === null || link.received < leastProbes ? null : (spreadMs * asked.jitterMs) / spreadOf(asked);
}

function jitterRange(reading: LinkReading): Range {
  const { asked, usualSpreadMs } = reading;
  const { jitterMs, reorder, bitsPerSecond } = asked;
  const tolerance = linkTolerances.jitterShare * jitterMs + chanceOfMedian(reading);
  const isBlurred = reorder > 0 || bitsPerSecond !== null;
  const usual = ((usualSpreadMs ?? 0) * jitterMs) / spreadOf(asked);
  return {
    low: jitterMs - tolerance,
    high: isBlurred ? Number.POSITIVE_INFINITY : jitterMs + tolerance + usual + linkTolerances.latePacketsMs,
    absent: usual,
  };
}

/** Compares the links of a period with what was asked of them, those with the same request together. */
export function compareLinks(period: LinkPeriod): Comparison[] {
  return linkAspects.flatMap((aspect) => {
    const { asked, isJudgedAtZero, judge, measured } = aspects[aspect];
    const open = period.readings.filter((reading) => aspect === "cut" || !reading.asked.cut);
    const values = [...new Set(open.map((reading) => asked(reading.asked)))];
    return values
      .filter((value) => value > 0 || isJudgedAtZero)
      .map((value) => {
        const readings = open.filter((reading) => asked(reading.asked) === value);
        const judged = judge(readings, period);
        const far = (reading: LinkReading): number => Math.abs((measured(reading) ?? 0) - value);
        const off = judged.off.toSorted((a, b) => far(b) - far(a));
        return { aspect, asked: value, period, readings, ...judged, off };
      });
  });
}

/**
 * Chances of at most, and of at least, `count` of `total` when each happens with chance `share`. Exact: terms are summed
 * from the most likely count outwards, relative to it, so that nothing becomes too small to be held.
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
