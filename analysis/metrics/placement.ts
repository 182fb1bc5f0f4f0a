import { withoutGroupPods } from "../../schema/network/groups.ts";
import type { PodRecord } from "../../schema/network/member-pods.ts";
import { declaredZones } from "../../schema/placement/declared-zones.ts";
import { endpointGroups } from "../../schema/placement/endpoint-groups.ts";
import type { MemberLocation } from "../../schema/placement/zones.ts";
import type { RunData } from "../results/read-run.ts";

/**
 * A pod of the network with its node and zone. `ordinal` is null for a pod that is not an endpoint, such as a bootnode.
 */
export type PlacedRecord = PodRecord & MemberLocation & { readonly ordinal: number | null };

/** Returns where each pod of a run was, including replaced pods. A declared zone takes precedence over the node's label. */
export function placementOf({
  spec,
  experiment,
  conductor,
  environment,
}: Pick<RunData, "spec" | "experiment" | "conductor" | "environment">): PlacedRecord[] {
  const ordinals = new Map(spec?.endpoints.map(({ pod, ordinal }) => [pod, ordinal]));
  const members = withoutGroupPods(spec?.endpoints ?? []).length;
  const groups = experiment && members < ordinals.size ? endpointGroups(experiment) : [];
  const declared = declaredZones(experiment ?? {}, members, groups);
  const labelled = new Map(environment?.nodes.map(({ name, zone }) => [name, zone]));
  return (conductor?.members?.pods ?? []).map((record) => {
    const ordinal = ordinals.get(record.pod) ?? null;
    const zone = declared === undefined ? labelled.get(record.node ?? "") : declared.get(ordinal ?? -1);
    return { ...record, ordinal, zone: zone ?? null };
  });
}

/** Returns the first pod of each member. */
export const firstPods = (placed: readonly PlacedRecord[]): PlacedRecord[] =>
  [...Map.groupBy(placed, ({ ordinal }) => ordinal)].flatMap(([ordinal, [first]]) =>
    ordinal === null ? [] : (first ?? []),
  );
