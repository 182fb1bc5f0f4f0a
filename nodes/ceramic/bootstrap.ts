/**
 * Connects the peers of a network once and then exits. Exit codes: 0 if every peer is connected to at least one other,
 * 4 if some are not, and 3 if the environment variables are invalid.
 *
 * `BOOTSTRAP_METHOD`, `BOOTSTRAP_N` and `BOOTSTRAP_SEED` select the topology, and `BOOTSTRAP_PEERS_PATH` names the
 * peers file.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { type Peer, readPeers, requireEnvVariable } from "./peers.ts";
import { type BootstrapMethod, bootstrapEdges, bootstrapMethods } from "./topology.ts";

const connectTimeoutMs = 240_000;
const requestTimeoutMs = 30_000;

const log = (message: string, details: object = {}): void =>
  console.log(JSON.stringify({ at: new Date().toISOString(), message, ...details }));

async function main(): Promise<number> {
  const method = requireEnvVariable("BOOTSTRAP_METHOD") as BootstrapMethod;
  const n = Number(requireEnvVariable("BOOTSTRAP_N"));
  const seed = Number(process.env.BOOTSTRAP_SEED ?? "0");
  if (!bootstrapMethods.includes(method) || !Number.isInteger(n) || n < 1 || !Number.isInteger(seed)) {
    log("BOOTSTRAP_METHOD, BOOTSTRAP_N or BOOTSTRAP_SEED cannot be used", {
      method,
      n,
      seed,
      methods: bootstrapMethods,
    });
    return 3;
  }
  const peers = await readPeers(requireEnvVariable("BOOTSTRAP_PEERS_PATH"));
  const until = Date.now() + connectTimeoutMs;
  await Promise.all(peers.map((peer) => waitForPeer(peer, until)));
  for (const { from, to } of bootstrapEdges(method, n, peers.length, seed))
    await connect(peers[from], peers[to], until);
  const isolated = await findIsolatedPeers(peers);
  log("done", { peers: peers.length, method, n, isolated });
  return isolated.length === 0 || peers.length < 2 ? 0 : 4;
}

/** Waits until a peer's kubo responds, and checks that its identity matches the peers file. */
async function waitForPeer(peer: Peer, until: number): Promise<void> {
  for (;;) {
    const id = await rpc<{ readonly ID: string }>(peer, "id").catch((error: Error) => error);
    if (!(id instanceof Error)) {
      if (id.ID === peer.peerId) return;
      throw new Error(`${peer.pod} is ${id.ID}, not ${peer.peerId} as the list has it`);
    }
    if (Date.now() > until) throw new Error(`${peer.pod} does not answer: ${id.message}`);
    await sleep(500);
  }
}

/** Connects two peers, with retries. A failure is only logged, because other connections may be enough. */
async function connect(from: Peer | undefined, to: Peer | undefined, until: number): Promise<void> {
  if (from === undefined || to === undefined) return;
  const query = to.p2pAddrs.map((address) => `arg=${encodeURIComponent(address)}`).join("&");
  for (let pauseMs = 500; ; pauseMs *= 2) {
    const response = await rpc<{ readonly Strings: readonly string[] }>(from, `swarm/connect?${query}`).catch(
      (error: Error) => error,
    );
    const good = !(response instanceof Error) && response.Strings.every((line) => line.endsWith("success"));
    if (good) return log("connected", { from: from.pod, to: to.pod });
    if (Date.now() + pauseMs > until || pauseMs > 8_000) {
      const problem = response instanceof Error ? response.message : response.Strings.join("; ");
      return log("not connected", { from: from.pod, to: to.pod, problem });
    }
    await sleep(pauseMs);
  }
}

/** Returns the pods of the peers that are not connected to any other peer in the list. */
async function findIsolatedPeers(peers: readonly Peer[]): Promise<string[]> {
  const ids = new Set(peers.map(({ peerId }) => peerId));
  const counts = await Promise.all(
    peers.map(async (peer) => {
      const { Peers } = await rpc<{ readonly Peers: readonly { readonly Peer: string }[] | null }>(peer, "swarm/peers");
      return {
        pod: peer.pod,
        connected: new Set((Peers ?? []).map(({ Peer: id }) => id).filter((id) => ids.has(id))).size,
      };
    }),
  );
  for (const { pod, connected } of counts) log("peer", { pod, connected });
  return counts.filter(({ connected }) => connected === 0).map(({ pod }) => pod);
}

/** Calls the RPC API of a peer's kubo. Every call is a POST, and errors are returned as `{Message}`. */
async function rpc<T>(peer: Peer, call: string): Promise<T> {
  const response = await fetch(`${peer.ipfsRpcAddr}/api/v0/${call}`, {
    method: "POST",
    signal: AbortSignal.timeout(requestTimeoutMs),
  });
  const body = (await response.json()) as T & { readonly Message?: string };
  if (!response.ok) throw new Error(body.Message ?? `status ${response.status}`);
  return body;
}

try {
  process.exitCode = await main();
} catch (error) {
  log("the peers could not be connected", { error: error instanceof Error ? error.message : String(error) });
  process.exitCode = 4;
}
