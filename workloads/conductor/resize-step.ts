import type { Group } from "../core/connector.ts";

/** The current membership of a network, its number of pods and the desired number of members. */
export interface ResizeState {
  /** The number of pods. They have the ordinals 0 to `scale - 1`. */
  readonly scale: number;
  readonly desired: number;
  readonly group: Pick<Group, "members" | "change" | "isAgreed">;
  /** Whether some members have had no pod for longer than the others need to agree to continue without them. */
  readonly isStuck: boolean;
}

/** One step toward the desired number of members. */
export type ResizeStep =
  | { readonly do: "scale"; readonly to: number }
  /** Requests a membership change to this number of members. */
  | { readonly do: "resize"; readonly to: number }
  | { readonly do: "wait" }
  | { readonly do: "nothing" };

/**
 * Returns the next step toward the desired number of members. New members need their pods first. Leaving members keep
 * their pods until the others have agreed to continue without them. Pods that were removed too early are restored if
 * the remaining members are too few for a majority, or fail to agree because some of them are not serving.
 */
export function nextResizeStep({
  scale,
  desired,
  group: { members, change, isAgreed },
  isStuck,
}: ResizeState): ResizeStep {
  const hasDesiredMembers =
    change === null && members.length === desired && members.every((ordinal) => ordinal < desired);
  if (hasDesiredMembers && isAgreed) {
    return scale === desired ? { do: "nothing" } : { do: "scale", to: desired };
  }
  const sets = [members, change?.members ?? []];
  const lacksMajority = isStuck || sets.some((set) => set.length > 0 && majorityOf(set) > countWithPods(set, scale));
  const needed = Math.max(desired, scale, lacksMajority ? requiredScale(sets.flat()) : 0);
  if (needed !== scale) return { do: "scale", to: needed };
  const isInProgress = change !== null && change.members.length === desired;
  return hasDesiredMembers || isInProgress ? { do: "wait" } : { do: "resize", to: desired };
}

/** Returns whether a current or future member has no pod. */
export const lacksPods = ({ members, change }: ResizeState["group"], scale: number): boolean =>
  requiredScale([...members, ...(change?.members ?? [])]) > scale;

const majorityOf = (set: readonly number[]): number => Math.floor(set.length / 2) + 1;
const countWithPods = (set: readonly number[], scale: number): number =>
  set.filter((ordinal) => ordinal < scale).length;
/** Returns the scale at which each of these ordinals has a pod. */
const requiredScale = (ordinals: readonly number[]): number => Math.max(...ordinals, -1) + 1;
