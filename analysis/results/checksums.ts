import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { sha256Of } from "../../schema/files/file-digest.ts";

/**
 * The file with the SHA-256 checksums of a run's Parquet files, in `sha256sum` format. A corrupted Parquet file may
 * otherwise parse with wrong values.
 */
export const checksumFile = "tables.sha256";

export const checksumText = (files: readonly { readonly path: string; readonly sha256: string }[]): string =>
  files.flatMap(({ path, sha256 }) => (path.endsWith(".parquet") ? `${sha256}  ${path}\n` : [])).join("");

/** @throws Error if the file has changed since it was collected. Older runs have no checksums and are not verified. */
export async function requireUnchanged(folder: string, file: string): Promise<void> {
  const text = await readFile(join(folder, checksumFile), "utf8").catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return "";
    throw error;
  });
  const line = text.split(/\r?\n/).find((one) => one.endsWith(`  ${file}`));
  if (line !== undefined && !line.startsWith(await sha256Of(join(folder, file)))) {
    throw new Error(`it has changed since it was collected (if you changed it on purpose, delete ${checksumFile})`);
  }
}
