import { z } from "zod";
import { faultEvidenceSchema, faultForMs, faultTarget } from "../faults/evidence.ts";
import { memberFaultKinds, storedParameters } from "../faults/faults.ts";
import { linkFaultKinds } from "../faults/link-faults.ts";
import { linkChanger, linkChoiceSchema, linkProfileSchema, linkShapeSchema } from "../links/links.ts";
import { isTwin } from "../network/validators.ts";

export { endOfFault, type FaultEvidence, faultEvidenceSchema, startOfFault } from "../faults/evidence.ts";

/**
 * Specification of one run for driver workers and conductor: the resolved experiment, and the addresses of
 * the network. One JSON document, made from the plan, mounted into both; nothing in it is secret.
 */
export const runSpecVersion = "orrery/run/v1";

export const endpointSchema = z.strictObject({
  /** Role group the member belongs to, e.g. `replica`. */
  group: z.string(),
  ordinal: z.int().min(0),
  /** Pod that serves it. */
  pod: z.string(),
  /** Base URL, e.g. `http://kv-0.kv.kv-local.svc.cluster.local:8080`. */
  url: z.url(),
  /** The ordinal of the other pod with the same signing key, for a twin and for the member that it duplicates. */
  twin: z.int().min(0).optional(),
  /** The voting weight in a network with twins; 0 for the additional pods. */
  weight: z.number().min(0).optional(),
  /** Its zone in `placement.zones`; only the stack's output has it. */
  zone: z.string().optional(),
  /** Further public facts of the member: URLs of other interfaces, its public identity. */
  attributes: z.record(z.string(), z.string()).optional(),
});

const levels = z.array(
  z.strictObject({ from: z.number(), to: z.number(), ms: z.number(), name: z.string().optional() }),
);

const arrival = z.discriminatedUnion("kind", [
  z.strictObject({
    kind: z.literal("open"),
    /** Sum over all workers; the average where it changes. */
    ratePerSecond: z.number().positive(),
    /** Rates over the whole run, where it changes. */
    levels: levels.optional(),
    process: z.enum(["uniform", "poisson"]),
  }),
  z.strictObject({
    kind: z.literal("closed"),
    /** Sum over all workers. */
    users: z.int().min(1),
    thinkTimeMs: z.number().min(0),
    /** Users over the whole run, where their number changes; `users` is the highest. */
    levels: levels.optional(),
  }),
]);

/** Receiver of the OpenTelemetry data that driver and nodes send while a run lasts. */
const telemetry = z.strictObject({
  /** Base URL of an OTLP/HTTP receiver, e.g. `http://otel-collector.kv-local.svc.cluster.local:4318`. */
  endpoint: z.url({ protocol: /^http$/ }),
  /** Share of operations that are traced, 0 to 1. */
  sampleRatio: z.number().min(0).max(1),
  /** Also metrics under Keramik's names, `goose_*`. */
  gooseMetrics: z.boolean(),
});

/** The container of a member's pod that measures its links; there only where Chaos Mesh changes them. */
export const linkProbes = "link-probes";

/** A command and the container of a member's pod it is run in. */
export interface PodCommand {
  readonly container: string;
  readonly command: readonly string[];
}

/** The shell in a container of its own that every member's pod has, for faults. */
export const podShell: PodCommand = { container: "shell", command: ["/bin/busybox", "sh"] };

/** The name of the init container that keeps a member down, and of the ConfigMap that lists such members. */
export const holdName = "orrery-hold";

const planned = {
  index: z.int().min(0),
  /** After the measure phase began. */
  atMs: z.number().min(0),
  /**
   * It starts when a member writes such a line, when so many of these operations have succeeded, or when an expression of Prometheus
   * is above a value, or at a block; `atMs` is the latest time for that.
   */
  when: z
    .union([
      z.strictObject({ log: z.string() }),
      z.strictObject({ operations: z.array(z.string()), succeeded: z.int() }),
      z.strictObject({ promql: z.string(), above: z.number() }),
      z.strictObject({ height: z.int() }),
      z.strictObject({ blocks: z.int() }),
    ])
    .optional(),
  forMs: faultForMs,
};

/** A fault of members. */
const plannedMemberFault = z.strictObject({
  ...planned,
  kind: z.enum(memberFaultKinds),
  ...storedParameters,
  target: faultTarget,
});

/** A fault of links between members. */
const plannedLinkFault = z.strictObject({
  ...planned,
  kind: z.enum(linkFaultKinds),
  forMs: z.number().positive(),
  links: linkChoiceSchema,
  shape: linkShapeSchema,
});

/** Members that there are to be from then on. */
const plannedChange = z.strictObject({ ...planned, kind: z.literal("reconfigure"), replicas: z.int().min(1) });

/** Another version of members, one after the other. */
const plannedUpgrade = z.strictObject({
  ...planned,
  kind: z.literal("upgrade"),
  /** Pods that may have it, in the order in which they are replaced; of those that are there, so many get it, or all. */
  pods: z.array(z.string()).min(1),
  members: z.int().min(1).optional(),
  /** Fields that the first container of each pod is to have, as a strategic merge patch of Kubernetes has them. */
  program: z.looseObject({ image: z.string() }),
  /** Name of the version in the record of stored data, and those of the versions that there were before. */
  version: z.string(),
  before: z.array(z.string()),
  /** These cannot use the data from then on. */
  oneWay: z.boolean(),
});

/** A request that is sent once to each target member. */
const plannedRequest = z.strictObject({
  ...planned,
  kind: z.literal("request"),
  target: faultTarget,
  /** As `singleRequestSchema` describes it. That schema loads the expression library, which most readers do not need. */
  request: z.record(z.string(), z.unknown()),
  timeoutMs: z.number().positive(),
});

export const plannedFaultSchema = z.union([
  plannedMemberFault,
  plannedLinkFault,
  plannedChange,
  plannedUpgrade,
  plannedRequest,
]);

/** Agents that change links between pods, one on each node; absent where links are left alone. */
const linkAgents = z.strictObject({
  /** The program that changes links in their place; they are in the members' pods then, and only measure. */
  changedBy: linkChanger.optional(),
  /** Name that resolves to the addresses of all of them. */
  host: z.string(),
  port: z.int().min(1).max(65_535),
  /** Shapes of the links for the whole run; absent where only faults change them. */
  profile: linkProfileSchema.optional(),
});

export const runSpecSchema = z.strictObject({
  schema: z.literal(runSpecVersion),
  run: z.string(),
  experiment: z.string(),
  system: z.string(),
  seed: z.int().min(0),
  workers: z.int().min(1).max(10_000),
  /** Weight of each operation. */
  operations: z.partialRecord(z.string(), z.number().positive()),
  arrival,
  phases: z.strictObject({
    warmupMs: z.number().min(0),
    measureMs: z.number().positive(),
    cooldownMs: z.number().min(0),
  }),
  timeoutMs: z.number().positive(),
  /** Time that workers may wait after the load before they deliver; absent in older specs. */
  afterLoadMs: z.number().min(0).optional(),
  /** The system's own load parameters, resolved by its schema. */
  parameters: z.record(z.string(), z.unknown()),
  endpoints: z.array(endpointSchema).min(1),
  /** Pods of the network, for faults. */
  pods: z.strictObject({
    namespace: z.string(),
    selector: z.record(z.string(), z.string()),
  }),
  faults: z.array(plannedFaultSchema),
  /** Number of members that the run begins with and leaves behind; there where it changes them. */
  members: z.int().min(1).optional(),
  linkAgents: linkAgents.optional(),
  /** Name that resolves to the addresses of the agents on all nodes, and their port; there where they hit members. */
  memberAgents: z.strictObject({ host: z.string(), port: z.int().min(1).max(65_535) }).optional(),
  /** Acknowledged writes are followed to every member; absent where they are not. */
  replication: z.strictObject({ deadlineMs: z.number().positive() }).optional(),
  /** The members' blocks are watched, and the transactions of `operations` are looked up; absent where they are not. */
  chain: z
    .strictObject({
      depth: z.int().min(0),
      settleMs: z.number().positive(),
      operations: z.array(z.string()),
      /** The experiment waives a property that conflicting final blocks violate, so they do not stop the run. */
      allowsConflicts: z.literal(true).optional(),
      /** The blocks are the entries of a replicated log, so a hash does not cover earlier blocks. */
      isLog: z.literal(true).optional(),
    })
    .optional(),
  /** The names of the project's own checkers that judge this run. */
  checkers: z.array(z.string()).optional(),
  /** The load ends when a worker reports a violation. */
  stopOnViolation: z.literal(true).optional(),
  /** Lines that members write are kept, up to so many bytes; absent where they are not. */
  logs: z.strictObject({ limitBytes: z.int().positive() }).optional(),
  conductorUrl: z.url(),
  /** Present if objectives or faults have PromQL expressions. */
  prometheusUrl: z.url().optional(),
  /** These expressions; the conductor checks them against Prometheus before the load. Absent in older specs. */
  expressions: z.array(z.string()).optional(),
  /** Absent: nothing is sent, and none of the code for it is loaded. */
  telemetry: telemetry.optional(),
});

export type RunSpec = z.output<typeof runSpecSchema>;
export type Endpoint = RunSpec["endpoints"][number];
export type PlannedFault = RunSpec["faults"][number];
export type PlannedMemberFault = z.output<typeof plannedMemberFault>;
export type PlannedLinkFault = z.output<typeof plannedLinkFault>;
export type PlannedChange = z.output<typeof plannedChange>;
export type PlannedUpgrade = z.output<typeof plannedUpgrade>;
export type PlannedRequest = z.output<typeof plannedRequest>;

/** Returns the pods of both copies of each twin. */
export const twinPods = ({ endpoints }: Pick<RunSpec, "endpoints">): string[] =>
  endpoints.filter(isTwin).map(({ pod }) => pod);

/** Returns the voting weight of the members with twins, divided by all weight. */
export function twinShare(members: readonly Endpoint[]): number {
  const weightOf = (some: readonly Endpoint[]): number => some.reduce((sum, { weight = 0 }) => sum + weight, 0);
  return weightOf(members.filter(isTwin)) / weightOf(members);
}

/** Longest a connector may compare itself with a raw sender before it joins, ms; see `barrierLimitMs` in time-limits.ts. */
export const referenceLimitMs = 140_000;

/** Header with the run token; the API server's proxy swallows `Authorization`, so it has a name of its own. */
export const runTokenHeader = "x-orrery-run-token";

/** Phases of a run in order; offsets are milliseconds after the shared start instant. */
export const phaseNames = ["warmup", "measure", "cooldown"] as const;
export type PhaseName = (typeof phaseNames)[number];

/**
 * The conductor's HTTP interface, all below `/v1/runs/<run>` and behind the run token:
 *
 * - `GET  /v1/time` (no token): {@link timeReplySchema}, for the clock offset.
 * - `GET  /v1/nodes` (no token): every kubelet, in the format of Prometheus's HTTP discovery; 500 where the conductor
 *   may not list nodes, which it may when the experiment has Prometheus.
 * - `POST workers/<i>/join` {@link joinRequestSchema}: waits for every worker, answers {@link joinReplySchema}.
 * - `POST workers/<i>/progress` {@link progressSchema}: about once a second, 204; 410 when the run is over and the worker is to end.
 * - `PUT  workers/<i>/files/<name>`: raw body, header `x-orrery-sha256`; 201 once it is on the volume and matches.
 * - `POST workers/<i>/done`: 204; every file of this worker is delivered.
 * - `POST stop`: 204; ends the run and its faults, for runs that nobody waits for any more.
 * - `POST end` {@link endRequestSchema}: 204; ends the load of a run that is already invalid, and keeps its results.
 * - `GET  status`: {@link runStatusSchema}. With `?brief`, faults have `linkGroups` but no `links`.
 * - `GET  files`: {@link fileListSchema}; `GET files/<path>`: raw.
 */
export const joinRequestSchema = z.strictObject({ pod: z.string(), node: z.string() });
export const joinReplySchema = z.strictObject({
  /** Shared start instant of the warm-up, ms since 1970 on the conductor's clock. */
  startAtMs: z.number(),
});
export const endRequestSchema = z.strictObject({ reason: z.string().min(1) });
export const timeReplySchema = z.strictObject({ receivedAtMs: z.number(), sentAtMs: z.number() });

export const progressSchema = z.strictObject({
  phase: z.enum(phaseNames),
  /** Operations since the shared start. */
  offered: z.int().min(0),
  completed: z.int().min(0),
  failed: z.int().min(0),
  /** Operations of the measure phase that succeeded, by name; absent in older runs. */
  succeeded: z.record(z.string(), z.int().min(0)).optional(),
  inFlight: z.int().min(0),
  /** Completed operations per second and p99 latency over the last second; null before there is one. */
  ratePerSecond: z.number().min(0),
  p99Ms: z.number().min(0).nullable(),
  /** The block height of each member, or null while it does not answer; reported by the first worker if members keep blocks. */
  heights: z.array(z.number().nullable()).optional(),
  /** A checker has seen a violation that no objective can allow. */
  violation: z.literal(true).optional(),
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
  /** The reason why the run cannot end well any more, e.g. a full volume; absent while it can. */
  problem: z.string().optional(),
  /** Evictions, pods without a node and other events that the user should see at once; absent if there are none. */
  notices: z.array(z.string()).optional(),
});
export type RunStatus = z.output<typeof runStatusSchema>;

export const fileListSchema = z.strictObject({
  files: z.array(z.strictObject({ path: z.string(), bytes: z.int(), sha256: z.string() })),
});

/** The file next to spec.json that holds the code of a project's own checker, if the checker records anything. */
export const checkerFile = (name: string): string => `checker-${name}.mjs`;
