import { z } from "zod";
import { type PodObject, podSchema } from "./pod.ts";

/** A pod that is scheduled on a node and has an IP address. */
export interface PlacedPod {
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly address: string;
  /** The address of a Service through which the other pods reach this pod. Replies come from this address. */
  readonly stableAddress?: string | undefined;
  /** The time at which a pod that was created during the run first became ready, or null until then. */
  readonly startedAtMs?: number | null;
  /** Whether the pod is being deleted. */
  readonly isLeaving: boolean;
}

/** A pod that was changed or deleted. For a deleted pod, `pod` is its last state. */
export interface PodChange {
  readonly pod: PodObject;
  readonly isDeleted: boolean;
}

/** A label selector. An undefined value matches any value of that label. */
export type LabelSelector = Readonly<Record<string, string | undefined>>;

/** The parts of a Chaos Mesh NetworkChaos status that the conductor reads. */
export interface NetworkChaosState {
  /** Whether the fault is active on all selected pods. */
  readonly isInjected: boolean;
  /** The last failure message, if any. */
  readonly failure: string | undefined;
}

/** The desired replica count of a StatefulSet, and the resource version that it was read from. */
export interface Scale {
  readonly replicas: number;
  readonly version: string;
}

/** The address of a node's kubelet. */
export interface Kubelet {
  readonly node: string;
  /** `host:port`. */
  readonly address: string;
}

export const podListSchema = z.object({ items: z.array(podSchema) });
export const versionedSchema = z.object({ metadata: z.object({ resourceVersion: z.string() }) });
export const watchEventSchema = z.object({ type: z.string(), object: z.unknown() });
export type WatchEvent = z.output<typeof watchEventSchema>;
export const eventSchema = z.object({
  type: z.string().optional(),
  reason: z.string().default(""),
  message: z.string().default(""),
  /** The time of the latest occurrence, rounded down to a second. */
  lastTimestamp: z.string().nullish(),
  eventTime: z.string().nullish(),
  involvedObject: z.object({ uid: z.string().optional(), fieldPath: z.string().optional() }),
});
export type KubernetesEvent = z.output<typeof eventSchema>;
/** The body of a refused request. */
export const statusSchema = z.object({
  message: z.string(),
  details: z.object({ causes: z.array(z.object({ message: z.string() })).optional() }).optional(),
});
export const nodeListSchema = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()).optional() }),
      status: z.object({
        addresses: z.array(z.object({ type: z.string(), address: z.string() })).optional(),
        daemonEndpoints: z.object({ kubeletEndpoint: z.object({ Port: z.int() }).optional() }).optional(),
      }),
    }),
  ),
});
const networkChaosSchema = z.object({
  status: z
    .object({
      conditions: z.array(z.object({ type: z.string(), status: z.string() })).optional(),
      experiment: z
        .object({
          containerRecords: z
            .array(z.object({ events: z.array(z.object({ message: z.string().optional() })).optional() }))
            .optional(),
        })
        .optional(),
    })
    .optional(),
});
export const networkChaosListSchema = z.object({ items: z.array(networkChaosSchema) });
export const scaleSchema = z.object({
  metadata: z.object({ resourceVersion: z.string() }),
  spec: z.object({ replicas: z.int().default(0) }), // The API server omits the field if it is 0.
});
const templateContainer = z.looseObject({
  name: z.string(),
  image: z.string(),
  volumeMounts: z.array(z.looseObject({ name: z.string() })).optional(),
});
/** The parts of a StatefulSet that upgrades and rolling restarts read. The pod spec keeps all its fields, because it is written back. */
export const statefulSetSchema = z.object({
  metadata: z.object({ generation: z.int() }),
  spec: z.object({
    updateStrategy: z
      .object({ type: z.string().optional(), rollingUpdate: z.object({ partition: z.int().optional() }).optional() })
      .optional(),
    template: z.object({
      metadata: z.object({ labels: z.record(z.string(), z.string()) }),
      spec: z.looseObject({
        containers: z.array(templateContainer).min(1),
        initContainers: z.array(templateContainer).optional(),
        volumes: z.array(z.looseObject({ name: z.string() })).optional(),
      }),
    }),
    volumeClaimTemplates: z
      .array(z.object({ metadata: z.object({ name: z.string() }), spec: z.looseObject({}) }))
      .default([]),
  }),
  status: z.object({ observedGeneration: z.int().default(0), updateRevision: z.string().optional() }),
});
export type StatefulSet = z.output<typeof statefulSetSchema>;
export const configMapSchema = z.object({ data: z.record(z.string(), z.string()).optional() });

/** A request for a container's log. */
export interface LogRequest {
  readonly pod: string;
  readonly container: string;
  /** The start time, in ms since the Unix epoch. The API server rounds it down to a second. */
  readonly fromMs: number;
  /**
   * Which log to read: the log before the last restart, a snapshot of the current log, or a stream of the current log.
   */
  readonly part: "previous" | "current" | "follow";
  /** Limits the response to the last lines of the log. */
  readonly tailLines?: number;
}

/** A line of a container log. `at` is the kubelet's timestamp, a string that sorts chronologically. */
export interface LoggedLine {
  readonly at: string;
  readonly text: string;
  /** True if the response ended before the line's newline. */
  readonly isUnterminated?: boolean;
}

/** A PersistentVolumeClaim. */
export const claimSchema = z.object({ metadata: z.object({ name: z.string(), uid: z.string() }) });
