import { quantityToScalar } from "@kubernetes/client-node/dist/util.js";

/** A rendered Pulumi resource, as far as it matters here. */
export interface GraphObject {
  readonly type: string;
  readonly inputs: Readonly<Record<string, unknown>>;
}

/** Requests of one pod: cores, and bytes of memory. */
export interface PodNeed {
  /** `Kind name` of the workload it belongs to. */
  readonly workload: string;
  readonly cpu: number;
  readonly memory: number;
}

/** Needs of a graph. */
export interface Needs {
  readonly pods: readonly PodNeed[];
  /** Bytes of each volume. */
  readonly volumes: readonly number[];
  /** StorageClasses that are to make volumes; the empty string is the default one. */
  readonly storageClasses: readonly string[];
  readonly images: readonly string[];
}

interface Container {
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
  /** The volume it is for, when that is there already and no StorageClass has to make it. */
  readonly volumeName?: string;
  readonly resources?: { readonly requests?: Readonly<Record<string, string>> };
}

interface WorkloadSpec extends Claim {
  readonly replicas?: number;
  readonly parallelism?: number;
  readonly template?: { readonly spec?: PodSpec };
  readonly volumeClaimTemplates?: readonly { readonly spec?: Claim }[];
}

/** Requests of a rendered graph's Kubernetes objects once all run. */
export function needsOf(graph: readonly GraphObject[]): Needs {
  const pods: PodNeed[] = [];
  const claims: Claim[] = [];
  const images = new Set<string>();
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
    for (let copy = copiesOf(kind, spec); copy > 0; copy -= 1) {
      pods.push({ workload: `${kind} ${name}`.trim(), ...requestsOf(template) });
      claims.push(...(spec.volumeClaimTemplates ?? []).map((claim) => claim.spec ?? {}));
    }
  }
  const made = claims.filter(({ volumeName }) => volumeName === undefined);
  return {
    pods,
    volumes: claims.map((claim) => amount(claim.resources?.requests?.storage)),
    storageClasses: [...new Set(made.map(({ storageClassName = "" }) => storageClassName))],
    images: [...images],
  };
}

function copiesOf(kind: string, spec: WorkloadSpec): number {
  if (kind === "StatefulSet" || kind === "Deployment") return spec.replicas ?? 1;
  if (kind === "DaemonSet") return 1; // on each node; so it has to fit on one at least
  return kind === "Job" ? (spec.parallelism ?? 1) : 0;
}

/**
 * Cores and bytes the scheduler reserves for a pod: its containers and sidecars together, or one init container where
 * that is more.
 */
export function requestsOf(spec: PodSpec): { readonly cpu: number; readonly memory: number } {
  const init = spec.initContainers ?? [];
  const lasting = [...(spec.containers ?? []), ...init.filter((one) => one.restartPolicy === "Always")];
  const passing = init.filter((one) => one.restartPolicy !== "Always");
  const of = (resource: "cpu" | "memory") =>
    Math.max(
      sum(lasting.map((one) => amount(one.resources?.requests?.[resource]))),
      ...passing.map((one) => amount(one.resources?.requests?.[resource])),
    );
  return { cpu: of("cpu"), memory: of("memory") };
}

/** A Kubernetes quantity as a number; 0 where there is none. */
export function amount(quantity: string | undefined): number {
  return quantity === undefined ? 0 : Number(quantityToScalar(quantity));
}

export const sum = (values: readonly number[]): number => values.reduce((all, one) => all + one, 0);
