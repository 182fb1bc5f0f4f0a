import type { Experiment } from "../experiment.ts";
import { isQuorum } from "../network/quorum-share.ts";
import { systemOf } from "../systems/index.ts";

/** The voting weights of a network's members, and the rule for its quorums. */
export interface MemberQuorum {
  readonly weights: readonly number[];
  includesQuorum(ordinals: readonly number[]): boolean;
}

/** Returns the quorum of a network. A network without blocks is assumed to need a majority of its members. */
export function memberQuorumOf(network: Experiment["network"]): MemberQuorum {
  const { hasBlocks, validators, finality, members } = systemOf(network);
  const weights = Array.from({ length: members(network) }, (_, ordinal) =>
    validators === undefined ? 1 : (validators.weights[ordinal] ?? 0),
  );
  const rule = hasBlocks ? (finality?.(network).quorumRule ?? "over 2/3") : "over 1/2";
  const weightOf = (ordinals: readonly number[]) => ordinals.reduce((sum, ordinal) => sum + (weights[ordinal] ?? 0), 0);
  return { weights, includesQuorum: (ordinals) => isQuorum(rule, weightOf(ordinals), weightOf([...weights.keys()])) };
}
