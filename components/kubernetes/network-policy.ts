import { isDeepStrictEqual } from "node:util";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget } from "../cluster-target.ts";

type Rule = k8s.types.input.networking.v1.NetworkPolicyIngressRule;
type EgressRule = k8s.types.input.networking.v1.NetworkPolicyEgressRule;

export interface PodTraffic {
  readonly namespace: pulumi.Input<string>;
  readonly labels: Record<string, string>;
  /** The labels of the pods that the policy applies to. */
  readonly selector: Record<string, string>;
  readonly ingress: readonly Rule[];
  readonly egress: readonly EgressRule[];
}

/**
 * The egress rule for DNS lookups. It names no destination, because the cluster's DNS may run in pods or on the node.
 */
export const toDns: EgressRule = {
  ports: [
    { protocol: "UDP", port: 53 },
    { protocol: "TCP", port: 53 },
  ],
};

/** Returns a NetworkPolicy peer that selects pods by label in the same namespace. */
export const pods = (selector: Readonly<Record<string, string>>) => ({ podSelector: { matchLabels: selector } });

/** Returns a NetworkPolicy peer that selects pods by label in another namespace. */
export const podsInNamespace = (namespace: string, selector: Readonly<Record<string, string>>) => ({
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
  podSelector: { matchLabels: selector },
});

/** Returns a NetworkPolicy peer that matches an IP range, such as the API server's. */
export const ipRange = (cidr: string) => ({ ipBlock: { cidr } });

/** Returns TCP port entries for a NetworkPolicy rule. */
export const tcp = (...ports: readonly number[]) => ports.map((port) => ({ protocol: "TCP", port }));

/** Returns UDP port entries for a NetworkPolicy rule. */
export const udp = (...ports: readonly number[]) => ports.map((port) => ({ protocol: "UDP", port }));

/** Returns the egress rules for reaching the API server, directly or through its Service. */
export const toApiServer = ({ apiServerCidr, apiServerPort = 443, serviceCidr }: ClusterTarget): EgressRule[] => [
  { to: [ipRange(apiServerCidr)], ports: tcp(...new Set([443, 6443, apiServerPort])) },
  { to: [ipRange(serviceCidr)], ports: tcp(443) },
];

/** Creates a default-deny NetworkPolicy for all ingress and egress traffic in the namespace. */
export function denyAll(
  name: string,
  args: Pick<PodTraffic, "namespace" | "labels">,
  opts: pulumi.CustomResourceOptions,
): k8s.networking.v1.NetworkPolicy {
  return new k8s.networking.v1.NetworkPolicy(
    name,
    {
      metadata: { namespace: args.namespace, labels: args.labels },
      spec: { podSelector: {}, policyTypes: ["Ingress", "Egress"] },
    },
    opts,
  );
}

/**
 * Returns true if the peers include every address. Such a rule must list no peers at all. With Cilium, an `ipBlock`
 * never matches a pod or a node, so it would exclude the API server of a self-hosted cluster and the proxy pods of GKE.
 */
const matchesAllAddresses = (peers: Rule["from"]): peers is undefined =>
  peers === undefined || (Array.isArray(peers) && peers.some((peer) => isDeepStrictEqual(peer, ipRange("0.0.0.0/0"))));

/** Creates a NetworkPolicy that allows the given traffic for the selected pods. */
export function createNetworkPolicy(
  name: string,
  traffic: PodTraffic,
  opts: pulumi.CustomResourceOptions,
): k8s.networking.v1.NetworkPolicy {
  return new k8s.networking.v1.NetworkPolicy(name, networkPolicyOf(traffic), opts);
}

export function networkPolicyOf(traffic: PodTraffic): k8s.networking.v1.NetworkPolicyArgs {
  return {
    metadata: { namespace: traffic.namespace, labels: traffic.labels },
    spec: {
      podSelector: { matchLabels: traffic.selector },
      policyTypes: ["Ingress", "Egress"],
      ingress: traffic.ingress.map(({ from, ...rule }) => (matchesAllAddresses(from) ? rule : { ...rule, from })),
      egress: traffic.egress.map(({ to, ...rule }) => (matchesAllAddresses(to) ? rule : { ...rule, to })),
    },
  };
}
