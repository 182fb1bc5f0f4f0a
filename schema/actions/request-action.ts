import { z } from "zod";
import { targetSchema } from "../faults/faults.ts";
import { headLanguage } from "../systems/custom-chain.ts";
import { checkRequest, operationSchema, requestFields } from "../systems/custom-requests.ts";
import { durationSchema } from "../units.ts";

const fields = requestFields(headLanguage, { path: "/admin/compact", text: "now" });

/** The request that an action sends. Its templates have no variables, so its examples differ from an operation's. */
export const singleRequestSchema = z
  .strictObject({
    ...fields,
    body: fields.body.meta({ examples: ["compact"] }),
    json: fields.json.meta({ examples: [{ method: "vote" }] }),
    form: fields.form.meta({ examples: [{ vote: "yes" }] }),
    ok: operationSchema.shape.ok,
  })
  .superRefine((written, context) => checkRequest(written, context, headLanguage));

/** Returns the schema of an action's `request` field for a system with the given roles. */
export const requestActionSchema = (roles: readonly [string, ...string[]], hasGroups = false) =>
  singleRequestSchema
    .safeExtend({
      target: targetSchema(roles, undefined, hasGroups).meta({ description: "Members that receive the request." }),
      timeout: durationSchema({ min: "10ms", max: "1m" })
        .prefault("10s")
        .meta({ description: "Time to wait for each response. The request is never resent." }),
    })
    .meta({
      description: "Send one request to each target member. The run is invalid unless every response is a success.",
      examples: [{ target: { ordinals: [0] }, post: "/admin/compact" }],
    });
