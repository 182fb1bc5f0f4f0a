import { Hono } from "hono";
import { registeredBuiltInCheckers } from "../../../schema/checkers/registry.ts";
import { checkRequestSchema, sampleLimitMs, sampleRequestSchema, saveTokenName } from "../../../schema/saved/api.ts";
import { systemClock } from "../../core/clock.ts";
import { loadConnector } from "../../core/connector.ts";
import type { RecordingChecker } from "../../core/recorder.ts";
import { requireToken } from "../token.ts";
import { sampleNetwork } from "./sample-network.ts";

/** Creates the routes that schema/saved/api.ts specifies. */
export function createSaveRoutes(runKey: string, renewLease: () => void): Hono {
  const routes = new Hono();
  routes.use(requireToken(runKey, saveTokenName, "saving"));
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
  routes.post("/check", async (context) => {
    const {
      spec: { earlierWrites: _, ...spec },
      waive,
    } = checkRequestSchema.parse(await context.req.json());
    (await import("../../../checkers/index.ts")).registerBuiltInCheckers();
    const checkers: readonly RecordingChecker[] = registeredBuiltInCheckers();
    const checker = checkers.find((one) => one.afterSave && !waive.includes(one.name));
    const system = await loadConnector(spec.system);
    const connector = await system.connect({ ...spec, operations: {} }, { worker: 0 });
    try {
      const stop = AbortSignal.timeout(sampleLimitMs);
      return context.json((await checker?.afterSave?.({ spec, system, connector, clock: systemClock, stop })) ?? {});
    } finally {
      await connector.close();
    }
  });
  return routes;
}
