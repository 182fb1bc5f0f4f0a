import { z } from "zod";
import { capturePlanSchema } from "../capture/plan.ts";
import { externalLinkShaperSchema, linkProfileSchema } from "../links/links.ts";
import { logPlanSchema } from "../logs/log-format.ts";
import { isGroupPod } from "../network/groups.ts";
import { honestMembers, isExempt, isTwin } from "../network/validators.ts";
import { savedPlanSchema } from "../saved/sample.ts";
import { exposedPortSchema } from "./exposed-port.ts";
import { type PlannedUpgrade, plannedFaultSchema, plannedUpgrade } from "./planned-faults.ts";

export { endOfFault, type FaultEvidence, faultEvidenceSchema, startOfFault } from "../faults/evidence.ts";
export type {
  PlannedLinkFault,
  PlannedMemberFault,
  PlannedRequest,
  PlannedResize,
  PlannedUpgrade,
} from "./planned-faults.ts";

/**
 * The format version of the run specification: one JSON document with the resolved experiment and the network's
 * addresses. It is generated from the plan and mounted into the workers and the conductor. It contains no secrets.
 */
export const runSpecVersion = "orrery/run/v1";

export const endpointSchema = z.strictObject({
  /** Role group the member belongs to, e.g. `replica`. */
  group: z.string(),
  ordinal: z.int().min(0),
  /** The name of the member's pod. */
  pod: z.string(),
  /** Base URL, e.g. `http://kv-0.kv.kv-local.svc.cluster.local:8080`. */
  url: z.url(),
  /** The ordinal of the other pod with the same signing key, for a twin and for the member that it duplicates. */
  twin: z.int().min(0).optional(),
  /** True for a member that an action takes out of service for good. */
  removed: z.literal(true).optional(),
  /** The voting weight in a network with twins; 0 for the additional pods. */
  weight: z.number().min(0).optional(),
  /** Present only for a pod of a group, which is not a member: the pod's ordinal within its group. */
  groupOrdinal: z.int().min(0).optional(),
  /** True for a pod of a group whose blocks are compared with those of the members. */
  followsChain: z.literal(true).optional(),
  /** The member's zone from `placement.zones`. Present only in the stack output. */
  zone: z.string().optional(),
  /**
   * Additional public attributes of the member, such as the URLs of other interfaces or its public identity. Link faults
   * also cover the IP address in `stableAddress`, through which the other pods reach the member.
   */
  attributes: z.record(z.string(), z.string()).optional(),
});

const levels = z.array(
  z.strictObject({ from: z.number(), to: z.number(), ms: z.number(), name: z.string().optional() }),
);

const arrival = z.discriminatedUnion("kind", [
  z.strictObject({
    kind: z.literal("open"),
    /** The total rate of all workers. If the rate changes over time, this is the average. */
    ratePerSecond: z.number().positive(),
    /** The rates over the entire run, if the rate changes. */
    levels: levels.optional(),
    process: z.enum(["uniform", "poisson"]),
  }),
  z.strictObject({
    kind: z.literal("closed"),
    /** Sum over all workers. */
    users: z.int().min(1),
    thinkTimeMs: z.number().min(0),
    /** The number of users over the entire run, if it changes. `users` is then the maximum. */
    levels: levels.optional(),
  }),
]);

/** The receiver of the OpenTelemetry data that the driver and the members send during a run. */
const telemetry = z.strictObject({
  /** Base URL of an OTLP/HTTP receiver, e.g. `http://otel-collector.kv-local.svc.cluster.local:4318`. */
  endpoint: z.url({ protocol: /^http$/ }),
  /** Share of operations that are traced, 0 to 1. */
  sampleRatio: z.number().min(0).max(1),
  /** If true, metrics are also exported under Keramik's names, `goose_*`. */
  gooseMetrics: z.boolean(),
});

/**
 * The name of the container in a member's pod that measures its links. It exists only if Chaos Mesh shapes the links.
 */
export const linkProbesContainer = "link-probes";

/** A command, and the container of a member's pod to run it in. */
export interface PodCommand {
  readonly container: string;
  readonly command: readonly string[];
}

/** The shell that faults use. It runs in a dedicated container in every member's pod. */
export const podShell: PodCommand = { container: "shell", command: ["/bin/busybox", "sh"] };

/** A command that prints the TCP sockets of all containers in a pod, which share one network namespace. */
export const listSockets = {
  container: podShell.container,
  command: [...podShell.command, "-c", "cat /proc/net/tcp /proc/net/tcp6"],
};

/** The name of the init container that keeps a member down, and of the ConfigMap that lists such members. */
export const holdName = "orrery-hold";

/** The name of the PersistentVolumeClaim on which a node replays the history. */
export const replayClaimName = "orrery-replay";

/** The agents that shape links between pods, one per node. Absent if the run does not change links. */
const linkAgents = z.strictObject({
  /** The external program that shapes links instead. The agents then run in the member pods and only measure. */
  changedBy: externalLinkShaperSchema.optional(),
  /** The DNS name that resolves to the addresses of all agents. */
  host: z.string(),
  port: z.int().min(1).max(65_535),
  /** The link shapes for the entire run. Absent if only faults change links. */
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
  /** The time that workers may wait after the load before they upload their results. Absent in older specs. */
  afterLoadMs: z.number().min(0).optional(),
  /** The system-specific load parameters, resolved by the system's schema. */
  parameters: z.record(z.string(), z.unknown()),
  /** The members, then their twins, then the pods of groups. schema/network/groups.ts has the filters. */
  endpoints: z.array(endpointSchema).min(1),
  /** The namespace and labels that faults use to find the network's pods. */
  pods: z.strictObject({
    namespace: z.string(),
    selector: z.record(z.string(), z.string()),
  }),
  faults: z.array(plannedFaultSchema),
  /** The upgrades that mix versions from the start. They disturb no load, so they are not among the faults. */
  upgradesBeforeLoad: z.array(plannedUpgrade).optional(),
  /** Present if a node syncs the history after the load. It may make no progress for `stallMs`. */
  replay: z
    .strictObject({ limitMs: z.number(), stallMs: z.number(), depth: z.int(), skipsOldVersions: z.boolean() })
    .optional(),
  /** The number of members at the start and the end of the run. Present if the run changes the membership. */
  members: z.int().min(1).optional(),
  /** The values of `Endpoint.group` whose pods receive reads. Absent if only the members do. */
  readBackFrom: z.array(z.string()).optional(),
  linkAgents: linkAgents.optional(),
  /** The groups whose pods may relay traffic around a partition. Absent if there are none, or if no link is cut. */
  relayGroups: z.array(z.string()).optional(),
  /**
   * The DNS name that resolves to the fault agents on all nodes, and their port. Present if member faults need them.
   */
  memberAgents: z.strictObject({ host: z.string(), port: z.int().min(1).max(65_535) }).optional(),
  /** Present if acknowledged writes are tracked to every member. */
  replication: z.strictObject({ deadlineMs: z.number().positive() }).optional(),
  /** Present if keys that earlier runs wrote are read back too. */
  earlierWrites: z.literal(true).optional(),
  /** Present if the network started from a saved one. */
  saved: savedPlanSchema.optional(),
  /** Present if the members' blocks are monitored. The transactions of `operations` are then looked up. */
  chain: z
    .strictObject({
      depth: z.int().min(0),
      settleMs: z.number().positive(),
      operations: z.array(z.string()),
      /** The experiment waives a property that conflicting final blocks violate, so they do not stop the run. */
      allowsConflicts: z.literal(true).optional(),
      /** The voting weight of each member, and whether the experiment states them. Absent in older specs. */
      weights: z.array(z.number()).optional(),
      statesWeights: z.literal(true).optional(),
      /** An objective needs to know what became of every transaction. */
      needsAllTransactions: z.literal(true).optional(),
      /** Only older specs have this. `recovery.waived` replaces it. */
      allowsSilence: z.literal(true).optional(),
      /** The blocks are the entries of a replicated log, so a hash does not cover earlier blocks. */
      isLog: z.literal(true).optional(),
      /** The members must keep every block. */
      isArchive: z.literal(true).optional(),
    })
    .optional(),
  /** Present if the state that members serve is checked. Waived properties neither stop nor prolong the run. */
  state: z.strictObject({ properties: z.array(z.string()), waived: z.array(z.string()) }).optional(),
  /**
   * The times for which operations may fail and containers may be unready at the end of a run, before that counts as permanent.
   * Waived properties do not prolong the run. Absent in older specs.
   */
  recovery: z
    .strictObject({
      outageMs: z.number().positive(),
      unreadyMs: z.number().positive(),
      /** The longest recovery phase. Absent in older specs, as are the next two fields. */
      limitMs: z.number().min(0).optional(),
      recoverMs: z.number().positive().optional(),
      /** The largest values that the objectives and `usualGap` declare to be normal, or 0. */
      normal: z
        .strictObject({
          blockGapMs: z.number(),
          operationGapMs: z.number(),
          /** True if the two gaps come from objectives. Absent in older specs. */
          boundsOneGap: z.boolean().optional(),
          catchUpMs: z.number(),
          lostTransactions: z.number(),
          stuckMembers: z.number(),
          restarts: z.number(),
        })
        .optional(),
      waived: z.array(z.string()),
      hasLeader: z.literal(true).optional(),
    })
    .optional(),
  /** The ports that Ingresses serve. Absent if there are none, and in older specs. */
  exposed: z.array(exposedPortSchema).optional(),
  /** The names of the user-defined checkers that evaluate this run. */
  checkers: z.array(z.string()).optional(),
  /** The load ends when a worker reports a violation. */
  stopOnViolation: z.literal(true).optional(),
  /** Present if member logs are stored. */
  logs: logPlanSchema.optional(),
  /** Absent in older specs. */
  capture: capturePlanSchema.optional(),
  conductorUrl: z.url(),
  /** Present if objectives or faults have PromQL expressions. */
  prometheusUrl: z.url().optional(),
  /**
   * The PromQL expressions, which the conductor validates against Prometheus before the load. Absent in older specs.
   */
  expressions: z.array(z.string()).optional(),
  /** If absent, no telemetry is sent and the telemetry code is not loaded. */
  telemetry: telemetry.optional(),
});

export type RunSpec = z.output<typeof runSpecSchema>;
export type Endpoint = RunSpec["endpoints"][number];
export type PlannedFault = RunSpec["faults"][number];

/** Returns all upgrades of a run in the order of their execution. */
export const plannedUpgrades = ({
  faults,
  upgradesBeforeLoad = [],
}: Pick<RunSpec, "faults" | "upgradesBeforeLoad">): PlannedUpgrade[] => [
  ...upgradesBeforeLoad,
  ...faults.filter((fault) => "program" in fault),
];

/** Returns the name of an upgrade's version in messages and reports. */
export const versionName = ({ label, program }: PlannedUpgrade): string => label ?? program.image;

/** Returns the pods that are not judged: both copies of each twin, and the members that an action removes. */
export const exemptPods = ({ endpoints }: Pick<RunSpec, "endpoints">): string[] =>
  endpoints.filter(isExempt).map(({ pod }) => pod);

/** Returns the pods that writes are read back from: the members, and the groups that receive reads. */
export const readBackPods = ({
  endpoints,
  readBackFrom = [],
}: Pick<RunSpec, "endpoints" | "readBackFrom">): Endpoint[] => [
  ...honestMembers(endpoints),
  ...endpoints.filter((endpoint) => isGroupPod(endpoint) && readBackFrom.includes(endpoint.group)),
];

/** Returns the ordinals of the members if only groups receive reads. Such members may not support the read. */
export const membersWithoutReads = ({
  endpoints,
  readBackFrom,
}: Pick<RunSpec, "endpoints" | "readBackFrom">): number[] =>
  honestMembers(endpoints).flatMap(({ group, ordinal }) => (readBackFrom?.includes(group) === false ? ordinal : []));

/** Returns the fraction of the total voting weight that members with twins hold. */
export function twinShare(members: readonly Endpoint[]): number {
  const weightOf = (some: readonly Endpoint[]): number => some.reduce((sum, { weight = 0 }) => sum + weight, 0);
  return weightOf(members.filter(isTwin)) / weightOf(members);
}

/**
 * The time limit for a connector's comparison with a raw sender before its worker joins. See `barrierLimitMs` in
 * time-limits.ts.
 */
export const referenceLimitMs = 140_000;

/**
 * Returns the name of the file next to spec.json that holds the code of a user-defined checker, if the checker records
 * data.
 */
export const checkerFile = (name: string): string => `checker-${name}.mjs`;
