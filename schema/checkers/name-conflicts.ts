import type { ValidationFinding } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import { propertiesOf, type RegisteredChecker } from "./definition.ts";
import { isEnabledFor } from "./experiment-rules.ts";
import type { MeasuredSystem } from "./measured-system.ts";
import { addedCheckersOf, checkersOf } from "./registry.ts";

/** Returns the first name of a checker that is already in use, such as `metric restarts`. */
export function takenName(
  { name, metrics, violations = {} }: RegisteredChecker,
  others: readonly RegisteredChecker[],
  knownMetrics: readonly string[],
): string | undefined {
  const isReserved = (kind: string): boolean =>
    others.some(({ violations = {} }) => Object.hasOwn(violations, kind) && !violations[kind]?.sharesName);
  return [
    ...others.flatMap((one) => (one.name === name ? `checker ${name}` : [])),
    ...Object.keys(metrics).flatMap((metric) => (knownMetrics.includes(metric) ? `metric ${metric}` : [])),
    ...Object.keys(violations).flatMap((kind) => (isReserved(kind) ? `kind of violation ${kind}` : [])),
  ][0];
}

/** Finds the custom checkers that use a name of a built-in checker that the experiment enables. */
export function nameConflicts(experiment: Experiment, system: MeasuredSystem): ValidationFinding[] {
  const enabled = checkersOf(system).filter((checker) => checker.isOptIn && isEnabledFor(checker, experiment));
  const metrics = enabled.flatMap((one) => Object.keys(one.metrics));
  return addedCheckersOf(system).flatMap((checker) => {
    const property = Object.keys(propertiesOf(checker)).find((name) =>
      enabled.some((one) => name in propertiesOf(one)),
    );
    const taken = takenName(checker, enabled, metrics) ?? (property && `property ${property}`);
    const rule = `this network has a built-in ${taken}, and the custom checker ${checker.name} uses the same name.`;
    return taken === undefined ? [] : { path: "network", rule, fix: "Choose another name in the custom checker." };
  });
}
