import { z } from "zod";
import { type PodObject, podSchema } from "./pod.ts";

/** A pod with a place in the cluster's network. */
export interface PlacedPod {
  readonly name: string;
  readonly uid: string;
  readonly node: string;
  readonly address: string;
  /** It is being deleted. */
  readonly isLeaving: boolean;
}

/** A pod that was changed or, as it last was, deleted. */
export interface PodChange {
  readonly pod: PodObject;
  readonly isDeleted: boolean;
}

/** Labels of objects that are meant; undefined for any value. */
export type Labels = Readonly<Record<string, string | undefined>>;

/** A resource by which Chaos Mesh changes links, as far as the conductor follows it. */
export interface NetworkChaosState {
  /** It is in force at all pods it names. */
  readonly isInjected: boolean;
  /** The last failure; undefined when there was none. */
  readonly failure: string | undefined;
}

/** Number of pods that a StatefulSet is to have, and the version of the object that says so. */
export interface Scale {
  readonly replicas: number;
  readonly version: string;
}

/** Address of a node's kubelet. */
export interface Kubelet {
  readonly node: string;
  /** `host:port`. */
  readonly address: string;
}

export const podListSchema = z.object({ items: z.array(podSchema) });
export const versionedSchema = z.object({ metadata: z.object({ resourceVersion: z.string() }) });
export const watchEventSchema = z.object({ type: z.string(), object: z.unknown() });
export type WatchEvent = z.output<typeof watchEventSchema>;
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
  spec: z.object({ replicas: z.int().default(0) }), // the API server leaves a 0 out
});
/** The parts of a StatefulSet that upgrades read. */
export const statefulSetSchema = z.object({
  metadata: z.object({ generation: z.int() }),
  spec: z.object({
    replicas: z.int().default(1),
    template: z.object({ spec: z.object({ containers: z.array(z.object({ name: z.string() })).min(1) }) }),
  }),
  status: z.object({ observedGeneration: z.int().default(0), updateRevision: z.string().optional() }),
});
export type StatefulSet = z.output<typeof statefulSetSchema>;
export const configMapSchema = z.object({ data: z.record(z.string(), z.string()).optional() });

/** A request for a container's log. */
export interface LogRequest {
  readonly pod: string;
  readonly container: string;
  /** ms since 1970. The API server rounds it down to a second. */
  readonly fromMs: number;
  /** The log before the last restart, the current log as it is now, or the current log until the container ends. */
  readonly part: "previous" | "current" | "follow";
}

/** A line of a container, with its time as the kubelet writes it: texts that sort by time. */
export interface LoggedLine {
  readonly at: string;
  readonly text: string;
  /** The response ended before a newline. */
  readonly isUnterminated?: boolean;
}

/** A claim on a volume. */
export const claimSchema = z.object({ metadata: z.object({ name: z.string(), uid: z.string() }) });
