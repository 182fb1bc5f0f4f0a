import { access } from "node:fs/promises";

/**
 * Returns the result of `reading`, or `value` if the file, folder or program does not exist. Rethrows any other error.
 */
export async function ifMissing<T, V>(reading: Promise<T>, value: V): Promise<T | V> {
  return await reading.catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return value;
    throw error;
  });
}

/** Returns true if a file or folder exists at the path. */
export const exists = (path: string): Promise<boolean> =>
  ifMissing(
    access(path).then(() => true),
    false,
  );
