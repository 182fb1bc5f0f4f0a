import { chmod, mkdir, readFile, rename, writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { z } from "zod";
import { EnvironmentError } from "../../schema/errors.ts";
import { ifMissing } from "../../toolchain/files.ts";
import type { ClusterPaths } from "./paths.ts";

const stateSchema = z.strictObject({
  version: z.literal(1),
  /** The folder in which the cluster was created. Its certificates and volumes refer to this path. */
  folder: z.string(),
  linkIndex: z.int().min(0),
  snapshotter: z.enum(["overlayfs", "native"]),
  created: z.string(),
});

/** The persisted cluster settings that must not change between boots. */
export type ClusterState = z.output<typeof stateSchema>;

/**
 * Reads the cluster's state file. Returns undefined if the cluster has never been created.
 *
 * @throws EnvironmentError if the file is invalid or the cluster has been moved
 */
export async function readState(paths: ClusterPaths): Promise<ClusterState | undefined> {
  const text = await readIfExists(paths.state);
  if (text === undefined) return undefined;
  const reset = `Run \`orrery local reset\` to recreate the cluster (its data is lost), or restore ${paths.state} from a backup.`;
  let parsed: ReturnType<typeof stateSchema.safeParse>;
  try {
    parsed = stateSchema.safeParse(JSON.parse(text));
  } catch (error) {
    throw new EnvironmentError(
      `The cluster's state file ${paths.state} is not JSON: ${(error as Error).message}.`,
      reset,
      {
        cause: error,
      },
    );
  }
  if (!parsed.success) {
    throw new EnvironmentError(
      `The cluster's state file ${paths.state} is damaged: ${z.prettifyError(parsed.error)}.`,
      reset,
    );
  }
  if (parsed.data.folder !== paths.folder) {
    throw new EnvironmentError(
      `The cluster in ${paths.folder} was created in ${parsed.data.folder} and cannot run from another location.`,
      "Move it back, or run `orrery local reset` to recreate it (its data is lost).",
    );
  }
  return parsed.data;
}

/** Writes the cluster's state file atomically. */
export async function writeState(paths: ClusterPaths, state: ClusterState): Promise<void> {
  await writeFileAtomically(paths.state, `${JSON.stringify(state, null, 2)}\n`, 0o644);
}

/** Replaces a file atomically, and flushes the content so that it survives a power failure. */
export async function writeFileAtomically(path: string, text: string, mode: number): Promise<void> {
  await mkdir(dirname(path), { recursive: true });
  const next = `${path}.new`;
  await writeFile(next, text, { mode, flush: true });
  await chmod(next, mode);
  await rename(next, path);
}

/** Returns the content of a file, or undefined if the file does not exist. */
export const readIfExists = (path: string): Promise<string | undefined> => ifMissing(readFile(path, "utf8"), undefined);
