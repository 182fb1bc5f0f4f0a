/** A provider chain of Interchain Security bonds more validators than it gives seats. CosmJS has no types for that module. */
import { BinaryReader } from "cosmjs-types/binary";
import { type CosmosNode, QueryError } from "./node.ts";

const paramsPath = "/interchain_security.ccv.provider.v1.Query/QueryParams";
const fieldNumbers = { params: 1, maxProviderConsensusValidators: 12 };

/** Returns a reader that stands at the value of a field, or undefined if the message lacks the field. */
function findField(message: Uint8Array | undefined, wanted: number): BinaryReader | undefined {
  const reader = new BinaryReader(message);
  while (reader.pos < reader.len) {
    const [field, wireType] = reader.tag();
    if (field === wanted) return reader;
    reader.skipType(wireType);
  }
  return undefined;
}

/** Returns the number of seats of a provider chain, or infinity for any other chain. */
export async function readProviderSeats(node: CosmosNode, height: number): Promise<number> {
  const response = await node.query(paramsPath, new Uint8Array(), height).catch((error: unknown) => {
    if (error instanceof QueryError && error.message.includes("unknown query path")) return undefined;
    throw error;
  });
  const params = findField(response, fieldNumbers.params)?.bytes();
  return Number(findField(params, fieldNumbers.maxProviderConsensusValidators)?.int64() ?? Infinity);
}
