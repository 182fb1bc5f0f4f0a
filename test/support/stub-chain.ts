import { createHash } from "node:crypto";
import { once } from "node:events";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";

/** The `chain` section and the operation that fit {@link stubChain}. */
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

/** Serves one chain on a loopback port for each member, in the shape of CometBFT's answers, with a signature per member. */
export async function stubChain(members: number, blockMs: number) {
  const beganMs = performance.now();
  const height = (): number => 1 + Math.floor((performance.now() - beganMs) / blockMs);
  const transactions = new Map<number, string[]>();
  const signatures = Array.from({ length: members }, (_, member) => ({
    ...{ block_id_flag: 2, validator_address: digest(`${member}`).slice(0, 40) },
    ...{ timestamp: "2026-01-01T00:00:00.123456789Z", signature: btoa(digest(`${member}`)) },
  }));
  const answerTo = ({ pathname, searchParams }: URL): object => {
    if (pathname === "/status") return { result: { sync_info: { latest_block_height: String(height()) } } };
    if (pathname === "/broadcast") {
      transactions.set(height() + 1, [...(transactions.get(height() + 1) ?? []), btoa(searchParams.get("tx") ?? "")]);
      return { result: { code: 0 } };
    }
    const asked = Number(searchParams.get("height") ?? height());
    if (asked > height()) return { error: { code: -32603, message: "Internal error", data: "height is too high" } };
    const block = { data: { txs: transactions.get(asked) ?? null }, last_commit: { signatures } };
    return { result: { block_id: { hash: digest(`block ${asked}`) }, block } };
  };
  const servers: Server[] = Array.from({ length: members }, () =>
    createServer(({ url = "" }, response) =>
      response.end(JSON.stringify({ jsonrpc: "2.0", id: -1, ...answerTo(new URL(url, "http://stub")) })),
    ).listen(0, "127.0.0.1"),
  );
  await Promise.all(servers.map((server) => once(server, "listening")));
  return {
    endpoints: servers.map((server, ordinal) => ({
      ...{ group: "member", ordinal, pod: `member-${ordinal}` },
      url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    })),
    close: (): void => {
      for (const server of servers) server.close().closeAllConnections();
    },
  };
}
