import { describe, expect, test } from "vitest";
import { uniformChoice, weightedChoice, zipfianChoice } from "../../../../workloads/core/key-distributions.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";

describe("random choices", () => {
  test("uniform and zipfian keys follow their distributions", () => {
    const draws = 200_000;
    const random = seededRandom(1);
    const count = (choose: ReturnType<typeof uniformChoice>, keys: number): number[] => {
      const counts = new Array<number>(keys).fill(0);
      for (let draw = 0; draw < draws; draw += 1) {
        const key = choose(random);
        counts[key] = (counts[key] ?? 0) + 1;
      }
      return counts;
    };
    for (const times of count(uniformChoice(10), 10)) {
      expect(Math.abs(times - draws / 10)).toBeLessThan(5 * Math.sqrt(draws / 10));
    }
    const zeta = Array.from({ length: 100 }, (_, rank) => (rank + 1) ** -0.99).reduce((sum, part) => sum + part, 0);
    const zipfian = count(zipfianChoice(100), 100);
    expect(zipfian).toHaveLength(100);
    expect((zipfian[0] ?? 0) / draws).toBeCloseTo(1 / zeta, 2);
    expect((zipfian[1] ?? 0) / draws).toBeCloseTo(2 ** -0.99 / zeta, 2);
    const tail = zipfian.slice(50).reduce((sum, times) => sum + times, 0) / draws;
    const expected = Array.from({ length: 50 }, (_, rank) => (rank + 51) ** -0.99 / zeta).reduce((a, b) => a + b, 0);
    expect(Math.abs(tail - expected)).toBeLessThan(0.02);
    expect(new Set(count(zipfianChoice(1), 1))).toEqual(new Set([draws]));
  });

  test("operations are chosen in proportion to their weights", () => {
    const random = seededRandom(2);
    const choose = weightedChoice({ put: 1, get: 9 });
    const puts = Array.from({ length: 100_000 }, () => choose(random)).filter((name) => name === "put").length;
    expect(Math.abs(puts - 10_000)).toBeLessThan(500);
  });

  test("lists of seeds produce different random numbers if they differ in values, order, length or only in the high bits", () => {
    const first = (...seeds: number[]): number => seededRandom(...seeds).next();
    const values = [first(1), first(2), first(1, 0), first(0, 1), first(2 ** 32 + 1), first(2 ** 40 + 1)];
    expect(new Set(values).size).toBe(values.length);
  });
});
