import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { RunFindings } from "../../schema/study/fault-search.ts";
import { type FaultSchedule, networkKey, type TimedFault } from "./schedule.ts";

/** A run that a search wants to start. The proposals and results of the finished runs restore the search. */
export interface Proposal {
  readonly schedule: FaultSchedule;
  /** False if the run belongs to the minimization or the controls of a finding. */
  readonly explores: boolean;
  /** The elapsed time of the search at the start of the run. */
  readonly startedMs: number;
  /** The number of slots at the start of the run. */
  readonly slots: number;
  /** The position in the search's sequence of random numbers after this proposal. */
  readonly draws: number;
}

/** A stored proposal lists each choice once, and its faults refer to that list by position. */
interface StoredProposal extends Omit<Proposal, "schedule"> {
  readonly schedule: Omit<FaultSchedule, "faults">;
  readonly choices: readonly FaultChoice[];
  readonly faults: readonly (Omit<TimedFault, "choice"> & { readonly choice: number })[];
}

/** Serializes a proposal. A change to this format needs a new `searchVersion` in schema/study/load.ts. */
export function encodeProposal({ schedule: { faults, ...schedule }, ...others }: Proposal): string {
  const choices = [...new Set(faults.map(({ choice }) => choice))];
  const numbered = faults.map((fault) => ({ ...fault, choice: choices.indexOf(fault.choice) }));
  return JSON.stringify({ ...others, schedule, choices, faults: numbered } satisfies StoredProposal);
}

export function decodeProposal(text: string): Proposal {
  const { schedule, choices, faults: numbered, ...others }: StoredProposal = JSON.parse(text);
  const faults = numbered.map((fault) => ({ ...fault, choice: choices[fault.choice] as FaultChoice }));
  return { ...others, schedule: { ...schedule, faults } };
}

/** Returns true if a slot's previous run may have damaged or changed its network, or the next run needs another one. */
export function needsNewNetwork(previous: FaultSchedule, seen: RunFindings, next: FaultSchedule): boolean {
  const isIntact = seen.conclusive && seen.broken.length === 0 && !previous.hasActions;
  return !isIntact || networkKey(previous) !== networkKey(next);
}
