import type { CustomResourceOptions } from "@pulumi/pulumi";

/**
 * The annotation that stops Pulumi from waiting for an object. Waiting for a Service is redundant because Pulumi
 * already waits for its pods. It can also make Pulumi store the Service's state from before the update and later report
 * a spurious diff.
 */
export const notAwaited = { "pulumi.com/skipAwait": "true" } as const;

/**
 * The annotation that makes Pulumi wait until every pod of a StatefulSet is updated and ready. Pulumi's built-in check
 * can finish before Kubernetes has processed the update, because plugin versions before 4.26 read the status of the old
 * pods.
 */
export const awaitedRollout = {
  "pulumi.com/waitFor": "jsonpath={$[?@.readyReplicas == $.spec.replicas && @.updatedReplicas == $.spec.replicas]}",
} as const;

/** Like {@link awaitedRollout}, for a StatefulSet that may have been scaled to zero. Its status then has neither field. */
export const awaitedRolloutOrNoPods = {
  "pulumi.com/waitFor": awaitedRollout["pulumi.com/waitFor"].replace("]}", " || $.spec.replicas == 0]}"),
} as const;

/**
 * Resource options that replace a single-pod `Recreate` Deployment on every change. After an in-place update, Pulumi
 * may consider the Deployment ready while the old pod is still running.
 */
export const replacedOnChange = {
  replaceOnChanges: ["spec"],
  deleteBeforeReplace: true,
} as const satisfies CustomResourceOptions;
