/** What a store does with a write that reaches a member without a leader. The client never learns the outcome. */
import fc from "fast-check";
import { logUniform } from "./designs.ts";

export interface UnknownOutcomes {
  /** The member answers with this status, or not at all. */
  readonly answer: 500 | 503 | "none";
  /** All members drop the write, or commit it once the member has a leader again. */
  readonly fate: "dropped" | "committed";
  /** The longest time that such a commit needs to reach the other members of a store with stale reads. */
  readonly spreadMs: number;
  /**
   * If true, the scenario's defect is a divergence: its victim alone skips some of the committed writes, or applies
   * some of the dropped ones. Without a defect or without faults, this has no effect.
   */
  readonly diverges: boolean;
}

/** Null stands for a store that refuses these writes at once. */
export const unknownOutcomes: fc.Arbitrary<UnknownOutcomes | null> = fc.option(
  fc.record({
    answer: fc.constantFrom<UnknownOutcomes["answer"]>(500, 503, "none"),
    fate: fc.constantFrom("committed", "dropped"),
    spreadMs: fc.oneof(fc.constant(0), logUniform(500, 20_000)),
    diverges: fc.boolean(),
  }),
  { freq: 3 },
);
