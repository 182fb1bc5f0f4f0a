import { z } from "zod";

const pattern = /^(?:any|(over|at least) ([1-9]\d{0,2})\/([1-9]\d{0,2}))$/;

/** Returns true if a voting weight is a quorum by a rule that {@link quorumSchema} accepts. */
export function isQuorum(rule: string, weight: number, total: number): boolean {
  if (rule === "any") return weight > 0;
  const [, bound, numerator, denominator] = pattern.exec(rule) ?? [];
  const surplus = weight * Number(denominator) - total * Number(numerator);
  return bound === "over" ? surplus > 0 : surplus >= 0;
}

export const quorumSchema = z
  .string()
  .regex(pattern, { error: 'a quorum is written as "over 2/3", "at least 3/4" or "any"', abort: true })
  .refine((rule) => isQuorum(rule, 1, 1), { error: "even the entire voting weight does not reach this quorum" })
  .meta({
    description:
      "Share of the voting weight that can finalize blocks, which decides whether faults excuse a halt. `any` means that one member is enough, as in proof of work. Default: over 2/3, or over 1/2 in a replicated log.",
    examples: ["at least 3/4"],
  });
