/** Implements `break.without`. */
import { closestName, suggestionText } from "../advice/suggestion.ts";
import { InputError } from "../errors.ts";
import type { FaultChoice } from "./fault-choices.ts";

export const withoutExcluded = (choices: readonly FaultChoice[], excluded: readonly string[] = []): FaultChoice[] =>
  choices.filter(({ name }) => !excluded.includes(name));

/**
 * @param variedChoices The choices with the values of `vary`, which can change names such as `kill 2 of 3 members`
 * @throws InputError if an excluded name is unknown, or if no choice remains
 */
export function validateExcluded(
  excluded: readonly string[],
  choices: readonly FaultChoice[],
  variedChoices: readonly FaultChoice[],
): void {
  const kinds = [...new Set(choices.map(({ fault }) => fault.kind))];
  const names = [...new Set([...choices, ...variedChoices].map(({ name }) => name))];
  const problems = excluded.flatMap((name, index) => {
    if (names.includes(name)) return [];
    const kind = kinds.find((one) => name.toLowerCase().startsWith(one));
    return {
      path: `break.without[${index}]`,
      rule: `the search has no fault "${name}"${suggestionText(closestName(name, names))}.`,
      fix:
        kind === undefined
          ? `Name a fault of a kind in break.with: ${kinds.join(", ")}.`
          : `Leave ${kind} out of break.with, or use one of: "${names.filter((one) => one.startsWith(kind)).join('", "')}".`,
    };
  });
  if (withoutExcluded(choices, excluded).length === 0)
    problems.push({ path: "break.without", rule: "every fault is excluded.", fix: "Remove at least one name." });
  if (problems.length > 0) throw new InputError(problems);
}
