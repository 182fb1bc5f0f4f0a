import { z } from "zod";
import { chainRequests } from "../../schema/systems/custom-chain.ts";
import { presetClientSchema } from "../../schema/systems/custom-preset.ts";
import { plannedOperationSchema, prepareSchema, roleSchema } from "../../schema/systems/custom-requests.ts";
import { wholeAnswersSchema } from "../../schema/systems/custom-whole-answers.ts";

/** The settings in which a group can differ from the members. See schema/systems/custom-groups.ts. */
const podClientSchema = z.object({
  ports: z.record(z.string(), z.int()),
  udpPorts: z.record(z.string(), z.int()).optional(),
  ready: z.object({ get: z.string(), port: z.string().optional() }).optional(),
  chain: chainRequests.optional(),
});

/** The source of a module, or the version of the protocol that the program in the pod speaks. */
const plannedConnectorSchema = z.union([z.string(), z.object({ protocol: z.int() })]);
export type PlannedConnector = z.output<typeof plannedConnectorSchema>;

/** The run parameters that describe a custom network's API. See `client` in schema/systems/custom.ts. */
export const clientSchema = podClientSchema.extend({
  operations: z.record(z.string(), plannedOperationSchema),
  prepare: prepareSchema.optional(),
  role: roleSchema.optional(),
  preset: presetClientSchema.optional(),
  wholeAnswers: wholeAnswersSchema.optional(),
  connector: plannedConnectorSchema.optional(),
  /** Present if the pods of groups are endpoints. */
  groups: z.record(z.string(), podClientSchema).optional(),
});

/** Returns the settings for the pods of a group, or those of the members if `group` names none. */
export const clientOf = (client: z.output<typeof clientSchema>, group: string | undefined) =>
  client.groups?.[group ?? ""] ?? client;
