import type { ObjectiveResult, PropertyResult, Reason, Verdict } from "../schema/results/summary.ts";

/**
 * Returns the verdict. A run passes only if it is valid, meets every objective, and has no violated or unknown
 * property.
 */
export function verdictOf(
  reasons: readonly Reason[],
  objectives: readonly ObjectiveResult[],
  properties: readonly PropertyResult[],
): Verdict {
  if (reasons.length > 0) return "invalid";
  const isViolated = properties.some(({ state, allowed }) => state === "violated" && !allowed);
  if (isViolated || objectives.some(({ met }) => !met)) return "fail";
  return properties.some(({ state }) => state === "unknown") ? "invalid" : "pass";
}
