import { z } from "zod";
import { endpointSchema } from "../run/spec.ts";

/**
 * The part of the conductor's HTTP interface that changes who the members of a network are while it serves. It is there for
 * systems that can do so (`resizable` in their definition), and needs no run:
 *
 * - `GET  /members`: {@link membersSchema}.
 * - `POST /members` {@link membersRequestSchema}: 202 with {@link membersSchema} once it will be done, whatever happens
 *   to the conductor. 400 for a number that cannot be; 409 while another change is under way, and for the number that
 *   there is; 503 while no majority of the members could agree to it. These have `{"error": "…"}`.
 */
export const membersRequestSchema = z.strictObject({ replicas: z.int() });

export const membersSchema = z.strictObject({
  /** Ordinals of the members now; empty while none of them has answered yet. */
  members: z.array(z.int()),
  /** Number of members that there are to be. */
  wished: z.int(),
  /** The change that is under way. */
  change: z
    .strictObject({
      /** Ordinals of the members after it. */
      members: z.array(z.int()),
      /** Whom or what it waits for; null when that is not known. */
      waitsFor: z.string().nullable(),
    })
    .nullable(),
  /** Why the desired number is not reached, where somebody has to act; null without a reason. */
  problem: z.string().nullable(),
});
export type MembersState = z.output<typeof membersSchema>;

/** A network whose members can change, as its conductor is told of it when it starts. */
export const resizableSchema = z.strictObject({
  system: z.string(),
  /** StatefulSet of the members; its scale is the number of their pods. */
  set: z.string(),
  /** ConfigMap that says who the members are, for people and programs in the cluster. */
  record: z.string(),
  /** Fewest and most members. */
  least: z.int().min(1),
  most: z.int(),
  /** All that may ever be members, by ordinal. */
  endpoints: z.array(endpointSchema).min(1),
});
export type Resizable = z.output<typeof resizableSchema>;
