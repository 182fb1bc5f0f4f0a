import { assert, expect, test } from "vitest";
import { sliceOf } from "../../../support/slice.ts";
import { judgeScenario } from "../../../support/verdicts/cases.ts";
import { exampleFile, knownErrorOf, knownErrors } from "../../../support/verdicts/known-errors.ts";
import { readScenarios } from "../../../support/verdicts/scenario-files.ts";
import { timelineOf } from "../../../support/verdicts/timeline.ts";
import { isOpinion, truthOf } from "../../../support/verdicts/truth.ts";

test.each(sliceOf(knownErrors, 3))(
  "expected failure: the example of $name gets the verdict $verdict",
  async ({ name }) => {
    for (const scenario of await readScenarios(exampleFile(name))) {
      const truth = truthOf(timelineOf(scenario));
      assert(!isOpinion(truth), "the example has become a matter of opinion");
      const error = knownErrorOf({ id: name, scenario, truth, ...(await judgeScenario(scenario)) });
      expect(error?.name, `if ${name} is fixed, remove it from knownErrors`).toBe(name);
    }
  },
);
