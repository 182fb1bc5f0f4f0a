import type { ValidationFinding } from "../advice/fixes.ts";
import type { Experiment } from "../experiment.ts";
import {
  disambiguatePattern,
  hasEmptyAlternative,
  logPatternError,
  otherInterpretations,
} from "../expressions/regex-dialects.ts";
import { escapePattern } from "../expressions/regex-syntax.ts";

const patternsIn = ({ objectives, faults }: Experiment): (readonly [path: string, pattern: string])[] => [
  ...objectives.flatMap(({ log }, index) => (log === undefined ? [] : [[`objectives[${index}].log`, log] as const])),
  ...faults.flatMap(({ when }, index) =>
    when && "log" in when ? [[`faults[${index}].at.log`, when.log] as const] : [],
  ),
];

/** Returns a problem for each log pattern that is malformed or cannot match what its author intended. */
export const logProblems = (experiment: Experiment): ValidationFinding[] =>
  patternsIn(experiment).flatMap(([path, pattern]) => {
    const { message, spelling } = logPatternError(pattern) ?? {};
    if (message === undefined) return [];
    const isUsable = spelling !== undefined && spelling !== "" && logPatternError(spelling) === undefined;
    const fix = isUsable ? { [path]: spelling } : "Write a regular expression in RE2 syntax, such as (?i)panic|fatal.";
    return { path, rule: `the pattern cannot be used: ${message}.`, fix };
  });

/** Returns a warning for each log pattern that is valid but probably does not mean what its author intended. */
export const logWarnings = (experiment: Experiment): ValidationFinding[] =>
  patternsIn(experiment).flatMap(([path, pattern]): ValidationFinding[] => {
    if (hasEmptyAlternative(pattern)) {
      return [
        {
          path,
          rule: "the pattern has an empty alternative, so it matches every line.",
          fix: { [path]: escapePattern(pattern) },
        },
      ];
    }
    const reading = otherInterpretations(pattern).find(({ isLikely }) => isLikely);
    if (reading === undefined) return [];
    const rule = `the pattern looks like ${reading.dialect}, but is read as RE2, where these operators are ordinary characters.`;
    return [{ path, rule, fix: [{ [path]: reading.spelling }, { [path]: disambiguatePattern(pattern) }] }];
  });
