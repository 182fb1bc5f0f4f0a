import { inflateSync } from "node:zlib";
import { build, type Histogram } from "hdr-histogram-js";
import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";

/** The precision of all histograms. A reported percentile is at most 1/1024 above the exact value. */
export const significantDigits = 3;

/** Creates an empty, auto-resizing histogram of microseconds. */
export function emptyHistogram(): Histogram {
  return build({
    bitBucketSize: 64,
    autoResize: true,
    lowestDiscernibleValue: 1,
    highestTrackableValue: 60_000_000,
    numberOfSignificantValueDigits: significantDigits,
  });
}

/**
 * Decodes a worker's compressed HdrHistogram of microseconds and adds its counts to `histogram`. The library's decoder
 * is not used, because it allocates buckets for a 10-minute range each time, and a one-hour run has tens of thousands
 * of histograms.
 *
 * @throws Error if the text is not a histogram, or has a different resolution and so cannot be merged exactly.
 */
export function addEncodedHistogram(histogram: Histogram, encoded: string): void {
  const outer = Buffer.from(encoded, "base64");
  const isOfFormat = (cookie: number, format: number): boolean => (cookie & ~0xf0) === format;
  if (!isOfFormat(outer.readInt32BE(0), 0x1c849304)) throw new Error("it is not a compressed histogram");
  const inner = inflateSync(outer.subarray(8, 8 + outer.readInt32BE(4)));
  if (!isOfFormat(inner.readInt32BE(0), 0x1c849303)) throw new Error("it is not a histogram");
  const digits = inner.readInt32BE(12);
  if (digits !== significantDigits) throw new Error(`it keeps ${digits} digits, not ${significantDigits}`);
  if (inner.readBigInt64BE(16) !== 1n) throw new Error("its values are not in µs");
  const highest = Number(inner.readBigInt64BE(24));
  const counts = inner.subarray(headerBytes, headerBytes + inner.readInt32BE(4));
  let index = 0;
  for (let at = 0; at < counts.length;) {
    let code = 0;
    let factor = 1;
    let byte = 0x80;
    for (; byte >= 0x80; factor *= 0x80) {
      byte = counts[at] ?? Number.NaN;
      code += (byte % 0x80) * factor;
      at += 1;
    }
    if (!Number.isSafeInteger(code)) throw new Error("its counts are invalid");
    if (code % 2 === 0 && code > 0) {
      const value = index < 2048 ? index : (1024 + (index % 1024)) * 2 ** (Math.floor(index / 1024) - 1);
      if (value > highest) throw new Error("it has values beyond its own range");
      histogram.recordValueWithCount(value, code / 2);
    }
    index += code % 2 === 0 ? 1 : (code + 1) / 2; // In ZigZag encoding, an odd code is a run of empty buckets.
  }
}

/**
 * The size of the HdrHistogram header: cookie, length, offset, digits, lowest value, highest value and conversion
 * ratio.
 */
const headerBytes = 40;

/** Decodes a worker's histogram. Throws in the same cases as {@link addEncodedHistogram}. */
export const decodeHistogram = (encoded: string): Histogram => mergeHistograms([encoded]);

/** Merges encoded histograms from any workers or intervals, without loss of precision. */
export function mergeHistograms(encoded: Iterable<string>): Histogram {
  const merged = emptyHistogram();
  for (const text of encoded) addEncodedHistogram(merged, text);
  return merged;
}

/** Builds a record with one value for each reported percentile. */
export const byPercentile = <Value>(at: (name: PercentileName) => Value): Record<PercentileName, Value> => {
  return { p50: at("p50"), p90: at("p90"), p95: at("p95"), p99: at("p99"), p999: at("p999"), max: at("max") };
};

const usToMs = (us: number): number => us / 1000;

/**
 * Returns the nearest-rank percentiles in milliseconds, each as the upper bound of its bucket. Returns null if there
 * were no operations.
 *
 * @param count The total number of operations, if the histogram contains only the successful ones. Failed operations
 * rank last, and a percentile that falls among them is infinite.
 */
export function percentilesMs(
  histogram: Histogram,
  count = histogram.totalCount,
): Record<PercentileName, number> | null {
  if (count === 0) {
    return null;
  }
  const at = (name: PercentileName): number => {
    const rank = Math.max(1, Math.ceil(quantiles[name] * count - 1e-9));
    return rank > histogram.totalCount
      ? Number.POSITIVE_INFINITY
      : usToMs(histogram.getValueAtPercentile((100 * (rank - 0.5)) / histogram.totalCount));
  };
  return byPercentile(at);
}

/** A point on a percentile curve: the fraction `1 - 1/odds` of all operations took at most `ms`. */
export interface CurvePoint {
  /** The position on the curve: 1 for the fastest operation, 10 for p90, 100 for p99, and so on. */
  readonly odds: number;
  readonly ms: number;
}

/** The number of curve points per factor of ten in `odds`, such as from p90 to p99. */
const pointsPerDecade = 12;

/**
 * Returns the percentile curve up to the slowest successful operation.
 *
 * @param count The total number of operations, as for {@link percentilesMs}. The curve ends where the failed operations
 * start.
 */
export function percentileCurve(histogram: Histogram, count = histogram.totalCount): CurvePoint[] {
  const succeeded = histogram.totalCount;
  const lastOdds = count / Math.max(1, count - succeeded);
  const points: CurvePoint[] = [];
  for (let step = 0; succeeded > 0; step += 1) {
    const odds = 10 ** (step / pointsPerDecade);
    if (odds >= lastOdds) {
      points.push({ odds: lastOdds, ms: usToMs(histogram.getValueAtPercentile(100)) });
      break;
    }
    points.push({ odds, ms: usToMs(histogram.getValueAtPercentile((100 * (1 - 1 / odds) * count) / succeeded)) });
  }
  return points;
}
