import type { Experiment } from "../experiment.ts";
import { isQuorum } from "../network/quorum-share.ts";
import { systemOf } from "../systems/index.ts";

type Network = Experiment["network"];

/** The voting weights of a network's members, and the rule for its quorums. */
export interface MemberQuorum {
  readonly weights: readonly number[];
  includesQuorum(ordinals: readonly number[]): boolean;
}

/** Returns the quorum of a network. A network without blocks is assumed to need a majority of its members. */
export function memberQuorumOf(network: Network): MemberQuorum {
  const { hasBlocks, validators, finality, members } = systemOf(network);
  const weights = Array.from({ length: members(network) }, (_, ordinal) =>
    validators === undefined ? 1 : (validators.weights[ordinal] ?? 0),
  );
  const rule = hasBlocks ? (finality?.(network).quorumRule ?? "over 2/3") : "over 1/2";
  const weightOf = (ordinals: readonly number[]) => ordinals.reduce((sum, ordinal) => sum + (weights[ordinal] ?? 0), 0);
  return { weights, includesQuorum: (ordinals) => isQuorum(rule, weightOf(ordinals), weightOf([...weights.keys()])) };
}

export function hasQuorumWithout(network: Network, absent: readonly number[]): boolean {
  const { weights, includesQuorum } = memberQuorumOf(network);
  return includesQuorum([...weights.keys()].filter((ordinal) => !absent.includes(ordinal)));
}

/** A chain that counts confirmations promises no finality while two sides of a partition can both extend it. */
export function whyPartitionForks(network: Network, side: readonly number[] = []): string | undefined {
  const { depth = 0 } = systemOf(network).finality?.(network) ?? {};
  return depth > 0 && memberQuorumOf(network).includesQuorum(side) && hasQuorumWithout(network, side)
    ? `both sides can produce blocks, so even a correct chain would fork by more than its depth of ${depth}`
    : undefined;
}
