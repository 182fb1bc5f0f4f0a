/**
 * The package `orrery/components`: Orrery's Pulumi components, for use in custom Pulumi programs. All exports are
 * stable.
 */

import type * as k8s from "@pulumi/kubernetes";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import type { ClusterTarget } from "../components/cluster-target.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { pulledReference } from "../targets/images.ts";

export { CeramicNetwork } from "../components/ceramic/ceramic.ts";
export type { ClusterTarget } from "../components/cluster-target.ts";
export { CustomNetwork } from "../components/custom/custom.ts";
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
export type { ObservabilityArgs } from "../components/observability/observability-service.ts";
export { QuorumNetwork } from "../components/quorum/quorum.ts";
export type { ReportCardInputs } from "./pulumi/card/inputs.ts";
export { ReportCard } from "./pulumi/card/report-card.ts";
export { Network } from "./pulumi/network.ts";
export type { NetworkInputs } from "./pulumi/network-inputs.ts";
export { Run } from "./pulumi/run.ts";
export type { RunInputs } from "./pulumi/run-inputs.ts";
export { Simulation, type SimulationArgs } from "./pulumi/simulation.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

/** Arguments of {@link clusterTarget}. */
export interface ClusterTargetArgs {
  /** The Kubernetes provider for the cluster. */
  readonly provider: k8s.Provider;
  /** Image references by name, such as `kv` and `driver`. `npx orrery images push` prints them. */
  readonly images?: Readonly<Record<string, string>>;
  /** The IngressClass for web apps. @default no Ingress is created */
  readonly ingressClass?: string;
  /** The StorageClass for volumes. @default the cluster's default class */
  readonly storageClass?: string;
  /** The address range of Services, for NetworkPolicies. @default all addresses, with ports still restricted */
  readonly serviceCidr?: string;
  /**
   * The address range of the API server as seen from pods, for NetworkPolicies. @default all addresses, with ports
   * still restricted
   */
  readonly apiServerCidr?: string;
  /** Port of the API server behind its Service, for NetworkPolicies. @default 443 and 6443 are allowed */
  readonly apiServerPort?: number;
  /** Whether pods can pull images from public registries. @default true */
  readonly pullsImages?: boolean;
}

/**
 * Wraps a Pulumi program's existing cluster as the target that Orrery's components expect.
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
