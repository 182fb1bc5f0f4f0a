import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { InputError, type Problem } from "../../../../schema/errors.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { follow, type Written } from "./follow.ts";
import { changed, experiments, mistakes } from "./mistakes.ts";
import { errorTexts } from "./texts.ts";

/** Errors of a file, or the warnings of one that has none. */
function complaintsOf(written: Written): { readonly fatal: boolean; readonly problems: readonly Problem[] } {
  try {
    return { fatal: false, problems: parseExperiment(stringify(written), "x.yaml").warnings };
  } catch (error) {
    if (error instanceof InputError) return { fatal: true, problems: error.problems };
    throw error;
  }
}

const isIn = ({ path, rule }: Problem, problems: readonly Problem[]): boolean =>
  problems.some((other) => other.path === path && other.rule === rule);

/** Follows one advice after the other; the file at the end has no error. */
function followToTheEnd(written: Written, choose: (steps: readonly Written[]) => Written | undefined): void {
  const seen: string[] = [];
  for (let now = written; ; ) {
    const { fatal, problems } = complaintsOf(now);
    if (!fatal) return;
    const step = choose(problems.flatMap((problem) => follow(problem, now)));
    seen.push(problems.map(({ path, rule, fix }) => `${path}: ${rule} ${fix}`).join("\n"));
    if (step === undefined || seen.length > 15) {
      throw new Error(`following the advice leads nowhere:\n${seen.join("\n\n")}`);
    }
    now = step;
  }
}

describe("what an error advises helps", () => {
  test.each(mistakes.map((mistake) => [JSON.stringify(mistake.slice(0, 2)), ...mistake] as const))(
    "%s",
    (_, system, wrong, mended) => {
      const written = changed(experiments[system], wrong);
      const { problems } = complaintsOf(written);
      expect(problems).not.toEqual([]);
      if (mended !== undefined) {
        expect(complaintsOf(changed(written, mended)).fatal).toBe(false);
        return;
      }
      for (const problem of problems) {
        const followed = follow(problem, written);
        expect(followed, `${problem.rule} ${problem.fix}`).not.toEqual([]);
        for (const after of followed) {
          expect(isIn(problem, complaintsOf(after).problems), `${problem.rule} ${problem.fix}`).toBe(false);
          followToTheEnd(after, ([first]) => first);
        }
      }
    },
  );

  test("of several mistakes in one file too, whichever of the alternatives is taken", () => {
    const advising = mistakes.filter(([, , mended]) => mended === undefined);
    fc.assert(
      fc.property(
        fc.constantFrom("kv", "quorum", "ceramic").chain((system) =>
          fc.tuple(
            fc.constant(system),
            fc.subarray(
              advising.filter(([own]) => own === system).map(([, wrong]) => wrong),
              { minLength: 2, maxLength: 4 },
            ),
          ),
        ),
        ([system, wrongs]) => {
          const written = wrongs.reduce((all, wrong) => changed(all, wrong), experiments[system] as Written);
          followToTheEnd(written, (steps) => steps[0]);
          followToTheEnd(written, (steps) => steps.at(-1));
        },
      ),
      { numRuns: 150, seed: 5 },
    );
  });
});

describe("every error text", () => {
  /** Errors about the file itself, a study or a deployed network have their own tests. */
  const elsewhere = [
    "load.ts",
    "documents.ts",
    "included-files.ts",
    "yaml-syntax-errors.ts",
    "zod-issues.ts",
    "schema/keramik/",
    "quorum-changes.ts",
    "name-conflicts.ts",
    "study/fault-choices.ts",
    "study/excluded-faults.ts",
  ];

  test("has an example here", () => {
    const told = mistakes.flatMap(([system, wrong]) => complaintsOf(changed(experiments[system], wrong)).problems);
    const missing = errorTexts("schema")
      .filter(({ place }) => !elsewhere.some((part) => place.includes(part)))
      .filter(({ pattern }) => !told.some(({ rule }) => pattern.test(rule)));
    expect(missing.map(({ place, pattern }) => `${place} ${pattern.source}`)).toEqual([]);
  });
});
