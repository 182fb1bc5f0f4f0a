import { z } from "zod";
import { networkEvidenceSchema } from "../links/links.ts";
import { watchedPodsSchema } from "../network/member-pods.ts";
import { faultEvidenceSchema, phaseNames } from "../run/spec.ts";
import { failureGroupSchema } from "./failures.ts";
import { nodeIncidentSchema } from "./node-incidents.ts";

/**
 * The files of one run, `results/<experiment>/<run-id>/`:
 *
 * - `spec.json`: the run spec. `experiment.yaml`: the experiment as written.
 * - `workers/<i>/worker.json` ({@link workerResultSchema}) and `workers/<i>/events.parquet` (one row an operation).
 * - `workers/<i>/replication.parquet` (one row for each acknowledged write and member), where replication was observed.
 * - `tables.sha256`: checksums of the parquet files; absent in older results.
 * - `conductor.json` ({@link conductorResultSchema}): start instant, workers, fault evidence, pods of the network.
 * - `environment.json` ({@link environmentSchema}).
 * - `traces.json` and `metrics.json` (see observed.ts), where the experiment asked for traces and for Prometheus.
 * - `logs.jsonl` (see log-lines.ts), where it asked for what members write.
 * - `summary.json` (see summary.ts) and `report.html`, made from the above by analysis/.
 */
export const workerResultVersion = "orrery/worker/v1";
export const conductorResultVersion = "orrery/conductor/v1";

/**
 * Columns of `events.parquet`; times are microseconds since 1970 on the conductor's clock. The last three are there where
 * the connector tells them: absent in older results, and null for all operations of a system that has no keys. A new column has to
 * be named in `readEvents` of analysis/results/events.ts as one that older results lack.
 */
export const eventColumns = [
  { name: "worker", type: "INT32", nullable: false, description: "index of the worker" },
  { name: "operation", type: "STRING", nullable: false, description: "operation name" },
  { name: "phase", type: "STRING", nullable: false, description: "phase of the intended time: warmup or measure" },
  { name: "endpoint", type: "INT32", nullable: false, description: "ordinal of the member that answered last" },
  { name: "intended_us", type: "INT64", nullable: false, description: "when it should have been sent" },
  { name: "sent_us", type: "INT64", nullable: false, description: "when it was sent" },
  { name: "completed_us", type: "INT64", nullable: false, description: "when it was answered or given up" },
  { name: "outcome", type: "STRING", nullable: false, description: "ok, or the error code" },
  { name: "attempts", type: "INT32", nullable: false, description: "members tried" },
  {
    name: "key",
    type: "STRING",
    nullable: true,
    description: "key it read or wrote; null if the connector does not report it",
  },
  {
    name: "value",
    type: "INT64",
    nullable: true,
    description:
      "number that identifies the value read or written, negative for a value left by an earlier run; null for none, as after a delete",
  },
  {
    name: "effect",
    type: "STRING",
    nullable: true,
    description:
      "of a write: `once`; `repeated`: at least once, an earlier attempt may still take effect; `unknown`: perhaps, now or later; `none`: never. Null for reads",
  },
] as const;

/** An HDR histogram, V2 compressed and base64 (hdr-histogram-js `encodeIntoCompressedBase64`), values in µs. */
const histogram = z.base64();

const intervalSchema = z.strictObject({
  /** Start of the interval, ms after the shared start instant. */
  atMs: z.number(),
  /** Operations whose intended time lies in the interval. */
  offered: z.int().min(0),
  /** Operations answered, well or badly, in the interval. */
  completed: z.int().min(0),
  failed: z.int().min(0),
  /** Latency of what completed in the interval, from the intended time. */
  latency: histogram,
});

const operationResultSchema = z.strictObject({
  /** In the measure phase: planned, sent, answered well, failed by error code, never sent (too many in flight). */
  offered: z.int().min(0),
  sent: z.int().min(0),
  succeeded: z.int().min(0),
  errors: z.record(z.string(), z.int().min(0)),
  /** The same failures by message; absent if there were none, and in older results. */
  failures: z.array(failureGroupSchema).optional(),
  dropped: z.int().min(0),
  /** From the intended time to the answer, all requests; failed and timed-out ones count with their duration. */
  latency: histogram,
  /** The same, successes only. */
  successLatency: histogram,
  /** From the actual sending to the answer, all requests. */
  serviceTime: histogram,
  /** From the intended time until it had reached a state that only this system has, by its name; successes only. */
  times: z.record(z.string(), histogram).optional(),
  /** One per second of the whole run, warm-up included. */
  intervals: z.array(intervalSchema),
});

/** Observation of this worker's acknowledged writes at every member, with its accuracy. */
const replicationResultSchema = z.strictObject({
  deadlineMs: z.number().positive(),
  /** Acknowledged writes of the whole run. */
  events: z.int().min(0),
  /** Sightings told again, and events told that no write of this worker claimed. */
  duplicates: z.int().min(0),
  unclaimed: z.int().min(0),
  /** Time the worker spent on taking what the feeds told. */
  busySeconds: z.number().min(0),
  members: z.array(
    z.strictObject({
      ordinal: z.int().min(0),
      /** Events told. */
      reports: z.int().min(0),
      /** Times the feed was opened. */
      streams: z.int().min(0),
      /** Shortest from asking for the feed to its first line; null when it was never opened. */
      roundTripMs: z.number().min(0).nullable(),
      /** Delay of reports beyond the shortest way; null where the member does not tell its own time. */
      lagMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }).nullable(),
      /** Stretches in which events may have been missed; ms since 1970, without an end when it lasted to the end. */
      gaps: z.array(z.strictObject({ fromMs: z.number(), toMs: z.number().nullable(), why: z.string() })),
    }),
  ),
});
export type ReplicationResult = z.output<typeof replicationResultSchema>;

const senderSchema = z.strictObject({ rate: z.number(), cpu_ms: z.number() });
/** A connector beside a sender that only sends, before the load; medians of the windows. */
export const referenceSchema = z.strictObject({
  /** Windows of each of the two, and transfers of each window. */
  windows: z.int(),
  transfers: z.int(),
  /** Transfers per second, and CPU of the driver for each, in ms. */
  raw: senderSchema,
  connector: senderSchema,
  /** Rate of the connector divided by that of the raw sender. */
  ratio: z.number(),
});

/** A connector's measurement for a metric that only its system has. */
export const measurementSchema = z.union([
  /** The figures behind the value: `note` for people, `reference` for the summary. */
  z.strictObject({ value: z.number(), note: z.string().optional(), reference: referenceSchema.optional() }),
  z.strictObject({ part: z.number().min(0), of: z.number().min(0), note: z.string().optional() }),
  /** By ordinal. */
  z.strictObject({ members: z.record(z.string(), z.number()) }),
  /** The reason why there is no value. */
  z.strictObject({ problem: z.string() }),
]);
export type Measurement = z.output<typeof measurementSchema>;
/** By the names of the system's metrics. */
export type Measurements = Readonly<Record<string, Measurement>>;

/** A key that lacked its last acknowledged write when it was read back. */
export const lostWriteSchema = z.strictObject({
  key: z.string(),
  /** The values that it may have. */
  expected: z.array(z.string()),
  /** Null where it was absent. */
  found: z.string().nullable(),
  /** An earlier run had written what was found. */
  earlierRun: z.literal(true).optional(),
  /** Ordinals of the members that lacked the write; none where they cannot be asked one by one. */
  members: z.array(z.int()).optional(),
  /** No member that answered had it. Absent in older results, where that was always so. */
  lost: z.boolean().optional(),
});
export type LostWrite = z.output<typeof lostWriteSchema>;

export const workerResultSchema = z.strictObject({
  schema: z.literal(workerResultVersion),
  run: z.string(),
  worker: z.int().min(0),
  pod: z.string(),
  node: z.string(),
  startAtMs: z.number(),
  phases: z.array(z.strictObject({ name: z.enum(phaseNames), startMs: z.number(), endMs: z.number() })),
  /** This worker's clock minus the conductor's, from the exchange with the smallest round trip. */
  clock: z.strictObject({
    offsetMs: z.number(),
    roundTripMs: z.number(),
    /** The same after the measure phase; null where the conductor did not answer, absent in older results. */
    end: z.strictObject({ offsetMs: z.number(), roundTripMs: z.number() }).nullable().optional(),
    /** Adjustment of the node's wall clock against its monotonic one between the two; absent in older results. */
    wallStepMs: z.number().optional(),
  }),
  operations: z.record(z.string(), operationResultSchema),
  /** The driver's own condition during the measure phase. */
  health: z.strictObject({
    eventLoopDelayMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
    /** Actual minus intended send time. */
    latenessMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
    /** From the container's cgroup; null where it cannot be read. */
    cpu: z
      .strictObject({ usedSeconds: z.number(), throttledSeconds: z.number(), limitCores: z.number().nullable() })
      .nullable(),
    maxInFlight: z.int(),
    /** Most operations it would have let be in flight; absent in older results. */
    inFlightLimit: z.int().optional(),
    /**
     * CPU that driver and node wanted and got, second by second; shares from 0 to 1, null where the kernel does not tell.
     * Absent in older results.
     */
    supply: z
      .array(
        z.strictObject({
          /** After the shared start. */
          fromMs: z.number(),
          toMs: z.number(),
          /** The driver's event loop had something to do. */
          loopBusy: z.number(),
          /** The driver could have run and got no CPU, because of others or of a limit. */
          waited: z.number().nullable(),
          /** The driver's own CPU limit held it up. */
          throttled: z.number().nullable(),
          /** CPU time of the node in use or kept by its hypervisor, and the latter's share of that. */
          nodeBusy: z.number().nullable(),
          nodeStolen: z.number().nullable(),
        }),
      )
      .optional(),
    /** Before the load: the machine with nothing to do. Absent in older results and where there was no time for it. */
    idle: z
      .strictObject({
        windowMs: z.number(),
        eventLoopDelayMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
        /** Asking the conductor for the time; null where it did not answer. */
        roundTripMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }).nullable(),
      })
      .optional(),
  }),
  /** The connector can read writes back, so a `durability` of null means that the read-back failed. Absent in older results. */
  readsBack: z.literal(true).optional(),
  /** Acknowledged writes read back after the load stopped. */
  durability: z
    .strictObject({
      /** Deletes included. */
      acknowledged: z.int().min(0),
      /** Absent in older results, as are `sample`, and all that names members. */
      acknowledgedDeletes: z.int().min(0).optional(),
      /** Keys whose final value was read and compared. */
      keysChecked: z.int().min(0),
      /** Keys that could not be read back, with reasons; they prove nothing. */
      keysUnread: z.int().min(0),
      /** Keys whose last write no member that answered had. */
      lost: z.int().min(0),
      /** Keys whose last write some members had and others lacked to the end; absent where members cannot be asked one by one. */
      missing: z.int().min(0).optional(),
      /** Acknowledged writes and deletes whose loss would have shown, each with the same chance to be among them. */
      sample: z.strictObject({ writes: z.int().min(0), deletes: z.int().min(0) }).optional(),
      /** Members that were asked: keys they told of, and keys whose last write they lacked. */
      members: z
        .array(z.strictObject({ ordinal: z.int().min(0), keys: z.int().min(0), lacks: z.int().min(0) }))
        .optional(),
      /** The number of members that each key was read from; absent if it was read from all. */
      membersPerKey: z.int().min(1).optional(),
      /** Keys whose last acknowledged write the system set aside by its own rules for conflicts; absent for none. */
      overruled: z.int().min(0).optional(),
      examples: z.array(lostWriteSchema),
    })
    .nullable()
    .default(null),
  /** The observations of checkers, by checker name. */
  observations: z.record(z.string(), z.json()).optional(),
  /** Absent where replication was not observed. */
  replication: replicationResultSchema.optional(),
  /** Metrics that only this system has; absent where it has none. */
  own: z.record(z.string(), measurementSchema).optional(),
  /** Fate of the OpenTelemetry data; absent when none was asked for. It is no part of the measurement. */
  telemetry: z
    .strictObject({
      /** Spans of sampled operations: made, taken by the collector, and lost for want of it or of room. */
      spans: z.strictObject({ made: z.int().min(0), exported: z.int().min(0), lost: z.int().min(0) }),
      /** Metrics are sent every few seconds; sums are cumulative, so a later export makes up for a failed one. */
      metricExports: z.strictObject({ succeeded: z.int().min(0), failed: z.int().min(0) }),
      /** The reason why the last failed export failed. */
      lastError: z.string().nullable(),
    })
    .optional(),
});
export type WorkerResult = z.output<typeof workerResultSchema>;
export type OperationResult = z.output<typeof operationResultSchema>;

export const conductorResultSchema = z.strictObject({
  schema: z.literal(conductorResultVersion),
  run: z.string(),
  startAtMs: z.number().min(0).max(8.64e15).nullable(), // up to the last date there is
  workers: z.array(
    z.strictObject({
      index: z.int(),
      pod: z.string().nullable(),
      node: z.string().nullable(),
      joinedAtMs: z.number().nullable(),
      doneAtMs: z.number().nullable(),
    }),
  ),
  faults: z.array(faultEvidenceSchema),
  /** There where agents could change the links between members. */
  network: networkEvidenceSchema.optional(),
  /** Absent in older results, and for runs that never began. */
  members: watchedPodsSchema.optional(),
  /** There where lines of members were kept, with the reason why some may be missing, if any. */
  logs: z.strictObject({ problem: z.string().optional() }).optional(),
  /** The reason why the load was ended during the warm-up; absent for a run that went on. */
  endedInWarmUp: z.string().optional(),
});
export type ConductorResult = z.output<typeof conductorResultSchema>;

/** Place of the run: cluster, nodes, images; kept whole in the summary. */
export const environmentSchema = z.strictObject({
  target: z.string(),
  context: z.string(),
  kubernetes: z.string(),
  nodes: z.array(
    z.strictObject({
      name: z.string(),
      cpu: z.string(),
      memory: z.string(),
      kernel: z.string(),
      os: z.string(),
      runtime: z.string(),
      /** The node's zone label, if it has one. */
      zone: z.string().optional(),
    }),
  ),
  /** Failures of nodes that had pods of the experiment during the run; absent if there were none. */
  nodeIncidents: z.array(nodeIncidentSchema).optional(),
  /** The first error that interrupted the watch of the nodes during the load; absent if there was none. */
  nodeWatchProblem: z.string().optional(),
  images: z.array(z.strictObject({ name: z.string(), image: z.string(), digest: z.string().nullable() })),
  versions: z.record(z.string(), z.string()),
  /** Runs of earlier versions may say "orrery", for a plugin that stood in for Pulumi's own. */
  kubernetesPlugin: z.enum(["official", "orrery"]),
  networkPolicyEnforced: z.boolean(),
});
export type Environment = z.output<typeof environmentSchema>;
