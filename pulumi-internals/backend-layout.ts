import { join } from "node:path";
import { fileURLToPath } from "node:url";

/**
 * Returns the paths at which Pulumi's file backend keeps its data.
 *
 * @param backend The URL of the backend
 * @throws TypeError if the backend is not a folder
 */
export function backendLayout(backend: string, project = "orrery") {
  const root = join(fileURLToPath(backend), ".pulumi");
  return {
    root,
    checkpoint: (stack: string) => join(root, "stacks", project, `${stack}.json`),
    /** The folder with one file for each update of a stack. */
    updates: (stack: string) => join(root, "history", project, stack),
    /** The pattern of a stack's lock files, relative to `root`. */
    lockPattern: (stack: string) => `locks/**/${stack}/*.json`,
    /** The pattern of the current and earlier states of all stacks, relative to `root`. */
    statePattern: "{stacks,history,backups}/**/*.json{,.gz}{,.bak}",
    /** Returns true if a path relative to `root` is a checkpoint or the copy of a checkpoint. */
    isCheckpoint: (path: string) => path.startsWith("stacks/"),
  };
}

/** Before Pulumi overwrites a checkpoint, it copies the file to a name with this suffix. */
export const backupSuffix = ".bak";
