import { z } from "zod";
import { sizeSchema } from "../units.ts";

/** The value sizes of a load, in bytes: a constant, a uniform range, or a weighted list. */
const resolvedSizesSchema = z.union([
  z.number(),
  z.strictObject({ from: z.number(), to: z.number() }),
  z.array(z.strictObject({ size: z.number(), weight: z.number() })),
]);
export type ValueSizes = z.output<typeof resolvedSizesSchema>;

/** The value sizes as stored in the run specification. */
export const plannedValueSizes = resolvedSizesSchema;

/** Returns the schema of the `valueSize` field in a system's load parameters. */
export const valueSizeSchema = (defaultSize: string) => {
  const size = sizeSchema({ min: "8B", max: "1Mi" });
  const range = z
    .strictObject({
      from: size.meta({ description: "Lower bound of uniformly distributed sizes.", examples: ["64B"] }),
      to: size.meta({ description: "Upper bound of the sizes.", examples: ["4Ki"] }),
    })
    .refine(({ from, to }) => from <= to, { error: "the smallest size is larger than the largest" });
  const weighted = z.strictObject({
    size: size.meta({ description: "One of several sizes.", examples: ["64Ki"] }),
    weight: z
      .number()
      .positive()
      .max(1_000_000)
      .meta({ description: "Relative frequency of this size.", examples: [1] }),
  });
  return z
    .union([size, range, z.array(weighted).min(1).max(100)], {
      error: "values have one size, {from: 64B, to: 4Ki}, or [{size: 64B, weight: 9}, {size: 64Ki, weight: 1}]",
    })
    .prefault(defaultSize)
    .meta({ description: "Size of each value." });
};

export const averageSize = (sizes: ValueSizes): number =>
  typeof sizes === "number"
    ? sizes
    : "from" in sizes
      ? (sizes.from + sizes.to) / 2
      : sizes.reduce((sum, { size, weight }) => sum + size * weight, 0) / weightOf(sizes);

/** Returns the size at the given quantile, such as the median for 0.5. */
export function sizeAtQuantile(sizes: ValueSizes, share: number): number {
  if (typeof sizes === "number") return sizes;
  if ("from" in sizes) return Math.min(sizes.to, Math.floor(sizes.from + share * (sizes.to - sizes.from + 1)));
  let found = 0;
  let before = 0;
  for (const { size, weight } of sizes.toSorted((one, other) => one.size - other.size)) {
    if (before <= share * weightOf(sizes)) found = size;
    before += weight;
  }
  return found;
}

const weightOf = (sizes: readonly { readonly weight: number }[]): number =>
  sizes.reduce((sum, { weight }) => sum + weight, 0);
