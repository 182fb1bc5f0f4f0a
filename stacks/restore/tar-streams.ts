/** Building blocks for streams of tar data. */
import { Header, type HeaderData, Parser, Pax } from "tar";
import type { VolumeEntries, VolumeEntry } from "./volume-entries.ts";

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
  let hasEnded = false;
  let damage: string | undefined;
  const parser = new Parser({
    zstd: false,
    filter: () => false,
    onwarn: (_, message) => {
      damage ??= message;
    },
  });
  // The tar of macOS marks a sparse file only with pax attributes, which neither this parser nor BusyBox applies.
  let attributes = "";
  parser.on("meta", (text: string) => {
    attributes += `${text}\n`;
  });
  parser.on("ignoredEntry", (entry: VolumeEntry) => {
    const isSparse = /^\d+ GNU\.sparse\./m.test(attributes);
    const path = /^\d+ GNU\.sparse\.name=(.+)/m.exec(attributes)?.[1] ?? entry.path;
    entries.add(isSparse ? { path, type: "SparseFile", size: entry.size } : entry);
    attributes = "";
  });
  parser.on("eof", () => {
    hasEnded = true;
    onEnd?.();
  });
  for await (const chunk of chunks) {
    if (!hasEnded) parser.write(chunk); // The parser would keep all data after the end in memory.
    if (damage !== undefined) throw new Error(`it is not a valid tar archive (${damage})`);
    yield chunk;
  }
  if (!hasEnded) throw new Error("the archive is truncated");
}
