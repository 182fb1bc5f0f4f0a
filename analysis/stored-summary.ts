import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { strictViolationOf } from "../schema/checkers/registry.ts";
import { type Summary, summarySchema } from "../schema/results/summary.ts";

/** Reads the summary of a run folder. Returns undefined if it is missing or unreadable. */
export async function readSummary(runFolder: string): Promise<Summary | undefined> {
  try {
    return summarySchema.parse(JSON.parse(await readFile(join(runFolder, "summary.json"), "utf8")));
  } catch {
    // The summary is missing, damaged or from another version. It can be recomputed from the raw results.
    return undefined;
  }
}

const isDamaged = ({ reasons }: Summary): boolean => reasons.some(({ check }) => check.startsWith("results-"));

/** Returns a key for the user-defined objectives of a summary, without their results. */
const objectivesKey = ({ objectives }: Summary): string =>
  JSON.stringify(
    objectives
      // Strict metrics are excluded, because a strict violation replaces the user-defined objective.
      .filter(({ implied, metric }) => implied === undefined && strictViolationOf(metric) === undefined)
      .map(({ metric, min, max }) => [metric, min, max]),
  );

/**
 * Returns true if the stored verdict of a run remains authoritative, even if a later version would analyze the run
 * differently. It does not if the results were damaged at the time, or if the user has changed the objectives since.
 */
export const isStoredVerdictValid = (earlier: Summary, recomputed: Summary): boolean =>
  !isDamaged(earlier) && (isDamaged(recomputed) || objectivesKey(earlier) === objectivesKey(recomputed));

/** Returns true if two summaries have the same verdict, the same failed checks and the same missed objectives. */
export function haveSameOutcome(one: Summary, other: Summary): boolean {
  const [first, second] = [one, other].map(({ verdict, reasons, objectives }) =>
    JSON.stringify([
      verdict,
      reasons.map(({ check }) => check).sort(),
      objectives
        .filter(({ met }) => !met)
        .map(({ metric }) => metric)
        .sort(),
    ]),
  );
  return first === second;
}
