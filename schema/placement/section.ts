import { z } from "zod";
import { groupSelectorSchema } from "../network/groups.ts";

const zoneName = z
  .string()
  .min(1)
  .max(63)
  .meta({ examples: ["a"] });

const toleration = z.strictObject({
  key: z
    .string()
    .regex(/^[\w./-]+$/, {
      error:
        "a key is only the part of a taint before = and :, with letters, digits, dots, underscores, dashes and a slash",
    })
    .optional()
    .meta({ description: "Key of the taint. Default: every key.", examples: ["dedicated"] }),
  operator: z
    .enum(["Equal", "Exists"])
    .optional()
    .meta({ description: "Default: Equal if there is a value, otherwise Exists." }),
  value: z
    .string()
    .optional()
    .meta({ description: "Value of the taint.", examples: ["testnet"] }),
  effect: z
    .enum(["NoSchedule", "PreferNoSchedule", "NoExecute"])
    .optional()
    .meta({ description: "Effect of the taint. Default: every effect." }),
});
export type Toleration = z.output<typeof toleration>;

/** The `placement` section of an experiment. */
export const placementSchema = z
  .strictObject({
    zones: z
      .union(
        [
          z.array(zoneName).min(1).max(100),
          z.record(
            zoneName,
            z
              .array(z.union([z.int().min(0).max(9_999), groupSelectorSchema.omit({ count: true })]))
              .min(1)
              .meta({ examples: [[0]] }),
          ),
        ],
        { error: "zones are a list of names, [a, b], or the ordinals of each zone's members, {a: [0, 1], b: [2]}" },
      )
      .optional()
      .meta({
        description:
          "Zones that faults can target on any cluster: names that members are assigned to in turn, or the ordinals and groups in each zone. They do not affect scheduling. Default: the zone labels of the nodes.",
        examples: [["a", "b"], { a: [0], b: [1] }],
      }),
    tolerations: z
      .array(toleration)
      .max(16)
      .optional()
      .meta({
        description: "Node taints that all pods of the experiment tolerate, without a time limit.",
        examples: [[{ key: "dedicated", value: "testnet", effect: "NoSchedule" }]],
      }),
  })
  .meta({ description: "The zones of the members, and the tainted nodes that pods may run on." });
