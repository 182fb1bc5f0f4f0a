import { LinkSet } from "../../../schema/links/link-set.ts";
import type { LinkChoice, LinkEnd } from "../../../schema/links/links.ts";
import { linkEndsOf } from "../../../schema/links/links.ts";
import { withoutGroupPods } from "../../../schema/network/groups.ts";
import { formatTopologySelector, isTopologySelector } from "../../../schema/placement/zones.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { type Random, shuffled } from "../../core/random.ts";

/** The attributes of a member that link selection uses. */
export interface LinkCandidate {
  readonly pod: string;
  readonly ordinal: number;
  readonly role: string;
  /** Present for a pod of a group. Only ordinals, "others" and "all" select such a pod. */
  readonly groupOrdinal?: number | undefined;
}

/**
 * Selects the links that a fault applies to.
 *
 * @returns the links, or the reason why none can be selected yet. A member may take the requested role later.
 */
export function chooseLinks(choice: LinkChoice, members: readonly LinkCandidate[], random: Random): LinkSet | string {
  if (typeof choice === "string")
    return patterns[choice](choice === "all" ? members : withoutGroupPods(members), random);
  const groups = resolveEnds(linkEndsOf(choice), members, random);
  return typeof groups === "string" ? groups : linksBetween(groups, !("from" in choice));
}

type Group = readonly LinkCandidate[];
type Pattern = (members: Group, random: Random) => LinkSet;

const patterns: Readonly<Record<Extract<LinkChoice, string>, Pattern>> = {
  all: (members) => linksBetween([members, members], false),
  halves: (members, random) => linksBetween(splitInHalves(shuffled(members, random)), true),
  bridge: (members, random) => linksBetween(splitInHalves(shuffled(members, random).slice(1)), true),
  ring: (members) => {
    const pods = podsOf(members);
    const except = pods.flatMap((from, index) =>
      [pods.at(index - 1), pods[(index + 1) % pods.length]].map((to = from) => ({ from, to })),
    );
    return new LinkSet({ from: pods, to: pods, bothWays: false, except });
  },
};

const splitInHalves = (members: Group): [Group, Group] => {
  const middle = Math.ceil(members.length / 2);
  return [members.slice(0, middle), members.slice(middle)];
};

const podsOf = (group: Group): string[] => group.map(({ pod }) => pod);

const linksBetween = ([from, to]: readonly [Group, Group], bothWays: boolean): LinkSet =>
  new LinkSet({ from: podsOf(from), to: podsOf(to), bothWays });

/**
 * Resolves both ends of a link selection to members. "others" means all members that the opposite end does not select.
 */
function resolveEnds(
  [one, other]: readonly [LinkEnd, LinkEnd],
  members: Group,
  random: Random,
): readonly [Group, Group] | string {
  const first = resolveEnd(one, members, random);
  const second = resolveEnd(other, members, random);
  if (typeof first === "string") return first;
  if (typeof second === "string") return second;
  const taken = new Set([...(first ?? []), ...(second ?? [])]);
  const rest = members.filter((member) => !taken.has(member));
  return [first ?? rest, second ?? rest];
}

/** Returns the members that one end selects, undefined for "others", or an error message. */
function resolveEnd(end: LinkEnd, pods: Group, random: Random): Group | string | undefined {
  if (end === "others") return undefined;
  if (isTopologySelector(end)) return `the members in ${formatTopologySelector(end)} are not known`;
  if ("ordinals" in end) return pods.filter(({ ordinal }) => end.ordinals.includes(ordinal));
  const members = withoutGroupPods(pods);
  if ("share" in end) return shuffled(members, random).slice(0, Math.max(1, Math.round(end.share * members.length)));
  const holders = members.filter(({ role }) => role === end.role);
  return holders.length < (end.count ?? 1)
    ? `${end.count ?? 1} ${end.role} could not be found: ${rolesText(members)}`
    : shuffled(holders, random).slice(0, end.count ?? holders.length);
}

/** Lists the role of each member of a small network, and the number of members per role otherwise. */
export const rolesText = (members: readonly Pick<LinkCandidate, "pod" | "role">[]): string =>
  (members.length <= 10
    ? members.map(({ pod, role }) => `${pod} is ${role}`)
    : [...Map.groupBy(members, ({ role }) => role)].map(([role, same]) => `${same.length} × ${role}`)
  ).join(", ");

/** Returns the relaying groups that have a pod at neither end of the links. Pods that are not endpoints are at no end. */
export function relaysAround(
  links: LinkSet,
  { relayGroups = [], endpoints }: Pick<RunSpec, "relayGroups" | "endpoints">,
): string[] {
  const affected = new Set(links.pods);
  return relayGroups.filter((name) => {
    const pods = endpoints.filter(({ group }) => group === name);
    return pods.length === 0 || pods.some(({ pod }) => !affected.has(pod));
  });
}
