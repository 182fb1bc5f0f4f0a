import type { PodRecord } from "../../../schema/network/member-pods.ts";
import { mapPlaces, membersIn, type Place, placesIn } from "../../../schema/placement/zones.ts";
import type { Endpoint, FaultEvidence } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";

type Selection = Pick<FaultEvidence, "target" | "choice">;

/**
 * Replaces each node or zone in a fault's selection with the members that currently run there.
 *
 * @throws Error if a selected node or zone has no members
 */
export type Locate = (fault: Selection) => Promise<Selection>;

/** @param pods The records of the run's pods. The array grows during the run. */
export const locateBy =
  (endpoints: readonly Endpoint[], pods: readonly PodRecord[], kubernetes: Pick<Kubernetes, "zones">): Locate =>
  async ({ target, choice }) => {
    const selection = { ...(target && { target }), ...(choice && { choice }) };
    const places = placesIn(selection);
    if (places.length === 0) return {};
    const zones = places.some(({ place }) => "zone" in place) ? await kubernetes.zones() : undefined;
    // A member that is being replaced is assigned to the node that it last ran on.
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
