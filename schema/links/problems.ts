import { type ValidationFinding, valueRange } from "../advice/fixes.ts";
import { runRolesIn } from "../faults/sequences.ts";
import { isTopologySelector } from "../placement/zones.ts";
import type { LinkChoice, LinkEnd } from "./links.ts";

interface Network {
  readonly members: number;
  /** The number of pods of groups that are endpoints. @default 0 */
  readonly groupPods?: number;
  /** The maximum number of members that can hold each role at the same time. */
  readonly holders: Readonly<Record<string, number>>;
}

/** The minimum number of members that each pattern needs to select any link. */
const minMembersByPattern = { all: 2, halves: 2, bridge: 3, ring: 4 } as const;

/** Returns the problems of a link selection that does not fit the network. */
export function linkProblems(links: LinkChoice, network: Network, path: string): ValidationFinding[] {
  const { members, groupPods = 0 } = network;
  const pods = members + groupPods;
  if (pods < 2) {
    const owner = path.replace("].links", "]"); // This is the entire fault, or `network.links`.
    return [{ path, rule: "the network has one member, so there are no links.", fix: { [owner]: null } }];
  }
  if (typeof links === "string") {
    return (links === "all" ? pods : members) >= minMembersByPattern[links]
      ? []
      : [
          {
            path,
            rule: `${links} needs ${minMembersByPattern[links]} members, and there are ${members}.`,
            fix: { [path]: "all" },
          },
        ];
  }
  const ends = Object.entries(links).flatMap(([name, value]: [string, LinkEnd | readonly LinkEnd[]]) =>
    Array.isArray(value)
      ? value.map((end: LinkEnd, index) => ({ end, path: `${path}.${name}[${index}]` }))
      : [{ end: value as LinkEnd, path: `${path}.${name}` }],
  );
  const problems = ends.flatMap(({ end, path }) =>
    end === "others" ? [] : memberSelectionProblems(end, network, path),
  );
  if (ends.every(({ end }) => end === "others")) {
    problems.push({ path, rule: "others are those not named, and none is named.", fix: { [path]: "all" } });
  }
  const [only] = ends;
  if ("isolate" in links && only !== undefined && maxSelectedMembers(only.end, network) >= pods) {
    problems.push({ path, rule: "all members are named, so no other is left.", fix: { [path]: "all" } });
  }
  return problems;
}

/** Returns the maximum number of members that a link end can select. */
function maxSelectedMembers(end: LinkEnd, { members, holders }: Network): number {
  if (end === "others" || isTopologySelector(end)) return 0;
  if ("ordinals" in end) return new Set(end.ordinals).size;
  return "share" in end ? Math.round(end.share * members) : (end.count ?? holders[end.role] ?? 0);
}

/** Returns the problems of a member selection that does not fit the network. */
export function memberSelectionProblems(
  chosen: Exclude<LinkEnd, "others">,
  { members, holders }: Network,
  path: string,
): ValidationFinding[] {
  if ("share" in chosen || isTopologySelector(chosen)) return [];
  // Ordinals with a place come from a zone, a group or a list of ends, which have their own checks.
  if ("ordinals" in chosen)
    return chosen.place === undefined ? missingOrdinalProblems(chosen.ordinals, members, "member", path) : [];
  const maxHolders = holders[chosen.role] ?? 0;
  if (maxHolders === 0) {
    const held = Object.keys(holders).filter((role) => (holders[role] ?? 0) > 0 && runRolesIn({ role }).length === 0);
    const rule = `no member of this network is ever a ${chosen.role}.`;
    return [{ path: `${path}.role`, rule, fix: held.map((role) => ({ [`${path}.role`]: role })) }];
  }
  const rule = `${chosen.count} members cannot be hit: at most ${maxHolders} can be a ${chosen.role} at one time.`;
  const fix = { [`${path}.count`]: valueRange(1, maxHolders) };
  return (chosen.count ?? 1) <= maxHolders ? [] : [{ path: `${path}.count`, rule, fix }];
}

/** Returns a problem if an ordinal is not below `size`. */
export function missingOrdinalProblems(
  ordinals: readonly number[],
  size: number,
  noun: string,
  path: string,
): ValidationFinding[] {
  const missing = ordinals.filter((ordinal) => ordinal >= size);
  const rule = `there is no ${noun} ${missing.join(", ")} among ${size}, which are 0 to ${size - 1}.`;
  return missing.length === 0 ? [] : [{ path: `${path}.ordinals`, rule, fix: { [`${path}.ordinals`]: [0] } }];
}
