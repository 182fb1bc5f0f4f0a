/** Implements `break.without`. */
import { closestName, suggestionText } from "../advice/suggestion.ts";
import { InputError } from "../errors.ts";
import type { FaultChoice } from "./fault-choices.ts";

export const withoutExcluded = (choices: readonly FaultChoice[], excluded: readonly string[] = []): FaultChoice[] =>
  choices.filter(({ name }) => !excluded.includes(name));

/** @throws InputError if an excluded name is not among the choices, or if no choice remains */
export function validateExcluded(choices: readonly FaultChoice[], excluded: readonly string[]): void {
  const names = choices.map(({ name }) => name);
  const problems = excluded.flatMap((name, index) => {
    if (names.includes(name)) return [];
    const ofSameKind = choices.filter(({ fault }) => name.startsWith(fault.kind)).map((choice) => choice.name);
    return {
      path: `break.without[${index}]`,
      rule: `the search has no fault "${name}"${suggestionText(closestName(name, names))}.`,
      fix: `Use one of: ${(ofSameKind.length > 0 ? ofSameKind : names).join(", ")}.`,
    };
  });
  if (withoutExcluded(choices, excluded).length === 0)
    problems.push({ path: "break.without", rule: "every fault is excluded.", fix: "Remove at least one name." });
  if (problems.length > 0) throw new InputError(problems);
}
