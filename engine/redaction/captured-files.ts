/** Redacts a file of any format. Tar archives and gzip files are unpacked, and stay readable. */

import { constants, gunzipSync, gzipSync } from "node:zlib";
import type { Redactor } from "./redactor.ts";

const maxDepth = 4;
const maxUnpackedBytes = 256 * 2 ** 20;
const omitted = Buffer.from("orrery: this file is omitted, because it is too large to be searched for secrets\n");

const blockBytes = 512;
/** The positions of fields in the header of a tar entry. */
const tarFields = {
  name: [0, 100],
  size: [124, 136],
  checksum: [148, 156],
  link: [157, 257],
  magic: [257, 262],
  prefix: [345, 500],
} as const;
const tarField = (header: Buffer, name: keyof typeof tarFields): Buffer => header.subarray(...tarFields[name]);

const isGzip = (content: Buffer): boolean => content[0] === 0x1f && content[1] === 0x8b && content[2] === 8;
const isTar = (content: Buffer): boolean => content.length >= blockBytes && `${tarField(content, "magic")}` === "ustar";

/** Returns the same buffer if it has no secret. */
export function redactFile(content: Buffer, redactor: Redactor, depth = 0): Buffer {
  if (depth < maxDepth && isTar(content)) return redactTar(content, redactor, depth);
  if (depth < maxDepth && isGzip(content)) return redactGzip(content, redactor, depth);
  return redactor.bytes(content);
}

function redactGzip(content: Buffer, redactor: Redactor, depth: number): Buffer {
  let unpacked: Buffer;
  try {
    // A capture can be cut off, so the end of the stream is not required.
    unpacked = gunzipSync(content, { finishFlush: constants.Z_SYNC_FLUSH, maxOutputLength: maxUnpackedBytes });
  } catch (error) {
    // Any other error means that the file only starts like gzip.
    return error instanceof RangeError ? gzipSync(omitted) : redactor.bytes(content);
  }
  const redacted = redactFile(unpacked, redactor, depth + 1);
  return redacted === unpacked ? redactor.bytes(content) : gzipSync(redacted);
}

function redactTar(archive: Buffer, redactor: Redactor, depth: number): Buffer {
  const parts: Buffer[] = [];
  let offset = 0;
  while (isTar(archive.subarray(offset))) {
    const header = archive.subarray(offset, offset + blockBytes);
    const size = Number.parseInt(`${tarField(header, "size")}`, 8);
    if (!(size >= 0)) break;
    offset += blockBytes;
    const content = archive.subarray(offset, offset + size);
    const redacted = redactFile(content, redactor, depth + 1);
    const isResized = redacted.length !== content.length;
    const padding = archive.subarray(offset + size, offset + size + paddingBytes(size));
    parts.push(redactHeader(header, isResized ? redacted.length : size, redactor), redacted);
    parts.push(isResized ? Buffer.alloc(paddingBytes(redacted.length)) : padding);
    offset += size + paddingBytes(size);
  }
  const redacted = Buffer.concat([...parts, redactor.bytes(archive.subarray(offset))]);
  return redacted.equals(archive) ? archive : redacted;
}

const paddingBytes = (size: number): number => (blockBytes - (size % blockBytes)) % blockBytes;

function redactHeader(original: Buffer, size: number, redactor: Redactor): Buffer {
  const header = Buffer.from(original);
  for (const name of ["name", "link", "prefix"] as const)
    redactor.bytes(tarField(original, name)).copy(tarField(header, name));
  if (header.equals(original) && size === Number.parseInt(`${tarField(header, "size")}`, 8)) return original;
  tarField(header, "size").write(`${size.toString(8).padStart(11, "0")}\0`);
  tarField(header, "checksum").fill(" ");
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  tarField(header, "checksum").write(`${checksum.toString(8).padStart(6, "0")}\0`);
  return header;
}
