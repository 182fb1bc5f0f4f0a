/** The values of a Pulumi program that are not known yet. */

/** Stands for such a value while an experiment is validated. It is valid as an image and as any text. */
export const pendingValue = "orrery.dev/known-after-update";

/** Followed by a key, this stands for a secret value of a chart until the chart is rendered for a deployment. */
export const secretInputPrefix = "orrery.dev/secret/";

/** Returns a copy of nested lists and plain objects in which every other value is mapped. */
export function mapLeaves(value: unknown, map: (leaf: unknown) => unknown): unknown {
  if (Array.isArray(value)) return value.map((item) => mapLeaves(item, map));
  if (value?.constructor !== Object) return map(value);
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapLeaves(item, map)]));
}

export const withoutOutputs = (written: unknown): unknown =>
  mapLeaves(written, (leaf) => (Object(leaf).__pulumiOutput === true ? pendingValue : leaf));
