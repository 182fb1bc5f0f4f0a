import type * as k8s from "@pulumi/kubernetes";

/**
 * A cluster to deploy to. It describes the cluster's capabilities, so that components do not depend on the cluster
 * type.
 */
export interface ClusterTarget {
  /** `local`, `minikube`, `kind`, `eks`, or `context` for any other kubeconfig context. */
  readonly name: string;
  readonly provider: k8s.Provider;
  /** The IngressClass for web apps. Omitted if the cluster has no ingress controller. */
  readonly ingressClass?: string;
  /** The StorageClass for volumes. Defaults to the cluster's default class. */
  readonly storageClass?: string;
  /**
   * The tool that injects network faults if the cluster forbids Orrery's fault agents. Omitted if the agents are
   * allowed.
   */
  readonly networkFaults?: "chaos-mesh";
  /** The IP range of Services, for NetworkPolicies. */
  readonly serviceCidr: string;
  /** The IP range of the API server, as both source and destination of pod traffic, for NetworkPolicies. */
  readonly apiServerCidr: string;
  /** The target port of the API server's Service, for NetworkPolicies. Ports 443 and 6443 are always allowed. */
  readonly apiServerPort?: number;
  /** The deploying user may not read the logs of pods, and therefore cannot grant that permission to the conductor. */
  readonly forbidsLogs?: true;
  /** Resolves an image name from images/table.ts to a reference that the cluster can run. */
  readonly images: (name: string) => string;
  /**
   * True if the cluster can pull images from public registries. If false, stubs replace the programs that are only
   * available as images.
   */
  readonly pullsImages: boolean;
}

/**
 * The properties of a cluster target that are known before the cluster exists: everything except the provider and the
 * images.
 */
export type TargetTraits = Omit<ClusterTarget, "provider" | "images">;

/** The connection details that the CLI resolves before Pulumi runs and writes to the stack configuration. */
export interface TargetConnection {
  readonly name: string;
  /** Path of the kubeconfig file. */
  readonly kubeconfig: string;
  readonly context: string;
}
