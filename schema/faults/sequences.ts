/** Faults that start or end relative to other faults, and the roles that members get from the course of a run. */
import { z } from "zod";
import { durationSchema } from "../units.ts";

export const faultNameSchema = z.string().min(1).max(40);

const faultEvents = ["started", "ended", "leader-changed", "caught-up"] as const;

/** The fields that refer to an event of another fault. */
export const faultEventFields = {
  after: faultNameSchema.meta({ description: "The `name` of another fault.", examples: ["first"] }),
  event: z.enum(faultEvents).default("ended").meta({
    description:
      "Wait until that fault has taken effect, its links are restored or its members are ready, a majority follows a new leader, or its members have caught up with the chain.",
  }),
  delay: durationSchema({ max: "1h" }).prefault("0s").meta({ description: "Time to wait after the event." }),
};
export type FaultEvent = z.output<z.ZodObject<typeof faultEventFields>>;

/** The `until` field of the faults that can end early. */
export const untilSchema = z
  .strictObject(faultEventFields)
  .optional()
  .meta({
    description: "End at an event of another fault. The run is invalid if the event does not occur within `for`.",
    examples: [{ after: "second" }],
  });

/** An event in the run specification, where `after` is the index of the other fault. */
export const plannedFaultEventSchema = z.strictObject({
  after: z.int().min(0),
  event: z.enum(faultEvents),
  delayMs: z.number().min(0),
});
export type PlannedFaultEvent = z.output<typeof plannedFaultEventSchema>;

export const isFaultEvent = <When extends object>(when: When | undefined): when is Extract<When, { after: unknown }> =>
  when !== undefined && "after" in when;

/** The roles that faults can target in every system. One member holds each, in addition to its role in the system. */
export const runRoles = ["last-restarted", "furthest-behind"] as const;
export type RunRole = (typeof runRoles)[number];

/** Returns the run roles in a target or a selection of links. */
export function runRolesIn(selection: unknown): RunRole[] {
  if (typeof selection !== "object" || selection === null) return [];
  if ("role" in selection) return runRoles.filter((role) => role === selection.role);
  return Object.values(selection).flatMap(runRolesIn);
}
