/** The Recursive Length Prefix encoding (Ethereum yellow paper, appendix B). */

export type RlpItem = Uint8Array | readonly RlpItem[];

export function encodeList(items: readonly RlpItem[]): Uint8Array {
  const body = Buffer.concat(
    items.flatMap((item) => (item instanceof Uint8Array ? encodeString(item) : encodeList(item))),
  );
  return Buffer.concat([header(0xc0, body.length), body]);
}

function encodeString(bytes: Uint8Array): Uint8Array[] {
  const [first] = bytes;
  return bytes.length === 1 && first !== undefined && first < 0x80 ? [bytes] : [header(0x80, bytes.length), bytes];
}

function header(offset: number, length: number): Uint8Array {
  if (length <= 55) {
    return Uint8Array.of(offset + length);
  }
  const size = numberBytes(BigInt(length));
  return Uint8Array.of(offset + 55 + size.length, ...size);
}

/** Encodes a number as big-endian bytes without leading zeros. Zero is encoded as no bytes. */
export function numberBytes(value: bigint): Uint8Array {
  if (value === 0n) {
    return new Uint8Array();
  }
  const hex = value.toString(16);
  return new Uint8Array(Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, "hex"));
}

/** Decodes a list. Returns undefined unless the bytes are exactly one well-formed list. */
export function decodeList(bytes: Uint8Array): readonly RlpItem[] | undefined {
  const [list, ...rest] = decodeItems(bytes, maxDepth) ?? [];
  return list instanceof Uint8Array || rest.length > 0 ? undefined : list;
}

/** The deepest nesting that is decoded. The data comes from the network under test. */
const maxDepth = 8;

function decodeItems(bytes: Uint8Array, depth: number): RlpItem[] | undefined {
  const items: RlpItem[] = [];
  for (let at = 0; at < bytes.length;) {
    const first = bytes[at] ?? 0;
    const isList = first >= 0xc0;
    const short = first - (isList ? 0xc0 : 0x80);
    const from = short < 0 ? at : at + 1 + Math.max(0, short - 55);
    const long = bytes.subarray(at + 1, from).reduce((sum, byte) => 256 * sum + byte, 0);
    at = from + (short < 0 ? 1 : short <= 55 ? short : long);
    if (at > bytes.length || (isList && depth === 0)) return undefined;
    const item = isList ? decodeItems(bytes.subarray(from, at), depth - 1) : bytes.subarray(from, at);
    if (item === undefined) return undefined;
    items.push(item);
  }
  return items;
}
