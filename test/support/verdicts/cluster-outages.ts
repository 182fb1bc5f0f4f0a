/** Outages of the cluster's own services. They are neither faults of the experiment nor damage of the network. */
import fc from "fast-check";
import { type ClusterService, clusterServices } from "../../../schema/results/cluster-outages.ts";
import { logUniform, shares } from "./designs.ts";

export interface DrawnClusterOutage {
  readonly service: ClusterService;
  /** Requests to the service get no response, or fail at once. */
  readonly requests: "hang" | "fail";
  /** An outage that cannot span the end of a fault begins during the load. */
  readonly onset: "during the load" | "around the last fault" | "around the end of the load" | "after the load";
  /** The start as a share of the period in which the onset can lie. */
  readonly start: number;
  readonly forMs: number;
  /** The members close the drivers' connections after each response, so every request needs a lookup. */
  readonly driversReconnect: boolean;
  /** The members look up their peers for every message. Otherwise, only a member that restarts does. */
  readonly peersReconnect: boolean;
}

export const clusterOutages: fc.Arbitrary<DrawnClusterOutage | null> = fc.oneof(
  { weight: 11, arbitrary: fc.constant(null) },
  fc.record({
    service: fc.constantFrom(...clusterServices),
    requests: fc.constantFrom("hang", "fail"),
    onset: fc.constantFrom("during the load", "around the last fault", "around the end of the load", "after the load"),
    start: shares,
    forMs: logUniform(2_000, 120_000),
    driversReconnect: fc.boolean(),
    peersReconnect: fc.boolean(),
  }),
);
