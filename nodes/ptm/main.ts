import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { log } from "../shared/log.ts";
import { Admission } from "./admission.ts";
import { createClientApi, createNodeApi, createPeerApi, version } from "./api.ts";
import { type Config, readConfig } from "./config.ts";
import { toBase64 } from "./keys.ts";
import { addressOf, close, listen } from "./listen.ts";
import { Manager } from "./manager.ts";
import { Metrics } from "./metrics.ts";
import { Peers } from "./peers.ts";
import { PayloadStore } from "./store.ts";

/**
 * Serves requests until SIGTERM. Payloads are written to disk before they are acknowledged, so shutdown needs no flush.
 */
async function serve(config: Config): Promise<void> {
  const { PTM_MODE: mode, ordinal, keys, peers } = config;
  const metrics = new Metrics();
  const store = await PayloadStore.open(config.PTM_DATA_DIR);
  const others = new Peers(config.PTM_PEERS_FILE, peers, keys, config.PTM_PUSH_LIMIT_MS, metrics);
  const manager = new Manager(keys, store, others, metrics);
  const parts = { manager, metrics, mode, store };
  const admission = new Admission(others, manager.ownKey);

  // The node API starts last, so that the peer and client APIs are already reachable when the node first gets a
  // response.
  const servers = [
    await listen(createPeerApi(parts), config.PTM_PEER_ADDR),
    await listen(createClientApi(parts, admission), config.PTM_CLIENT_ADDR),
    await listen(createNodeApi(parts), config.PTM_NODE_ADDR),
  ];
  const [peer, client, node] = servers.map(addressOf);
  log("info", "the private-transaction manager serves: a stand-in for Constellation and Tessera", {
    version,
    mode,
    ordinal,
    publicKey: toBase64(keys.publicKey),
    payloads: await store.count(),
    peer,
    client,
    node,
  });

  for (const signal of ["SIGTERM", "SIGINT"] as const) {
    process.once(signal, async () => {
      log("info", "the private-transaction manager stops", { signal });
      await Promise.all(servers.map(close));
      process.exit(0);
    });
  }
  await admission.watch();
}

try {
  await serve(await readConfig(process.env));
} catch (error) {
  const problem = error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error);
  log("error", "the private-transaction manager cannot start", { problem });
  process.exit(3);
}
