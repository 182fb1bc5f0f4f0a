import fc from "fast-check";
import { encodeIntoCompressedBase64 } from "hdr-histogram-js";
import { describe, expect, test } from "vitest";
import {
  decodeHistogram,
  mergeHistograms,
  percentileCurve,
  percentilesMs,
} from "../../../../analysis/metrics/histogram.ts";
import { FloatList, nearestRank, sortedFloats } from "../../../../analysis/metrics/numbers.ts";
import { histogramOf } from "../../../support/results/worker-results.ts";

const latenciesUs = fc.array(fc.oneof(fc.integer({ min: 0, max: 5_000 }), fc.integer({ min: 0, max: 600_000_000 })), {
  minLength: 1,
  maxLength: 400,
});
const encode = (values: readonly number[]): string => encodeIntoCompressedBase64(histogramOf(values));

/** Returns the nearest-rank quantile in ms: the smallest value that at least `share` of the values do not exceed. */
function exactMs(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return (sorted[Math.max(1, Math.ceil(sorted.length * share - 1e-9)) - 1] ?? Number.NaN) / 1000;
}

describe("percentiles", () => {
  test("are the exact quantiles of the raw values, within the histogram's resolution", () => {
    fc.assert(
      fc.property(latenciesUs, (values) => {
        const actual = percentilesMs(mergeHistograms([encode(values)]));
        const shares = { p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, p999: 0.999, max: 1 } as const;
        for (const name of ["p50", "p90", "p95", "p99", "p999", "max"] as const) {
          const exact = exactMs(values, shares[name]);
          expect(actual?.[name]).toBeGreaterThanOrEqual(exact);
          expect(actual?.[name]).toBeLessThanOrEqual(exact * (1 + 1 / 1024) + 1e-9);
        }
      }),
    );
  });

  test("are the same for merged histograms as for a single histogram, regardless of how the values are split", () => {
    fc.assert(
      fc.property(latenciesUs, fc.integer({ min: 1, max: 8 }), (values, parts) => {
        const split = Array.from({ length: parts }, (_, part) => values.filter((_, index) => index % parts === part));
        const merged = mergeHistograms(split.map(encode));
        const single = mergeHistograms([encode(values)]);
        expect(merged.totalCount).toBe(values.length);
        expect(percentilesMs(merged)).toEqual(percentilesMs(single));
        expect(percentileCurve(merged)).toEqual(percentileCurve(single));
      }),
    );
  });

  test("are null for an empty histogram", () => {
    expect(percentilesMs(mergeHistograms([]))).toBeNull();
    expect(percentileCurve(mergeHistograms([encode([])]))).toEqual([]);
  });

  test("are not averaged when a fast and a slow histogram are merged, so the p95 comes from the slow histogram", () => {
    const fast = Array.from({ length: 900 }, () => 1_000);
    const slow = Array.from({ length: 100 }, () => 1_000_000);
    expect(percentilesMs(mergeHistograms([encode(fast), encode(slow)]))?.p95).toBeCloseTo(1_000, -1);
  });
});

test("nearestRank matches the sorted values, regardless of earlier calls on the same list", () => {
  const values = fc.array(
    fc.oneof(fc.integer({ min: 0, max: 9 }), fc.constant(Number.POSITIVE_INFINITY), fc.integer()),
  );
  const shares = fc.array(fc.double({ min: 0, max: 1, noNaN: true }));
  fc.assert(
    fc.property(values, shares, (numbers, quantiles) => {
      const inOrder = sortedFloats(numbers);
      const list = new FloatList();
      for (const value of numbers) list.push(value);
      for (const share of quantiles) {
        expect(nearestRank(list.all, share)).toBe(inOrder[Math.ceil(numbers.length * share) - 1]);
      }
    }),
  );
});

describe("the percentile curve", () => {
  test("never decreases, ends at the maximum, and passes through p90, p99 and p99.9", () => {
    const values = Array.from({ length: 5_000 }, (_, index) => 500 + index * 7);
    const histogram = mergeHistograms([encode(values)]);
    const curve = percentileCurve(histogram);
    const percentiles = percentilesMs(histogram);
    expect(curve.every((point, index) => point.ms >= (curve[index - 1]?.ms ?? 0))).toBe(true);
    expect(curve.at(-1)).toEqual({ odds: 5_000, ms: percentiles?.max });
    const latencyAt = (odds: number): number | undefined =>
      curve.find((point) => Math.abs(point.odds - odds) < 1e-6)?.ms;
    expect([latencyAt(10), latencyAt(100), latencyAt(1_000)]).toEqual([
      percentiles?.p90,
      percentiles?.p99,
      percentiles?.p999,
    ]);
  });
});

describe("decodeHistogram", () => {
  test.each([
    ["a string that is not a histogram", "bm90IGEgaGlzdG9ncmFt"],
    ["an empty string", ""],
    ["a truncated histogram", encode([1, 2, 3, 500_000]).slice(0, 40)],
  ])("rejects %s", (_, text) => {
    expect(() => decodeHistogram(text)).toThrow();
  });

  test("rejects a histogram with a lower resolution, which would not merge exactly", async () => {
    const { build } = await import("hdr-histogram-js");
    const coarse = build({ numberOfSignificantValueDigits: 1, highestTrackableValue: 600_000_000 });
    coarse.recordValue(1234);
    expect(() => decodeHistogram(encodeIntoCompressedBase64(coarse))).toThrow("digits");
  });
});
