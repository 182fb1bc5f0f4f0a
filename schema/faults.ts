import { z } from "zod";
import { timing, withTime } from "./fault-times.ts";
import { type LinkFaultKind, linkFaultSchemas } from "./link-faults.ts";
import { cpuSchema, durationSchema, shareSchema, signedDurationSchema } from "./units.ts";

const count = z
  .int()
  .min(1)
  .max(64)
  .default(1)
  .meta({ description: "How many members of the role are hit, chosen by the experiment's seed.", unit: "members" });

/** Members that a fault hits: those of a role as it stands at that moment, or fixed ones. */
const targetSchema = (roles: readonly [string, ...string[]]) =>
  z.union(
    [
      z.strictObject({
        role: z.enum(roles).meta({ description: "Role held at the moment the fault starts.", examples: [roles[0]] }),
        count,
      }),
      z.strictObject({
        ordinals: z
          .array(z.int().min(0).max(9_999))
          .min(1)
          .max(64)
          .meta({ description: "Members by the ordinals of their pods.", examples: [[0]] }),
      }),
      z.strictObject({
        share: z
          .number()
          .min(0.001)
          .max(1)
          .meta({
            description: "Share of all members, chosen by the experiment's seed; 1 is all of them.",
            examples: [1],
          }),
      }),
      z
        .strictObject({ ordinal: z.int().min(0).max(9_999) })
        .meta({ description: "The same for one member, as older files have it.", deprecated: true })
        .transform(({ ordinal }) => ({ ordinals: [ordinal] })),
    ],
    { error: `a target is {role: ${roles.join(" | ")}, count: 1}, {ordinals: [0]} or {share: 1}` },
  );

/** Members that a fault is to hit, as the plan of a run has them. */
export type PlannedTarget =
  | { readonly ordinals: readonly number[] }
  | { readonly role: string; readonly count: number };
/** The same as written. */
export type WrittenTarget = PlannedTarget | { readonly share: number };

/** Number of members that a fault is to hit. */
export const countOfTarget = (target: PlannedTarget): number =>
  "ordinals" in target ? new Set(target.ordinals).size : target.count;

/** Number of members in a share; at least one. */
export const countOfShare = (share: number, members: number): number => Math.max(1, Math.round(share * members));

const lasting = (description: string) =>
  durationSchema({ min: "1s", max: "24h" }).meta({ description, examples: ["20s"] });

/** The fields that each kind of member fault has of its own. */
const ownFields = {
  kill: {},
  pause: {
    for: durationSchema({ min: "100ms", statedMin: "2s", max: "20s" }).meta({
      description:
        "How long, from 2s to 20s. A shorter pause could not be told from a slow answer, and after a longer one Kubernetes may start the member again.",
      examples: ["10s"],
    }),
  },
  slow: {
    for: durationSchema({ min: "1s", max: "24h" }).meta({
      description: "How long; a kubelet takes a second or more of it to change a container.",
      examples: ["20s"],
    }),
    cpu: cpuSchema({ min: "10m", max: "64" }).meta({
      description: "What each container of the pod may use meanwhile, where its own limit is higher; not sidecars.",
      examples: ["50m"],
    }),
  },
  rewire: {},
  wipe: {},
  power: {},
  clock: {
    for: lasting("How long; afterwards the clock is right again."),
    offset: signedDurationSchema({ min: "-24h", max: "24h" })
      .optional()
      .meta({ description: "How far the members' clocks are ahead, or behind with a minus.", examples: ["-5m"] }),
    drift: shareSchema({ min: "-50%", max: "50%" })
      .optional()
      .meta({ description: "How much faster they go, or slower with a minus.", examples: ["1%"] }),
  },
  disk: {
    for: lasting("How long; afterwards the disk works again."),
    sync: z
      .union([z.literal("fails"), durationSchema({ min: "1ms", max: "1h" })])
      .optional()
      .meta({ description: "Syncs fail with an input/output error, or take so much longer.", examples: ["fails"] }),
    writes: z
      .union([z.enum(["fails", "full"]), durationSchema({ min: "1ms", max: "1h" })])
      .optional()
      .meta({
        description: "Writes fail with an input/output error, find no space left, or take so much longer.",
        examples: ["full"],
      }),
    hangs: z.literal(true).optional().meta({ description: "Neither syncs nor writes come back meanwhile." }),
  },
  memory: {},
} as const;

/** Faults that hit members; which of them a system's members can take, its definition says. */
export type MemberFaultKind = keyof typeof ownFields;
export const memberFaultKinds = Object.keys(ownFields) as [MemberFaultKind, ...MemberFaultKind[]];
/** Kinds that the members of every system can take. */
export const usualFaults = ["kill", "pause", "slow", "clock", "memory"] as const satisfies MemberFaultKind[];
/** Those that members with volumes can take, too. */
export const volumeFaults = ["wipe", "power", "disk"] as const satisfies MemberFaultKind[];
/** Those that are the work of the agents on the nodes. */
export const agentFaultKinds = ["power", "clock", "disk", "memory"] as const satisfies MemberFaultKind[];
/** Of these, those for which agents change something of the node itself: where volumes are mounted, limits of memory. */
export const nodeFaultKinds = ["power", "memory"] as const satisfies MemberFaultKind[];
/** Actions of an experiment are carried out and told like faults, and are none that a user could write as such. */
export type FaultKind = MemberFaultKind | LinkFaultKind | "reconfigure" | "upgrade";

const descriptions: Readonly<Record<MemberFaultKind, string>> = {
  kill: "Kill pods: their processes end at once, by SIGKILL. Kubernetes starts new ones on the same volumes. The machines go on, and with them what was written but not yet synced to disk: no kill finds a missing fsync.",
  pause: "Pause pods: their processes stop, and later go on where they were.",
  slow: "Slow pods down: little CPU, as on a crowded machine. Needs Kubernetes 1.33.",
  wipe: "Wipe members: their volumes are deleted and their pods killed, so that they come back with empty disks.",
  rewire: "Give members other neighbours, as moving peers have.",
  power:
    "Cut members off from power: what they had written but not yet synced to disk is gone. Needs volumes with a file system of their own.",
  clock: "Give members another time, as machines have whose clocks are wrong.",
  disk: "Have members' disks fail, fill up or hang.",
  memory: "Have members killed for the memory they use. Kubernetes starts their containers again.",
};

function memberFault<const Kind extends MemberFaultKind>(kind: Kind, target: ReturnType<typeof targetSchema>) {
  const own: (typeof ownFields)[Kind] = ownFields[kind];
  return z.strictObject({ ...timing, ...own, kind: z.literal(kind), target }).meta({ description: descriptions[kind] });
}

/** The words that a kind of fault is told in, and what it means for the members it hits. */
interface FaultTraits {
  /** The act as a participle. */
  readonly done: string;
  /** State of the member from then on, and the words for its end. */
  readonly state: string;
  readonly back: string;
  /** The member does not answer meanwhile. */
  readonly isAway: boolean;
  /** Another pod takes its place. */
  readonly isReplaced: boolean;
}

function onLinks(done: string): FaultTraits {
  return { done, state: done, back: "as before", isAway: false, isReplaced: false };
}

/** A new kind has entries here and above, and what carries it out in workloads/conductor/faults/. */
export const faultTraits: Readonly<Record<FaultKind, FaultTraits>> = {
  kill: { done: "killed", state: "gone", back: "ready again", isAway: true, isReplaced: true },
  pause: { done: "paused", state: "silent", back: "answers again", isAway: true, isReplaced: false },
  slow: { done: "slowed down", state: "slow", back: "has its CPU back", isAway: false, isReplaced: false },
  rewire: {
    done: "moved",
    state: "without its neighbours",
    back: "has other neighbours",
    isAway: false,
    isReplaced: false,
  },
  wipe: { done: "wiped", state: "gone", back: "ready again", isAway: true, isReplaced: true },
  power: { done: "cut off from power", state: "gone", back: "ready again", isAway: true, isReplaced: true },
  clock: {
    done: "given another time",
    state: "at another time",
    back: "right again",
    isAway: false,
    isReplaced: false,
  },
  disk: {
    done: "given a bad disk",
    state: "with a bad disk",
    back: "has its disk back",
    isAway: false,
    isReplaced: false,
  },
  memory: { done: "killed for memory", state: "gone", back: "ready again", isAway: true, isReplaced: false },
  reconfigure: {
    done: "asked to join or to leave",
    state: "is to join or to leave",
    back: "has joined or left",
    isAway: false,
    isReplaced: false,
  },
  upgrade: {
    done: "given another version",
    state: "being replaced",
    back: "serves with the other version",
    isAway: true,
    isReplaced: true,
  },
  delay: onLinks("delayed"),
  loss: onLinks("made to lose packets"),
  duplicate: onLinks("made to deliver packets twice"),
  reorder: onLinks("made to reorder packets"),
  bandwidth: onLinks("narrowed"),
  partition: onLinks("cut"),
};

/** Faults of an experiment whose members have these roles and can take these kinds; any link can take all others. */
export const faultSchema = (roles: readonly [string, ...string[]], kinds: readonly MemberFaultKind[]) => {
  type Fault<Kind extends MemberFaultKind> = ReturnType<typeof memberFault<Kind>>;
  const target = targetSchema(roles);
  const schemas = kinds.map((kind) => memberFault(kind, target)) as unknown as [
    ...[Fault<"kill">, Fault<"pause">, Fault<"slow">, Fault<"rewire">, Fault<"wipe">],
    ...[Fault<"power">, Fault<"clock">, Fault<"disk">, Fault<"memory">],
  ];
  return z
    .discriminatedUnion("kind", [...schemas, ...linkFaultSchemas(roles, timing)], {
      error: ({ input }) => {
        if (typeof input !== "object" || input === null) return undefined;
        const { kind } = input as { readonly kind?: unknown };
        return kind === undefined
          ? "no kind is named"
          : `${JSON.stringify(kind)} is no fault that members of this system can take`;
      },
    })
    .transform(withTime);
};
