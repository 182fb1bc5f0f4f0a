/** The faults and actions of a run specification. */
import { z } from "zod";
import { storedCrashPoint } from "../faults/crash-points.ts";
import { faultForMs, faultTarget } from "../faults/evidence.ts";
import { memberFaultKinds, storedParameters } from "../faults/faults.ts";
import { linkFaultKinds } from "../faults/link-faults.ts";
import { crashKindSchema } from "../faults/member-faults.ts";
import { plannedFaultEventSchema } from "../faults/sequences.ts";
import { linkChoiceSchema, linkShapeSchema } from "../links/links.ts";

const plannedTimingFields = {
  index: z.int().min(0),
  /** The offset from the start of the measure phase. */
  atMs: z.number().min(0),
  /**
   * The event that triggers the fault: a matching log line, a number of successful operations, a PromQL expression
   * above a threshold, a block, or an event of another fault. `atMs` is then the deadline for the event.
   */
  when: z
    .union([
      z.strictObject({ log: z.string() }),
      z.strictObject({ operations: z.array(z.string()), succeeded: z.int() }),
      z.strictObject({ promql: z.string(), above: z.number() }),
      z.strictObject({ height: z.int(), delay: z.number().optional() }),
      z.strictObject({ blocks: z.int(), delay: z.number().optional() }),
      plannedFaultEventSchema,
    ])
    .optional(),
  forMs: faultForMs,
  /** The event that ends the fault. `forMs` is then the limit for that event. */
  until: plannedFaultEventSchema.optional(),
};

/** A fault that targets members. */
const plannedMemberFault = z.strictObject({
  ...plannedTimingFields,
  kind: z.enum(memberFaultKinds),
  ...storedParameters,
  target: faultTarget,
  /** The only container to hit in each pod. */
  container: z.string().optional(),
});

/** A fault that targets the links between members. */
const plannedLinkFault = z.strictObject({
  ...plannedTimingFields,
  kind: z.enum(linkFaultKinds),
  forMs: z.number().positive(),
  links: linkChoiceSchema,
  shape: linkShapeSchema,
});

/** A change of the number of members to `replicas`. */
const plannedResize = z.strictObject({
  ...plannedTimingFields,
  kind: z.literal("reconfigure"),
  replicas: z.int().min(1),
});

/** An upgrade of members, or of the pods of a group. */
export const plannedUpgrade = z.strictObject({
  ...plannedTimingFields,
  kind: z.literal("upgrade"),
  /**
   * The candidate pods, in replacement order. `members` limits how many of the existing pods are upgraded, and defaults
   * to all.
   */
  pods: z.array(z.string()).min(1),
  members: z.int().min(1).optional(),
  /** The new fields of one container of each pod, as a Kubernetes strategic merge patch. */
  program: z.looseObject({
    image: z.string(),
    /** The name of the container. Default: the first container. */
    name: z.string().optional(),
    /** The patches of the init containers that share fields with the container. */
    initContainers: z.array(z.looseObject({ name: z.string() })).optional(),
  }),
  /** The name of this version in the stored-data record, and the names of the earlier versions. */
  version: z.string(),
  before: z.array(z.string()),
  /** True if the earlier versions cannot use the data after this upgrade. */
  oneWay: z.boolean(),
  /** The name of the version in reports. Absent in older specs. */
  label: z.string().optional(),
  /** True if the container returns to the version that the stack deployed. */
  isOriginal: z.literal(true).optional(),
  intervalMs: z.number().optional(),
  activatesAt: z.int().optional(),
  /** The signal at which each pod of a coordinated upgrade switches. Absent for a rolling upgrade. */
  switch: z.union([z.enum(["height", "exit"]), z.strictObject({ log: z.string() })]).optional(),
  /** The name of the upgrade that the validators vote on. */
  proposal: z.string().optional(),
  /** True if the old version is ended with SIGKILL. */
  kills: z.literal(true).optional(),
  /** The delays of late pods, and the crashes of the new version, by pod. */
  delaysMs: z.record(z.string(), z.number()).optional(),
  crashes: z.record(z.string(), storedCrashPoint.extend({ kind: crashKindSchema })).optional(),
});

/** A request that is sent once to each target member. */
const plannedRequest = z.strictObject({
  ...plannedTimingFields,
  kind: z.literal("request"),
  target: faultTarget,
  /**
   * The request, as defined by `singleRequestSchema`. That schema is not used here because it loads the expression
   * library, which most readers do not need.
   */
  request: z.record(z.string(), z.unknown()),
  timeoutMs: z.number().positive(),
});

export const plannedFaultSchema = z.union([
  plannedMemberFault,
  plannedLinkFault,
  plannedResize,
  plannedUpgrade,
  plannedRequest,
]);

export type PlannedMemberFault = z.output<typeof plannedMemberFault>;
export type PlannedLinkFault = z.output<typeof plannedLinkFault>;
export type PlannedResize = z.output<typeof plannedResize>;
export type PlannedUpgrade = z.output<typeof plannedUpgrade>;
export type PlannedRequest = z.output<typeof plannedRequest>;
