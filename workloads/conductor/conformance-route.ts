import { Hono } from "hono";
import { conformanceTokenName } from "../../schema/run/conformance-api.ts";
import { runSpecSchema } from "../../schema/run/spec.ts";
import { requireToken } from "./token.ts";

/** Creates the route that schema/run/conformance-api.ts specifies. */
export function createConformanceRoute(runKey: string): Hono {
  return new Hono().post("/", requireToken(runKey, conformanceTokenName, "conformance"), async (context) => {
    const { checkDeployedNetwork } = await import("../custom/deployed-conformance.ts");
    return context.json(await checkDeployedNetwork(runSpecSchema.parse(await context.req.json())));
  });
}
