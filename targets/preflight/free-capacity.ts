import {
  ApiException,
  CoreV1Api,
  type KubeConfig,
  StorageV1Api,
  type V1Node,
  type V1Pod,
} from "@kubernetes/client-node";
import { hasOrreryLabels, instanceLabel } from "../../components/kubernetes/labels.ts";
import type { Toleration } from "../../schema/placement/section.ts";
import { isAllowed, serverVersion, withClusterErrors } from "../kube-client.ts";
import { type PodSpec, quantityToNumber, requestsOf, sum } from "./resource-requirements.ts";

/** An amount of CPU, in cores, and memory, in bytes. */
export interface ResourceAmounts {
  readonly cpu: number;
  readonly memory: number;
}

/** The unallocated resources of a cluster. */
export interface FreeCapacity extends ResourceAmounts {
  readonly version: string;
  /** The number of nodes that can schedule the pods. */
  readonly nodes: number;
  /** The reason why each other node cannot schedule the pods, such as `b is cordoned`. */
  readonly closedNodes: readonly string[];
  /** The number of additional pods that the nodes can run. */
  readonly pods: number;
  /** The other deployed experiments and their total pod requests, largest first. */
  readonly holders: readonly (ResourceAmounts & { readonly experiment: string })[];
  /** `attachments` is the number of volumes that the nodes can still attach; it is absent if the driver has no limit. */
  readonly storageClasses: readonly {
    readonly name: string;
    readonly isDefault: boolean;
    readonly attachments?: number;
  }[];
  /** The image references that the nodes report. The list may be incomplete. */
  readonly images: readonly string[];
  /** The required permissions that this user lacks, such as `create namespaces`. */
  readonly refused: readonly string[];
}

const defaultClass = "storageclass.kubernetes.io/is-default-class";

/**
 * Reads the free capacity of a cluster through its API. Changes nothing.
 *
 * @param replacedNamespaces The namespaces whose pods count as free capacity, because the deployment replaces them
 * @param tolerations The tolerations of the pods to deploy
 * @throws EnvironmentError if the cluster does not respond or denies a request
 */
export async function freeCapacityOf(
  config: KubeConfig,
  replacedNamespaces: readonly string[],
  tolerations: readonly Toleration[] = [],
): Promise<FreeCapacity> {
  const core = config.makeApiClient(CoreV1Api);
  const [version, nodes, pods, classes, limits, refused] = await withClusterErrors(config, () =>
    Promise.all([
      serverVersion(config),
      core.listNode(),
      core.listPodForAllNamespaces({ fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" }),
      config.makeApiClient(StorageV1Api).listStorageClass(),
      attachmentLimits(config),
      missingPermissions(config),
    ]),
  );
  const schedulable = usableNodes(nodes.items, tolerations);
  const names = new Set(schedulable.map(({ metadata }) => metadata?.name));
  const others = pods.items.filter(
    ({ metadata, spec }) => !replacedNamespaces.includes(metadata?.namespace ?? "") && names.has(spec?.nodeName),
  );
  const ownVolumes = pods.items
    .filter(({ metadata }) => replacedNamespaces.includes(metadata?.namespace ?? ""))
    .flatMap(({ spec }) => spec?.volumes?.filter(({ persistentVolumeClaim }) => persistentVolumeClaim) ?? []).length;
  const attachmentsOf = (driver: string) => {
    const free = schedulable.map(({ metadata, status }) => {
      const attached = status?.volumesAttached?.filter(({ name }) => name.startsWith(`kubernetes.io/csi/${driver}^`));
      return (limits.get(`${metadata?.name} ${driver}`) ?? Number.POSITIVE_INFINITY) - (attached?.length ?? 0);
    });
    return free.length > 0 && Number.isFinite(sum(free)) && { attachments: sum(free) + ownVolumes };
  };
  const used = amountsOf(others);
  const allocatable = (resource: string) =>
    sum(schedulable.map(({ status }) => quantityToNumber(status?.allocatable?.[resource])));
  return {
    version,
    nodes: schedulable.length,
    closedNodes: nodes.items.flatMap((node) => {
      const why = unschedulableReason(node, tolerations);
      return why === undefined ? [] : `${node.metadata?.name} ${why}`;
    }),
    cpu: allocatable("cpu") - used.cpu,
    memory: allocatable("memory") - used.memory,
    pods: allocatable("pods") - others.length,
    holders: usageByExperiment(others),
    storageClasses: classes.items.map(({ metadata, provisioner }) => ({
      name: metadata?.name ?? "",
      isDefault: metadata?.annotations?.[defaultClass] === "true",
      ...attachmentsOf(provisioner),
    })),
    images: nodes.items.flatMap((node) => node.status?.images ?? []).flatMap((image) => image.names ?? []),
    refused,
  };
}

/**
 * Returns the number of volumes that each CSI driver can attach to a node, keyed by `<node> <driver>`. The map is empty
 * if this user cannot list CSINodes.
 */
async function attachmentLimits(config: KubeConfig): Promise<ReadonlyMap<string, number | undefined>> {
  const { items } = await config
    .makeApiClient(StorageV1Api)
    .listCSINode()
    .catch((error: unknown) => {
      if (error instanceof ApiException && error.code === 403) return { items: [] };
      throw error;
    });
  return new Map(
    items.flatMap(({ metadata, spec }) =>
      (spec.drivers ?? []).map(({ name, allocatable }) => [`${metadata?.name} ${name}`, allocatable?.count] as const),
    ),
  );
}

function amountsOf(pods: readonly V1Pod[]): ResourceAmounts {
  const requests = pods.map(({ spec }) => requestsOf((spec ?? {}) as PodSpec));
  return { cpu: sum(requests.map(({ cpu }) => cpu)), memory: sum(requests.map(({ memory }) => memory)) };
}

function usageByExperiment(pods: readonly V1Pod[]): FreeCapacity["holders"] {
  const ours = pods.filter(({ metadata }) => hasOrreryLabels(metadata?.labels));
  return Object.entries(Object.groupBy(ours, ({ metadata }) => metadata?.labels?.[instanceLabel] ?? ""))
    .map(([experiment, held = []]) => ({ experiment, ...amountsOf(held) }))
    .sort((a, b) => b.cpu - a.cpu || b.memory - a.memory);
}

/** Returns the permissions that every experiment needs and this user lacks. */
async function missingPermissions(config: KubeConfig): Promise<string[]> {
  const required = [
    { group: "", resource: "namespaces" },
    { group: "apps", resource: "statefulsets" },
    { group: "batch", resource: "jobs" },
    { group: "rbac.authorization.k8s.io", resource: "roles" },
  ];
  const allowed = await Promise.all(required.map((one) => isAllowed(config, { verb: "create", ...one })));
  return required.filter((_, index) => !allowed[index]).map(({ resource }) => `create ${resource}`);
}

/** Returns the nodes that accept pods with these tolerations. */
export function usableNodes(nodes: readonly V1Node[], tolerations: readonly Toleration[]): V1Node[] {
  return nodes.filter((node) => unschedulableReason(node, tolerations) === undefined);
}

/** Returns the reason why a node cannot schedule pods with these tolerations, or undefined if it can. */
export function unschedulableReason(
  { spec, status }: V1Node,
  tolerations: readonly Toleration[] = [],
): string | undefined {
  if (status?.conditions?.some((one) => one.type === "Ready" && one.status === "True") !== true) return "is not ready";
  if (spec?.unschedulable === true) return "is cordoned";
  const taint = spec?.taints?.find(
    ({ key, value = "", effect }) =>
      effect !== "PreferNoSchedule" &&
      !tolerations.some(
        (one) =>
          (one.key ?? key) === key &&
          (one.effect ?? effect) === effect &&
          (one.operator === "Exists" || (one.value ?? "") === value),
      ),
  );
  if (taint === undefined) return undefined;
  const value = taint.value === undefined || taint.value === "" ? "" : `=${taint.value}`;
  return `has the taint ${taint.key}${value}:${taint.effect}`;
}
