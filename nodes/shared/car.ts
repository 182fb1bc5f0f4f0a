import * as dagCbor from "@ipld/dag-cbor";
import { varint } from "multiformats";
import type { CID } from "multiformats/cid";

/** An IPLD block and its CID. */
export interface Block {
  readonly cid: CID;
  readonly bytes: Uint8Array;
}

/** Encodes blocks as a CARv1 file (ipld.io/specs/transport/car/carv1), with the first block as the root. */
export function encodeCar(blocks: readonly Block[]): Uint8Array {
  const header = dagCbor.encode({ roots: blocks.slice(0, 1).map(({ cid }) => cid), version: 1 });
  return Buffer.concat([section(header), ...blocks.map(({ cid, bytes }) => section(cid.bytes, bytes))]);
}

function section(...parts: readonly Uint8Array[]): Uint8Array {
  const length = parts.reduce((sum, part) => sum + part.length, 0);
  return Buffer.concat([varint.encodeTo(length, new Uint8Array(varint.encodingLength(length))), ...parts]);
}
