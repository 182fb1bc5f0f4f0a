import { z } from "zod";
import { durationSchema, rateSchema } from "../units.ts";
import { highestLevel, type Peaks, type Segment } from "./rate-over-time.ts";

const rate = rateSchema({ min: "0.1/s", max: "200000/s" });
const users = z.int().min(1).max(10_000);
const process = z
  .enum(["uniform", "poisson"])
  .default("uniform")
  .meta({ description: "Spacing of operations: even, or exponential intervals drawn from the seed." });
const thinkTime = durationSchema({ max: "1h" })
  .prefault("0ms")
  .meta({ description: "Time that a user waits between two operations." });

/** Names that objectives already use for other time windows. */
const reservedStageNames = ["measure", "run"];

const stageName = z
  .string()
  .regex(/^[a-z][a-z0-9-]{0,39}$/, {
    error: "a name is 1 to 40 lower-case letters, digits and dashes, starting with a letter",
  })
  .refine((name) => !reservedStageNames.includes(name), {
    error: `${reservedStageNames.join(" and ")} are reserved for other time windows`,
  })
  .meta({
    description: "Name by which objectives refer to this stage; several stages can share a name.",
    examples: ["rush"],
  });

/** A stage as written. TypeScript cannot infer this type, because one field name is computed. */
interface WrittenStage {
  readonly name?: string;
  readonly rate?: number;
  readonly users?: number;
  readonly to?: number;
  readonly for: number;
}

/**
 * Returns the schema of consecutive load stages, starting with the measure phase. Each stage holds a constant level or
 * ramps linearly from the previous level.
 *
 * @param name The name of the field that sets a constant level
 */
const stagesSchema = (name: "rate" | "users", level: z.ZodType<number>, example: unknown) =>
  z
    .array(
      z.strictObject({
        name: stageName.optional(),
        [name]: level.optional().meta({ description: "Constant load level for this stage.", examples: [example] }),
        to: level.optional().meta({
          description: "Alternatively, the level to ramp to linearly during this stage.",
          examples: [example],
        }),
        for: durationSchema({ min: "1s", max: "24h" }).meta({ description: "Length.", examples: ["30s"] }),
      }),
    )
    .min(1)
    .max(1_000)
    .transform((stages, context): Segment[] => {
      let last: number | undefined;
      return (stages as unknown as WrittenStage[]).map((stage, index) => {
        const held = stage[name];
        const reached = stage.to;
        const from = held ?? last;
        const to = held ?? reached;
        if (from === undefined || to === undefined || (held !== undefined && reached !== undefined)) {
          const which = index === 0 ? name : `one of ${name} and to`;
          context.addIssue({
            code: "custom",
            path: [index],
            message: `this stage needs ${which}`,
            params: { value: { [name]: example, for: "30s" } },
          });
          return z.NEVER;
        }
        last = to;
        return { from, to, ms: stage.for, ...(stage.name && { name: stage.name }) };
      });
    })
    .meta({
      description:
        "Load stages, from the start of the measure phase. The warm-up uses the first level, and the last level continues to the end.",
      examples: [
        [
          { [name]: example, for: "30s" },
          { to: example, for: "60s" },
        ],
      ],
    });

const averageLevel = (stages: readonly Segment[]): number =>
  stages.reduce((sum, { from, to, ms }) => sum + ((from + to) / 2) * ms, 0) /
  stages.reduce((sum, { ms }) => sum + ms, 0);

const peaks = z
  .strictObject({
    every: durationSchema({ min: "2s", max: "24h" }).meta({
      description: "Interval between peaks; the first peak starts this long after the start of the measure phase.",
      examples: ["20s"],
    }),
    rate: rate.meta({ description: "Rate offered during a peak.", examples: ["2000/s"] }),
    for: durationSchema({ min: "100ms", max: "1h" }).meta({ description: "Length of a peak.", examples: ["2s"] }),
  })
  .refine((written: Peaks) => written.for < written.every, { error: "a peak must end before the next one starts" })
  .meta({ description: "Short, periodic bursts at a different rate." });

/** The `arrival` section: a rate or a number of users, either constant or changing in stages. */
export const arrivalSchema = z
  .union(
    [
      z
        .strictObject({
          rate: rate.meta({
            description: "Total rate offered by all workers, regardless of how the network responds.",
            examples: ["500/s"],
          }),
          process,
          peaks: peaks.optional(),
        })
        .meta({
          description:
            "Open arrival: the schedule is fixed in advance, and latency is measured from the intended send time.",
        }),
      z
        .strictObject({
          users: users.meta({ description: "Number of concurrent operations across all workers.", unit: "users" }),
          thinkTime,
        })
        .meta({ description: "Closed arrival: each user waits for a response before sending the next operation." }),
      z
        .strictObject({ stages: stagesSchema("rate", rate, "500/s"), process })
        .transform((written) => ({ rate: averageLevel(written.stages), ...written }))
        .meta({ description: "Open arrival with a rate that changes over time." }),
      z
        .strictObject({ stages: stagesSchema("users", users, 16), thinkTime })
        .transform((written) => ({ users: highestLevel(written.stages), ...written }))
        .meta({ description: "Closed arrival with a number of users that changes over time." }),
    ],
    { error: 'arrival is open, {rate: "500/s"}, or closed, {users: 16}' },
  )
  .meta({ description: "How load arrives." });
