import type { RunSpec } from "../../../schema/run/spec.ts";
import type { RecoverySettings } from "../../shared/liveness/settings.ts";
import type { Timeline } from "../../shared/liveness/timeline.ts";
import { PeakHeight } from "../heights.ts";
import type { ChainObservations } from "../read-observations.ts";
import { type ChainTerms, termsOf } from "../terms.ts";

/** The tables that the subjects are derived from. */
export const subjectTables = [
  "chain_heads",
  "chain_transactions",
  "chain_inclusions",
  "chain_validators",
  "chain_validator_sets",
] as const;
export type SubjectTables = Pick<ChainObservations, (typeof subjectTables)[number]>;

/** One worker's observations at a check of the recovery, from which the recorder and the judge derive the subjects. */
export interface ChainMoment {
  readonly spec: RunSpec;
  readonly chain: NonNullable<RunSpec["chain"]>;
  readonly settings: RecoverySettings;
  readonly timeline: Timeline;
  /** Every operation that was due before this time had ended. */
  readonly settledMs: number;
  readonly observed: SubjectTables & Pick<ChainObservations, "startHeight" | "identities" | "validatorSets">;
}

export interface ChainContext extends ChainMoment {
  readonly terms: ChainTerms;
  readonly heads: PeakHeight;
  readonly finals: PeakHeight;
  readonly deadlineMs: number;
}

export const contextOf = (moment: ChainMoment): ChainContext => ({
  ...moment,
  terms: termsOf(moment.chain),
  heads: new PeakHeight([moment.observed.chain_heads], "head"),
  finals: new PeakHeight([moment.observed.chain_heads], "final"),
  deadlineMs: Math.max(moment.chain.settleMs, moment.settings.recoverMs ?? 0),
});

/** Returns true if members report a final height of their own, which can stop while the head grows. */
export const reportsFinality = ({ chain, heads, finals }: ChainContext): boolean =>
  chain.depth === 0 && heads.steps.some(({ atMs, height }) => finals.at(atMs) < height);
