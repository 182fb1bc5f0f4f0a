import { z } from "zod";
import { chainRequests } from "../../schema/systems/custom-chain.ts";
import { plannedOperationSchema, prepareSchema, roleSchema } from "../../schema/systems/custom-requests.ts";

/** The run parameters that describe a custom network's API. See `client` in schema/systems/custom.ts. */
export const clientSchema = z.object({
  operations: z.record(z.string(), plannedOperationSchema),
  ports: z.record(z.string(), z.int()),
  ready: z.object({ get: z.string(), port: z.string().optional() }).optional(),
  prepare: prepareSchema.optional(),
  role: roleSchema.optional(),
  chain: chainRequests.optional(),
  connector: z.string().optional(),
});
