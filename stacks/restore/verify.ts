/** Reads the initial data of a network once, so that bad data is refused before anything is deployed or destroyed. */
import { InputError, messageOf } from "../../schema/errors.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { layoutOf } from "../../schema/saved/layout.ts";
import type { VolumeSet } from "../../schema/saved/network-layout.ts";
import { roomFor, tooSmallRule } from "../../schema/saved/problems.ts";
import { scanArchive } from "./tar-streams.ts";
import { type TransferOptions, TransferProgress } from "./transfer-progress.ts";
import { VolumeEntries } from "./volume-entries.ts";
import { sourceOf, type VolumeSource } from "./volume-sources.ts";

interface SourceSize {
  readonly archiveBytes: number;
  readonly diskBytes: number;
}

/** All pods, slots and runs of a command share one scan of each source. */
const sizes = new Map<string, SourceSize>();

/** @throws InputError if a source is damaged, leaves its volume or does not fit into it */
export async function verifyInitialData(network: Experiment["network"], options: TransferOptions): Promise<void> {
  const volumes = (layoutOf(network)?.volumes ?? []).flatMap((set) =>
    Array.from({ length: set.pods }, (_, ordinal) => ({ set, source: sourceOf(network, set, ordinal) })),
  );
  const progress = new TransferProgress("checking the data for the volumes", options);
  for (const { set, source } of volumes)
    if (source !== undefined) await verifySource(source, set, progress, options.signal);
  progress.finish();
}

/** Verifies one source, and returns the size of its archive. */
export async function verifySource(
  source: VolumeSource,
  set: VolumeSet,
  progress: TransferProgress,
  signal: AbortSignal,
): Promise<number> {
  const key = [source.id, ...set.mountPaths].join();
  const size =
    sizes.get(key) ??
    (await scan(source, set, progress).catch((error: unknown) => {
      signal.throwIfAborted();
      if (error instanceof InputError) throw error;
      throw new InputError([
        { path: source.field, rule: `${source.name} cannot be read: ${messageOf(error)}.`, fix: source.advice },
      ]);
    }));
  sizes.set(key, size);
  const { diskBytes, archiveBytes } = size;
  if (diskBytes <= set.bytes) return archiveBytes;
  throw new InputError([
    { path: set.sizeField, rule: tooSmallRule(set, diskBytes), fix: `Write ${roomFor(diskBytes)} or more.` },
  ]);
}

async function scan(source: VolumeSource, { mountPaths }: VolumeSet, progress: TransferProgress): Promise<SourceSize> {
  const { folder, field: path, name } = source;
  const entries = new VolumeEntries({ mountPaths, ...(folder !== undefined && { folder }) });
  let archiveBytes = 0;
  for await (const chunk of scanArchive(progress.count(source.read(true)), entries)) {
    archiveBytes += chunk.length;
    if (entries.problem !== undefined)
      throw new InputError([
        { path, rule: `${name} is refused: ${entries.problem}.`, fix: "Change or remove that entry." },
      ]);
  }
  if (folder === undefined && entries.files === 0)
    throw new InputError([{ path, rule: `${name} has no files.`, fix: "Omit the field to start with empty volumes." }]);
  return { archiveBytes, diskBytes: entries.diskBytes };
}
