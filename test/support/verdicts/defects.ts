/** Damage to safety: data that is lost or wrong, and crashes. Damage to recovery is in scenarios.ts. */
import fc from "fast-check";
import { logUniform, maxMembers, permutationsOf, shares } from "./designs.ts";

/**
 * | Kind | What happens |
 * | --- | --- |
 * | lost inserts, updates, deletes | a store forgets acknowledged writes of that kind |
 * | fork | one member stays on a branch of its own |
 * | replaced final blocks | a reorg reaches below the final height |
 * | lost transactions | acknowledged transactions are dropped |
 * | repeated transactions | transactions are included twice |
 * | wrong state | one member serves another state from some height on |
 * | lost saved data | some blocks or keys of the saved network are gone |
 * | crash | a member panics once, and is restarted at once |
 * | divergence | one member of a store treats writes with an unknown outcome unlike the others; see unknown-outcomes.ts |
 */
export const defectKinds = [
  "lost inserts",
  "lost updates",
  "lost deletes",
  "fork",
  "replaced final blocks",
  "lost transactions",
  "repeated transactions",
  "wrong state",
  "lost saved data",
  "crash",
] as const;
export type DefectKind = (typeof defectKinds)[number] | "divergence";

export interface DrawnDefect {
  /** The first of these kinds that the network can have occurs. */
  readonly kinds: readonly DefectKind[];
  readonly victim: number;
  /** Lost writes, lost saved data and replaced blocks concern the victim, or all members. */
  readonly scope: "one" | "all";
  /** A defect that cannot begin with the last fault, or after its restart, begins during the load. */
  readonly onset: "during the load" | "with the last fault";
  /** The time of an onset during the load, as a share of the measure phase. */
  readonly start: number;
  /** A rollback undoes the writes of the last `windowMs` once. Otherwise, a share of all later writes is lost. */
  readonly pattern: "rollback" | "share";
  readonly windowMs: number;
  readonly share: number;
  /** The number of final blocks that are replaced. */
  readonly depth: number;
  /** The time from the start of a restarted program until it crashes. */
  readonly crashAfterMs: number;
}

export const defects: fc.Arbitrary<DrawnDefect> = fc.record({
  kinds: permutationsOf(defectKinds),
  victim: fc.nat(maxMembers - 1),
  scope: fc.constantFrom("all", "one"),
  onset: fc.constantFrom("with the last fault", "during the load"),
  start: shares,
  pattern: fc.constantFrom("rollback", "share"),
  windowMs: logUniform(1_000, 30_000),
  share: logUniform(1, 100).map((percent) => percent / 100),
  depth: fc.integer({ min: 1, max: 12 }),
  crashAfterMs: logUniform(100, 30_000),
});
