/**
 * A partition cuts only the links between its two sides. A pod on neither side keeps its links to both, and may relay
 * traffic between them. This module finds such pods before the run.
 */

import type { ValidationFinding } from "../advice/fixes.ts";
import { formatNameList } from "../errors.ts";
import type { Experiment } from "../experiment.ts";
import { shapeOf } from "../faults/link-faults.ts";
import { withOrdinals } from "../placement/declared-zones.ts";
import { endpointGroups } from "../placement/endpoint-groups.ts";
import { systemOf } from "../systems/index.ts";
import type { LinkChoice, LinkEnd } from "./links.ts";
import { linkEndsOf } from "./links.ts";

/** Returns the groups that may relay traffic. Orrery cannot observe this, so only `relays: false` rules it out. */
export const relayGroupsOf = ({ network }: Pick<Experiment, "network">): string[] =>
  (systemOf(network).groups?.(network) ?? []).filter(({ relays }) => relays !== false).map(({ name }) => name);

/** Returns a warning for each group, and for the members, that a partition leaves on neither side. */
export function relayWarnings(experiment: Experiment): ValidationFinding[] {
  const members = systemOf(experiment.network).members(experiment.network);
  return withOrdinals(experiment, members).faults.flatMap((fault, index) => {
    if (!("links" in fault) || !shapeOf(fault).cut) return [];
    const path = `faults[${index}].links`;
    return [...groupWarnings(experiment, fault.links, path), ...memberWarnings(members, fault.links, path)];
  });
}

function groupWarnings(experiment: Experiment, links: LinkChoice, path: string): ValidationFinding[] {
  const endpoints = endpointGroups(experiment);
  const isOnASide = (name: string): boolean =>
    endpoints.find((group) => group.name === name)?.ordinals.every((ordinal) => includesPod(links, ordinal)) ?? false;
  return relayGroupsOf(experiment)
    .filter((name) => !isOnASide(name))
    .map((name) => {
      const field = `network.groups.${name}.relays`;
      const placeOnSide =
        endpoints.length === 0 && includesAllPods(links) ? { [field]: true } : `put {group: ${name}} on a side`;
      return {
        path,
        rule: `the group ${name} has pods on neither side. They may relay traffic, so the run cannot show that the sides were separated.`,
        fix: [placeOnSide, { [field]: false }],
      };
    });
}

function memberWarnings(members: number, links: LinkChoice, path: string): ValidationFinding[] {
  if (typeof links === "string" || !("between" in links) || !links.between.every(hasOrdinals)) return [];
  const outside = Array.from({ length: members }, (_, ordinal) => ordinal).filter((one) => !includesPod(links, one));
  if (outside.length === 0) return [];
  const rule = `some members are on neither side, and may relay traffic between the sides: ${formatNameList(outside.map(String))}.`;
  return [{ path, rule, fix: [{ [`${path}.between[1]`]: "others" }, "ignore this if only these links should be cut"] }];
}

const hasOrdinals = (end: LinkEnd) => typeof end === "object" && "ordinals" in end;

const includesAllPods = (links: LinkChoice): boolean =>
  typeof links === "string" ? links === "all" : linkEndsOf(links).includes("others");

/** Returns true if an endpoint is certain to be at an end of the links. */
const includesPod = (links: LinkChoice, ordinal: number): boolean =>
  includesAllPods(links) ||
  (typeof links === "object" && linkEndsOf(links).some((end) => hasOrdinals(end) && end.ordinals.includes(ordinal)));
