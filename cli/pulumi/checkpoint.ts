import { copyFile, rm, stat } from "node:fs/promises";
import { fileURLToPath } from "node:url";
import { ifMissing } from "../../toolchain/files.ts";

/**
 * Puts back the checkpoint of a stack that a killed command left empty: Pulumi keeps the one before beside it. Where there is
 * none, nothing was deployed yet.
 *
 * @param backend URL of Pulumi's backend; only folders have such files
 */
export async function restoreCheckpoint(stack: string, backend = ""): Promise<void> {
  if (!backend.startsWith("file://")) return;
  const file = fileURLToPath(`${backend}/.pulumi/stacks/orrery/${stack}.json`);
  if ((await sizeOf(file)) !== 0) return;
  if (((await sizeOf(`${file}.bak`)) ?? 0) > 0) await copyFile(`${file}.bak`, file);
  else await rm(file);
}

const sizeOf = async (file: string): Promise<number | undefined> => (await ifMissing(stat(file), undefined))?.size;
