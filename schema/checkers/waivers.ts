import type { ValidationFinding } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import type { AnySystem } from "../systems/index.ts";
import { propertiesOf, violatedProperty } from "./definition.ts";
import { checkersOf } from "./registry.ts";

/** Returns a problem for each waiver of a property that the system does not have or that an objective depends on. */
export function waiverProblems({ waive = [], objectives }: Experiment, system: AnySystem): ValidationFinding[] {
  const checkers = checkersOf(system);
  const names = checkers.flatMap((checker) => Object.keys(propertiesOf(checker)));
  return waive.flatMap((name, index): ValidationFinding[] => {
    const path = `waive[${index}]`;
    if (!names.includes(name)) {
      const rule = `this network has no property ${JSON.stringify(name)}.`;
      return [{ path, rule, fix: `Write one of ${names.join(", ")}.` }];
    }
    const metrics = checkers.flatMap((checker) =>
      Object.values(checker.violations ?? {})
        .filter((kind) => violatedProperty(checker, kind) === name)
        .map(({ metric }) => metric),
    );
    const position = objectives.findIndex(({ metric }) => metrics.includes(metric));
    if (position === -1) return [];
    const rule = `the objective on ${objectives[position]?.metric} needs the property ${name} to be checked.`;
    return [{ path, rule, fix: [{ [path]: null }, { [`objectives[${position}]`]: null }] }];
  });
}
