import { varint } from "multiformats";
import { base36 } from "multiformats/bases/base36";
import { CID } from "multiformats/cid";

/** Multicodec of a StreamID (CIP-59). */
const streamIdCodec = 0xce;

/**
 * Extracts the CID of a stream's genesis event from its StreamID, which has the form multibase(codec, type, CID).
 *
 * @throws Error if the string is not a StreamID
 */
export function genesisCidOf(streamId: string): CID {
  const bytes = base36.decode(streamId);
  const [codec, codecLength] = varint.decode(bytes);
  if (codec !== streamIdCodec) throw new Error(`${streamId} is no StreamID`);
  const [, typeLength] = varint.decode(bytes, codecLength);
  return CID.decode(bytes.subarray(codecLength + typeLength));
}
