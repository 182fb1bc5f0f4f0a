import { z } from "zod";
import { faultEvidenceSchema } from "../faults/evidence.ts";
import { podRecordSchema } from "../network/member-pods.ts";

/**
 * The header that carries the run token. The Kubernetes API server proxy strips `Authorization`, so a custom header is
 * needed.
 */
export const runTokenHeader = "x-orrery-run-token";

/** Phases of a run in order; offsets are milliseconds after the shared start instant. */
export const phaseNames = ["warmup", "measure", "cooldown"] as const;
export type PhaseName = (typeof phaseNames)[number];

/**
 * The conductor's HTTP API. Unless noted otherwise, paths are under `/v1/runs/<run>` and require the run token.
 *
 * - `GET  /v1/time` (no token): returns {@link timeReplySchema}, to measure the clock offset.
 * - `GET  /v1/nodes` (no token): lists every kubelet in Prometheus's HTTP service discovery format. Returns 500 if
 *   the conductor may not list nodes. It has that permission if the experiment enables Prometheus.
 * - `POST workers/<i>/join` {@link joinRequestSchema}: waits for all workers, then returns {@link joinReplySchema}.
 * - `POST workers/<i>/progress` {@link progressSchema}: sent about once per second. Returns 204, or 410 if the run is
 *   over and the worker must exit.
 * - `PUT  workers/<i>/files/<name>`: uploads a raw body with the header `x-orrery-sha256`. Returns 201 once the file
 *   is stored and its checksum matches.
 * - `POST workers/<i>/second-start`: reports that the worker is ready for its final checks. Returns 202 until all
 *   workers are and the upgraded pods have had their second start, and then 204.
 * - `POST workers/<i>/done`: reports that the worker has uploaded all its files. Returns 204.
 * - `POST stop`: ends an abandoned run and its faults. Returns 204.
 * - `POST end` {@link endRequestSchema}: ends the load of a run that is already invalid, and keeps its results.
 *   Returns 204.
 * - `POST diagnostics` {@link diagnosticsRequestSchema}: adds captures and log lines to the files of a run that did not
 *   pass. Returns 202 until they are stored, and then 204. Returns 409 once another run has used the network.
 * - `GET  status`: returns {@link runStatusSchema}. With `?brief`, faults have `linkGroups` but no `links`.
 *   With `?pods`, it also has `unreadyPods`.
 * - `GET  files`: returns {@link fileListSchema}. `GET files/<path>` returns the raw file.
 */
export const joinRequestSchema = z.strictObject({ pod: z.string(), node: z.string() });
export const joinReplySchema = z.strictObject({
  /** The shared start time of the warm-up, in Unix milliseconds on the conductor's clock. */
  startAtMs: z.number(),
});
export const endRequestSchema = z.strictObject({ reason: z.string().min(1) });
export const maxDiagnosedMoments = 100;
export const diagnosticsRequestSchema = z.strictObject({
  /** The times of the violations, in Unix milliseconds. */
  momentsMs: z.array(z.number()).max(maxDiagnosedMoments),
  /** The network will be destroyed, so a capture may end its programs. */
  isDestroyed: z.boolean(),
});
export type DiagnosticsRequest = z.output<typeof diagnosticsRequestSchema>;
export const timeReplySchema = z.strictObject({ receivedAtMs: z.number(), sentAtMs: z.number() });

const blockProgressSchema = z.strictObject({
  /** The pods that respond. `final` is absent until a pod has a final block. */
  pods: z.array(z.strictObject({ pod: z.string(), head: z.number(), final: z.number().optional() })),
  /** The transactions in the blocks of the run. Absent until a block has listed its transactions. */
  transactions: z.int().min(0).optional(),
  /** The time between the last two blocks, or since the last block if that is longer. */
  blockIntervalMs: z.number().optional(),
});
export type BlockProgress = z.output<typeof blockProgressSchema>;

export const progressSchema = z.strictObject({
  phase: z.enum(phaseNames),
  /** Operations since the shared start. */
  offered: z.int().min(0),
  completed: z.int().min(0),
  failed: z.int().min(0),
  /** Operations of the measure phase that succeeded, by name; absent in older runs. */
  succeeded: z.record(z.string(), z.int().min(0)).optional(),
  inFlight: z.int().min(0),
  /**
   * The completed operations per second and the p99 latency, over the last second. `p99Ms` is null until an operation
   * has completed.
   */
  ratePerSecond: z.number().min(0),
  p99Ms: z.number().min(0).nullable(),
  /**
   * The block height of each member, or null while it does not respond. The first worker reports this if the network
   * has blocks.
   */
  heights: z.array(z.number().nullable()).optional(),
  /** What the conductor exports to Prometheus about the chain. It is reported together with `heights`. */
  blocks: blockProgressSchema.optional(),
  /** Present once the worker's measured load has ended. `waitsFor` is the first subject that has not recovered yet. */
  recovery: z
    .strictObject({
      waitsFor: z.strictObject({ name: z.string(), untilMs: z.number(), others: z.int().min(0) }).optional(),
      /** A subject has missed its deadline. */
      isViolated: z.literal(true).optional(),
    })
    .optional(),
  /** A checker has seen a violation that no objective can allow. */
  violation: z.literal(true).optional(),
  /** The worker's connector program has failed, so the run is invalid. */
  connectorFailed: z.literal(true).optional(),
});
export type Progress = z.output<typeof progressSchema>;

export const runStatusSchema = z.strictObject({
  run: z.string(),
  state: z.enum(["waiting", "running", "collecting", "complete"]),
  startAtMs: z.number().nullable(),
  nowMs: z.number(),
  workers: z.array(
    z.strictObject({
      index: z.int(),
      joinedAtMs: z.number().nullable(),
      lastSeenAtMs: z.number().nullable(),
      doneAtMs: z.number().nullable(),
      progress: progressSchema.nullable(),
    }),
  ),
  faults: z.array(faultEvidenceSchema),
  /** The reason why the run can no longer succeed, such as a full volume. Absent otherwise. */
  problem: z.string().optional(),
  /** The conductor's work before or after the load, such as the progress of a replay. */
  activity: z.string().optional(),
  /** Evictions, pods without a node and other events that the user should see at once; absent if there are none. */
  notices: z.array(z.string()).optional(),
  /** The network's pods that exist and are or were not ready. Present only with `?pods`. */
  unreadyPods: z.array(podRecordSchema).optional(),
});
export type RunStatus = z.output<typeof runStatusSchema>;

export const fileListSchema = z.strictObject({
  files: z.array(z.strictObject({ path: z.string(), bytes: z.int(), sha256: z.string() })),
});
