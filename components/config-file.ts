import { existsSync } from "node:fs";
import { dirname, join } from "node:path";

const configFileNames = ["orrery.config.ts", "orrery.config.js"];

/**
 * Finds the nearest `orrery.config.ts` in a folder or its ancestors. This is separate from `loadConfig`, which is slow
 * to import and which most projects do not need.
 */
export function findConfigFile(folder: string): string | undefined {
  const file = configFileNames.map((name) => join(folder, name)).find(existsSync);
  return file ?? (folder === dirname(folder) ? undefined : findConfigFile(dirname(folder)));
}
