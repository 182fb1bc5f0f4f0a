import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { strictViolationOf } from "../schema/checkers/registry.ts";
import { type Summary, summarySchema } from "../schema/results/summary.ts";

/** The summary of a run folder, or undefined where there is none that can be read. */
export async function readSummary(runFolder: string): Promise<Summary | undefined> {
  try {
    return summarySchema.parse(JSON.parse(await readFile(join(runFolder, "summary.json"), "utf8")));
  } catch {
    return undefined; // missing, damaged or of another version: the raw results are what counts
  }
}

const isDamaged = ({ reasons }: Summary): boolean => reasons.some(({ check }) => check.startsWith("results-"));

/** The objectives that the experiment has, without what became of them. */
const objectivesOf = ({ objectives }: Summary): string =>
  JSON.stringify(
    objectives
      .filter(({ implied, metric }) => implied === undefined && strictViolationOf(metric) === undefined) // a strict violation replaces the written objective
      .map(({ metric, min, max }) => [metric, min, max]),
  );

/**
 * Tells if the verdict that a run got stands, whatever the analysis of a later version makes of it. It does not where the
 * results were damaged then and have been collected again since, or where somebody has changed the objectives.
 */
export const stands = (earlier: Summary, anew: Summary): boolean =>
  !isDamaged(earlier) && (isDamaged(anew) || objectivesOf(earlier) === objectivesOf(anew));

/** True for summaries that say the same of a run: verdict, reasons against it, objectives missed. */
export function agree(one: Summary, other: Summary): boolean {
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
