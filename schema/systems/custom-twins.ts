import { z } from "zod";
import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import { maxMemberPods } from "../network/member-pods.ts";
import { twinOrdinalsProblem, twinsOfSchema, type Validators, weightsSchema } from "../network/validators.ts";
import { innerPathPattern } from "./custom-pods.ts";

export const twinsSchema = z
  .strictObject({
    of: twinsOfSchema,
    share: z
      .array(z.string().regex(innerPathPattern, { error: "a shared path is relative to the member's folder" }))
      .min(1)
      .optional()
      .meta({
        description:
          "Files or folders with the signing key, which a twin gets from its member. `setup` writes the twin's other files. Default: the member's entire folder.",
        examples: [["config/priv_validator_key.json"]],
      }),
  })
  .meta({
    description:
      "Runs members twice with the same signing key, which makes them Byzantine. Only the other members are judged.",
    examples: [{ of: [0] }],
  });

/** The number of members. The `network` section uses the same schema, so the two cannot accept different values. */
export const membersSchema = z.int().min(1).max(maxMemberPods).default(3).meta({ description: "Pods.", unit: "pods" });

const validatorsSchema = z.object({
  replicas: membersSchema,
  weights: weightsSchema.optional(),
  twins: z.object({ of: twinsOfSchema }).optional(),
});

/** Returns the validators of a section that may not have been validated yet. Invalid fields yield no validators. */
export function validatorsIn(section: object): Validators {
  const { data } = validatorsSchema.safeParse(section);
  if (data === undefined) return { weights: [], twins: [] };
  const { replicas, weights, twins } = data;
  return { weights: Array.from({ length: replicas }, (_, ordinal) => weights?.[ordinal] ?? 1), twins: twins?.of ?? [] };
}

interface Section extends z.output<typeof validatorsSchema> {
  readonly setup?: unknown;
  readonly chain?: unknown;
}

/** Finds weights and twins that do not fit the members, or that could have no effect. */
export function twinProblems({ replicas, weights, twins, setup, chain }: Section): ValidationFinding[] {
  return collectFindings(
    weights !== undefined &&
      (weights.length !== replicas || weights.every((weight) => weight === 0)) && {
        path: "network.weights",
        rule: `it needs one weight for each of the ${replicas} members, and they cannot all be 0.`,
        fix: { "network.weights": Array.from({ length: replicas }, () => 1) },
      },
    twins !== undefined && twinOrdinalsProblem(twins.of, replicas, { "network.replicas": 4 }),
    twins !== undefined &&
      (setup === undefined || chain === undefined) && {
        path: "network.twins",
        rule: "twins need `setup`, which creates their keys, and `chain`, which shows that they took part.",
        fix: [{ "network.twins": null }, "add both sections"],
      },
  );
}
