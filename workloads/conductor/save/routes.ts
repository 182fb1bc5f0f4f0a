import { Hono } from "hono";
import { runTokenHeader } from "../../../schema/run/conductor-api.ts";
import { sampleLimitMs, sampleRequestSchema, saveTokenName } from "../../../schema/saved/api.ts";
import { loadConnector } from "../../core/connector.ts";
import { isRunToken } from "../token.ts";
import { sampleNetwork } from "./sample-network.ts";

/** Creates the routes that schema/saved/api.ts specifies. */
export function createSaveRoutes(runKey: string, renewLease: () => void): Hono {
  const routes = new Hono();
  routes.use(async (context, next) =>
    isRunToken(runKey, saveTokenName, context.req.header(runTokenHeader))
      ? await next()
      : context.json({ error: `the header ${runTokenHeader} does not contain the token for saving` }, 401),
  );
  routes.post("/lease", (context) => {
    renewLease();
    return context.json({});
  });
  routes.post("/sample", async (context) => {
    const request = sampleRequestSchema.parse(await context.req.json());
    return context.json(
      await sampleNetwork(request, await loadConnector(request.spec.system), AbortSignal.timeout(sampleLimitMs)),
    );
  });
  return routes;
}
