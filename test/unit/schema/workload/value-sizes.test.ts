import { expect, test } from "vitest";
import {
  averageSize,
  sizeAtQuantile,
  type ValueSizes,
  valueSizeSchema,
} from "../../../../schema/workload/value-sizes.ts";
import { createValueGenerator } from "../../../../workloads/core/values.ts";

const parse = (input: unknown) => valueSizeSchema("32B").parse(input);

test("parses a fixed size, a range and a weighted list of sizes", () => {
  expect(parse(undefined)).toBe(32);
  expect(parse("1Ki")).toBe(1024);
  expect(parse({ from: "64B", to: "1Ki" })).toEqual({ from: 64, to: 1024 });
  expect(parse([{ size: "64B", weight: 9 }])).toEqual([{ size: 64, weight: 9 }]);
});

const weighted = [
  { size: 1_000, weight: 1 },
  { size: 10, weight: 3 },
];

test.each<[sizes: ValueSizes, average: number, quantiles: readonly number[]]>([
  [128, 128, [128, 128, 128]],
  [{ from: 10, to: 19 }, 14.5, [10, 15, 19]],
  [weighted, 257.5, [10, 10, 1_000]],
])("computes the average and the quantiles of %j", (sizes, average, quantiles) => {
  expect(averageSize(sizes)).toBe(average);
  expect([0, 0.5, 0.999].map((quantile) => sizeAtQuantile(sizes, quantile))).toEqual(quantiles);
  expect(sizeAtQuantile(sizes, 1)).toBe(quantiles.at(-1));
});

test("generates values with the weighted sizes, and the same value for the same sequence number", () => {
  const generate = createValueGenerator(0, "run", weighted);
  const sizes = Array.from({ length: 4_000 }, (_, sequence) => generate(sequence).length);
  expect(new Set(sizes)).toEqual(new Set([10, 1_000]));
  expect(sizes.filter((size) => size === 10).length / sizes.length).toBeCloseTo(0.75, 1);
  expect(generate(7)).toBe(generate(7));
});
