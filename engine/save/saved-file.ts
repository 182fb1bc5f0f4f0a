/** Writes the file of a saved network. Each part is a Zstandard frame, and together they form one tar archive. */
import { createHash } from "node:crypto";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { pipeline } from "node:stream/promises";
import { constants, createZstdCompress } from "node:zlib";
import {
  encodeFooter,
  type Frame,
  type Manifest,
  type SavedKeys,
  savedFormatVersion,
} from "../../schema/saved/manifest.ts";
import { archiveEnd, type Chunks, chunkBytes, encodeHeader, paddingAfter } from "../../stacks/restore/tar-streams.ts";

export interface SavedContent {
  readonly manifest: Omit<Manifest, "format" | "keys">;
  readonly keys: SavedKeys;
}

/** Appends the entries of a tar archive that ends with exactly two empty blocks. */
export type AppendArchive = (archive: Chunks) => Promise<Frame>;

/**
 * Writes a file that only its owner can read. It gets its name only when it is complete.
 *
 * @param write Appends the volumes, and returns the rest of the content
 */
export async function writeSavedFile(
  path: string,
  write: (append: AppendArchive) => Promise<SavedContent>,
): Promise<Manifest> {
  const partial = `${path}.${process.pid}.partial`;
  const file = await open(partial, "wx", 0o600);
  try {
    const content = await write((archive) => appendFrame(file, withoutEnd(archive)));
    const keys = await appendFrame(file, documentEntry("keys.json", content.keys));
    const manifest: Manifest = { format: savedFormatVersion, ...content.manifest, keys };
    const { offset } = await appendFrame(file, [...documentEntry("manifest.json", manifest), archiveEnd]);
    await file.appendFile(encodeFooter(offset));
    await file.sync();
    await rename(partial, path);
    return manifest;
  } finally {
    await file.close();
    await rm(partial, { force: true });
  }
}

async function appendFrame(file: FileHandle, chunks: Chunks | Iterable<Buffer>): Promise<Frame> {
  const { size: offset } = await file.stat();
  const digest = createHash("sha256");
  let length = 0;
  // Databases have mostly compressed their data, so a higher level would only keep the members down for longer.
  const params = { [constants.ZSTD_c_compressionLevel]: 1, [constants.ZSTD_c_checksumFlag]: 1 };
  await pipeline(chunks, createZstdCompress({ params, chunkSize: chunkBytes }), async (compressed: Chunks) => {
    for await (const chunk of compressed) {
      digest.update(chunk);
      length += chunk.length;
      await file.appendFile(chunk);
    }
  });
  return { offset, length, sha256: digest.digest("hex") };
}

/** Removes the empty blocks at the end of an archive, at which other tools would stop reading. */
async function* withoutEnd(archive: Chunks): Chunks {
  let last: Buffer = Buffer.alloc(0);
  for await (const chunk of archive) {
    const canHoldEnd = chunk.length >= archiveEnd.length;
    if (canHoldEnd) yield last;
    last = canHoldEnd ? chunk : Buffer.concat([last, chunk]);
  }
  yield last.subarray(0, -archiveEnd.length);
}

function documentEntry(path: string, document: object): Buffer[] {
  const content = Buffer.from(`${JSON.stringify(document, null, 2)}\n`);
  const header = encodeHeader({ path, type: "File", mode: 0o600, size: content.length, mtime: new Date() });
  return [header, content, paddingAfter(content.length)];
}
