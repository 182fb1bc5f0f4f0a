import fc from "fast-check";
import { expect, test } from "vitest";
import { isExhaustive, testSeed } from "../../../support/level.ts";
import { caseCount, sliceOf } from "../../../support/slice.ts";
import { brokenLaws, exampleFile } from "../../../support/verdicts/known-errors.ts";
import { laws, obeys, propertyOf } from "../../../support/verdicts/laws.ts";
import { readScenarios } from "../../../support/verdicts/scenario-files.ts";

const seed = isExhaustive ? testSeed : 1;

for (const law of sliceOf(laws, 2)) {
  if (brokenLaws.includes(law.name)) {
    test(`expected failure: ${law.statement}`, async () => {
      const isObeyed = await obeys(law, await readScenarios(exampleFile(law.name)));
      expect(isObeyed, `the counterexample obeys the law; remove ${law.name} from brokenLaws`).toBe(false);
    });
  } else {
    test(`${law.statement} (seed ${seed})`, async () => {
      await fc.assert(propertyOf(law), { seed, numRuns: caseCount({ full: 50, slice: 1 }), unbiased: true });
    });
  }
}
