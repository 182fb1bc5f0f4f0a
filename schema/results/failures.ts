import { z } from "zod";

/** Failed operations with the same outcome and the same message, apart from numbers and ids in it. */
export const failureGroupSchema = z.strictObject({
  /** The `outcome` of these operations in `events.parquet`. */
  code: z.string(),
  /** The message of the first failure. Empty if the connector provided none. */
  message: z.string(),
  count: z.int().min(1),
  /** The start of the first failure's response. Absent if there was no response or it was empty. */
  example: z.string().optional(),
});
export type FailureGroup = z.output<typeof failureGroupSchema>;

/** Identifies a group. Words with a digit are ignored, since keys, hashes and heights differ in every message. */
export const failureKey = ({ code, message }: Pick<FailureGroup, "code" | "message">): string =>
  `${code} ${message.replace(/[\w+/=-]+/g, (word) => (/\d/.test(word) ? "#" : word))}`;

/** Merges equal groups, and sorts them by count, the largest first. */
export function mergeFailures(groups: readonly FailureGroup[]): FailureGroup[] {
  const merged = new Map<string, FailureGroup>();
  for (const group of groups) {
    const known = merged.get(failureKey(group));
    merged.set(failureKey(group), known === undefined ? group : { ...known, count: known.count + group.count });
  }
  return [...merged.values()].sort((one, other) => other.count - one.count);
}
