import type { PodRecord } from "../../../schema/network/member-pods.ts";
import {
  findTopologySelectors,
  mapTopologySelectors,
  resolveTopologySelector,
  type TopologySelector,
} from "../../../schema/placement/zones.ts";
import type { Endpoint, FaultEvidence } from "../../../schema/run/spec.ts";
import type { Kubernetes } from "../kubernetes.ts";

type Selection = Pick<FaultEvidence, "target" | "choice">;

/**
 * Replaces each node or zone in a fault's selection with the members that currently run there.
 *
 * @throws Error if a selected node or zone has no members
 */
export type PlacementResolver = (fault: Selection) => Promise<Selection>;

/** @param pods The records of the run's pods. The array grows during the run. */
export const createPlacementResolver =
  (
    endpoints: readonly Endpoint[],
    pods: readonly PodRecord[],
    kubernetes: Pick<Kubernetes, "zones">,
  ): PlacementResolver =>
  async ({ target, choice }) => {
    const selection = { ...(target && { target }), ...(choice && { choice }) };
    const places = findTopologySelectors(selection);
    if (places.length === 0) return {};
    const zones = places.some(({ place }) => "zone" in place) ? await kubernetes.zones() : undefined;
    // A member that is being replaced is assigned to the node that it last ran on.
    const nodes = new Map(pods.flatMap(({ pod, node }) => (node === null ? [] : [[pod, node] as const])));
    const resolve = (place: TopologySelector) => {
      const names = endpoints.flatMap(({ pod, ordinal }) => {
        const name = "zone" in place ? zones?.get(nodes.get(pod) ?? "") : nodes.get(pod);
        return name === undefined ? [] : [[ordinal, name] as const];
      });
      const inside = resolveTopologySelector(place, new Map(names));
      if (typeof inside === "string") throw new Error(inside);
      return inside;
    };
    return mapTopologySelectors(selection, resolve);
  };
