/** The ways in which a validator that neglects its duties affects its chain. They apply only to such damage. */
import fc from "fast-check";
import { logUniform } from "./designs.ts";

export interface Silence {
  /** The time for which the others wait for a proposal of a validator that misses most of its turns. */
  readonly missedTurnMs: number;
  /** If true, the validator loses its key at its last restart, and follows the chain under a new identity. */
  readonly losesKey: boolean;
}

export const silences: fc.Arbitrary<Silence> = fc.record({
  missedTurnMs: fc.oneof(fc.constant(0), logUniform(3_000, 15_000)),
  losesKey: fc.oneof({ weight: 7, arbitrary: fc.constant(false) }, fc.constant(true)),
});
