import { expect, test } from "vitest";
import { averageSize, sizeAtQuantile, type ValueSizes, valueSizeSchema } from "../../../schema/workload/value-sizes.ts";
import { createValueGenerator } from "../../../workloads/core/values.ts";

const parse = (written: unknown) => valueSizeSchema("32B").parse(written);

test("sizes are one, a range, or several by weight", () => {
  expect(parse(undefined)).toBe(32);
  expect(parse("1Ki")).toBe(1024);
  expect(parse({ from: "64B", to: "1Ki" })).toEqual({ from: 64, to: 1024 });
  expect(parse([{ size: "64B", weight: 9 }])).toEqual([{ size: 64, weight: 9 }]);
});

const few = [
  { size: 1_000, weight: 1 },
  { size: 10, weight: 3 },
];

test.each<[sizes: ValueSizes, average: number, shares: readonly number[]]>([
  [128, 128, [128, 128, 128]],
  [{ from: 10, to: 19 }, 14.5, [10, 15, 19]],
  [few, 257.5, [10, 10, 1_000]],
])("average and shares of %j", (sizes, average, shares) => {
  expect(averageSize(sizes)).toBe(average);
  expect([0, 0.5, 0.999].map((share) => sizeAtQuantile(sizes, share))).toEqual(shares);
  expect(sizeAtQuantile(sizes, 1)).toBe(shares.at(-1));
});

test("a driver's values have these sizes, and each stays the same", () => {
  const make = createValueGenerator(0, "run", few);
  const sizes = Array.from({ length: 4_000 }, (_, sequence) => make(sequence).length);
  expect(new Set(sizes)).toEqual(new Set([10, 1_000]));
  expect(sizes.filter((size) => size === 10).length / sizes.length).toBeCloseTo(0.75, 1);
  expect(make(7)).toBe(make(7));
});
