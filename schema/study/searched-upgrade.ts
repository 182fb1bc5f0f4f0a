import { podSetOf, upgradeActions } from "../actions/upgrade-problems.ts";
import { type PodSet, selectedOrdinals } from "../actions/upgrade-procedure.ts";
import type { Experiment } from "../experiment.ts";
import type { BlockEvent } from "../faults/timing.ts";
import { type UpgradeVariationName, upgradeVariations } from "./fault-search.ts";
import { memberQuorumOf } from "./member-quorum.ts";

/** The upgrade that a fault search varies. */
export interface SearchedUpgrade {
  /** The index of its action. */
  readonly index: number;
  readonly isCoordinated: boolean;
  /** Its time in milliseconds, or its block. */
  readonly start: number | BlockEvent;
  /** The time or the block around which faults are injected. */
  readonly boundary: number | BlockEvent;
  readonly ordinals: readonly number[];
  /** The subsets of `ordinals` that a correct network can upgrade without the others. */
  readonly subsets: readonly (readonly number[])[];
  /** The variations that a correct network survives. */
  readonly variations: readonly UpgradeVariationName[];
}

/** Returns true if a search can include the actions. Links cannot be faulted while the set of members changes. */
export const searchesActions = ({ actions }: Experiment): boolean =>
  actions.length > 0 && actions.every(({ reconfigure }) => reconfigure === undefined);

/**
 * Returns the last upgrade of the members, or else the last upgrade of a group.
 *
 * @param hasCrashPoints True if the search can crash members at disk operations
 */
export function searchedUpgradeOf(experiment: Experiment, hasCrashPoints: boolean): SearchedUpgrade | undefined {
  const all = searchesActions(experiment) ? upgradeActions(experiment) : [];
  const action = all.findLast(({ upgrade }) => upgrade.group === undefined) ?? all.at(-1);
  if (action === undefined) return undefined;
  const { index, at, when, precedesLoad, upgrade } = action;
  const { activatesAt, oneWay, group } = upgrade;
  const pods = podSetOf(experiment, upgrade);
  const ordinals = selectedOrdinals(upgrade.members, pods);
  const isCoordinated = upgrade.switch !== undefined;
  const isRolling = !isCoordinated && !precedesLoad;
  const subsets = subsetsOf(pods, isCoordinated ? ordinals : selectedOrdinals(undefined, pods)).filter(
    (subset) => !isCoordinated || (group === undefined && memberQuorumOf(experiment.network).includesQuorum(subset)),
  );
  // Every member must have the new version before its rules begin, so nothing may delay such an upgrade.
  const hasDeadline = activatesAt !== undefined;
  const isAllowed: Record<UpgradeVariationName, boolean> = {
    crash: hasCrashPoints && !precedesLoad && !hasDeadline,
    late: isCoordinated && ordinals.length > 1,
    weight: subsets.length > 0 && !hasDeadline,
    rollback: isRolling && !hasDeadline && !oneWay && canRollBack(experiment),
    order: isRolling && ordinals.length > 1,
    timing: isRolling && !hasDeadline,
  };
  return {
    index,
    isCoordinated,
    start: when ?? at,
    boundary: hasDeadline ? { height: activatesAt } : (when ?? at),
    ordinals,
    subsets,
    variations: upgradeVariations.filter((name) => isAllowed[name]),
  };
}

/** A rollback names the image in `network`. A system with a default image may have none there. */
const canRollBack = ({ network }: Experiment): boolean => Object(network).image !== undefined;

function subsetsOf(pods: PodSet, among: readonly number[]): number[][] {
  const subsets = (["over 2/3", "under 1/3", "over 1/3"] as const)
    .map((weight) => selectedOrdinals({ weight }, pods).filter((ordinal) => among.includes(ordinal)))
    .filter(({ length }) => length > 0 && length < among.length);
  return [...new Map(subsets.map((subset) => [subset.join(), subset])).values()];
}
