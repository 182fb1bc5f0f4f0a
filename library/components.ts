/** The package `orrery/components`: what Orrery deploys, for Pulumi programs of one's own. All exports are a promise. */

import type * as k8s from "@pulumi/kubernetes";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import type { ClusterTarget } from "../components/cluster-target.ts";
import { pulledReference } from "../targets/images.ts";

export { CeramicNetwork } from "../components/ceramic/ceramic.ts";
export type { ClusterTarget } from "../components/cluster-target.ts";
export { DhtNetwork } from "../components/dht/dht.ts";
export { type NamespaceHandle, securedNamespace } from "../components/kubernetes/namespace.ts";
export { pods, tcp, toDns } from "../components/kubernetes/network-policy.ts";
export {
  containerOf,
  containerPorts,
  memberPodOf,
  resources,
  servicePorts,
  variables,
} from "../components/kubernetes/pod.ts";
export { headless, Program } from "../components/kubernetes/program.ts";
export { KvNetwork } from "../components/kv/kv.ts";
export { MeshNetwork } from "../components/mesh/mesh.ts";
export type { NetworkComponent } from "../components/network-component.ts";
export type { NetworkArgs, NetworkHandle } from "../components/network-handle.ts";
export { Observability } from "../components/observability/observability.ts";
export type { ObservabilityArgs } from "../components/observability/part.ts";
export { QuorumNetwork } from "../components/quorum/quorum.ts";
export { Simulation, type SimulationArgs } from "../components/simulation.ts";

registerBuiltInCheckers();

/** Arguments of {@link clusterTarget}. */
export interface ClusterTargetArgs {
  /** Provider of the cluster. */
  readonly provider: k8s.Provider;
  /** References of images by name, such as `kv` and `driver`; `npx orrery images push` prints them. */
  readonly images?: Readonly<Record<string, string>>;
  /** IngressClass for web apps. @default none is made */
  readonly ingressClass?: string;
  /** StorageClass of volumes. @default the cluster's own */
  readonly storageClass?: string;
  /** Addresses of Services, for NetworkPolicies. @default all; the ports still hold */
  readonly serviceCidr?: string;
  /** Addresses of the API server as pods see them, for NetworkPolicies. @default all; the ports still hold */
  readonly apiServerCidr?: string;
  /** Port of the API server behind its Service, for NetworkPolicies. @default 443 and 6443 are allowed */
  readonly apiServerPort?: number;
  /** Pods may run images of public registries. @default true */
  readonly pullsImages?: boolean;
}

/**
 * A cluster that a Pulumi program has already, as the components want it.
 *
 * ```ts
 * const target = clusterTarget({provider: cluster.provider, images: config.requireObject("images")});
 * new Simulation("kv", {experiment, target, rootSecret: config.requireSecret("rootSecret")});
 * ```
 */
export function clusterTarget({ images = {}, ...args }: ClusterTargetArgs): ClusterTarget {
  return {
    name: "own",
    serviceCidr: "0.0.0.0/0",
    apiServerCidr: "0.0.0.0/0",
    pullsImages: true,
    ...args,
    images: (name) => pulledReference(name, images),
  };
}
