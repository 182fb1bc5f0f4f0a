import type { PodRecord } from "../../../schema/network/member-pods.ts";
import { mapPlaces, membersIn, type Place, placesIn } from "../../../schema/placement/zones.ts";
import type { Endpoint, FaultEvidence } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";

type Selection = Pick<FaultEvidence, "target" | "choice">;

/**
 * Replaces each node and zone that a fault selects with the members that are there now.
 *
 * @throws Error if a place has no members
 */
export type Locate = (fault: Selection) => Promise<Selection>;

/** @param pods The records of the run's pods, which grow while it lasts */
export const locateBy =
  (endpoints: readonly Endpoint[], pods: readonly PodRecord[], kubernetes: Pick<Kubernetes, "zones">): Locate =>
  async ({ target, choice }) => {
    const selection = { ...(target && { target }), ...(choice && { choice }) };
    const places = placesIn(selection);
    if (places.length === 0) return {};
    const zones = places.some(({ place }) => "zone" in place) ? await kubernetes.zones() : undefined;
    // A member that is being replaced counts for the node that it last had.
    const nodes = new Map(pods.flatMap(({ pod, node }) => (node === null ? [] : [[pod, node] as const])));
    const resolve = (place: Place) => {
      const names = endpoints.flatMap(({ pod, ordinal }) => {
        const name = "zone" in place ? zones?.get(nodes.get(pod) ?? "") : nodes.get(pod);
        return name === undefined ? [] : [[ordinal, name] as const];
      });
      const inside = membersIn(place, new Map(names));
      if (typeof inside === "string") throw new Error(inside);
      return inside;
    };
    return mapPlaces(selection, resolve);
  };
