import type { ExperimentOf } from "../../schema/experiment.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import type { StoredData } from "../kubernetes/stored-data.ts";

export type DhtSection = ExperimentOf<"dht">["network"];

export const ports = { http: 7070, peer: 4001 } as const;
/** The name of the headless Service for the members of all fleets. */
export const dhtServiceName = "dht";
/** The StatefulSet and Service names of the bootstrap node and the database. */
export const dhtBootstrapName = "dht-bootstrap";
export const dhtDatabaseName = "dht-database";

/**
 * Returns the name of a fleet's StatefulSet. The prefix prevents collisions with the bootstrap node and the database.
 */
export const fleetSetName = (name: string): string => `dht-fleet-${name}`;

/** Returns the members of all fleets, numbered consecutively across fleets. */
export function membersOf({ fleets }: DhtSection, namespace: string): Endpoint[] {
  const pods = fleets.flatMap(({ name, count, client }) =>
    Array.from({ length: count }, (_, index) => ({ pod: `${fleetSetName(name)}-${index}`, fleet: name, client })),
  );
  return pods.map(({ pod, fleet, client }, ordinal) => ({
    group: fleet,
    ordinal,
    pod,
    url: `http://${pod}.${dhtServiceName}.${namespace}.svc.cluster.local:${ports.http}`,
    attributes: { client },
  }));
}

/** Members keep their records in memory; only the database has a volume. */
export const dhtData = ({ storage }: DhtSection): StoredData => ({
  madeWith: {},
  volumes: [{ field: "network.storage", bytes: storage, set: dhtDatabaseName, claim: dataVolume }],
});
