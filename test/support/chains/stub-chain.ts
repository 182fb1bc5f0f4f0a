import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

/** The `chain` section and the operation that match the API of {@link stubChain}. */
export const stubSection = {
  chain: {
    head: { get: "/status", height: "json.result.sync_info.latest_block_height" },
    block: {
      get: "/block?height={height}",
      hash: "json.result.block_id.hash",
      transactions: "json.result.block.data.txs",
    },
    final: "head",
  },
  operations: { send: { get: "/broadcast?tx={key}:{value}", transaction: "(key + ':' + value).base64()" } },
};

const digest = (text: string): string => createHash("sha256").update(text).digest("hex").toUpperCase();

/** Options that make the stub chain irregular. By default, it has a readable block at every height. */
export interface StubShape {
  readonly firstHeight?: number;
  /** Every height that is a multiple of this number has no block. */
  readonly emptyEvery?: number;
  /** The chain grows by one block with each transaction, and not with time. */
  readonly needsTransactions?: boolean;
  /** The number of most recent blocks that cannot be read yet. */
  readonly indexLag?: number;
  /** The number of heights that pass before a transaction is included. */
  readonly inclusionDelay?: number;
  /** The size in bytes of an extra transaction in each block. */
  readonly padding?: number;
}

/** Serves one chain on a loopback port for each member. Every member signs each CometBFT-style block. */
export async function stubChain(members: number, blockMs: number, shape: StubShape = {}) {
  const {
    firstHeight = 1,
    emptyEvery = Infinity,
    needsTransactions,
    indexLag = 0,
    inclusionDelay = 0,
    padding = 0,
  } = shape;
  const startMs = performance.now();
  const transactions = new Map<number, string[]>();
  const isEmpty = (height: number): boolean => height % emptyEvery === 0;
  const blockUpTo = (height: number): number => (isEmpty(height) ? height - 1 : height);
  const slot = (): number =>
    firstHeight + (needsTransactions ? transactions.size - 1 : Math.floor((performance.now() - startMs) / blockMs));
  const head = (): number => (slot() < firstHeight ? 0 : blockUpTo(slot()));
  const signatures = Array.from({ length: members }, (_, member) => ({
    block_id_flag: 2,
    validator_address: digest(`${member}`).slice(0, 40),
    timestamp: "2026-01-01T00:00:00.123456789Z",
    signature: btoa(digest(`${member}`)),
  }));
  const responseTo = ({ pathname, searchParams }: URL): object => {
    if (pathname === "/status") return { result: { sync_info: { latest_block_height: String(head()) } } };
    if (pathname === "/broadcast") {
      const next = slot() + 1 + inclusionDelay;
      const height = isEmpty(next) ? next + 1 : next;
      transactions.set(height, [...(transactions.get(height) ?? []), btoa(searchParams.get("tx") ?? "")]);
      return { result: { code: 0 } };
    }
    const requested = Number(searchParams.get("height") ?? head());
    if (requested > head() - indexLag || requested < firstHeight)
      return { error: { code: -32603, message: "Internal error", data: "height is not available" } };
    if (isEmpty(requested)) return { result: null };
    const header = { height: String(requested), last_block_id: { hash: digest(`block ${blockUpTo(requested - 1)}`) } };
    const txs =
      padding > 0 ? [...(transactions.get(requested) ?? []), "Z".repeat(padding)] : transactions.get(requested);
    const block = { header, data: { txs: txs ?? null }, last_commit: { signatures } };
    return { result: { block_id: { hash: digest(`block ${requested}`) }, block } };
  };
  const servers: Server[] = Array.from({ length: members }, () =>
    createServer(({ url = "" }, response) =>
      response.end(JSON.stringify({ jsonrpc: "2.0", id: -1, ...responseTo(new URL(url, "http://stub")) })),
    ).listen(0, "127.0.0.1"),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  return {
    endpoints: servers.map((server, ordinal) => ({
      group: "member",
      ordinal,
      pod: `member-${ordinal}`,
      url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    })),
    close: (): void => {
      for (const server of servers) server.close().closeAllConnections();
    },
  };
}
