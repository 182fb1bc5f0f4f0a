import { expect, test } from "vitest";
import { findRise, riseDetector } from "../../../../analysis/metrics/change-points.ts";
import { type Random, seededRandom } from "../../../../workloads/core/random.ts";

const limits = { amount: 50, share: 0.07, standardErrors: 4 };
const intervals: Record<string, (random: Random, meanMs: number) => number> = {
  "regular with jitter": (random, meanMs) => meanMs + 400 * (random.next() - 0.5),
  exponential: (random, meanMs) => -meanMs * Math.log(1 - random.next()),
};

test.each([
  ["regular with jitter", 10, 10],
  ["regular with jitter", 20, 100],
  ["exponential", 40, 40],
  ["exponential", 200, 50],
])(
  "the smallest predicted rise of %s intervals is found, and a quarter of it is not (%i, %i)",
  (name, before, after) => {
    const found = { whole: 0, quarter: 0 };
    for (let seed = 0; seed < 200; seed += 1) {
      const random = seededRandom(seed);
      const draw = (length: number, meanMs: number) =>
        Array.from({ length }, () => intervals[name]?.(random, meanMs) ?? 0);
      const usual = draw(before, 1_000);
      const wouldFind = riseDetector(usual, limits);
      let rise = 10;
      while (!wouldFind(rise, { before, after })) rise += 10;
      const finds = (ms: number) => Number(findRise([...usual, ...draw(after, 1_000 + ms)], 0, limits) !== undefined);
      found.whole += finds(rise);
      found.quarter += finds(rise / 4);
    }
    expect(found.whole).toBeGreaterThanOrEqual(190);
    expect(found.quarter).toBeLessThan(40);
  },
);

test("no rise is predicted to be found with too few values on one side", () => {
  const wouldFind = riseDetector([1_000, 1_000, 1_000, 1_000, 1_000], limits);
  expect(wouldFind(9_000, { before: 5, after: 3 })).toBe(true);
  expect(wouldFind(9_000, { before: 4, after: 100 })).toBe(false);
  expect(wouldFind(9_000, { before: 100, after: 2 })).toBe(false);
});
