import type { ValidationFinding } from "../advice/fixes.ts";
import { type FaultKind, kindNeeds } from "./faults.ts";

interface Sections {
  readonly faults: readonly { readonly kind: FaultKind }[];
  readonly actions: readonly { readonly upgrade?: unknown }[];
}

/** An upgrade takes the replacement of pods away from the StatefulSet controller until the next deployment. */
export function rolloutProblems({ faults, actions }: Sections): ValidationFinding[] {
  if (actions.every(({ upgrade }) => upgrade === undefined)) return [];
  const rule = "a run with an upgrade suspends the StatefulSet's own strategy, so Kubernetes would replace no pod.";
  return faults.flatMap(({ kind }, index) => {
    const path = `faults[${index}]`;
    return kindNeeds(kind, "rollout") ? { path, rule, fix: [{ [path]: null }, "test it in another experiment"] } : [];
  });
}
