import { z } from "zod";
import { hasAffectedLinks } from "../links/link-set.ts";
import { linkChoiceSchema, linkGroupsSchema, linkSchema, linkShapeSchema } from "../links/links.ts";
import { ordinalsSchema, topologySelectorSchemas } from "../placement/zones.ts";
import { diskActivitySchema } from "./crash-points.ts";
import { faultKinds, faultTraits, storedParameters } from "./faults.ts";
import { gradualEvidence, plannedMemberEvidence } from "./planned-evidence.ts";
import { plannedFaultEventSchema } from "./sequences.ts";

export const faultTarget = z.union([
  z.strictObject({ role: z.string(), count: z.int().min(1) }),
  ordinalsSchema,
  ...topologySelectorSchemas,
  // Results of older runs store a single `ordinal`.
  z.strictObject({ ordinal: z.int().min(0) }).transform(({ ordinal }) => ({ ordinals: [ordinal] })),
]);

/** The duration of a fault, in milliseconds. Absent for instantaneous faults. */
export const faultForMs = z.number().positive().optional();

const observationSchema = z.strictObject({ atMs: z.number(), what: z.string() });

/**
 * The evidence that a fault occurred: what was requested, done and observed. Times are Unix milliseconds on the
 * conductor's clock.
 */
export const faultEvidenceSchema = z.strictObject({
  index: z.int().min(0),
  kind: z.enum(faultKinds),
  /** The targeted members, for member faults. A node or zone is replaced by its members when the fault is injected. */
  target: faultTarget.optional(),
  /** The only container that the fault targets in each pod. Absent if it targets all containers. */
  container: z.string().optional(),
  /** The requested link selection, for link faults. */
  choice: linkChoiceSchema.optional(),
  shape: linkShapeSchema.optional(),
  /** The selected links. Absent for more than 40,000 links. */
  links: z.array(linkSchema).optional(),
  /** The same links in a compact form; absent in older results. */
  linkGroups: linkGroupsSchema.optional(),
  /** The groups that had pods on neither side of a partition and may have relayed traffic. Absent if there were none. */
  relayGroups: z.array(z.string()).optional(),
  /** The time when the links were restored, or null if they have not been. */
  healedAtMs: z.number().nullable().optional(),
  forMs: faultForMs,
  /** The event that ends the fault. Once it has occurred, `endedByEvent` is set and `forMs` is the actual duration. */
  until: plannedFaultEventSchema.optional(),
  endedByEvent: z.literal(true).optional(),
  ...storedParameters,
  /** The disk operations of one member, for disk faults and crash points. */
  diskActivity: diskActivitySchema.optional(),
  /** The requested number of members, for membership changes. */
  replicas: z.int().optional(),
  /** The requested image, for upgrades. */
  image: z.string().optional(),
  /** The name of that version in reports, if it is not the image's reference. */
  versionName: z.string().optional(),
  /**
   * The response of each member to a request action, truncated and with secrets redacted. `members` is empty for such
   * an action, since no member is disrupted.
   */
  answers: z.array(z.strictObject({ pod: z.string(), atMs: z.number(), ok: z.boolean(), text: z.string() })).optional(),
  /** For a block trigger: the absolute target height, and the highest head of any member at `actedAtMs`. */
  height: z.strictObject({ wanted: z.int(), seen: z.int().nullable() }).optional(),
  /** For an upgrade with a proposal: the time at which the proposal was seen to have passed. */
  proposedAtMs: z.number().optional(),
  ...gradualEvidence,
  plannedAtMs: z.number(),
  actedAtMs: z.number().nullable(),
  /** True only if the requested effect was observed. */
  applied: z.boolean(),
  /** The reason, when `applied` is false. */
  reason: z.string().optional(),
  /** True if the fault was seen to take effect, but the run ended before the rest of it could be verified. */
  cutShort: z.literal(true).optional(),
  members: z.array(
    z.strictObject({
      pod: z.string(),
      ordinal: z.int(),
      role: z.string(),
      /** The pod's UID. Empty for membership changes, since the member may have no pod before or after the change. */
      uid: z.string(),
      /** True if the member's processes were killed with SIGKILL inside the pod. Absent if the pod was only deleted. */
      crashed: z.boolean().optional(),
      /** The path of the file, if this member reached the fault's `crashPoint`. */
      crashPath: z.string().optional(),
      /** The crash of the first replacement pod at `crashAgain`, or null if that has not happened. */
      secondCrash: z
        .strictObject({ uid: z.string(), path: z.string(), atMs: z.number(), crashed: z.boolean() })
        .nullable()
        .optional(),
      /** For an upgrade: the time at which the member was due to switch, before any delay. */
      dueAtMs: z.number().optional(),
      /** For an upgrade of a chain: the last height that the old version reported, and the first of the new version. */
      switchHeight: z.int().optional(),
      resumeHeight: z.int().optional(),
      /** The time at which the new version was first seen above the upgrade's height. */
      passedAtMs: z.number().optional(),
      /**
       * In a coordinated upgrade, the exits of this container of the old version are planned from this time on.
       * `exitCode` is present if an exit was the signal to switch.
       */
      plannedStop: z
        .strictObject({
          fromMs: z.number(),
          revision: z.string().nullable(),
          container: z.string(),
          exitCode: z.int().optional(),
        })
        .optional(),
      /**
       * The reason why the new version did not start. `hasRun` is false if its program was never executed, and
       * `startsEmpty` is the result of starting it on an empty volume after the run.
       */
      startFailure: z
        .strictObject({ text: z.string(), hasRun: z.boolean(), startsEmpty: z.boolean().optional() })
        .optional(),
      /** The result of restarting the new version on its data after the load. Only one pod of a StatefulSet has it. */
      secondStart: z
        .strictObject({
          outcome: z.enum(["ready", "exited", "unobserved"]),
          detail: z.string().optional(),
          /** The deleted pod, and the time until the outcome was known. Absent in older runs, and if no pod was deleted. */
          restart: z.strictObject({ uid: z.string(), fromMs: z.number(), toMs: z.number().nullable() }).optional(),
        })
        .optional(),
      /** The member's PersistentVolumeClaims before and after a wipe. `newUid` is null if no new claim was observed. */
      claims: z.array(z.strictObject({ name: z.string(), uid: z.string(), newUid: z.string().nullable() })).optional(),
      /**
       * The period from the member's stop until it was allowed to start, for faults with a downtime. A time is null if
       * it was not confirmed.
       */
      down: z.strictObject({ fromMs: z.number().nullable(), untilMs: z.number().nullable() }).optional(),
      /**
       * The numbers of running and stopped processes in each container of the pod while a kill or a pause of one
       * container had stopped its target.
       */
      processes: z.array(z.strictObject({ container: z.string(), running: z.int(), stopped: z.int() })).optional(),
      /**
       * The time when a container that was killed alone had started again, or null if this was not observed. It
       * includes the kubelet's restart back-off.
       */
      restartedAtMs: z.number().nullable().optional(),
      /** True if another fault crashed the member, which ended this fault at `readyAtMs`. */
      endedByCrash: z.boolean().optional(),
      /** True if the member's processes were stopped and resumed in the same container. Present only for pauses. */
      paused: z.boolean().optional(),
      /** The CPU requests and limits of the slowed containers before the fault, in cores. Null if unset. */
      cpu: z
        .array(z.strictObject({ container: z.string(), request: z.number().nullable(), limit: z.number().nullable() }))
        .optional(),
      /** The offsets of the member's clocks from the true time, as read by each process. */
      clocks: z
        .array(
          z.strictObject({
            when: z.enum(["before", "during", "after"]),
            atMs: z.number(),
            process: z.string(),
            aheadMs: z.number(),
          }),
        )
        .optional(),
      /** The number of the member's I/O calls that a disk fault affected. */
      calls: z.int().optional(),
      /** The member's volumes, and whether each was shut down and remounted. */
      volumes: z.array(z.strictObject({ name: z.string(), isCut: z.boolean() })).optional(),
      /**
       * The corrupted file. `before` and `after` are its sizes, or the values of the byte at `offset`, as read from the
       * file.
       */
      damaged: z.strictObject({ path: z.string(), offset: z.int(), before: z.int(), after: z.int() }).optional(),
      /** The container's termination reason from the kubelet, for out-of-memory faults. */
      ended: z.string().optional(),
      /** The container's exit code, and the number of OOM kills in the pod. Only cgroup v2 counts OOM kills. */
      exitCode: z.int().optional(),
      oomKills: z.int().optional(),
      ...plannedMemberEvidence,
      /** The member's container restart count before the fault, for faults that keep the pod. */
      restarts: z.int().optional(),
      /**
       * The time when the fault took effect. For a kill, the pod was gone. For a pause, the member stopped responding.
       * For a slowdown, the pod status showed the limit. For a membership change, the member was asked to join or leave.
       * For an upgrade, the member stopped serving. For a planned restart, the pod began to terminate.
       */
      goneAtMs: z.number().nullable(),
      /** The UID of the replacement pod. Set only if the fault replaces pods. */
      replacementUid: z.string().nullable(),
      /**
       * The time when the member recovered: its replacement became ready, it responded again after a pause, its CPU
       * limit was restored, or it finished joining or leaving.
       */
      readyAtMs: z.number().nullable(),
    }),
  ),
  /** The leader when the fault was injected, and the first different leader afterward. Null if none was observed. */
  leaderBefore: z.string().nullable(),
  leaderAfter: z.string().nullable(),
  leaderAfterAtMs: z.number().nullable(),
  observations: z.array(observationSchema),
});
export type FaultEvidence = z.output<typeof faultEvidenceSchema>;

/**
 * Returns when a fault first affected a member, or null if it never did. This is the injection time, or a time before
 * the load for members that start late.
 */
export function startOfFault({ actedAtMs, members }: Pick<FaultEvidence, "actedAtMs" | "members">): number | null {
  const times = [actedAtMs, ...members.map(({ down }) => down?.fromMs)].flatMap((atMs) => atMs ?? []);
  return times.length === 0 ? null : Math.min(...times);
}

/** Returns when a fault first affected one of its members, or null if it never did. */
export const startAtMember = (fault: FaultEvidence, { goneAtMs }: FaultEvidence["members"][number]): number | null =>
  faultTraits[fault.kind]?.isGradual ? goneAtMs : startOfFault(fault);

/** Returns when all links were restored or all members had recovered from a fault, or null if this was not observed. */
export function endOfFault(fault: FaultEvidence): number | null {
  const { healedAtMs, members, answers } = fault;
  const ends =
    answers?.map(({ atMs }) => atMs) ??
    (hasAffectedLinks(fault) ? [healedAtMs ?? null] : members.map(({ readyAtMs }) => readyAtMs));
  const seen = ends.flatMap((atMs) => atMs ?? []);
  return seen.length === 0 || seen.length < ends.length ? null : Math.max(...seen);
}

/** Returns how long a container that was killed alone was down, or undefined if its restart was not observed. */
export function containerDowntimeMs(
  { actedAtMs }: Pick<FaultEvidence, "actedAtMs">,
  member: FaultEvidence["members"][number],
): number | undefined {
  const fromMs = member.down?.fromMs ?? actedAtMs;
  return member.restartedAtMs == null || fromMs === null ? undefined : member.restartedAtMs - fromMs;
}
