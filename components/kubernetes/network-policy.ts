import { isDeepStrictEqual } from "node:util";
import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { ClusterTarget } from "../cluster-target.ts";

type Rule = k8s.types.input.networking.v1.NetworkPolicyIngressRule;
type EgressRule = k8s.types.input.networking.v1.NetworkPolicyEgressRule;

export interface PodTraffic {
  readonly namespace: pulumi.Input<string>;
  readonly labels: Record<string, string>;
  /** Pods the policy is for. */
  readonly selector: Record<string, string>;
  readonly ingress: readonly Rule[];
  readonly egress: readonly EgressRule[];
}

/** Name lookups, wherever the cluster's DNS runs: as pods, or on the node. */
export const toDns: EgressRule = {
  ports: [
    { protocol: "UDP", port: 53 },
    { protocol: "TCP", port: 53 },
  ],
};

/** Peers by label in the same namespace. */
export const pods = (selector: Readonly<Record<string, string>>) => ({ podSelector: { matchLabels: selector } });

/** Peers by label in another namespace. */
export const podsOf = (namespace: string, selector: Readonly<Record<string, string>>) => ({
  namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": namespace } },
  podSelector: { matchLabels: selector },
});

/** Addresses, such as the API server's. */
export const addresses = (cidr: string) => ({ ipBlock: { cidr } });

/** TCP ports of a rule. */
export const tcp = (...ports: readonly number[]) => ports.map((port) => ({ protocol: "TCP", port }));

/** UDP ports of a rule. */
export const udp = (...ports: readonly number[]) => ports.map((port) => ({ protocol: "UDP", port }));

/** Requests to the API server, through its Service or directly. */
export const toApiServer = ({ apiServerCidr, apiServerPort = 443, serviceCidr }: ClusterTarget): EgressRule[] => [
  { to: [addresses(apiServerCidr)], ports: tcp(...new Set([443, 6443, apiServerPort])) },
  { to: [addresses(serviceCidr)], ports: tcp(443) },
];

/** Nothing in, nothing out, for every pod of the namespace that no other policy allows something. */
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
 * True for peers that include every address. Such a rule must name no peers at all: with Cilium, an `ipBlock` never matches a pod or a
 * node, and therefore neither the API server of a self-hosted cluster nor the proxy pods of GKE.
 */
const isAnyone = (peers: Rule["from"]): peers is undefined =>
  peers === undefined ||
  (Array.isArray(peers) && peers.some((peer) => isDeepStrictEqual(peer, addresses("0.0.0.0/0"))));

/** Exactly the traffic named, for the pods selected. */
export function allow(
  name: string,
  traffic: PodTraffic,
  opts: pulumi.CustomResourceOptions,
): k8s.networking.v1.NetworkPolicy {
  return new k8s.networking.v1.NetworkPolicy(
    name,
    {
      metadata: { namespace: traffic.namespace, labels: traffic.labels },
      spec: {
        podSelector: { matchLabels: traffic.selector },
        policyTypes: ["Ingress", "Egress"],
        ingress: traffic.ingress.map(({ from, ...rule }) => (isAnyone(from) ? rule : { ...rule, from })),
        egress: traffic.egress.map(({ to, ...rule }) => (isAnyone(to) ? rule : { ...rule, to })),
      },
    },
    opts,
  );
}
