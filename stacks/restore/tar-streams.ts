/** Building blocks for streams of tar data. */
import { Header, type HeaderData, type ParseEvent, Parser, Pax } from "tar";
import type { VolumeEntries } from "./volume-entries.ts";

export type Chunks = AsyncIterable<Buffer>;

const blockBytes = 512;
/** Compression and WebSockets have a fixed cost for each chunk. */
export const chunkBytes = 2 ** 18;

/** The two empty blocks that end an archive. */
export const archiveEnd = Buffer.alloc(2 * blockBytes);

/** Returns the header of an entry, after an extended header if the entry needs one. */
export function encodeHeader(data: HeaderData): Buffer {
  const block = Buffer.alloc(blockBytes);
  const needsExtension = new Header({ uid: 0, gid: 0, ...data }).encode(block);
  return needsExtension ? Buffer.concat([new Pax(data).encode(), block]) : block;
}

/** Returns the zeros that follow the content of an entry. */
export const paddingAfter = (size: number): Buffer =>
  archiveEnd.subarray(0, (blockBytes - (size % blockBytes)) % blockBytes);

/** Joins small chunks. */
export async function* inLargeChunks(chunks: Chunks | Iterable<Buffer>): Chunks {
  let pending: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of chunks) {
    pending.push(chunk);
    bytes += chunk.length;
    if (bytes < chunkBytes) continue;
    yield pending.length === 1 ? chunk : Buffer.concat(pending);
    pending = [];
    bytes = 0;
  }
  if (bytes > 0) yield Buffer.concat(pending);
}

/**
 * Passes an archive through, and adds its entries to `entries`.
 *
 * @param onEnd Called at the end of the archive, which can precede the end of the stream
 * @throws Error if the data is not a complete tar archive
 */
export async function* scanArchive(chunks: Chunks, entries: VolumeEntries, onEnd?: () => void): Chunks {
  const parser = new Parser({ strict: true, filter: () => false });
  let hasParsedAll = false;
  let hasEnded = false;
  let position = 0;
  for await (const chunk of chunks) {
    hasParsedAll ||= addEntries(parser, chunk, entries);
    if (hasParsedAll && !hasEnded) {
      // The parser stops after one empty block, but the tar in a pod would extract any entry that follows it.
      const end = parser.offset + blockBytes - position;
      if (chunk.subarray(Math.max(0, end - blockBytes), end).some((byte) => byte !== 0))
        throw new Error("it is not a valid tar archive (an entry follows a single empty block)");
      hasEnded = end <= chunk.length;
      if (hasEnded) onEnd?.();
    }
    position += chunk.length;
    yield chunk;
  }
  if (!hasEnded) throw new Error("the archive is truncated");
}

/** Parses a chunk, and returns true if it completes the first empty block of the archive. */
function addEntries(parser: Parser, chunk: Buffer, entries: VolumeEntries): boolean {
  parser.push(chunk);
  const next = (): ParseEvent | undefined => {
    try {
      return parser.next();
    } catch (error) {
      // The parser takes an archive without entries, which has only zeros, for an unknown format.
      if (parser.offset === blockBytes && chunk.every((byte) => byte === 0)) return { type: "end" };
      throw new Error("it is not a valid tar archive", { cause: error });
    }
  };
  for (let event = next(); event !== undefined; event = next()) {
    if (event.type === "end") return true;
    if (event.type !== "entry") continue;
    // The pax format stores a sparse file in a made-up folder, which a message should not name.
    if (event.entry.type === "SparseFile") event.entry.path = event.entry.path.replace(/GNUSparseFile\.\d+\//, "");
    entries.add(event.entry);
  }
  return false;
}
