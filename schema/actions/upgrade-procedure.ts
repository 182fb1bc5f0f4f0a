/** The fields of an upgrade that select its pods and decide when each of them switches. See docs/reference/upgrades.md. */

import { z } from "zod";
import { crashPointSchema } from "../faults/crash-points.ts";
import { crashKindSchema } from "../faults/member-faults.ts";
import { logPattern } from "../logs/log-format.ts";
import { maxMemberPods } from "../network/member-pods.ts";
import { selectByWeight, type Validators, weightBoundSchema } from "../network/validators.ts";
import { durationSchema } from "../units.ts";

const selectionSchema = z.union(
  [
    z.int().min(1).max(9_999).meta({ unit: "members" }),
    z.strictObject({
      ordinals: z
        .array(z.int().min(0).max(9_999))
        .min(1)
        .max(maxMemberPods)
        .meta({ description: "Members by their ordinals. A rolling upgrade keeps this order.", examples: [[0, 2]] }),
    }),
    z.strictObject({ weight: weightBoundSchema }),
  ],
  { error: "members are a number such as 2, {ordinals: [0, 2]} or {weight: under 1/3}" },
);
export type MemberSelection = z.output<typeof selectionSchema>;

const someMembers = selectionSchema.meta({ description: "Some of the upgraded members.", examples: [1] });

export const procedureSchema = z.object({
  members: selectionSchema.optional().meta({
    description:
      "Members that run the new version afterwards: a number, starting with the highest ordinals, or a selection. Default: all.",
    examples: [1],
  }),
  oneWay: z.boolean().default(false).meta({
    description:
      "Marks the data as incompatible with earlier versions, which `orrery up` then refuses. The key-value store reports this automatically.",
  }),
  interval: durationSchema({ max: "1h" })
    .optional()
    .meta({ description: "Wait between two members of a rolling upgrade. Default: none.", examples: ["5s"] }),
  activatesAt: z
    .int()
    .min(1)
    .max(1_000_000_000_000)
    .optional()
    .meta({
      description: "Height at which the new version's rules begin. Every upgraded member must pass it under load.",
      examples: [60],
    }),
  switch: z
    .union(
      [
        z.enum(["height", "exit"]),
        z.strictObject({
          log: logPattern.meta({ description: "Pattern of the line.", examples: ["UPGRADE .* NEEDED"] }),
        }),
      ],
      { error: 'a member switches at its "height", at its "exit", or at a line such as {log: "UPGRADE .* NEEDED"}' },
    )
    .optional()
    .meta({
      description:
        "Makes the upgrade coordinated: each member switches when it has reached the block in `at`, has exited there, or has logged a line. Default: a rolling upgrade.",
      examples: ["exit"],
    }),
  proposal: z
    .string()
    .regex(/^[\w.+-]{1,100}$/, { error: "the name of an upgrade has up to 100 letters, digits and . + _ -" })
    .optional()
    .meta({
      description:
        "Name of an upgrade that the validators vote on, and that halts the chain after the block in `at`. Each member switches when it logs that halt. It needs a preset with governance.",
      examples: ["v2"],
    }),
  stop: z
    .enum(["graceful", "kill"])
    .optional()
    .meta({
      description:
        "The way in which a coordinated upgrade ends the old version: with SIGTERM or with SIGKILL. Default: kill with a `proposal`, as Cosmovisor does, and otherwise graceful.",
      examples: ["kill"],
    }),
  late: z
    .array(
      z.strictObject({
        members: someMembers,
        delay: durationSchema({ min: "100ms", max: "1h" }).meta({
          description: "Time for which they keep the old version.",
          examples: ["10s"],
        }),
      }),
    )
    .max(16)
    .optional()
    .meta({ description: "Members that switch late in a coordinated upgrade." }),
  crashes: z
    .array(
      crashPointSchema.extend({
        members: someMembers,
        kind: crashKindSchema.default("kill").meta({ description: "The kind of crash." }),
      }),
    )
    .max(16)
    .optional()
    .meta({ description: "Members that crash once at a disk operation of the new version, such as in its migration." }),
});
export type UpgradeProcedure = z.output<typeof procedureSchema>;
export type WrittenProcedure = z.input<typeof procedureSchema>;

/** The pods of the members, or those of one group. */
export interface PodSet {
  readonly size: number;
  /** Absent if all pods have the same weight. */
  readonly validators?: Validators | undefined;
}

export const validatorsOf = ({ size, validators }: PodSet): Validators =>
  validators?.weights.length ? validators : { weights: Array.from({ length: size }, () => 1), twins: [] };

/** Returns the ordinals of the selected pods, in the order of a rolling upgrade. */
export function selectedOrdinals(selection: MemberSelection | undefined, pods: PodSet): number[] {
  if (typeof selection !== "object")
    return Array.from({ length: pods.size }, (_, index) => pods.size - 1 - index).slice(0, selection);
  return "ordinals" in selection
    ? [...new Set(selection.ordinals)]
    : selectByWeight(selection.weight, validatorsOf(pods)).toReversed();
}
