import type { Group } from "../core/connector.ts";

/** Members of a network, the pods there are to be for them, and the desired number. */
export interface Situation {
  /** Number of pods; they have the lowest ordinals. */
  readonly scale: number;
  readonly desired: number;
  readonly group: Pick<Group, "members" | "change" | "isAgreed">;
  /** Members have lacked their pods for longer than the others need to agree to go on without them. */
  readonly isStuck: boolean;
}

/** One thing to do on the way to the desired number of members. */
export type Step =
  | { readonly do: "scale"; readonly to: number }
  /** The members are asked to become so many. */
  | { readonly do: "resize"; readonly to: number }
  | { readonly do: "wait" }
  | { readonly do: "nothing" };

/**
 * The next step towards the desired number of members. New members need their pods first; members that leave are needed
 * until the others have agreed to go on without them. Pods that were taken away earlier come back if the members that are
 * left are too few for a majority, or are enough but do not agree, since not all of them serve.
 */
export function nextStep({ scale, desired, group: { members, change, isAgreed }, isStuck }: Situation): Step {
  const isThere = change === null && members.length === desired && members.every((ordinal) => ordinal < desired);
  if (isThere && isAgreed) {
    return scale === desired ? { do: "nothing" } : { do: "scale", to: desired };
  }
  const sets = [members, change?.members ?? []];
  const lacksMajority = isStuck || sets.some((set) => set.length > 0 && majorityOf(set) > present(set, scale));
  const needed = Math.max(desired, scale, lacksMajority ? podsOf(sets.flat()) : 0);
  if (needed !== scale) return { do: "scale", to: needed };
  const isUnderWay = change !== null && change.members.length === desired;
  return isThere || isUnderWay ? { do: "wait" } : { do: "resize", to: desired };
}

/** Whether a present or a next member has no pod. */
export const lacksPods = ({ members, change }: Situation["group"], scale: number): boolean =>
  podsOf([...members, ...(change?.members ?? [])]) > scale;

const majorityOf = (set: readonly number[]): number => Math.floor(set.length / 2) + 1;
const present = (set: readonly number[], scale: number): number => set.filter((ordinal) => ordinal < scale).length;
/** Pods that there have to be for all of these to have one. */
const podsOf = (ordinals: readonly number[]): number => Math.max(...ordinals, -1) + 1;
