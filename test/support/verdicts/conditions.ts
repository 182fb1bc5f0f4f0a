/** Further traits of a sound network, of its experiment and of the machine. None of them is damage. */
import fc from "fast-check";
import { logUniform, shares } from "./designs.ts";

/** A member that replaces its latest blocks removes them at once, and then applies the new ones one by one. */
export interface Reorgs {
  /** The time that the member needs for one block. */
  readonly stepMs: number;
  /** Its head follows the applied blocks, or stays where it was while the blocks above them are missing or fail. */
  readonly meanwhile: "head drops" | "blocks are missing" | "requests fail";
}

/** The node has no CPU left, and all members stand still for a part of each period. */
export interface Shortage {
  /** The start as a share of the measure phase. The shortage lasts until the end of the run, or for `forMs`. */
  readonly start: number;
  readonly forMs: number | null;
  readonly periodMs: number;
  readonly stalledShare: number;
}

export interface Conditions {
  /** The load of a store also deletes keys. */
  readonly hasDeletes: boolean;
  /** The experiment of a chain has a `state` request. */
  readonly hasState: boolean;
  /** The network starts from a saved one, unless it prunes. */
  readonly startsFromSaved: boolean;
  /** Faults of members start on a log line, so the drivers do not know their times. */
  readonly startsOnEvents: boolean;
  /** The reaction of the members to a path that the experiment does not name. */
  readonly otherPaths: "answered" | "closed" | "failed";
  /** A restarted program panics once, because its own name does not resolve yet. */
  readonly exitsUntilResolved: boolean;
  /** If true, members of a chain without immediate finality sometimes replace blocks that are not final. */
  readonly hasForks: boolean;
  readonly reorgs: Reorgs;
  readonly shortage: Shortage | null;
}

const rarely = fc.constantFrom(false, false, false, true);

export const conditions: fc.Arbitrary<Conditions> = fc.record({
  hasDeletes: fc.boolean(),
  hasState: rarely,
  startsFromSaved: rarely,
  startsOnEvents: rarely,
  otherPaths: fc.constantFrom("answered", "answered", "closed", "failed"),
  exitsUntilResolved: rarely,
  hasForks: fc.boolean(),
  reorgs: fc.record({
    stepMs: fc.constantFrom(0, 100, 400),
    meanwhile: fc.constantFrom("head drops", "blocks are missing", "requests fail"),
  }),
  shortage: fc.oneof(
    { weight: 11, arbitrary: fc.constant(null) },
    fc.record({
      start: shares,
      forMs: fc.option(logUniform(5_000, 120_000), { freq: 2 }),
      periodMs: logUniform(500, 15_000),
      stalledShare: fc.integer({ min: 20, max: 90 }).map((percent) => percent / 100),
    }),
  ),
});
