/** Reads a folder as a tar archive. The library's own packer keeps a record of every file, so its memory is unbounded. */
import { closeSync, lstatSync, opendirSync, openSync, readlinkSync, readSync, type Stats } from "node:fs";
import { join } from "node:path";
import { archiveEnd, chunkBytes, encodeHeader, paddingAfter } from "./tar-streams.ts";
import type { VolumeEntry } from "./volume-entries.ts";

interface FolderEntry extends VolumeEntry {
  readonly type: ReturnType<typeof typeOf>;
  readonly mode: number;
  readonly mtime: Date;
  readonly linkpath?: string;
}

function typeOf(stats: Stats) {
  if (stats.isFile()) return "File";
  if (stats.isDirectory()) return "Directory";
  if (stats.isSymbolicLink()) return "SymbolicLink";
  if (stats.isFIFO()) return "FIFO";
  return stats.isBlockDevice() ? "BlockDevice" : "CharacterDevice";
}

/** Lists the content of a folder, with parents before their children. Sockets hold no data, and are left out. */
function* folderEntries(root: string, inner = ""): Generator<FolderEntry> {
  const folder = opendirSync(join(root, inner));
  try {
    for (let child = folder.readSync(); child !== null; child = folder.readSync()) {
      const path = join(inner, child.name);
      const stats = lstatSync(join(root, path));
      if (stats.isSocket()) continue;
      const type = typeOf(stats);
      // A read-only original must still be writable for the member.
      const mode = (stats.mode & 0o777) | (type === "Directory" ? 0o700 : 0o600);
      const link = type === "SymbolicLink" && { linkpath: readlinkSync(join(root, path)) };
      yield { path, type, mode, size: type === "File" ? stats.size : 0, mtime: stats.mtime, ...link };
      if (type === "Directory") yield* folderEntries(root, path);
    }
  } finally {
    folder.closeSync();
  }
}

export function* packFolder(root: string): Generator<Buffer> {
  for (const entry of folderEntries(root)) {
    yield encodeHeader(entry);
    if (entry.size > 0) yield* contentOf(join(root, entry.path), entry.size);
  }
  yield archiveEnd;
}

function* contentOf(path: string, size: number): Generator<Buffer> {
  const descriptor = openSync(path, "r");
  try {
    for (let left = size; left > 0;) {
      const chunk = Buffer.allocUnsafe(Math.min(left, chunkBytes));
      const bytes = readSync(descriptor, chunk);
      if (bytes === 0) throw new Error(`${path} became shorter while it was read`);
      left -= bytes;
      yield chunk.subarray(0, bytes);
    }
    yield paddingAfter(size);
  } finally {
    closeSync(descriptor);
  }
}
