import { join } from "node:path";
import { logNormal } from "./random.ts";
import { makeRunFolder, type RunOptions } from "./results/results.ts";

/** Creates the result folders of short runs whose latency is multiplied by `slowdown`. */
export async function makeRuns(
  results: string,
  ids: readonly string[],
  slowdown: number,
  other: RunOptions = {},
): Promise<void> {
  for (const [index, run] of ids.entries()) {
    await makeRunFolder(join(results, "kv", run), {
      run,
      seed: Math.round(1_000 * slowdown) + index,
      ratePerSecond: 100,
      warmupMs: 1_000,
      measureMs: 12_000,
      killAtMs: null,
      serviceMs: (random) => logNormal(random, 2 * slowdown, 0.3),
      ...other,
    });
  }
}

/** Returns the IDs of `count` runs on one day of January 2026. */
export const ids = (day: number, count = 6): string[] =>
  Array.from({ length: count }, (_, index) => `202601${day}-12000${index}`);
