import type { BlockReader } from "../core/connector.ts";
import { describedBlocks } from "../custom/blocks.ts";

const call = (method: string, ...params: readonly unknown[]) => ({
  post: "/",
  headers: {},
  json: { jsonrpc: "2.0", id: 1, method, params },
});

/** Reads the chain through Ethereum's JSON-RPC API. The run specification has the depth at which blocks are final. */
export const blocks = (): BlockReader =>
  describedBlocks(
    {
      head: { ...call("eth_blockNumber"), height: "json.result" },
      block: {
        ...call("eth_getBlockByNumber", "{height.hex()}", false),
        hash: "json.result.hash",
        transactions: "json.result.transactions",
      },
      final: "head",
    },
    { ports: {} },
  );
