import { evmRequests } from "../../presets/evm/requests.ts";
import { NodeRpc } from "../../presets/evm/rpc.ts";
import { createSealReader } from "../../presets/evm/seals.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { type BlockReader, UnreadableResponseError } from "../core/connector.ts";
import { compileBlockReader } from "../custom/blocks.ts";
import { chainRequestCompiler } from "../custom/single-request.ts";

const limitMs = 5_000;

/** Reads the chain through Ethereum's JSON-RPC API. The finality depth comes from the run specification. */
export function blocks(): BlockReader {
  const reader = compileBlockReader(
    { ...evmRequests(), final: "head" },
    chainRequestCompiler({ ports: {} }),
    createSealReader(),
  );
  return {
    ...reader,
    validator: async ({ group, attributes }) => (group === "observer" ? "" : (attributes?.address ?? "")),
    head: async (member) => {
      if (member.twin !== undefined) await requireSigning(member);
      return await reader.head(member);
    },
  };
}

/**
 * Throws unless a twin's copy is signing as the validator. A copy that merely follows the chain tests nothing, so its
 * height must not count. The node is queried directly, because a block's signature does not reveal which copy made it.
 */
async function requireSigning(member: Endpoint): Promise<void> {
  const { address = "", consensus } = member.attributes ?? {};
  const isValidatorAddress = (other: unknown): boolean => String(other).toLowerCase() === address.toLowerCase();
  const node = new NodeRpc(member);
  const [isMining, signer, validators] = await Promise.all([
    node.call("eth_mining", [], limitMs),
    node.call("eth_coinbase", [], limitMs),
    node.call(consensus === "clique" ? "clique_getSigners" : "istanbul_getValidators", [null], limitMs),
  ]).finally(() => node.close());
  if (isMining !== true) throw new UnreadableResponseError("it does not sign blocks (eth_mining is false)");
  if (!isValidatorAddress(signer)) throw new UnreadableResponseError(`it signs as ${signer}, not as ${address}`);
  if (![validators].flat().some(isValidatorAddress)) throw new UnreadableResponseError(`${address} is not a validator`);
}
