import { quantityToScalar } from "@kubernetes/client-node/dist/util.js";
import { networkComponent, runsNetworkPrograms } from "../../schema/network/member-pods.ts";

/** The parts of a rendered Pulumi resource that the preflight checks read. */
export interface GraphObject {
  readonly type: string;
  readonly inputs: Readonly<Record<string, unknown>>;
}

/** The resource requests of one pod, with CPU in cores and memory in bytes. */
export interface PodRequests {
  /** The workload that owns the pod, as `Kind name`. */
  readonly workload: string;
  readonly cpu: number;
  readonly memory: number;
  /** The pod's role in the experiment, such as `network`, `workload` or `conductor`. */
  readonly component?: string | undefined;
  /** The part of the requests that belongs to a container named `connector`. */
  readonly connector?: { readonly cpu: number; readonly memory: number };
}

/** The pods, volumes and images that a rendered resource graph requires. */
export interface ResourceRequirements {
  readonly pods: readonly PodRequests[];
  /** The number of containers that keep running, in all pods. */
  readonly containers: number;
  /** The size of each volume, in bytes. */
  readonly volumes: readonly number[];
  /** The StorageClasses that must provision volumes. The empty string means the default class. */
  readonly storageClasses: readonly string[];
  readonly images: readonly string[];
}

interface Container {
  readonly name?: string;
  readonly image?: string;
  readonly restartPolicy?: string;
  readonly resources?: { readonly requests?: Readonly<Record<string, string>> };
}

export interface PodSpec {
  readonly containers?: readonly Container[];
  readonly initContainers?: readonly Container[];
}

interface Claim {
  readonly storageClassName?: string;
  /** The existing volume that the claim binds to, in which case no StorageClass has to provision one. */
  readonly volumeName?: string;
  readonly resources?: { readonly requests?: Readonly<Record<string, string>> };
}

interface WorkloadSpec extends Claim {
  readonly replicas?: number;
  readonly parallelism?: number;
  readonly template?: {
    readonly metadata?: { readonly labels?: Readonly<Record<string, string>> };
    readonly spec?: PodSpec;
  };
  readonly volumeClaimTemplates?: readonly { readonly spec?: Claim }[];
}

/** Returns the total requirements of a rendered graph's Kubernetes objects when all pods are running. */
export function resourceRequirementsOf(graph: readonly GraphObject[]): ResourceRequirements {
  const pods: PodRequests[] = [];
  const claims: Claim[] = [];
  const images = new Set<string>();
  let containers = 0;
  for (const { type, inputs } of graph) {
    if (!type.startsWith("kubernetes:")) continue;
    const kind = String(inputs.kind);
    const spec = (inputs.spec ?? {}) as WorkloadSpec;
    if (kind === "PersistentVolumeClaim") claims.push(spec);
    const template = spec.template?.spec;
    if (template === undefined) continue;
    for (const { image } of [...(template.containers ?? []), ...(template.initContainers ?? [])]) {
      if (image !== undefined) images.add(image);
    }
    const { name = "" } = (inputs.metadata ?? {}) as { readonly name?: string };
    const { labels = {} } = spec.template?.metadata ?? {};
    const component = runsNetworkPrograms(labels) ? networkComponent : labels["app.kubernetes.io/component"];
    const connector = requestsOf({ containers: longRunningIn(template).filter((one) => one.name === "connector") });
    for (let copy = podCountOf(kind, spec); copy > 0; copy -= 1) {
      pods.push({ workload: `${kind} ${name}`.trim(), ...requestsOf(template), component, connector });
      containers += longRunningIn(template).length;
      claims.push(...(spec.volumeClaimTemplates ?? []).map((claim) => claim.spec ?? {}));
    }
  }
  const provisioned = claims.filter(({ volumeName }) => volumeName === undefined);
  return {
    pods,
    containers,
    volumes: claims.map((claim) => quantityToNumber(claim.resources?.requests?.storage)),
    storageClasses: [...new Set(provisioned.map(({ storageClassName = "" }) => storageClassName))],
    images: [...images],
  };
}

const longRunningIn = ({ containers = [], initContainers = [] }: PodSpec): Container[] => [
  ...containers,
  ...initContainers.filter((one) => one.restartPolicy === "Always"),
];

function podCountOf(kind: string, spec: WorkloadSpec): number {
  if (kind === "StatefulSet" || kind === "Deployment") return spec.replicas ?? 1;
  if (kind === "DaemonSet") return 1; // A DaemonSet runs on every node, so at least one pod must fit.
  return kind === "Job" ? (spec.parallelism ?? 1) : 0;
}

/**
 * Returns the cores and bytes that the scheduler reserves for a pod. This is the sum of its containers and sidecars, or
 * the largest init container if that is greater.
 */
export function requestsOf(spec: PodSpec): { readonly cpu: number; readonly memory: number } {
  const longRunning = longRunningIn(spec);
  const runOnce = (spec.initContainers ?? []).filter((one) => one.restartPolicy !== "Always");
  const of = (resource: "cpu" | "memory") =>
    Math.max(
      sum(longRunning.map((one) => quantityToNumber(one.resources?.requests?.[resource]))),
      ...runOnce.map((one) => quantityToNumber(one.resources?.requests?.[resource])),
    );
  return { cpu: of("cpu"), memory: of("memory") };
}

/** Parses a Kubernetes quantity. Returns 0 for undefined. */
export function quantityToNumber(quantity: string | undefined): number {
  return quantity === undefined ? 0 : Number(quantityToScalar(quantity));
}

export const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
