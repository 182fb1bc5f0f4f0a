/** The scenarios of `orrery check`: which fault each one injects into a given network. */

import type { Experiment } from "../experiment.ts";
import { supportsFault } from "../experiment-problems.ts";
import { kindNeeds } from "../faults/faults.ts";
import { heaviestFirst, splitTwinSides } from "../network/validators.ts";
import { layoutOf } from "../saved/layout.ts";
import { systemOf } from "../systems/index.ts";
import type { WrittenFault } from "./fault-choices.ts";
import { hasQuorumWithout, memberQuorumOf, whyPartitionForks } from "./member-quorum.ts";

/** A scenario with at most one fault. */
export interface StandardScenario {
  readonly name: string;
  /** A clause that says what happens to the network. */
  readonly description: string;
  readonly fault?: WrittenFault;
  /** The duration of the fault at scale 1. Without it, the members restart at once. */
  readonly forMs?: number;
  /** The number of members that restart one after another. */
  readonly turns?: number;
  /** True if a quorum is unaffected, so that the network must keep working during the fault. */
  readonly leavesQuorum?: boolean;
  /** True if operations must also succeed during the fault, once the tolerated halt is over. */
  readonly requiresService?: true;
  /** The reason why even a correct network of this shape cannot survive the fault. */
  readonly whyFatal?: string | undefined;
}

/** The scenario that shows whether the network works at all, and how fast its blocks become final. */
export const baselineScenario = "no-fault";

const durationsMs = { brief: 5_000, outage: 15_000, tolerated: 25_000, long: 40_000 };

type Network = Experiment["network"];

/**
 * Lists the scenarios for a network in the order in which they run. Those with an empty disk come early, because the member
 * must sync everything that the earlier scenarios wrote.
 */
export function standardScenarios(network: Network): StandardScenario[] {
  const { weights } = memberQuorumOf(network);
  const { name, target, leavesQuorum } = singleMemberOf(network);
  const kill = { kind: "kill", target } as const;
  const forgets = weights.length === 1 ? whyDataIsLost(network) : undefined;
  return [
    { name: baselineScenario, description: "the load runs without a fault" },
    { name: "restart-one", description: `${name} crashes and restarts`, fault: kill, leavesQuorum, whyFatal: forgets },
    ...(weights.length > 1 ? emptyDiskScenarios(network) : []),
    {
      name: "long-downtime",
      description: `${name} stays down and then catches up`,
      fault: kill,
      forMs: durationsMs.long,
      requiresService: true,
      leavesQuorum,
      whyFatal: forgets,
    },
    ...partScenarios(network),
    ...(weights.length > 1 ? linkScenarios(network) : []),
    {
      name: "clock-skew",
      description: `the clock of ${name} jumps 10 s ahead, and later back`,
      fault: { kind: "clock", offset: "10s", target },
      forMs: durationsMs.tolerated,
      leavesQuorum,
    },
    ...(weights.length > 1 ? outageScenarios(network) : []),
    ...plannedScenarios(network),
    {
      name: "power-failure",
      description: "all members lose power, and the writes that they have not synced",
      fault: { kind: "power", target: { share: 1 } },
    },
  ];
}

const whyDataIsLost = (network: Network): string | undefined =>
  supportsFault(network, "disk") ? undefined : "the members have no volume, so their data would be lost";

/** Selects the member whose loss is hardest to tolerate: the leader, or else the heaviest one that a quorum can spare. */
function singleMemberOf(network: Network) {
  const { weights } = memberQuorumOf(network);
  const ordinals = heaviestFirst([...weights.keys()], { weights });
  const spare = ordinals.filter((ordinal) => hasQuorumWithout(network, [ordinal]));
  if (systemOf(network).holders(network).leader === 1)
    return { name: "the leader", target: { role: "leader" }, leavesQuorum: spare.length === ordinals.length };
  const [ordinal = 0] = spare;
  return { name: `member ${ordinal}`, target: { ordinals: [ordinal] }, leavesQuorum: spare.length > 0 };
}

/** Returns one scenario for each container of a member that has several, and one for each group. */
function partScenarios(network: Network): StandardScenario[] {
  const { containers, groups } = systemOf(network);
  const { name, target, leavesQuorum } = singleMemberOf(network);
  const names = containers?.(network) ?? [];
  return [
    ...(names.length > 1 ? names : []).map((container) => ({
      name: `container-${container}`,
      description: `the container ${container} of ${name} crashes and restarts`,
      fault: { kind: "kill", target, container } as const,
      forMs: durationsMs.brief,
      leavesQuorum,
    })),
    ...(groups?.(network) ?? []).map(({ name: group }) => ({
      name: `group-${group}`,
      description: `all pods of the group ${group} are down and return`,
      fault: { kind: "kill", target: { group } } as const,
      forMs: durationsMs.outage,
    })),
  ];
}

function linkScenarios(network: Network): StandardScenario[] {
  const { name, target, leavesQuorum } = singleMemberOf(network);
  const { weights, includesQuorum } = memberQuorumOf(network);
  const halves = splitTwinSides({ weights, twins: [] }).map((side) => side.toSorted((one, other) => one - other));
  const { isReadFromChain } = systemOf(network).validators ?? {};
  const hasQuorum = !isReadFromChain && halves.some(includesQuorum);
  const half = isReadFromChain ? { weight: "over 1/3" } : { ordinals: halves[1] };
  const split: StandardScenario = {
    name: "split",
    description: `the network splits into halves, and ${hasQuorum ? "one" : "neither"} has a quorum`,
    fault: { kind: "partition", links: { between: [half, "others"] } },
    forMs: hasQuorum ? durationsMs.tolerated : durationsMs.outage,
    leavesQuorum: hasQuorum,
    whyFatal: whyPartitionForks(network, halves[1]),
  };
  const isolate = (end: object) => ({ kind: "partition", links: { isolate: end } }) as const;
  const follower: StandardScenario = {
    name: "follower-partition",
    description: "a follower is cut off from the others",
    fault: isolate({ role: "follower", count: 1 }),
    forMs: durationsMs.tolerated,
    leavesQuorum,
  };
  return [
    {
      name: "slow-links",
      description: "all links delay packets by 50 ms",
      fault: { kind: "delay", delay: "50ms", links: "all" },
      forMs: durationsMs.tolerated,
      leavesQuorum: true,
    },
    {
      name: "minority-partition",
      description: `${name} is cut off from the others`,
      fault: isolate(target),
      forMs: durationsMs.tolerated,
      leavesQuorum,
      whyFatal: whyPartitionForks(network, target.ordinals),
    },
    ...("role" in target ? [follower] : []),
    // In a smaller network, one half is a single member.
    ...(weights.length > 3 ? [split] : []),
  ];
}

function outageScenarios(network: Network): StandardScenario[] {
  const { weights } = memberQuorumOf(network);
  const ordinals = heaviestFirst([...weights.keys()], { weights });
  const count = 1 + ordinals.findIndex((_, last) => !hasQuorumWithout(network, ordinals.slice(0, last + 1)));
  const { validators } = systemOf(network);
  const target = validators?.isReadFromChain ? { weight: "over 1/3" } : { ordinals: ordinals.slice(0, count) };
  const whyFatal = whyDataIsLost(network);
  return [
    {
      name: "quorum-loss",
      description: "so many members are down that no quorum remains, and then they return",
      fault: { kind: "kill", target },
      forMs: durationsMs.outage,
      whyFatal,
    },
    {
      name: "restart-all",
      description: "all members crash and restart",
      fault: { kind: "kill", target: { share: 1 } },
      whyFatal,
    },
  ];
}

/** The rollouts come last, because their load is planned from the time that one member needs to stop and start. */
function plannedScenarios(network: Network): StandardScenario[] {
  const { weights } = memberQuorumOf(network);
  const { name, target, leavesQuorum } = singleMemberOf(network);
  const forgets = weights.length === 1 ? whyDataIsLost(network) : undefined;
  const inTurn = {
    leavesQuorum: [...weights.keys()].every((ordinal) => hasQuorumWithout(network, [ordinal])),
    turns: weights.length,
    whyFatal: forgets,
  };
  const upgrade: StandardScenario = {
    name: "upgrade-same",
    description: "the charts are upgraded with unchanged values, and the members restart one at a time",
    fault: { kind: "chart-upgrade", target: { share: 1 } },
    ...inTurn,
  };
  return [
    {
      name: "evict",
      description: `${name} is evicted, as when its node is drained`,
      fault: { kind: "evict", target },
      leavesQuorum,
      whyFatal: leavesQuorum ? undefined : `a disruption budget may forbid it, because a quorum needs ${name}`,
    },
    {
      name: "stop-all",
      description: "all members shut down gracefully, and start again later",
      fault: { kind: "stop", target: { share: 1 } },
      forMs: durationsMs.brief,
      whyFatal: whyDataIsLost(network),
    },
    {
      name: "rolling-restart",
      description: "Kubernetes restarts the members one at a time",
      fault: { kind: "rolling-restart", target: { share: 1 } },
      ...inTurn,
    },
    ...(systemOf(network).faults.some((kind) => kindNeeds(kind, "chart")) ? [upgrade] : []),
  ];
}

/** These scenarios use the last member, because the first one often bootstraps the others. */
function emptyDiskScenarios(network: Network): StandardScenario[] {
  const last = memberQuorumOf(network).weights.length - 1;
  const target = { ordinals: [last] };
  const leavesQuorum = hasQuorumWithout(network, [last]);
  const isFilled = layoutOf(network)?.volumes.some(
    ({ section, source }) => section === "network" && source !== undefined,
  );
  const whyIncomplete = isFilled ? "an empty disk lacks the data of volume.from" : undefined;
  const whyFatal = leavesQuorum ? whyIncomplete : `the other members have no quorum without member ${last}`;
  return [
    {
      name: "wipe",
      description: `member ${last} restarts with an empty disk`,
      fault: { kind: "wipe", target },
      leavesQuorum,
      whyFatal,
    },
    {
      name: "late-start",
      description: `member ${last} starts late, with an empty disk`,
      fault: { kind: "start", target },
      forMs: durationsMs.tolerated,
      leavesQuorum,
      whyFatal,
    },
  ];
}
