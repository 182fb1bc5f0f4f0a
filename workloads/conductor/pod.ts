import { z } from "zod";
import { type FaultEvidence, holdName, linkProbesContainer, podShell } from "../../schema/run/spec.ts";
import { parseCores } from "../../schema/units.ts";

/** The parts of a pod's state that the conductor uses. */
export interface Pod {
  readonly name: string;
  readonly uid: string;
  /** The node name. Undefined until the pod is scheduled. */
  readonly node?: string | undefined;
  readonly ready: boolean;
  /** The state of the init container that keeps a member down. Undefined if the pod has no such container. */
  readonly hold?: "pending" | "running" | "ended" | undefined;
  /** Whether the kubelet reports that one of the pod's containers was killed with SIGKILL. */
  readonly killed: boolean;
  /** The time that the pod's containers have to shut down. */
  readonly graceMs?: number | undefined;
  /** True if the kubelet runs a `preStop` hook when it stops one of the pod's containers. */
  readonly hasStopHook?: boolean;
  /** The revision hash of the template that the pod was created from. */
  readonly revision: string | null;
  /** The name of the owning StatefulSet, or null if there is none. */
  readonly set: string | null;
  /** Why one of the pod's containers cannot start without intervention, or null if there is no such problem. */
  readonly startFailure: string | null;
  /** The kubelet's reason for the last container termination, such as `OOMKilled`. */
  readonly ended?: string | undefined;
  readonly exitCode?: number | undefined;
  /** The total restart count of the pod's containers, excluding sidecars. */
  readonly restarts: number;
  /** The CPU requests and limits in the pod spec, excluding sidecars. */
  readonly cpu: readonly ContainerCpu[];
  /** The names of the pod's PersistentVolumeClaims. */
  readonly claims: readonly string[];
  /** The mount paths of the pod's persistent volumes. */
  readonly volumePaths?: readonly string[];
  /** The CPU limits that the kubelet has applied, in cores by container. */
  readonly appliedCpu: ReadonlyMap<string, number>;
  /** The state of each container, excluding sidecars. */
  readonly containers?: readonly Container[];
  /** The container that {@link narrowToContainer} selected. */
  readonly selected?: Container;
}

/** The state of one container. The fields that it shares with {@link Pod} describe this container alone. */
interface Container extends Pick<Pod, "name" | "killed" | "ended" | "exitCode" | "restarts"> {
  /** The image in the pod spec. */
  readonly image: string;
  readonly isRunning: boolean;
}

/**
 * Returns a view of a pod whose restarts, exits and CPU settings are those of one container. Readiness remains that of
 * the whole pod. Without a name, the pod is returned unchanged.
 *
 * @throws Error if the pod has no such container
 */
export function narrowToContainer(pod: Pod, name: string | undefined): Pod {
  if (name === undefined) return pod;
  const selected = pod.containers?.find((container) => container.name === name);
  if (selected === undefined) throw new Error(`pod ${pod.name} has no container ${name}`);
  const { killed, ended, exitCode, restarts } = selected;
  const cpu = pod.cpu.filter(({ container }) => container === name);
  return { ...pod, selected, killed, ended, exitCode, restarts, cpu };
}

/** A container's CPU request and limit in cores. Each is null if it is not set. */
export type ContainerCpu = NonNullable<FaultEvidence["members"][number]["cpu"]>[number];

const containerState = z
  .object({
    running: z.object({ startedAt: z.string().optional() }).optional(),
    waiting: z.object({ reason: z.string().optional(), message: z.string().optional() }).optional(),
    terminated: z.object({ exitCode: z.int(), reason: z.string().optional() }).optional(),
  })
  .optional();
const cpuSchema = z.object({ cpu: z.string().optional() }).optional();
const resourcesSchema = z.object({ requests: cpuSchema, limits: cpuSchema }).optional();
const portSchema = z.object({ port: z.union([z.int(), z.string()]) });
const probeSchema = z.object({
  exec: z.object({ command: z.array(z.string()) }).optional(),
  httpGet: z.object({ path: z.string().default("/") }).optional(),
  tcpSocket: portSchema.optional(),
  grpc: portSchema.optional(),
});
export type Probe = z.output<typeof probeSchema>;
const containerSchema = z.object({
  name: z.string(),
  image: z.string().optional(),
  resources: resourcesSchema,
  restartPolicy: z.string().optional(),
  lifecycle: z.object({ preStop: z.object({}).optional() }).optional(),
  livenessProbe: probeSchema.optional(),
  startupProbe: probeSchema.optional(),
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
  ready: z.boolean().optional(),
});
const conditionSchema = z.object({
  type: z.string(),
  status: z.string(),
  reason: z.string().optional(),
  message: z.string().optional(),
});
/** The exit code of a process that was killed with SIGKILL (128 + 9). */
export const killedExitCode = 137;
/** The parts of a pod that the conductor reads. */
export const podSchema = z.object({
  metadata: z.object({
    name: z.string(),
    uid: z.string(),
    deletionTimestamp: z.string().optional(),
    deletionGracePeriodSeconds: z.int().optional(),
    labels: z.record(z.string(), z.string()).optional(),
    ownerReferences: z.array(z.object({ kind: z.string(), name: z.string().optional() })).optional(),
  }),
  spec: z.object({
    nodeName: z.string().optional(),
    terminationGracePeriodSeconds: z.int().optional(),
    schedulingGates: z.array(z.object({ name: z.string() })).optional(),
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

/** Returns false for the helper containers that exist only to inject or measure faults. */
export const isMemberContainer = ({ name }: { readonly name: string }) =>
  name !== podShell.container && name !== linkProbesContainer;

interface Named {
  readonly name: string;
  readonly restartPolicy?: string | undefined;
}
type Lists<Key extends string, Item> = { readonly [key in Key]?: readonly Item[] | undefined } | undefined;

/** Returns the containers that run as long as their pod: the regular ones, then the sidecars, which are init containers. */
export const longRunningContainers = <Container extends Named>(
  spec: Lists<"containers" | "initContainers", Container>,
) => [
  ...(spec?.containers ?? []),
  ...(spec?.initContainers ?? []).filter(({ restartPolicy }) => restartPolicy === "Always"),
];

/** Returns the statuses of {@link longRunningContainers}. */
export function longRunningStatuses<Status extends Named>(pod: {
  readonly spec?: Lists<"containers" | "initContainers", Named>;
  readonly status?: Lists<"containerStatuses" | "initContainerStatuses", Status>;
}): Status[] {
  const names = new Set(longRunningContainers(pod.spec).map(({ name }) => name));
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  return [...containerStatuses, ...initContainerStatuses.filter(({ name }) => names.has(name))];
}

export const isReady = ({ status }: PodObject): boolean =>
  status?.conditions?.some(({ type, status: value }) => type === "Ready" && value === "True") === true;

/** The name of the scheduling gate and of the label with which the conductor controls the version of a pod. */
export const versionKey = "orrery.dev/version";

/** Returns true for a pod that may still be discarded because of its version. Nothing has run in it. */
export const isGated = ({ spec }: PodObject): boolean =>
  spec.schedulingGates?.some(({ name }) => name === versionKey) === true;

/** Returns the revision of a pod's template, from the label that the conductor, its StatefulSet or its Deployment sets. */
export const revisionOf = ({
  metadata: { labels = {} },
}: {
  metadata: Pick<PodObject["metadata"], "labels">;
}): string | null => labels[versionKey] ?? labels["controller-revision-hash"] ?? labels["pod-template-hash"] ?? null;

/** The container waiting reasons that need intervention. The kubelet has already retried when it reports them. */
const permanentWaitingReasons = [
  "CrashLoopBackOff",
  "ImagePullBackOff",
  "ErrImageNeverPull",
  "InvalidImageName",
  "CreateContainerConfigError",
  "CreateContainerError",
  "RunContainerError",
];

function startFailureOf({ name, state, lastState }: z.output<typeof containerStatus>): string | null {
  const { reason = "", message } = state?.waiting ?? {};
  if (!permanentWaitingReasons.includes(reason)) return null;
  const end = lastState?.terminated;
  const ended = end && `it exited with code ${end.exitCode}`;
  return `container ${name} does not start: ${[reason, ended ?? message].filter(Boolean).join(", ")}`;
}

/** Returns the restarts and the last termination of a set of containers. */
function exitsOf(statuses: readonly z.output<typeof containerStatus>[]) {
  const ends = statuses.flatMap(({ state, lastState }) => state?.terminated ?? lastState?.terminated ?? []);
  return {
    restarts: statuses.reduce((sum, { restartCount = 0 }) => sum + restartCount, 0),
    ended: ends.find(({ reason }) => reason)?.reason,
    exitCode: ends[0]?.exitCode,
    killed: statuses.some(({ state }) => state?.terminated?.exitCode === killedExitCode),
  };
}

export function podOf(pod: PodObject): Pod {
  const { metadata, spec, status } = pod;
  const containers = (status?.containerStatuses ?? []).filter(isMemberContainer);
  const held = status?.initContainerStatuses?.find(({ name }) => name === holdName)?.state;
  const hold = held?.running ? "running" : held?.terminated ? "ended" : "pending";
  const claimed = (spec.volumes ?? []).flatMap(({ name, persistentVolumeClaim }) =>
    persistentVolumeClaim ? name : [],
  );
  const mounts = spec.containers.filter(isMemberContainer).flatMap(({ volumeMounts = [] }) => volumeMounts);
  const volumePaths = [...new Set(mounts.flatMap(({ name, mountPath }) => (claimed.includes(name) ? mountPath : [])))];
  return {
    ...(volumePaths.length > 0 && { volumePaths }),
    ...(spec.initContainers?.some(({ name }) => name === holdName) && { hold }),
    ...(hasStopHook(spec) && { hasStopHook: true }),
    name: metadata.name,
    uid: metadata.uid,
    node: spec.nodeName,
    graceMs: spec.terminationGracePeriodSeconds && 1000 * spec.terminationGracePeriodSeconds,
    ready: isReady(pod) && metadata.deletionTimestamp === undefined,
    revision: revisionOf(pod),
    set: metadata.ownerReferences?.find(({ kind }) => kind === "StatefulSet")?.name ?? null,
    startFailure:
      [...(status?.initContainerStatuses ?? []), ...containers].map(startFailureOf).find((one) => one !== null) ?? null,
    ...exitsOf(containers),
    containers: spec.containers.filter(isMemberContainer).map(({ name, image = "" }) => {
      const own = containers.filter((one) => one.name === name);
      return { name, image, isRunning: own[0]?.state?.running !== undefined, ...exitsOf(own) };
    }),
    claims: (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: claim }) => claim?.claimName ?? []),
    cpu: spec.containers.filter(isMemberContainer).map(({ name: container, resources }) => ({
      container,
      request: coresOf(resources?.requests?.cpu),
      limit: coresOf(resources?.limits?.cpu),
    })),
    appliedCpu: new Map(
      containers.map(({ name: one, resources }) => [one, coresOf(resources?.limits?.cpu) ?? Infinity]),
    ),
  };
}

/** Converts a Kubernetes CPU quantity to cores. Returns null for undefined. */
function coresOf(quantity: string | undefined): number | null {
  if (quantity === undefined) return null;
  return parseCores(quantity);
}

export function hasStopHook(spec: PodObject["spec"]): boolean {
  return longRunningContainers(spec).some(({ lifecycle }) => lifecycle?.preStop);
}
