/**
 * Gives each pod an IP address that outlives it: the cluster IP of a Service that selects only that pod. The cluster
 * assigns these addresses, so pod templates refer to variables from a ConfigMap instead of containing them.
 */

import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { Program } from "../kubernetes/program.ts";
import { namespaceOf } from "../names.ts";
import { probePort } from "../workload/fault-agents.ts";
import type { GroupPlan } from "./custom-plan.ts";
import { servicePortsOf } from "./group-pod.ts";
import { addressVariableOf } from "./pod-command.ts";

export const addressConfigMapName = "member-addresses";

/** The source of the address variables. */
export const addressSource = { configMapRef: { name: addressConfigMapName } };

export interface StableAddresses {
  /** The ConfigMap with the address variables, which must exist before a container starts. */
  readonly variables: k8s.core.v1.ConfigMap;
  readonly byPod: pulumi.Output<Readonly<Record<string, string>>>;
}

/** Creates a Service for each pod of the network, and the ConfigMap with their addresses. */
export function createStableAddresses(network: Program, groups: readonly GroupPlan[]): StableAddresses {
  const addresses = groups.flatMap((group) => {
    // Link probes take the same path as the programs' traffic, so they reveal a fault that this path bypasses.
    const probes = { name: "orrery-link-probes", port: probePort, protocol: "UDP" };
    const ports = [...servicePortsOf(group), ...(Object.values(group.udpPorts).includes(probePort) ? [] : [probes])];
    return group.pods.map(({ name: pod }) => {
      const name = `address-${pod}`;
      const onlyPod = network.only({ "statefulset.kubernetes.io/pod-name": pod });
      const service = onlyPod.service(name, name, { publishNotReadyAddresses: true, ports });
      // Only a Service that is rendered without a cluster has no address.
      return [pod, service.spec.apply((spec) => spec.clusterIP ?? "assigned by the cluster")] as const;
    });
  });
  const data = Object.fromEntries(addresses.map(([pod, address]) => [addressVariableOf(pod), address]));
  return {
    variables: network.configMap("addresses", addressConfigMapName, data),
    byPod: pulumi.all(Object.fromEntries(addresses)),
  };
}

/** Adds the stable address, if the network has them, to each endpoint. Link faults need it. */
export const withStableAddresses = (
  endpoints: readonly Endpoint[],
  addresses: StableAddresses | undefined,
): pulumi.Output<readonly Endpoint[]> =>
  addresses === undefined
    ? pulumi.output([...endpoints])
    : addresses.byPod.apply((byPod) =>
        endpoints.map((one) => ({
          ...one,
          attributes: { ...one.attributes, stableAddress: byPod[one.pod] as string },
        })),
      );

/** Returns the host aliases that lead from the names in a saved network's data to the pods of this deployment. */
export const formerHostNames = (
  experiments: readonly string[],
  groups: readonly GroupPlan[],
  { byPod }: StableAddresses,
): pulumi.Output<k8s.types.input.core.v1.HostAlias[]> =>
  byPod.apply((addresses) =>
    groups.flatMap(({ set, pods }) =>
      pods.map(({ name }) => ({
        ip: addresses[name] as string,
        hostnames: experiments.map((experiment) => `${name}.${set}.${namespaceOf(experiment)}.svc.cluster.local`),
      })),
    ),
  );
