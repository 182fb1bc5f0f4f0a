import { z } from "zod";
import { type FaultEvidence, holdName, linkProbes, podShell } from "../../schema/run/spec.ts";

/** A pod as the conductor sees it. */
export interface Pod {
  readonly name: string;
  readonly uid: string;
  /** Absent until the scheduler has chosen one. */
  readonly node?: string | undefined;
  readonly ready: boolean;
  /** The state of the init container that keeps a member down; absent if the pod has none. */
  readonly hold?: "pending" | "running" | "ended" | undefined;
  /** A container of it was ended by SIGKILL, as the kubelet saw it. */
  readonly killed: boolean;
  /** Name of the settings that it was made from. */
  readonly revision: string | null;
  /** Name of the StatefulSet that it is of; null for other pods. */
  readonly set: string | null;
  /** The reason why a container of it does not start, and will not by waiting; null where there is none. */
  readonly trouble: string | null;
  /** The kubelet's reason for the last end of a container. */
  readonly ended?: string | undefined;
  readonly exitCode?: number | undefined;
  /** Number of times its containers were started again, sidecars left out. */
  readonly restarts: number;
  /** CPU limits that its containers are to have, sidecars left out. */
  readonly cpu: readonly ContainerCpu[];
  /** Names of the claims on its volumes. */
  readonly claims: readonly string[];
  /** The paths at which its containers have these volumes. */
  readonly volumePaths?: readonly string[];
  /** Limits in cores by container, as the kubelet has applied them. */
  readonly appliedCpu: ReadonlyMap<string, number>;
}

/** A container's CPU in cores; null where it has no bound. */
export type ContainerCpu = NonNullable<FaultEvidence["members"][number]["cpu"]>[number];

const containerState = z
  .object({
    running: z.object({}).optional(),
    waiting: z.object({ reason: z.string().optional(), message: z.string().optional() }).optional(),
    terminated: z.object({ exitCode: z.int(), reason: z.string().optional() }).optional(),
  })
  .optional();
const cpuSchema = z.object({ cpu: z.string().optional() }).optional();
const resourcesSchema = z.object({ requests: cpuSchema, limits: cpuSchema }).optional();
const containerSchema = z.object({
  name: z.string(),
  image: z.string().optional(),
  resources: resourcesSchema,
  restartPolicy: z.string().optional(),
  volumeMounts: z.array(z.object({ name: z.string(), mountPath: z.string() })).optional(),
});
const containerStatus = z.object({
  name: z.string(),
  image: z.string().optional(),
  imageID: z.string().optional(),
  resources: resourcesSchema,
  state: containerState,
  lastState: containerState,
  restartCount: z.int().optional(),
});
const conditionSchema = z.object({
  type: z.string(),
  status: z.string(),
  reason: z.string().optional(),
  message: z.string().optional(),
});
/** 128 + 9: how the runtime reports a process that was ended by SIGKILL. */
export const killedExitCode = 137;
/** The parts of a pod that the conductor reads. */
export const podSchema = z.object({
  metadata: z.object({
    name: z.string(),
    uid: z.string(),
    deletionTimestamp: z.string().optional(),
    labels: z.record(z.string(), z.string()).optional(),
    ownerReferences: z.array(z.object({ kind: z.string(), name: z.string().optional() })).optional(),
  }),
  spec: z.object({
    nodeName: z.string().optional(),
    volumes: z
      .array(
        z.object({
          name: z.string().optional(),
          persistentVolumeClaim: z.object({ claimName: z.string() }).optional(),
        }),
      )
      .optional(),
    containers: z.array(containerSchema),
    initContainers: z.array(containerSchema).optional(),
  }),
  status: z
    .object({
      phase: z.string().optional(),
      reason: z.string().optional(),
      message: z.string().optional(),
      podIP: z.string().optional(),
      conditions: z.array(conditionSchema).optional(),
      containerStatuses: z.array(containerStatus).optional(),
      initContainerStatuses: z.array(containerStatus).optional(),
    })
    .optional(),
});

export type PodObject = z.output<typeof podSchema>;

/** False for containers that are there for faults only. */
export const isMember = ({ name }: { readonly name: string }) => name !== podShell.container && name !== linkProbes;

interface Named {
  readonly name: string;
  readonly restartPolicy?: string | undefined;
}
type Lists<Key extends string, Item> = { readonly [key in Key]?: readonly Item[] | undefined } | undefined;

/** Returns the containers that run as long as their pod: the regular ones, then the sidecars, which are init containers. */
export const lastingContainers = <Container extends Named>(spec: Lists<"containers" | "initContainers", Container>) => [
  ...(spec?.containers ?? []),
  ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always"),
];

/** Returns the statuses of {@link lastingContainers}. */
export function lastingStatuses<Status extends Named>(pod: {
  readonly spec?: Lists<"containers" | "initContainers", Named>;
  readonly status?: Lists<"containerStatuses" | "initContainerStatuses", Status>;
}): Status[] {
  const names = new Set(lastingContainers(pod.spec).map(({ name }) => name));
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  return [...containerStatuses, ...initContainerStatuses.filter(({ name }) => names.has(name))];
}

export const isReady = ({ status }: PodObject): boolean =>
  status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True") === true;

/** StatefulSets and Deployments label their pods with the revision of the template that they were made from. */
export const revisionOf = ({ metadata: { labels = {} } }: PodObject): string | null =>
  labels["controller-revision-hash"] ?? labels["pod-template-hash"] ?? null;

/** Reasons of a kubelet for a container that waits, and that somebody has to act for. It has tried more than once by then. */
const lastingReasons = [
  "CrashLoopBackOff",
  "ImagePullBackOff",
  "ErrImageNeverPull",
  "InvalidImageName",
  "CreateContainerConfigError",
  "CreateContainerError",
  "RunContainerError",
];

function troubleOf({ name, state, lastState }: z.output<typeof containerStatus>): string | null {
  const { reason = "", message } = state?.waiting ?? {};
  if (!lastingReasons.includes(reason)) return null;
  const end = lastState?.terminated;
  const ended = end && `it exited with code ${end.exitCode}`;
  return `container ${name} does not start: ${[reason, ended ?? message].filter(Boolean).join(", ")}`;
}

export function podOf(pod: PodObject): Pod {
  const { metadata, spec, status } = pod;
  const containers = (status?.containerStatuses ?? []).filter(isMember);
  const ends = containers.flatMap(({ state, lastState }) => state?.terminated ?? lastState?.terminated ?? []);
  const held = status?.initContainerStatuses?.find(({ name }) => name === holdName)?.state;
  const hold = held?.running ? "running" : held?.terminated ? "ended" : "pending";
  const claimed = (spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim }) =>
    persistentVolumeClaim ? name : [],
  );
  const mounts = spec.containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  const volumePaths = [...new Set(mounts.flatMap(({ name, mountPath }) => (claimed.includes(name) ? mountPath : [])))];
  return {
    ...(volumePaths.length > 0 && { volumePaths }),
    ...(spec.initContainers?.some(({ name }) => name === holdName) && { hold }),
    name: metadata.name,
    uid: metadata.uid,
    node: spec.nodeName,
    ready: isReady(pod) && metadata.deletionTimestamp === undefined,
    revision: revisionOf(pod),
    set: metadata.ownerReferences?.find(({ kind }) => kind === "StatefulSet")?.name ?? null,
    trouble:
      [...(status?.initContainerStatuses ?? []), ...containers].map(troubleOf).find((one) => one !== null) ?? null,
    restarts: containers.reduce((sum, { restartCount = 0 }) => sum + restartCount, 0),
    ended: ends.find(({ reason }) => reason)?.reason,
    exitCode: ends[0]?.exitCode,
    killed: containers.some(({ state }) => state?.terminated?.exitCode === killedExitCode),
    claims: (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: claim }) => claim?.claimName ?? []),
    cpu: spec.containers.filter(isMember).map(({ name: container, resources }) => ({
      container,
      request: cores(resources?.requests?.cpu),
      limit: cores(resources?.limits?.cpu),
    })),
    appliedCpu: new Map(containers.map(({ name: one, resources }) => [one, cores(resources?.limits?.cpu) ?? Infinity])),
  };
}

/** Cores in a quantity as the API server writes them; null for none. */
function cores(quantity: string | undefined): number | null {
  if (quantity === undefined) return null;
  return quantity.endsWith("m") ? Number(quantity.slice(0, -1)) / 1000 : Number(quantity);
}
