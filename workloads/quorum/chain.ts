import type { Endpoint } from "../../schema/run/spec.ts";
import { type BlockReader, UnreadableAnswer } from "../core/connector.ts";
import { describedBlocks } from "../custom/blocks.ts";
import { NodeRpc } from "./rpc.ts";

const limitMs = 5_000;

const call = (method: string, ...params: readonly unknown[]) => ({
  post: "/",
  headers: {},
  json: { jsonrpc: "2.0", id: 1, method, params },
});

/** Reads the chain through Ethereum's JSON-RPC API. The run specification has the depth at which blocks are final. */
export function blocks(): BlockReader {
  const reader = describedBlocks(
    {
      head: { ...call("eth_blockNumber"), height: "json.result" },
      block: {
        ...call("eth_getBlockByNumber", "{height.hex()}", false),
        hash: "json.result.hash",
        parent: "json.result.parentHash",
        height: "json.result.number",
        transactions: "json.result.transactions",
      },
      final: "head",
    },
    { ports: {} },
  );
  return {
    ...reader,
    head: async (member) => {
      if (member.twin !== undefined) await requireSigning(member);
      return await reader.head(member);
    },
  };
}

/**
 * A copy of a twin that only follows the chain tests nothing, so its height counts only while it signs as the validator. The node
 * has to report this itself, because a signature in a block does not show which copy made it.
 */
async function requireSigning(member: Endpoint): Promise<void> {
  const { address = "", consensus } = member.attributes ?? {};
  const isOwn = (other: unknown): boolean => String(other).toLowerCase() === address.toLowerCase();
  const node = new NodeRpc(member);
  const [isMining, signer, validators] = await Promise.all([
    node.call("eth_mining", [], limitMs),
    node.call("eth_coinbase", [], limitMs),
    node.call(consensus === "clique" ? "clique_getSigners" : "istanbul_getValidators", [null], limitMs),
  ]).finally(() => node.close());
  if (isMining !== true) throw new UnreadableAnswer("it does not sign blocks (eth_mining is false)");
  if (!isOwn(signer)) throw new UnreadableAnswer(`it signs as ${signer}, not as ${address}`);
  if (![validators].flat().some(isOwn)) throw new UnreadableAnswer(`${address} is not a validator`);
}
