import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { strictViolationOf } from "../schema/checkers/registry.ts";
import { type Summary, summarySchema } from "../schema/results/summary.ts";

/**
 * The summary of a run's original files, with its secrets redacted. The file exists only if the redacted files lead to
 * other results, as when a custom checker compares a response with a secret value.
 */
export const originalSummaryFile = "original-summary.json";

/** Reads the summary of a run folder. Returns undefined if it is missing or unreadable. */
export async function readSummary(runFolder: string, file = "summary.json"): Promise<Summary | undefined> {
  try {
    return summarySchema.parse(JSON.parse(await readFile(join(runFolder, file), "utf8")));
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

/** Returns true if two summaries have the same outcome, the same metrics and the same state of each property. */
export function hasSameResults(one: Summary, other: Summary): boolean {
  const [first, second] = [one, other].map(({ metrics, properties }) =>
    JSON.stringify([metrics, properties?.map(({ state }) => state)]),
  );
  return first === second && haveSameOutcome(one, other);
}

/** Returns the summary of a run's original files. It is the computed one, unless redaction has changed the evidence. */
export async function summaryOfOriginals(runFolder: string, computed: Summary): Promise<Summary> {
  const original = await readSummary(runFolder, originalSummaryFile);
  if (original === undefined) return computed;
  if (isDamaged(computed) || objectivesKey(original) === objectivesKey(computed)) return original;
  const reason = {
    check: "results-mismatch",
    text: "The objectives have changed since the run, whose evidence includes secret values that were not stored.",
    fix: "Run the experiment again.",
  };
  return { ...original, verdict: "invalid", reasons: [reason] };
}
