import type { ValidationFinding } from "../advice/fixes.ts";
import { type FaultKind, kindNeeds } from "../faults/faults.ts";
import type { Rendered } from "./sections.ts";

/** Finds the rollouts that would never start, because Kubernetes does not replace the pods of a StatefulSet. */
export function manualRolloutProblems(
  { rendered }: { readonly rendered?: Rendered | undefined },
  faults: readonly { readonly kind: FaultKind }[],
): ValidationFinding[] {
  const set = rendered?.sets.find(({ isManual }) => isManual);
  const rule = `StatefulSet ${set?.name} has the strategy OnDelete, so Kubernetes replaces no pod.`;
  const fix = "Use the strategy RollingUpdate, or evict the pods instead.";
  return faults.flatMap(({ kind }, index) =>
    set !== undefined && kindNeeds(kind, "rollout") ? { path: `faults[${index}]`, rule, fix } : [],
  );
}
