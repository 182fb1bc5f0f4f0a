import type { MeasuredSystem } from "../../schema/checkers/measured-system.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { AnySystem } from "../../schema/systems/index.ts";
import { limits } from "../shared/liveness/limits.ts";

export const transactionOperationsOf = ({ judged, writes = [] }: MeasuredSystem) => judged?.lost_transactions ?? writes;

export const needsAllTransactions = (objectives: readonly { readonly metric: string }[]): boolean =>
  objectives.some(({ metric }) => /_transactions$|\.(finality|inclusion)\./.test(metric));

/** Returns the checker's part of the run specification. */
export function chainSettingsOf(
  { network, objectives, waive = [] }: Experiment,
  system: AnySystem,
): NonNullable<RunSpec["chain"]> {
  const { depth = 0, settle: settleMs = limits.settleMs, isArchive } = system.finality?.(network) ?? {};
  return {
    depth,
    settleMs,
    operations: [...transactionOperationsOf(system)],
    weights: [...(system.validators?.weights ?? Array<number>(system.members(network)).fill(1))],
    ...("weights" in network && network.weights !== undefined && { statesWeights: true }),
    ...(needsAllTransactions(objectives) && { needsAllTransactions: true }),
    ...(system.judged?.lost_entries && { isLog: true }),
    ...(["agreement", "retention"].some((name) => waive.includes(name)) && { allowsConflicts: true }),
    ...(isArchive && { isArchive }),
  };
}
