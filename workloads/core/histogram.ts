import { build, encodeIntoCompressedBase64, type Histogram } from "hdr-histogram-js";

/** The longest duration that can be recorded. Longer durations are clamped to it. */
export const maxTrackableUs = 600_000_000;

/** Creates a histogram for durations from 1 µs to 10 minutes with 3 significant digits. */
export function emptyHistogram(): Histogram {
  return build({
    bitBucketSize: 32,
    autoResize: false,
    lowestDiscernibleValue: 1,
    highestTrackableValue: maxTrackableUs,
    numberOfSignificantValueDigits: 3,
    useWebAssembly: false,
  });
}

export function recordUs(histogram: Histogram, us: number): void {
  histogram.recordValue(Math.min(maxTrackableUs, us));
}

/** Encodes a histogram in the format used in results: HdrHistogram V2, compressed, in base64. */
export function encodeHistogram(histogram: Histogram): string {
  return encodeIntoCompressedBase64(histogram);
}

/** Returns the p50, p99 and maximum of a µs histogram, in ms. All are 0 if the histogram is empty. */
export function summaryMs(histogram: Histogram): { p50: number; p99: number; max: number } {
  const at = (percentile: number): number =>
    histogram.totalCount === 0 ? 0 : histogram.getValueAtPercentile(percentile) / 1000;
  return { p50: at(50), p99: at(99), max: at(100) };
}
