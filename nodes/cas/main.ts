/**
 * A stub of ceramic-anchor-service for local chains. It accepts requests, anchors them in batches with real
 * transactions, and returns witnesses. It is configured with `CAS_PORT`, `CAS_DATA_DIR`, `CAS_BATCH_LINGER_MS` and
 * `ETH_RPC_URL`.
 */
import { once } from "node:events";
import { serve } from "@hono/node-server";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import { anchorAll } from "./anchoring.ts";
import { AnchorChainClient } from "./chain.ts";
import { AnchorQueue } from "./queue.ts";
import { createAnchorApp } from "./server.ts";

const settingsSchema = z.object({
  CAS_PORT: z.coerce.number().int().min(1).max(65_535).default(8081),
  CAS_DATA_DIR: z.string().min(1),
  CAS_BATCH_LINGER_MS: z.coerce.number().min(0).default(1_000),
  ETH_RPC_URL: z.url(),
});

async function main(): Promise<void> {
  const settings = settingsSchema.parse(process.env);
  const queue = await AnchorQueue.open(settings.CAS_DATA_DIR);
  const chain = new AnchorChainClient(settings.ETH_RPC_URL);
  const { fetch } = createAnchorApp(queue, chain);
  const server = serve({ fetch, port: settings.CAS_PORT, hostname: "0.0.0.0" });
  await once(server, "listening");
  log("info", "the anchor service serves: a stand-in for ceramic-anchor-service", {
    port: settings.CAS_PORT,
    pending: queue.pending().length,
  });
  const stop = new AbortController();
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.once(signal, () => stop.abort());
  await anchorAll(queue, chain, settings.CAS_BATCH_LINGER_MS, stop.signal);
  server.close();
  await queue.close();
  log("info", "the anchor service has stopped");
  process.exit(0); // Keep-alive connections from Ceramic nodes would delay the exit.
}

try {
  await main();
} catch (error) {
  const problem = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
  log("error", "the anchor service cannot go on", { problem });
  process.exit(3);
}
