import { z } from "zod";
import { networkEvidenceSchema } from "../links/links.ts";
import { watchedPodsSchema } from "../network/member-pods.ts";
import { phaseNames } from "../run/conductor-api.ts";
import { faultEvidenceSchema } from "../run/spec.ts";
import { clusterOutageSchema } from "./cluster-outages.ts";
import { connectorExceptionSchema } from "./connector-exceptions.ts";
import { connectorReportSchema } from "./connector-program.ts";
import { failureGroupSchema } from "./failures.ts";
import { memorySeriesSchema } from "./memory.ts";
import { readBackResultSchema } from "./read-back.ts";
import { replayEvidenceSchema } from "./replay.ts";

/**
 * The files of one run, in `results/<experiment>/<run-id>/`:
 *
 * - `spec.json`: the run specification. `experiment.yaml`: the experiment as written.
 * - `workers/<i>/worker.json` ({@link workerResultSchema}) and `workers/<i>/events.parquet` (one row per operation).
 * - `workers/<i>/replication.parquet` (one row per acknowledged write and member), if replication was tracked.
 * - `tables.sha256`: checksums of the Parquet files. Absent in older results.
 * - `conductor.json` ({@link conductorResultSchema}): the start time, workers, fault evidence and network pods.
 * - `environment.json` (see environment.ts).
 * - `traces.json` and `metrics.json` (see telemetry-files.ts), if the experiment enables traces or Prometheus.
 * - `logs.jsonl` (see schema/logs/log-format.ts), unless the experiment turns logs off.
 * - `diagnostics.json` (see diagnostics.ts), and the files in `captures/` that it lists.
 * - `original-summary.json`: the summary of the files before their redaction, if the redacted files lead to other results.
 * - `summary.json` (see summary.ts) and `report.html`, which analysis/ generates from the files above.
 */
export const workerResultVersion = "orrery/worker/v1";
export const conductorResultVersion = "orrery/conductor/v1";

/**
 * The columns of `events.parquet`. Times are Unix microseconds on the conductor's clock. The last three columns are set
 * only if the connector reports them: they are absent in older results, and null for systems without keys. When you add
 * a column, list it in `readEvents` (analysis/results/events.ts) as missing from older results.
 */
export const eventColumns = [
  { name: "worker", type: "INT32", nullable: false, description: "index of the worker" },
  { name: "operation", type: "STRING", nullable: false, description: "operation name" },
  {
    name: "phase",
    type: "STRING",
    nullable: false,
    description: "phase of the intended time: warmup or measure; in `recovery_events`, recovery",
  },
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
  /** The start of the interval, in milliseconds after the shared start time. */
  atMs: z.number(),
  /** Operations whose intended time lies in the interval. */
  offered: z.int().min(0),
  /** The operations that completed in the interval, including failures. */
  completed: z.int().min(0),
  failed: z.int().min(0),
  /** The latency of the operations that completed in the interval, measured from their intended send time. */
  latency: histogram,
});

const operationResultSchema = z.strictObject({
  /**
   * Counts for the measure phase: scheduled, sent, successful, failed by error code, and dropped (never sent because
   * too many were in flight).
   */
  offered: z.int().min(0),
  sent: z.int().min(0),
  succeeded: z.int().min(0),
  errors: z.record(z.string(), z.int().min(0)),
  /** The failures grouped by message. Absent if there were none, and in older results. */
  failures: z.array(failureGroupSchema).optional(),
  dropped: z.int().min(0),
  /** The time from the intended send time to the response, for all requests, including failures and timeouts. */
  latency: histogram,
  /** Like `latency`, but for successful requests only. */
  successLatency: histogram,
  /** The time from the actual send time to the response, for all requests. */
  serviceTime: histogram,
  /**
   * The time from the intended send time until a successful operation reached a system-specific state, by state name.
   */
  times: z.record(z.string(), histogram).optional(),
  /** One interval per second of the run, including the warm-up. */
  intervals: z.array(intervalSchema),
});

/** The result of tracking this worker's acknowledged writes to every member, with the accuracy of the measurement. */
const replicationResultSchema = z.strictObject({
  deadlineMs: z.number().positive(),
  /** The number of acknowledged writes in the entire run. */
  events: z.int().min(0),
  /** The number of duplicate feed reports, and the number of reported events that match no write of this worker. */
  duplicates: z.int().min(0),
  unclaimed: z.int().min(0),
  /** The time that the worker spent processing feed reports. */
  busySeconds: z.number().min(0),
  members: z.array(
    z.strictObject({
      ordinal: z.int().min(0),
      /** The number of events that the member's feed reported. */
      reports: z.int().min(0),
      /** The number of times that the feed was opened. */
      streams: z.int().min(0),
      /** The shortest time from requesting the feed to receiving its first line. Null if the feed was never opened. */
      roundTripMs: z.number().min(0).nullable(),
      /** The delay of reports in excess of the minimum transit time. Null if the member does not report timestamps. */
      lagMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }).nullable(),
      /**
       * The periods in which events may have been missed, in Unix milliseconds. `toMs` is null if the gap never closed.
       */
      gaps: z.array(z.strictObject({ fromMs: z.number(), toMs: z.number().nullable(), why: z.string() })),
    }),
  ),
});
export type ReplicationResult = z.output<typeof replicationResultSchema>;

const senderSchema = z.strictObject({ rate: z.number(), cpu_ms: z.number() });
/**
 * A comparison of a connector with a minimal raw sender, measured before the load. Values are medians over the windows.
 */
export const referenceSchema = z.strictObject({
  /** The number of measurement windows per sender, and the number of transfers per window. */
  windows: z.int(),
  transfers: z.int(),
  /** The transfers per second, and the driver's CPU time per transfer in milliseconds. */
  raw: senderSchema,
  connector: senderSchema,
  /** Rate of the connector divided by that of the raw sender. */
  ratio: z.number(),
});

/** A connector's measurement of a system-specific metric. */
export const measurementSchema = z.union([
  /** A value with supporting details: `note` for readers, and `reference` for the summary. */
  z.strictObject({ value: z.number(), note: z.string().optional(), reference: referenceSchema.optional() }),
  z.strictObject({ part: z.number().min(0), of: z.number().min(0), note: z.string().optional() }),
  /** One value per member, keyed by ordinal. */
  z.strictObject({ members: z.record(z.string(), z.number()) }),
  /** The reason why there is no value. */
  z.strictObject({ problem: z.string() }),
]);
export type Measurement = z.output<typeof measurementSchema>;
/** Measurements keyed by metric name. */
export type Measurements = Readonly<Record<string, Measurement>>;

const cpuSupplySchema = z.array(
  z.strictObject({
    /** The offset from the shared start time. */
    fromMs: z.number(),
    toMs: z.number(),
    /** The fraction of time in which the driver's event loop was busy. */
    loopBusy: z.number(),
    /** The fraction of time in which the driver was runnable but got no CPU, because of contention or a limit. */
    waited: z.number().nullable(),
    /** The fraction of time in which the driver was throttled by its CPU limit. */
    throttled: z.number().nullable(),
    /**
     * The fraction of the node's CPU time that was in use or stolen by the hypervisor, and the stolen fraction of
     * that time.
     */
    nodeBusy: z.number().nullable(),
    nodeStolen: z.number().nullable(),
  }),
);

/** The operations of a worker's recovery phase, with the columns of events.parquet. */
export const recoveryEventsFile = "recovery_events.parquet";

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
    /**
     * The same measurement after the measure phase. Null if the conductor did not respond, and absent in older results.
     */
    end: z.strictObject({ offsetMs: z.number(), roundTripMs: z.number() }).nullable().optional(),
    /**
     * How far the node's wall clock moved relative to its monotonic clock between the two measurements. Absent in older
     * results.
     */
    wallStepMs: z.number().optional(),
  }),
  operations: z.record(z.string(), operationResultSchema),
  /** The uncaught exceptions of `network.connector`. Absent if there were none. */
  connectorExceptions: z.array(connectorExceptionSchema).optional(),
  /** Present if `network.connector` is a program. */
  connector: connectorReportSchema.optional(),
  /** The health of the driver during the measure phase. */
  health: z.strictObject({
    eventLoopDelayMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
    /** Actual minus intended send time. */
    latenessMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
    /** The CPU usage from the container's cgroup, or null if it cannot be read. */
    cpu: z
      .strictObject({ usedSeconds: z.number(), throttledSeconds: z.number(), limitCores: z.number().nullable() })
      .nullable(),
    maxInFlight: z.int(),
    /** The maximum number of in-flight operations that the worker allowed. Absent in older results. */
    inFlightLimit: z.int().optional(),
    /**
     * The CPU demand and availability of the driver and its node, per second. Values are fractions from 0 to 1, or null
     * if the kernel does not report them. Absent in older results.
     */
    supply: cpuSupplySchema.optional(),
    /**
     * Baseline measurements of the idle machine before the load. Absent in older results, and if there was no time for
     * them.
     */
    idle: z
      .strictObject({
        windowMs: z.number(),
        eventLoopDelayMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }),
        /** The round-trip time of time requests to the conductor. Null if the conductor did not respond. */
        roundTripMs: z.strictObject({ p50: z.number(), p99: z.number(), max: z.number() }).nullable(),
      })
      .optional(),
  }),
  /** The recovery phase, in Unix milliseconds. Absent in older results. */
  recovery: z
    .strictObject({
      fromMs: z.number(),
      /** The time of the last check, and the time before which all operations that were due had ended by then. */
      checkedAtMs: z.number(),
      settledMs: z.number(),
      /** False if nothing was pending. The worker then has no file with the operations of the phase. */
      hasLoad: z.boolean(),
      supply: cpuSupplySchema,
    })
    .optional(),
  /** The connector can read writes back, so a `durability` of null means that the read-back failed. Absent in older results. */
  readsBack: z.literal(true).optional(),
  /** Acknowledged writes read back after the load stopped. */
  durability: readBackResultSchema.nullable().default(null),
  /** The observations of checkers, by checker name. */
  observations: z.record(z.string(), z.json()).optional(),
  /** Absent if replication was not tracked. */
  replication: replicationResultSchema.optional(),
  /** The measurements of system-specific metrics. Absent if the system has none. */
  own: z.record(z.string(), measurementSchema).optional(),
  /**
   * Export statistics for OpenTelemetry data, which is not part of the measurement. Absent if telemetry was disabled.
   */
  telemetry: z
    .strictObject({
      /**
       * The spans of sampled operations: created, accepted by the collector, and lost because the collector was
       * unavailable or the buffer was full.
       */
      spans: z.strictObject({ made: z.int().min(0), exported: z.int().min(0), lost: z.int().min(0) }),
      /**
       * Metrics are exported every few seconds. Sums are cumulative, so a later export compensates for a failed one.
       */
      metricExports: z.strictObject({ succeeded: z.int().min(0), failed: z.int().min(0) }),
      /** The error of the most recent failed export. */
      lastError: z.string().nullable(),
    })
    .optional(),
});
export type WorkerResult = z.output<typeof workerResultSchema>;
export type OperationResult = z.output<typeof operationResultSchema>;

export const conductorResultSchema = z.strictObject({
  schema: z.literal(conductorResultVersion),
  run: z.string(),
  startAtMs: z.number().min(0).max(8.64e15).nullable(), // The maximum is the latest valid Date.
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
  /** The evidence for the field of the run specification that has the same name. */
  upgradesBeforeLoad: z.array(faultEvidenceSchema).optional(),
  /** For a network that started from a file: the pods whose volumes any run has emptied since. */
  emptiedPods: z.array(z.string()).optional(),
  /** One entry for each pod that replayed the history. */
  replays: z.array(replayEvidenceSchema).optional(),
  /** Present if fault agents could shape the links between members. */
  network: networkEvidenceSchema.optional(),
  /** Absent in older results, and for runs that never started. */
  members: watchedPodsSchema.optional(),
  /** Absent in older results, and if no memory was sampled. */
  memory: z.array(memorySeriesSchema).optional(),
  /** Present if member logs were stored. */
  logs: z
    .strictObject({
      /** Earlier lines are from before the run, and are not judged. Absent in older results, which have no such lines. */
      fromMs: z.number().optional(),
      /** The reason why lines may be missing, if any. */
      problem: z.string().optional(),
    })
    .optional(),
  /** The outages of the cluster's DNS and API server. Absent in older results. */
  outages: z.array(clusterOutageSchema).optional(),
  /** The reason why the load was stopped during the warm-up. Absent if the run continued. */
  endedInWarmUp: z.string().optional(),
  /** The uncaught exceptions of `network.connector`. Absent if there were none. */
  connectorExceptions: z.array(connectorExceptionSchema).optional(),
  /** Present if `network.connector` is a program. */
  connector: connectorReportSchema.optional(),
});
export type ConductorResult = z.output<typeof conductorResultSchema>;
