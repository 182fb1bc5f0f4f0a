import { z } from "zod";
import { memberFaultKinds } from "../faults/faults.ts";
import { linkFaultKinds } from "../faults/link-faults.ts";
import { durationSchema } from "../units.ts";

const kinds = [...memberFaultKinds, ...linkFaultKinds] as const;

/** The section `break` of a study: a search for faults that the network does not survive. */
export const breakSchema = z.strictObject({
  with: z
    .union([z.literal("all"), z.array(z.enum(kinds)).min(1)])
    .optional()
    .meta({
      description:
        "Fault kinds to try. Default: the kinds that the network and the cluster support, except those that need special volumes or damage data. `all` includes these.",
      examples: [["kill", "pause", "partition"]],
    }),
  atOnce: z.int().min(1).max(4).default(2).meta({ description: "Maximum number of concurrent faults." }),
  for: durationSchema({ min: "1m", max: "168h" })
    .prefault("20m")
    .meta({ description: "Time budget for the whole search.", examples: ["20m"] }),
  recover: durationSchema({ min: "5s", max: "10m" })
    .optional()
    .meta({
      description:
        "The network must be serving again within this time after the last fault ends. Default: the experiment's `recover`; without it, 15s, or `chain.settle` for a blockchain.",
      examples: ["15s"],
    }),
});
export const defaultRecoverMs = 15_000;
export type Break = z.output<typeof breakSchema>;

/** Something that broke in a run. Times here and below are ms after the measure phase began. */
const brokenSchema = z.strictObject({
  /** `lost-writes`, or the objective that was missed: the name of the search for its cause, and of its file. */
  what: z.string(),
  /** When it broke, as far as that is known. */
  atMs: z.number().nullable(),
  text: z.string(),
});
export type Broken = z.output<typeof brokenSchema>;

/** A fault as it happened. */
const actedSchema = z.strictObject({
  kind: z.string(),
  /** Members or links that it was meant for, in words. */
  whom: z.string(),
  /** The members that it hit. */
  pods: z.array(z.string()).optional(),
  /** Null where it did not act, or was not proved. */
  atMs: z.number().nullable(),
  /** The fault acted, but a validity check doubts that it had the requested effect. */
  isUnproved: z.literal(true).optional(),
  /** When members and links were as before; null where that was not seen. */
  backMs: z.number().nullable(),
  /** How long crashed members were kept down. */
  downMs: z.number().optional(),
  /** When another leader was seen. */
  leaderMs: z.number().nullable(),
});

/** The result of one run, as a search for faults uses it. */
export const seenSchema = z.strictObject({
  /** False if the run is inconclusive, for example because a property is unknown. The findings in `broken` count in any case. */
  conclusive: z.boolean(),
  broken: z.array(brokenSchema),
  /** The properties that are waived, or that the experiment cannot show. */
  notChecked: z.array(z.string()).optional(),
  faults: z.array(actedSchema),
});
export type Seen = z.output<typeof seenSchema>;

/** Returns true if a fault of a run was proved to have taken effect. */
export const tookEffect = ({ atMs, isUnproved }: Seen["faults"][number]): boolean => atMs !== null && !isUnproved;

/** Returns true if a run is evidence for the network: it is conclusive, has no finding, and a fault took effect in it. */
export const survived = (seen: Seen | undefined): boolean =>
  seen?.conclusive === true && seen.broken.length === 0 && seen.faults.some(tookEffect);
