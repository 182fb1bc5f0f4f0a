import { z } from "zod";
import { endpointSchema } from "../run/spec.ts";

/**
 * The conductor's HTTP API for changing the membership of a network while it is serving. The API is available for
 * systems with `resizable` in their definition, and works without an active run.
 *
 * - `GET /members` returns {@link membersSchema}.
 * - `POST /members` accepts {@link membersRequestSchema}. It returns 202 with {@link membersSchema} once the change is
 *   certain to complete, even if the conductor restarts. It returns 400 for an invalid count, 409 if another change is
 *   in progress or the count is unchanged, and 503 if no majority of the members is available to agree. Error
 *   responses have the body `{"error": "…"}`.
 */
export const membersRequestSchema = z.strictObject({ replicas: z.int() });

export const membersSchema = z.strictObject({
  /** The ordinals of the current members. Empty until the first member responds. */
  members: z.array(z.int()),
  /** The desired number of members. */
  wished: z.int(),
  /** The membership change in progress, if any. */
  change: z
    .strictObject({
      /** The ordinals of the members after the change. */
      members: z.array(z.int()),
      /** The member or condition that the change is waiting for, or null if unknown. */
      waitsFor: z.string().nullable(),
    })
    .nullable(),
  /** The reason why the desired number cannot be reached without user intervention, or null. */
  problem: z.string().nullable(),
});
export type MembersState = z.output<typeof membersSchema>;

/** The description of a resizable network that the conductor receives at startup. */
export const resizableSchema = z.strictObject({
  system: z.string(),
  /** The name of the members' StatefulSet. Its replica count is the number of member pods. */
  set: z.string(),
  /** The name of the ConfigMap that lists the current members, for users and for programs in the cluster. */
  record: z.string(),
  /** The minimum and maximum number of members. */
  least: z.int().min(1),
  most: z.int(),
  /** The endpoints of all potential members, indexed by ordinal. */
  endpoints: z.array(endpointSchema).min(1),
});
export type Resizable = z.output<typeof resizableSchema>;
