/** The data that volumes are filled with: a part of a saved network, or the user's folder or archive. */
import { createHash } from "node:crypto";
import { createReadStream, statSync } from "node:fs";
import { pipeline, type Transform } from "node:stream";
import { buffer } from "node:stream/consumers";
import { createGunzip, createZstdDecompress } from "node:zlib";
import { InputError } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { savedNetworkOf } from "../../schema/saved/layout.ts";
import { type Frame, volumeFolderOf } from "../../schema/saved/manifest.ts";
import type { VolumeSet } from "../../schema/saved/network-layout.ts";
import { copyAgainAdvice } from "../../schema/saved/read-file.ts";
import { packFolder } from "./folder-archive.ts";
import { archiveEnd, type Chunks, chunkBytes, inLargeChunks } from "./tar-streams.ts";

export interface VolumeSource {
  /** Equal for sources with the same content. */
  readonly id: string;
  /** The name in messages, the field that names the source, and the advice if it cannot be read. */
  readonly name: string;
  readonly field: string;
  readonly advice: string;
  /** The folder of the archive that stands for the root of the volume. */
  readonly folder?: string;
  /** Returns the content as an uncompressed tar archive. With `verifies`, it also compares the checksum, if there is one. */
  read(verifies?: boolean): Chunks;
}

/**
 * Returns the source of a pod's volume, or undefined if the pod starts empty.
 *
 * @throws InputError if the source does not exist
 */
export function sourceOf(network: Experiment["network"], set: VolumeSet, ordinal: number): VolumeSource | undefined {
  if (set.source !== undefined)
    return ownSource(set.source.replaceAll("{ordinal}", String(ordinal)), `${set.section}.volume.from`);
  const saved = savedNetworkOf(network);
  const volume = saved?.manifest.volumes.find((one) => one.section === set.section && one.ordinal === ordinal);
  if (saved === undefined || volume === undefined) return undefined;
  return {
    id: `${saved.path} ${saved.id} ${volume.pod}`,
    name: `the volume of ${volume.pod} in ${saved.path}`,
    field: "network.from",
    advice: copyAgainAdvice,
    folder: volumeFolderOf(volume.pod),
    read: (verifies = false) => readFrame(saved.path, volume.frame, verifies),
  };
}

function ownSource(path: string, field: string): VolumeSource {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (!(stats?.isFile() || stats?.isDirectory())) {
    const fix = "The path is relative to the experiment's folder.";
    throw new InputError([{ path: field, rule: `there is no folder or archive ${path}.`, fix }]);
  }
  if (stats.isFile() && path.endsWith(".orrery"))
    throw new InputError([{ path: field, rule: `${path} is a saved network.`, fix: "Name it in network.from." }]);
  return {
    id: `${path} ${stats.size} ${stats.mtimeMs}`,
    name: path,
    field,
    advice:
      "Name a readable folder, or a complete tar archive that is plain, gzip or one zstd frame. Unpack other formats first.",
    read: () => inLargeChunks(stats.isDirectory() ? packFolder(path) : readArchive(path)),
  };
}

/** The pipeline destroys the decoder with any error, so the reader of the result receives it. */
const decode = (compressed: Chunks, decoder: Transform): Chunks => pipeline(compressed, decoder, () => undefined);

async function* readFrame(path: string, { offset, length, sha256 }: Frame, verifies: boolean): Chunks {
  const digest = createHash("sha256");
  async function* compressed(): Chunks {
    for await (const chunk of createReadStream(path, {
      start: offset,
      end: offset + length - 1,
      highWaterMark: chunkBytes,
    })) {
      if (verifies) digest.update(chunk);
      yield chunk;
    }
  }
  yield* decode(compressed(), createZstdDecompress({ chunkSize: chunkBytes }));
  if (verifies && digest.digest("hex") !== sha256) throw new Error("it does not match its checksum");
  yield archiveEnd;
}

async function* readArchive(path: string): Chunks {
  const magic = (await buffer(createReadStream(path, { end: 3 }))).toString("hex");
  const file = createReadStream(path, { highWaterMark: chunkBytes });
  if (magic.startsWith("1f8b")) yield* decode(file, createGunzip({ chunkSize: chunkBytes }));
  else if (magic === "28b52ffd") yield* decode(file, createZstdDecompress({ chunkSize: chunkBytes }));
  else yield* file;
}
