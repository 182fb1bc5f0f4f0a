import { glob, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { backendLayout, backupSuffix } from "../../../pulumi-internals/backend-layout.ts";
import { ifMissing } from "../../../toolchain/files.ts";

/** The Pulumi backend's record of a namespace: a stack either tracks it now, or last tracked it at `lastKnown`. */
export type StackRecord = "deployed" | { readonly lastKnown: Date };

/**
 * Searches the files of a file backend for namespaces. Pulumi keeps earlier states there, even for removed stacks. For
 * other backends the result is empty, because their earlier states cannot be searched.
 *
 * @param uids The UIDs of the namespaces
 * @returns the records by UID, omitting namespaces that no stack has ever tracked
 */
export async function stackRecords(
  backend: string,
  uids: readonly string[],
): Promise<ReadonlyMap<string, StackRecord>> {
  const records = new Map<string, StackRecord>();
  if (!backend.startsWith("file://") || uids.length === 0) return records;
  const { root, statePattern, isCheckpoint } = backendLayout(backend);
  for await (const name of glob(statePattern, { cwd: root })) {
    const file = join(root, name);
    const content = await ifMissing(readFile(file), undefined);
    if (content === undefined) continue; // The file's stack has just been removed.
    const text = (name.includes(".json.gz") && content.length > 0 ? gunzipSync(content) : content).toString();
    const known = uids.filter((uid) => text.includes(uid));
    if (known.length === 0) continue;
    const record =
      isCheckpoint(name) && (await isCurrentState(file)) ? "deployed" : { lastKnown: (await stat(file)).mtime };
    for (const uid of known) records.set(uid, newerRecord(records.get(uid), record));
  }
  return records;
}

/**
 * Returns true if a checkpoint holds the current state of a stack. If a killed command left the state file empty, its `.bak`
 * file is the current state.
 */
async function isCurrentState(file: string): Promise<boolean> {
  if (!file.endsWith(backupSuffix)) return true;
  return (await ifMissing(stat(file.slice(0, -backupSuffix.length)), undefined))?.size === 0;
}

const newerRecord = (one: StackRecord | undefined, other: StackRecord): StackRecord =>
  one === "deployed" || (one !== undefined && other !== "deployed" && one.lastKnown > other.lastKnown) ? one : other;
