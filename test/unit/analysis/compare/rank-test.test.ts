import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  estimateShift,
  holmCorrection,
  normalCdf,
  normalQuantile,
  rankTest,
  shiftInterval,
} from "../../../../analysis/compare/rank-test.ts";
import { median } from "../../../../analysis/metrics/numbers.ts";
import { noisyValues } from "../../../support/results/run-records.ts";

const mannWhitney = (first: readonly number[], second: readonly number[]) => rankTest([{ first, second }]);

/** Computes both tail probabilities by enumerating every assignment of the pooled values to the two samples. */
function bruteForce(first: readonly number[], second: readonly number[]): { greater: number; less: number } {
  const pooled = [...first, ...second];
  const u = (chosen: readonly number[]): number => {
    const rest = pooled.map((_, index) => index).filter((index) => !chosen.includes(index));
    const above = (a = 0, b = 0): number => (a > b ? 1 : a === b ? 0.5 : 0);
    return chosen.reduce((sum, y) => sum + rest.reduce((part, x) => part + above(pooled[y], pooled[x]), 0), 0);
  };
  const observed = u(second.map((_, index) => first.length + index));
  const all = subsets(pooled.length, second.length).map(u);
  return {
    greater: all.filter((value) => value >= observed).length / all.length,
    less: all.filter((value) => value <= observed).length / all.length,
  };
}

function subsets(of: number, size: number, from = 0): number[][] {
  if (size === 0) {
    return [[]];
  }
  return Array.from({ length: Math.max(0, of - from - size + 1) }, (_, skip) => from + skip).flatMap((head) =>
    subsets(of, size - 1, head + 1).map((tail) => [head, ...tail]),
  );
}

describe("Mann-Whitney", () => {
  // scipy 1.17.1: mannwhitneyu(second, first, alternative, method="exact")
  test("matches scipy's exact p-values without ties", () => {
    const first = [11.2, 10.9, 12.4, 11.8, 10.1, 13.0, 11.1, 12.2];
    const second = [12.0, 13.4, 12.9, 11.5, 14.1, 13.3, 12.7];
    const found = mannWhitney(first, second);
    expect(found.u).toBe(47);
    expect(found.twoSided).toBeCloseTo(0.028904428904428903, 12);
    expect(found.greater).toBeCloseTo(0.014452214452214451, 12);
    expect(found.less).toBeCloseTo(0.9897435897435898, 12);
  });

  // scipy 1.17.1: method="asymptotic", which corrects for ties and continuity
  test("matches scipy's asymptotic p-values for large samples with ties", () => {
    const first = Array.from({ length: 40 }, (_, index) => index % 13);
    const second = Array.from({ length: 35 }, (_, index) => (index * 7) % 17);
    const found = mannWhitney(first, second);
    expect(found.u).toBe(854);
    expect(found.twoSided).toBeCloseTo(0.10233409006253866, 9);
    expect(found.greater).toBeCloseTo(0.05116704503126933, 9);
  });

  test("matches a brute-force enumeration of all assignments, including ties", () => {
    const small = fc.array(fc.integer({ min: 0, max: 6 }), { minLength: 1, maxLength: 5 });
    fc.assert(
      fc.property(small, small, (first, second) => {
        const found = mannWhitney(first, second);
        const expected = bruteForce(first, second);
        expect(found.greater).toBeCloseTo(expected.greater, 12);
        expect(found.less).toBeCloseTo(expected.less, 12);
      }),
      { numRuns: 60 },
    );
  });

  test("gives similar p-values for the largest samples that use the exact method and the smallest that use the approximation", () => {
    const values = (count: number, offset: number): number[] =>
      Array.from({ length: count }, (_, index) => index * 1.7 + offset);
    const exact = mannWhitney(values(30, 0), values(30, 8));
    // The shift is the same, but one additional value makes the samples too large for the exact method.
    const approximate = mannWhitney(values(31, 0), values(30, 7.15));
    expect(exact.twoSided).toBeGreaterThan(0.01);
    expect(Math.abs(exact.twoSided - approximate.twoSided)).toBeLessThan(0.05);
  });

  const values = fc.array(fc.double({ min: 0.001, max: 1e6, noNaN: true }), { minLength: 1, maxLength: 20 });

  test("swaps the tail probabilities when the samples are swapped", () => {
    fc.assert(
      fc.property(values, values, (first, second) => {
        const one = mannWhitney(first, second);
        const other = mannWhitney(second, first);
        expect(one.u + other.u).toBeCloseTo(first.length * second.length, 9);
        expect(one.greater).toBeCloseTo(other.less, 12);
        expect(one.twoSided).toBeCloseTo(other.twoSided, 12);
      }),
    );
  });

  test("is invariant under a strictly increasing transformation of the values", () => {
    const ranked = fc.array(fc.integer({ min: 1, max: 1_000 }), { minLength: 1, maxLength: 20 });
    fc.assert(
      fc.property(ranked, ranked, (first, second) => {
        const transform = (value: number): number => Math.log(value) * 7 - 3;
        expect(mannWhitney(first.map(transform), second.map(transform))).toEqual(mannWhitney(first, second));
      }),
    );
  });

  test("ranks infinite values highest", () => {
    const infinite = Number.POSITIVE_INFINITY;
    expect(mannWhitney([1, 2, 3, 4], [infinite, infinite, infinite, 5])).toEqual(
      mannWhitney([1, 2, 3, 4], [9, 9, 9, 5]),
    );
  });

  test("returns a p-value of 1 if all values are equal", () => {
    expect(mannWhitney([1, 1, 1], [1, 1]).twoSided).toBe(1);
    const many = new Array<number>(50).fill(1);
    expect(mannWhitney(many, many).twoSided).toBe(1);
  });
});

describe("Holm's correction", () => {
  test("multiplies the smallest p-value by n, the next by n - 1, and keeps the results monotonic", () => {
    expect(holmCorrection([0.01, 0.04, 0.03, 0.005])).toEqual([0.03, 0.06, 0.06, 0.02]);
    expect(holmCorrection([0.6, 0.9])).toEqual([1, 1]);
    expect(holmCorrection([])).toEqual([]);
  });

  test("never exceeds Bonferroni's correction, and preserves the order of the p-values", () => {
    fc.assert(
      fc.property(fc.array(fc.double({ min: 0, max: 1, noNaN: true }), { minLength: 1, maxLength: 20 }), (ps) => {
        const corrected = holmCorrection(ps);
        ps.forEach((p, index) => {
          expect(corrected[index]).toBeGreaterThanOrEqual(p);
          expect(corrected[index]).toBeLessThanOrEqual(Math.min(1, p * ps.length));
        });
        const order = ps.map((_, index) => index).sort((a, b) => (ps[a] ?? 0) - (ps[b] ?? 0));
        expect(order.map((index) => corrected[index])).toEqual([...corrected].sort((a, b) => a - b));
      }),
    );
  });
});

describe("the normal distribution", () => {
  test.each([
    [1.96, 0.9750021048517795],
    [-3.5, 0.00023262907903552504],
    [0, 0.5],
    [-9, 0],
  ])("has CDF(%d) = %d", (x, p) => {
    expect(normalCdf(x)).toBeCloseTo(p, 13);
  });

  test.each([0.001, 0.05, 0.5, 0.975, 0.9999])("has a quantile function that inverts the CDF at %d", (p) => {
    expect(normalCdf(normalQuantile(p))).toBeCloseTo(p, 12);
  });
});

const first = [11.2, 10.9, 12.4, 11.8, 10.1, 13.0, 11.1, 12.2];
const second = [12.0, 13.4, 12.9, 11.5, 14.1, 13.3, 12.7];
const values = fc.array(fc.double({ min: -1e3, max: 1e3, noNaN: true }), { minLength: 1, maxLength: 25 });

const hodgesLehmann = (first: readonly number[], second: readonly number[]) => estimateShift([{ first, second }]);

describe("the Hodges-Lehmann shift estimate", () => {
  test("is the median of all pairwise differences", () => {
    expect(hodgesLehmann([1, 2, 3], [2, 4])).toBe(1); // The differences are -1, 0, 1, 1, 2 and 3.
    expect(hodgesLehmann(first, second)).toBeCloseTo(1.15, 12);
    fc.assert(
      fc.property(values, values, (one, other) => {
        const sorted = one.flatMap((x) => other.map((y) => y - x)).sort((a, b) => a - b);
        const half = sorted.length / 2;
        const expected =
          sorted.length % 2 === 1
            ? (sorted[Math.floor(half)] ?? 0)
            : ((sorted[half - 1] ?? 0) + (sorted[half] ?? 0)) / 2;
        expect(hodgesLehmann(one, other)).toBeCloseTo(expected, 9);
      }),
    );
  });

  test("increases by c if a constant c is added to the second sample, and changes sign if the samples are swapped", () => {
    fc.assert(
      fc.property(values, values, fc.integer({ min: -100, max: 100 }), (one, other, by) => {
        const shift = hodgesLehmann(one, other);
        expect(
          hodgesLehmann(
            one,
            other.map((value) => value + by),
          ),
        ).toBeCloseTo(shift + by, 6);
        expect(hodgesLehmann(other, one)).toBeCloseTo(-shift, 9);
      }),
    );
  });

  test("is infinite if most values of one sample are infinite", () => {
    const infinite = Number.POSITIVE_INFINITY;
    expect(hodgesLehmann([1, 2, 3], [infinite, infinite, 2])).toBe(infinite);
    expect(hodgesLehmann([infinite, infinite], [infinite, infinite])).toBe(0);
    expect(median([1, infinite, infinite])).toBe(infinite);
  });
});

describe("the confidence interval of the shift", () => {
  const intervalOf = (one: readonly number[], other: readonly number[]) =>
    shiftInterval([{ first: one, second: other }], 0.05);

  test("has as its bounds the smallest and the largest shift that the rank test does not reject", () => {
    const [low = 0, high = 0] = Object.values(intervalOf(first, second) ?? {});
    const testShiftedBy = (by: number) =>
      mannWhitney(
        first.map((value) => value + by),
        second,
      );
    expect(testShiftedBy(low).greater).toBeGreaterThan(0.05);
    expect(testShiftedBy(low - 0.11).greater).toBeLessThanOrEqual(0.05);
    expect(testShiftedBy(high).less).toBeGreaterThan(0.05);
    expect(testShiftedBy(high + 0.11).less).toBeLessThanOrEqual(0.05);
  });

  test("contains the estimated shift, and moves up by 10 if 10 is added to every value of the second sample", () => {
    const sample = fc.array(fc.integer({ min: -1_000, max: 1_000 }), { minLength: 3, maxLength: 12 });
    fc.assert(
      fc.property(sample, sample, (one, other) => {
        const shift = hodgesLehmann(one, other);
        const found = intervalOf(one, other);
        expect(found?.low).toBeLessThanOrEqual(shift);
        expect(found?.high).toBeGreaterThanOrEqual(shift);
        const moved = intervalOf(
          one,
          other.map((value) => value + 10),
        );
        expect(moved?.high).toBe((found?.high ?? 0) + 10);
      }),
      { numRuns: 50 },
    );
  });

  test("requires at least three values per sample", () => {
    expect(intervalOf([1, 2], [3, 4, 5])).toBeNull();
    expect(intervalOf([1, 2, 3], [3, 4, 5])).not.toBeNull();
  });

  test("covers the true shift at about its nominal confidence level", () => {
    const trials = 400;
    let above = 0;
    let below = 0;
    for (let trial = 0; trial < trials; trial += 1) {
      const found = intervalOf(noisyValues(2 * trial, 10, 10, 0.1), noisyValues(2 * trial + 1, 10, 10, 0.1));
      above += (found?.high ?? 0) < 0 ? 1 : 0;
      below += (found?.low ?? 0) > 0 ? 1 : 0;
    }
    expect(above / trials).toBeLessThan(0.08); // The nominal rate is 5 % per side, plus a margin for sampling error.
    expect(below / trials).toBeLessThan(0.08);
    expect(above + below).toBeGreaterThan(0.04 * trials);
  });
});
