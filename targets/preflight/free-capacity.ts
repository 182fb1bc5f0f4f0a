import {
  ApiException,
  AuthorizationV1Api,
  CoreV1Api,
  type KubeConfig,
  StorageV1Api,
  type V1Node,
  type V1Pod,
} from "@kubernetes/client-node";
import { instanceLabel, isOurs } from "../../components/kubernetes/labels.ts";
import type { Toleration } from "../../schema/placement/section.ts";
import { answered, serverVersion } from "../kube-client.ts";
import { amount, type PodSpec, requestsOf, sum } from "./needs.ts";

/** Cores, and bytes of memory. */
export interface Amounts {
  readonly cpu: number;
  readonly memory: number;
}

/** What a cluster has left. */
export interface FreeCapacity extends Amounts {
  readonly version: string;
  /** Nodes that take pods. */
  readonly nodes: number;
  /** Reasons why the others take none, each in words: `b is cordoned`. */
  readonly closedNodes: readonly string[];
  /** Pods that it still takes. */
  readonly pods: number;
  /** Other experiments, and what their pods hold; the largest first. */
  readonly holders: readonly (Amounts & { readonly experiment: string })[];
  /** `attachments` is the number of volumes that the nodes can still attach; it is absent if the driver has no limit. */
  readonly storageClasses: readonly {
    readonly name: string;
    readonly isDefault: boolean;
    readonly attachments?: number;
  }[];
  /** References of images on the nodes, as far as nodes tell. */
  readonly images: readonly string[];
  /** Objects that this user may not make. */
  readonly refused: readonly string[];
}

const defaultClass = "storageclass.kubernetes.io/is-default-class";

/**
 * Reads the free room of a cluster through its API; nothing is changed.
 *
 * @param own Namespaces whose pods count as free, since a deployment replaces them
 * @param tolerations Those of the pods that are to be deployed
 * @throws EnvironmentError when the cluster does not answer or refuses to tell
 */
export async function freeCapacityOf(
  config: KubeConfig,
  own: readonly string[],
  tolerations: readonly Toleration[] = [],
): Promise<FreeCapacity> {
  const core = config.makeApiClient(CoreV1Api);
  const [version, nodes, pods, classes, limits, refused] = await answered(config, () =>
    Promise.all([
      serverVersion(config),
      core.listNode(),
      core.listPodForAllNamespaces({ fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" }),
      config.makeApiClient(StorageV1Api).listStorageClass(),
      attachmentLimits(config),
      refusals(config),
    ]),
  );
  const open = usableNodes(nodes.items, tolerations);
  const names = new Set(open.map(({ metadata }) => metadata?.name));
  const others = pods.items.filter(
    ({ metadata, spec }) => !own.includes(metadata?.namespace ?? "") && names.has(spec?.nodeName),
  );
  const ownVolumes = pods.items
    .filter(({ metadata }) => own.includes(metadata?.namespace ?? ""))
    .flatMap(({ spec }) => spec?.volumes?.filter(({ persistentVolumeClaim }) => persistentVolumeClaim) ?? []).length;
  const attachmentsOf = (driver: string) => {
    const free = open.map(({ metadata, status }) => {
      const attached = status?.volumesAttached?.filter(({ name }) => name.startsWith(`kubernetes.io/csi/${driver}^`));
      return (limits.get(`${metadata?.name} ${driver}`) ?? Number.POSITIVE_INFINITY) - (attached?.length ?? 0);
    });
    return free.length > 0 && Number.isFinite(sum(free)) && { attachments: sum(free) + ownVolumes };
  };
  const used = amountsOf(others);
  const allocatable = (resource: string) => sum(open.map(({ status }) => amount(status?.allocatable?.[resource])));
  return {
    version,
    nodes: open.length,
    closedNodes: nodes.items.flatMap((node) => {
      const why = closedBecause(node, tolerations);
      return why === undefined ? [] : `${node.metadata?.name} ${why}`;
    }),
    cpu: allocatable("cpu") - used.cpu,
    memory: allocatable("memory") - used.memory,
    pods: allocatable("pods") - others.length,
    holders: holdersOf(others),
    storageClasses: classes.items.map(({ metadata, provisioner }) => ({
      name: metadata?.name ?? "",
      isDefault: metadata?.annotations?.[defaultClass] === "true",
      ...attachmentsOf(provisioner),
    })),
    images: nodes.items.flatMap((node) => node.status?.images ?? []).flatMap((image) => image.names ?? []),
    refused,
  };
}

/** The number of volumes that each CSI driver can attach to a node, by `<node> <driver>`. Empty if this user may not read it. */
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

function amountsOf(pods: readonly V1Pod[]): Amounts {
  const requests = pods.map(({ spec }) => requestsOf((spec ?? {}) as PodSpec));
  return { cpu: sum(requests.map(({ cpu }) => cpu)), memory: sum(requests.map(({ memory }) => memory)) };
}

function holdersOf(pods: readonly V1Pod[]): FreeCapacity["holders"] {
  const ours = pods.filter(({ metadata }) => isOurs(metadata?.labels));
  return Object.entries(Object.groupBy(ours, ({ metadata }) => metadata?.labels?.[instanceLabel] ?? ""))
    .map(([experiment, held = []]) => ({ experiment, ...amountsOf(held) }))
    .sort((a, b) => b.cpu - a.cpu || b.memory - a.memory);
}

/** Kinds of objects that every experiment needs and this user may not make. */
async function refusals(config: KubeConfig): Promise<string[]> {
  const api = config.makeApiClient(AuthorizationV1Api);
  const asked = [
    { group: "", resource: "namespaces" },
    { group: "apps", resource: "statefulsets" },
    { group: "batch", resource: "jobs" },
    { group: "rbac.authorization.k8s.io", resource: "roles" },
  ];
  const answers = await Promise.all(
    asked.map(({ group, resource }) =>
      api.createSelfSubjectAccessReview({
        body: { spec: { resourceAttributes: { verb: "create", group, resource } } },
      }),
    ),
  );
  return asked
    .filter((_, index) => answers[index]?.status?.allowed !== true)
    .map(({ resource }) => `create ${resource}`);
}

/** Returns the nodes that accept pods with these tolerations. */
export function usableNodes(nodes: readonly V1Node[], tolerations: readonly Toleration[]): V1Node[] {
  return nodes.filter((node) => closedBecause(node, tolerations) === undefined);
}

/** Reason why a node takes no pods with these tolerations; undefined when it takes them. */
export function closedBecause({ spec, status }: V1Node, tolerations: readonly Toleration[] = []): string | undefined {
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
