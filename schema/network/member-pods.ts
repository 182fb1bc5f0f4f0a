import { z } from "zod";

/** Values of the label `app.kubernetes.io/component` of all pods of a network, those that answer no operations included. */
export const networkComponent = "network";
/** Selects these pods and their volume claims. */
export const networkSelector = `app.kubernetes.io/component=${networkComponent}`;

/** The largest number of members of a custom, dht or mesh network. */
export const mostPods = 1_000;

/** Labels of StatefulSets whose members a run has given another version than the stack's, until the next deployment. */
export const upgradedLabels = { "app.kubernetes.io/managed-by": "conductor" };

/**
 * A pod of the network as the conductor saw it, from the arrival of the last driver until all were done. Where another pod
 * took its place, each has a record. Times are ms since 1970 on the conductor's clock.
 */
export const podRecordSchema = z.strictObject({
  pod: z.string(),
  uid: z.string(),
  node: z.string().nullable(),
  /** Name of the settings that Kubernetes made it from: another image, CPU or variable gives another. */
  revision: z.string().nullable(),
  containers: z.array(
    z.strictObject({
      name: z.string(),
      image: z.string(),
      /** Null until it was pulled. */
      digest: z.string().nullable(),
      /** Number of times it had ended before the conductor first saw it. */
      endedBefore: z.int().min(0),
    }),
  ),
  seenAtMs: z.number(),
  /** When it was first seen ready; null for never. */
  readyAtMs: z.number().nullable(),
  /** When it was to end or was gone, and why if Kubernetes says so; null while it was there. */
  goneAtMs: z.number().nullable(),
  goneBecause: z.string().nullable(),
  /** The scheduler's reason for finding no node, and when it found one after all. Absent if the pod never had to wait. */
  unschedulable: z.strictObject({ reason: z.string(), untilMs: z.number().nullable() }).optional(),
  /** Ends of its containers while the pod stayed; Kubernetes starts them again. */
  ends: z.array(
    z.strictObject({
      container: z.string(),
      atMs: z.number(),
      exitCode: z.int(),
      /** In one word of Kubernetes: `Error`, `OOMKilled`, `Completed`. */
      reason: z.string(),
    }),
  ),
});
export type PodRecord = z.output<typeof podRecordSchema>;

export const watchedPodsSchema = z.strictObject({
  pods: z.array(podRecordSchema),
  /** The reason why the conductor may have missed something; absent when it saw all. */
  problem: z.string().optional(),
});
export type WatchedPods = z.output<typeof watchedPodsSchema>;
