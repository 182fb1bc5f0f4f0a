import { z } from "zod";
import { isOnLinks } from "../links/link-set.ts";
import { linkChoiceSchema, linkGroupsSchema, linkSchema, linkShapeSchema } from "../links/links.ts";
import { ordinalsSchema, placeSchemas } from "../placement/zones.ts";
import { faultKinds, storedParameters } from "./faults.ts";

export const faultTarget = z.union([
  z.strictObject({ role: z.string(), count: z.int().min(1) }),
  ordinalsSchema,
  ...placeSchemas,
  // Results of older runs have one.
  z.strictObject({ ordinal: z.int().min(0) }).transform(({ ordinal }) => ({ ordinals: [ordinal] })),
]);

/** Duration; absent for kinds that happen at once. */
export const faultForMs = z.number().positive().optional();

const observationSchema = z.strictObject({ atMs: z.number(), what: z.string() });

/** Proof that a fault happened: what was asked, what was done, what was seen. Times are ms since 1970, conductor clock. */
export const faultEvidenceSchema = z.strictObject({
  index: z.int().min(0),
  kind: z.enum(faultKinds),
  /** Members that were meant; there for faults that hit members. A node or zone is replaced by its members when the fault acts. */
  target: faultTarget.optional(),
  /** The choice that was asked for, and the links that it came to; there for faults on links. */
  choice: linkChoiceSchema.optional(),
  shape: linkShapeSchema.optional(),
  /** Absent for more than 40,000 links. */
  links: z.array(linkSchema).optional(),
  /** The same links in a compact form; absent in older results. */
  linkGroups: linkGroupsSchema.optional(),
  /** When the links were as before again; null while they are not. */
  healedAtMs: z.number().nullable().optional(),
  forMs: faultForMs,
  ...storedParameters,
  /** Number of members that was asked for; there where members were changed. */
  replicas: z.int().optional(),
  /** Image that was asked for; there where members were upgraded. */
  image: z.string().optional(),
  /** The result of a request action at each member, shortened and without secrets. `members` is empty, since none is disturbed. */
  answers: z.array(z.strictObject({ pod: z.string(), atMs: z.number(), ok: z.boolean(), text: z.string() })).optional(),
  /** For a start at a block: its absolute height, and the highest head of any member at `actedAtMs`. */
  height: z.strictObject({ wanted: z.int(), seen: z.int().nullable() }).optional(),
  plannedAtMs: z.number(),
  actedAtMs: z.number().nullable(),
  /** True only when what was asked for was seen to have happened. */
  applied: z.boolean(),
  /** The reason, when `applied` is false. */
  reason: z.string().optional(),
  members: z.array(
    z.strictObject({
      pod: z.string(),
      ordinal: z.int(),
      role: z.string(),
      /** Empty where members were changed: they may have no pod before or afterwards. */
      uid: z.string(),
      /** Its processes were ended by SIGKILL inside the pod; absent where the pod was only deleted. */
      crashed: z.boolean().optional(),
      /** The claims on its volumes before and after it was wiped; null for one that was not seen again. */
      claims: z.array(z.strictObject({ name: z.string(), uid: z.string(), newUid: z.string().nullable() })).optional(),
      /** From when it was stopped until it was allowed to start; null where not proved. Present if it was to be kept down. */
      down: z.strictObject({ fromMs: z.number().nullable(), untilMs: z.number().nullable() }).optional(),
      /** Another fault crashed it, which ended this fault at `readyAtMs`. */
      endedByCrash: z.boolean().optional(),
      /** Its processes were stopped and resumed in the container they had; there for pauses only. */
      paused: z.boolean().optional(),
      /** CPU limits of its slowed containers before the fault, in cores; null for no limit. */
      cpu: z
        .array(z.strictObject({ container: z.string(), request: z.number().nullable(), limit: z.number().nullable() }))
        .optional(),
      /** Differences of its processes' clocks from the true time, as these processes read them. */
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
      /** Number of its calls that a disk fault hit. */
      calls: z.int().optional(),
      /** Its volumes, and whether each was shut down and mounted anew. */
      volumes: z.array(z.strictObject({ name: z.string(), isCut: z.boolean() })).optional(),
      /** Its damaged file. `before` and `after` are the file's sizes, or the values of the byte at `offset`, as read from the file. */
      damaged: z.strictObject({ path: z.string(), offset: z.int(), before: z.int(), after: z.int() }).optional(),
      /** The reason that the kubelet gives for the end of its container; there where it was killed for memory. */
      ended: z.string().optional(),
      /** The exit code of that container, and the OOM kills that the kernel counted for the pod; only cgroup v2 counts them. */
      exitCode: z.int().optional(),
      oomKills: z.int().optional(),
      /** Restarts of its containers before the fault; there where it was slowed or killed for memory. */
      restarts: z.int().optional(),
      /**
       * Killed: its processes were gone (the pod object was). Paused: it no longer answered. Slowed: its pod's status had
       * the limit. Joining or leaving: it was asked to. Upgraded: it served no more.
       */
      goneAtMs: z.number().nullable(),
      /** There after a kill and an upgrade only. */
      replacementUid: z.string().nullable(),
      /** The replacement passed its readiness check; after a pause: it answered again; slowed: it had its CPU back; it had joined or left. */
      readyAtMs: z.number().nullable(),
    }),
  ),
  /** The leader at the act, and the first other one after it; null where none was seen. */
  leaderBefore: z.string().nullable(),
  leaderAfter: z.string().nullable(),
  leaderAfterAtMs: z.number().nullable(),
  observations: z.array(observationSchema),
});
export type FaultEvidence = z.output<typeof faultEvidenceSchema>;

/** When a fault first affected a member: at the act, or before the load for members that start late. Null if it never did. */
export function startOfFault({ actedAtMs, members }: Pick<FaultEvidence, "actedAtMs" | "members">): number | null {
  const times = [actedAtMs, ...members.map(({ down }) => down?.fromMs)].flatMap((atMs) => atMs ?? []);
  return times.length === 0 ? null : Math.min(...times);
}

/** When all that a fault did was undone: links as before, members back. Null when that was not seen. */
export function endOfFault(fault: FaultEvidence): number | null {
  const { healedAtMs, members, answers } = fault;
  const ends =
    answers?.map(({ atMs }) => atMs) ??
    (isOnLinks(fault) ? [healedAtMs ?? null] : members.map(({ readyAtMs }) => readyAtMs));
  const seen = ends.flatMap((atMs) => atMs ?? []);
  return seen.length === 0 || seen.length < ends.length ? null : Math.max(...seen);
}
