import { Hono } from "hono";
import { bodyLimit } from "hono/body-limit";
import { CID } from "multiformats/cid";
import { z } from "zod";
import type { AnchorChainClient } from "./chain.ts";
import type { AnchorQueue, AnchorRequest } from "./queue.ts";
import { genesisCidOf } from "./stream-id.ts";

const requestSchema = z.object({ streamId: z.string(), cid: z.string(), timestamp: z.string().optional() });

/** Creates the subset of ceramic-anchor-service's HTTP API that js-ceramic 6 uses. */
export function createAnchorApp(queue: AnchorQueue, chain: AnchorChainClient): Hono {
  const app = new Hono();
  app.get("/api/v0/healthcheck", (context) => context.text("Alive!"));
  app.get("/api/v0/service-info/supported_chains", async (context) =>
    context.json({ supportedChains: [await chain.id()] }),
  );
  app.post("/api/v0/requests", bodyLimit({ maxSize: 1_000_000 }), async (context) => {
    const parsed = requestSchema.safeParse(await context.req.json().catch(() => undefined));
    if (!parsed.success) return context.json({ error: z.prettifyError(parsed.error) }, 400);
    const { streamId, cid } = parsed.data;
    const problem = validationErrorOf(streamId, cid);
    if (problem !== undefined) return context.json({ error: problem }, 400);
    return context.json(toResponseBody(await queue.add(streamId, cid)), 201);
  });
  app.get("/api/v0/requests/:cid", (context) => {
    const request = queue.get(context.req.param("cid"));
    return request === undefined
      ? context.json({ error: "there is no request for that CID" }, 404)
      : context.json(toResponseBody(request));
  });
  return app;
}

function validationErrorOf(streamId: string, cid: string): string | undefined {
  try {
    genesisCidOf(streamId);
    CID.parse(cid);
    return undefined;
  } catch (error) {
    return `streamId or cid cannot be read: ${error instanceof Error ? error.message : String(error)}`;
  }
}

/** Returns the API response body for an anchor request. */
function toResponseBody({ cid, streamId, atMs, end }: AnchorRequest): object {
  const common = { id: cid, streamId, cid, createdAt: atMs, updatedAt: end?.atMs ?? atMs };
  switch (end?.kind) {
    case undefined:
      return { ...common, status: "PENDING", message: "Request is pending." };
    case "replaced":
      return { ...common, status: "REPLACED", message: "A newer tip of the stream was anchored instead." };
    case "anchored":
      return {
        ...common,
        status: "COMPLETED",
        message: "CID successfully anchored.",
        anchorCommit: { cid: end.anchorCid },
        witnessCar: end.witness,
      };
  }
}
