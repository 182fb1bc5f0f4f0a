import { glob, readFile, stat } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { gunzipSync } from "node:zlib";
import { ifMissing } from "../../toolchain/files.ts";

/** A backend's record of a namespace: one of its stacks has it now, or had it until that time. */
export type StackRecord = "deployed" | { readonly lastKnown: Date };

/**
 * Looks for namespaces in the files of a backend that is a folder: there Pulumi keeps earlier states of each stack, also of one
 * that is removed. Other backends tell nothing of what their stacks have forgotten.
 *
 * @param uids The namespaces
 * @returns nothing of a namespace that no stack of the backend has ever had
 */
export async function stackRecords(
  backend: string,
  uids: readonly string[],
): Promise<ReadonlyMap<string, StackRecord>> {
  const records = new Map<string, StackRecord>();
  if (!backend.startsWith("file://") || uids.length === 0) return records;
  const folder = join(fileURLToPath(backend), ".pulumi");
  for await (const name of glob("{stacks,history,backups}/**/*.json{,.gz}{,.bak}", { cwd: folder })) {
    const file = join(folder, name);
    const content = await ifMissing(readFile(file), undefined);
    if (content === undefined) continue; // its stack has just been removed
    const text = (name.includes(".json.gz") && content.length > 0 ? gunzipSync(content) : content).toString();
    const known = uids.filter((uid) => text.includes(uid));
    if (known.length === 0) continue;
    const record = (await isState(name, file)) ? "deployed" : { lastKnown: (await stat(file)).mtime };
    for (const uid of known) records.set(uid, newer(records.get(uid), record));
  }
  return records;
}

/** True for the state of a stack. A killed command can leave it empty: then that is the one beside it. */
async function isState(name: string, file: string): Promise<boolean> {
  if (!name.startsWith("stacks/")) return false;
  if (!name.endsWith(".bak")) return true;
  return (await ifMissing(stat(file.slice(0, -".bak".length)), undefined))?.size === 0;
}

const newer = (one: StackRecord | undefined, other: StackRecord): StackRecord =>
  one === "deployed" || (one !== undefined && other !== "deployed" && one.lastKnown > other.lastKnown) ? one : other;
