import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { InputError, type Problem } from "../../../../schema/errors.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { applySuggestedFixes, type ExperimentInput } from "../../../support/apply-fixes.ts";
import { errorMessagesIn } from "../../../support/error-messages.ts";
import { experiments, mistakes, withOverrides } from "../../../support/mistakes.ts";
import { caseCount } from "../../../support/slice.ts";

/** Returns the errors of an experiment, or its warnings if it has no errors. */
function validate(experiment: ExperimentInput): { readonly fatal: boolean; readonly problems: readonly Problem[] } {
  try {
    return { fatal: false, problems: parseExperiment(stringify(experiment), "x.yaml").warnings };
  } catch (error) {
    if (error instanceof InputError) return { fatal: true, problems: error.problems };
    throw error;
  }
}

const isIn = ({ path, rule }: Problem, problems: readonly Problem[]): boolean =>
  problems.some((other) => other.path === path && other.rule === rule);

/** Applies suggested fixes until the experiment is valid. Throws if the fixes do not converge. */
function applyFixesUntilValid(
  experiment: ExperimentInput,
  choose: (steps: readonly ExperimentInput[]) => ExperimentInput | undefined,
): void {
  const history: string[] = [];
  for (let current = experiment; ;) {
    const { fatal, problems } = validate(current);
    if (!fatal) return;
    const step = choose(problems.flatMap((problem) => applySuggestedFixes(problem, current)));
    history.push(problems.map(({ path, rule, fix }) => `${path}: ${rule} ${fix}`).join("\n"));
    if (step === undefined || history.length > 15) {
      throw new Error(`following the advice does not produce a valid experiment:\n${history.join("\n\n")}`);
    }
    current = step;
  }
}

describe("applying the suggested fix resolves the problem", () => {
  test.each(mistakes.map((mistake) => [JSON.stringify(mistake.slice(0, 2)), ...mistake] as const))(
    "%s",
    (_, system, invalidChange, manualFix) => {
      const experiment = withOverrides(experiments[system], invalidChange);
      const { problems } = validate(experiment);
      expect(problems).not.toEqual([]);
      if (manualFix !== undefined) {
        expect(validate(withOverrides(experiment, manualFix)).fatal).toBe(false);
        return;
      }
      for (const problem of problems) {
        const fixedVariants = applySuggestedFixes(problem, experiment);
        expect(fixedVariants, `${problem.rule} ${problem.fix}`).not.toEqual([]);
        for (const after of fixedVariants) {
          expect(isIn(problem, validate(after).problems), `${problem.rule} ${problem.fix}`).toBe(false);
          applyFixesUntilValid(after, ([first]) => first);
        }
      }
    },
  );

  test("when a file has several mistakes, whether the first or the last of the suggested fixes is chosen each time", () => {
    const autoFixable = mistakes.filter(([, , manualFix]) => manualFix === undefined);
    fc.assert(
      fc.property(
        fc.constantFrom("kv", "quorum", "ceramic").chain((system) =>
          fc.tuple(
            fc.constant(system),
            fc.subarray(
              autoFixable
                .filter(([mistakeSystem]) => mistakeSystem === system)
                .map(([, invalidChange]) => invalidChange),
              { minLength: 2, maxLength: 4 },
            ),
          ),
        ),
        ([system, invalidChanges]) => {
          const experiment = invalidChanges.reduce(
            (all, invalidChange) => withOverrides(all, invalidChange),
            experiments[system] as ExperimentInput,
          );
          applyFixesUntilValid(experiment, (steps) => steps[0]);
          applyFixesUntilValid(experiment, (steps) => steps.at(-1));
        },
      ),
      { numRuns: caseCount({ full: 150, slice: 20 }), seed: 5 },
    );
  });
});

describe("every error message in schema/", () => {
  /** Errors about file syntax, overrides, studies, a project's presets, charts, deployed or saved networks, and a connector's answers have separate tests. */
  const testedElsewhere = [
    "load.ts",
    "overrides.ts",
    "documents.ts",
    "included-files.ts",
    "yaml-syntax-errors.ts",
    "zod-issues.ts",
    "schema/keramik/",
    "presets/requests.ts",
    "quorum-changes.ts",
    "name-conflicts.ts",
    "experiment-sources.ts",
    "schema/study/",
    "schema/saved/",
    "schema/charts/",
    "connector-protocol.ts",
  ];

  test("is triggered by an example in mistakes.ts", () => {
    const reported = mistakes.flatMap(
      ([system, invalidChange]) => validate(withOverrides(experiments[system], invalidChange)).problems,
    );
    const missing = errorMessagesIn("schema")
      .filter(({ location }) => !testedElsewhere.some((part) => location.includes(part)))
      .filter(({ pattern }) => !reported.some(({ rule }) => pattern.test(rule)));
    expect(missing.map(({ location, pattern }) => `${location} ${pattern.source}`)).toEqual([]);
  });
});
