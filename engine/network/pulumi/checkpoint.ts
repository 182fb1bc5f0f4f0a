import { copyFile, rm, stat } from "node:fs/promises";
import { backendLayout, backupSuffix } from "../../../pulumi-internals/backend-layout.ts";
import { ifMissing } from "../../../toolchain/files.ts";

/**
 * Restores a stack's checkpoint from Pulumi's `.bak` file if a killed command left the checkpoint empty. Without a
 * backup, nothing was deployed yet, so the empty file is removed.
 *
 * @param backend The URL of the Pulumi backend. Only file backends have these files.
 */
export async function restoreCheckpoint(stack: string, backend = "", project = "orrery"): Promise<void> {
  if (!backend.startsWith("file://")) return;
  const file = backendLayout(backend, project).checkpoint(stack);
  if ((await sizeOf(file)) !== 0) return;
  const backup = `${file}${backupSuffix}`;
  if (((await sizeOf(backup)) ?? 0) > 0) await copyFile(backup, file);
  else await rm(file);
}

const sizeOf = async (file: string): Promise<number | undefined> => (await ifMissing(stat(file), undefined))?.size;
