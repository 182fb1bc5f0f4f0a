import { z } from "zod";

/** The `app.kubernetes.io/component` label value of all pods of a network, including those that serve no operations. */
export const networkComponent = "network";
/** The label selector for a network's pods. */
export const networkSelector = `app.kubernetes.io/component=${networkComponent}`;

/** The objects of releases keep their own labels. This one has the experiment's name, and marks them and the pods of their StatefulSets. */
export const releaseNetworkLabel = "orrery.dev/network";
/** The label of all pods of releases, including those of hooks. */
export const releasePodLabel = "orrery.dev/from-release";
/** The label of the pods of a StatefulSet whose policy is OrderedReady. */
export const orderedLabel = "orrery.dev/ordered";
/** The label with the group of a network's pod. */
export const groupLabel = "orrery.dev/group";

/** Returns true for the labels of a pod that runs the network's programs, and not Orrery's own. */
export const runsNetworkPrograms = (labels: Readonly<Record<string, string>> = {}): boolean =>
  labels["app.kubernetes.io/component"] === networkComponent || releasePodLabel in labels;

/** Returns true for the pods, StatefulSets and Deployments of a network. */
export const isOfNetwork = ({
  metadata,
}: {
  readonly metadata?: { readonly labels?: Record<string, string> };
}): boolean =>
  metadata?.labels?.["app.kubernetes.io/component"] === networkComponent ||
  releaseNetworkLabel in Object(metadata?.labels);

/** Returns the name of the StatefulSet that has a pod with this name. */
export const statefulSetOf = (pod: string): string => pod.replace(/-\d+$/, "");
/** Returns the ordinal of a pod within its StatefulSet, or NaN if its name has none. */
export const ordinalInSet = (pod: string): number => Number(/-(\d+)$/.exec(pod)?.[1]);

/** The largest number of members of a custom, dht or mesh network. */
export const maxMemberPods = 1_000;

/**
 * The labels of a StatefulSet that a run has upgraded to a version other than the stack's. They remain until the next
 * deployment.
 */
export const upgradedLabels = { "app.kubernetes.io/managed-by": "conductor" };

/** An event that Kubernetes has reported about a pod. Repetitions of a warning share one entry. */
const podEventSchema = z.strictObject({
  atMs: z.number(),
  /** The time of the latest repetition. */
  lastAtMs: z.number(),
  /** The reason from Kubernetes, such as `Unhealthy` or `Killing`. */
  reason: z.string(),
  container: z.string().optional(),
  message: z.string(),
});
export type PodEvent = z.output<typeof podEventSchema>;

/**
 * A network pod as the conductor observed it, from when the last worker joined until all workers finished. A
 * replacement pod has a separate record. Times are Unix milliseconds on the conductor's clock.
 */
export const podRecordSchema = z.strictObject({
  pod: z.string(),
  uid: z.string(),
  node: z.string().nullable(),
  /** The pod's controller revision, which changes with its image, CPU settings or environment. */
  revision: z.string().nullable(),
  /** True if Kubernetes creates the later pods of its StatefulSet only while this one is ready. */
  isOrdered: z.literal(true).optional(),
  containers: z.array(
    z.strictObject({
      name: z.string(),
      image: z.string(),
      /** Null until the image has been pulled. */
      digest: z.string().nullable(),
      /** The number of times that the container had terminated before the conductor first observed it. */
      endedBefore: z.int().min(0),
      /** The time since which the container has not been ready. Absent if it is ready. */
      unreadySinceMs: z.number().optional(),
      /** What the probes that can restart the container do, such as `GET /health`. Absent if it has none. */
      probes: z.strictObject({ liveness: z.string().optional(), startup: z.string().optional() }).optional(),
    }),
  ),
  /** The latest periods in which a container of a pod that had been ready was not. Absent if there was none. */
  unreadyPeriods: z.array(z.strictObject({ fromMs: z.number(), toMs: z.number() })).optional(),
  seenAtMs: z.number(),
  /** The time when the pod was first observed to be ready, or null if it never was. */
  readyAtMs: z.number().nullable(),
  /**
   * The time when the pod was terminating or deleted, and the reason if Kubernetes reports one. Null while the pod
   * exists.
   */
  goneAtMs: z.number().nullable(),
  goneBecause: z.string().nullable(),
  /**
   * The termination of a deleted pod, which starts at `goneAtMs`. `endedAtMs` is the time when the kubelet reported that
   * all its containers had exited, or null if it did not.
   */
  shutdown: z
    .strictObject({
      graceMs: z.number(),
      /** True if a container has a `preStop` hook. */
      hasHook: z.literal(true).optional(),
      endedAtMs: z.number().nullable(),
      exits: z.array(z.strictObject({ container: z.string(), exitCode: z.int(), reason: z.string() })),
    })
    .optional(),
  /** The warnings of Kubernetes about the pod, and its restarts of containers. Absent if there were none. */
  events: z.array(podEventSchema).optional(),
  /**
   * The scheduler's reason for finding no node, and the time when the pod was finally scheduled. Absent if the pod
   * never had to wait.
   */
  unschedulable: z.strictObject({ reason: z.string(), untilMs: z.number().nullable() }).optional(),
  /** The container terminations within this pod. Kubernetes restarts such containers. */
  ends: z.array(
    z.strictObject({
      container: z.string(),
      atMs: z.number(),
      exitCode: z.int(),
      /** The termination reason from Kubernetes, such as `Error`, `OOMKilled` or `Completed`. */
      reason: z.string(),
    }),
  ),
});
export type PodRecord = z.output<typeof podRecordSchema>;

/** Returns true if all containers of a pod were ready when it was last observed. */
export const isReadyPod = ({ readyAtMs, containers }: PodRecord): boolean =>
  readyAtMs !== null && containers.every(({ unreadySinceMs }) => unreadySinceMs === undefined);

/** Returns true if a pod is not ready or has had an exit. Such pods are examined first if there are too many. */
export const isDamagedPod = (record: PodRecord): boolean => !isReadyPod(record) || record.ends.length > 0;

export const watchedPodsSchema = z.strictObject({
  pods: z.array(podRecordSchema),
  /** The reason why the conductor may have missed pod events. Absent if it observed all of them. */
  problem: z.string().optional(),
});
export type WatchedPods = z.output<typeof watchedPodsSchema>;
