import { closestName, suggestionText } from "../../schema/advice/suggestion.ts";
import { InputError } from "../../schema/errors.ts";

/**
 * Node.js runs a program without checking its types. A misspelled `faults` would otherwise give a pass without faults.
 *
 * @throws InputError that lists every unknown argument
 */
export function requireKnownArguments<Args extends object>(
  component: string,
  args: Args,
  known: Readonly<Record<keyof Args, true>>,
): void {
  const names = Object.keys(known);
  const problems = Object.keys(args)
    .filter((name) => !names.includes(name))
    .map((name) => ({
      at: component,
      path: name,
      rule: `there is no such argument.${suggestionText(closestName(name, names))}`,
      fix: `The arguments are ${names.join(", ")}.`,
    }));
  if (problems.length > 0) throw new InputError(problems);
}
