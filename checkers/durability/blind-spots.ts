import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { unreadableMembers } from "./silent-members.ts";

/** Lists the kinds of damage that the read-back of a run cannot show. */
export function blindSpotsOf(run: AnalyzedRun, totals: NonNullable<Summary["durability"]>): string[] {
  const spots = [];
  if (unreadableMembers(run, totals).length > 0)
    spots.push("the data of the members: they returned no value for the groups' read");
  // The blocks of a chain show both its history and what each member stores.
  if (run.spec.faults.length === 0 || run.spec.chain !== undefined) return spots;
  if (run.spec.earlierWrites && !totals.earlier?.keys)
    spots.push("the loss of older data: no earlier run had left any in the network");
  if ((totals.members ?? []).length > 1 && mayAnswerFromPeers(run))
    spots.push("whether each member stores the data: the workload has no local read (`mayBeStale`)");
  return spots;
}

/** Returns true if every read of a described network must return the latest value, for which a member may ask its peers. */
function mayAnswerFromPeers({ experiment, observations }: AnalyzedRun): boolean {
  const { described, judged } = systemOf(experiment.network);
  const hasStaleReads = observations.some((one) => one !== undefined);
  return described !== undefined && (judged?.linearizable?.length ?? 0) > 0 && !hasStaleReads;
}
