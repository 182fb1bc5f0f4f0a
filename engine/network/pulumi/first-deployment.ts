import { z } from "zod";
import { resourcesIn } from "./stack-recovery.ts";

/** The output of `pulumi stack history --json`, the latest update first. */
export const historySchema = z
  .array(
    z.looseObject({
      kind: z.string(),
      result: z.string(),
      environment: z.record(z.string(), z.unknown()).nullish(),
      resourceChanges: z.record(z.string(), z.number()).nullish(),
    }),
  )
  .nullable()
  .transform((updates) => updates ?? []);

type History = z.output<typeof historySchema>;

/** Returns true if the state has no StatefulSet, or one that did not become ready. */
export function hasUnreadyMembers(deployment: unknown): boolean {
  const sets = resourcesIn(deployment).filter(({ type }) => type === "kubernetes:apps/v1:StatefulSet");
  return sets.length === 0 || sets.some(({ initErrors }) => Array.isArray(initErrors) && initErrors.length > 0);
}

/**
 * Returns true if the history shows that a failed update created the stack's resources and that no update has succeeded
 * since. An imported state has no such history, so its data never counts as left over from a failed deployment.
 */
export function hasNeverSucceeded(history: History): boolean {
  for (const { kind, result, resourceChanges } of history) {
    if (kind !== "update") continue;
    if (result === "succeeded") return false;
    if (Object.keys(resourceChanges ?? {}).join() === "create") return true;
  }
  return false;
}

/** Returns true if plain `pulumi up` made the latest update, and no destroy followed. Orrery runs its program inline. */
export function hasManualUpdate(history: History): boolean {
  for (const { kind, result, environment } of history) {
    if (kind === "destroy" && result === "succeeded") return false;
    if (kind === "update") return environment?.["exec.kind"] !== "auto.inline";
  }
  return false;
}
