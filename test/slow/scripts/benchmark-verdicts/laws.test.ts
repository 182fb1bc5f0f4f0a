import fc from "fast-check";
import { test } from "vitest";
import { isExhaustive, testSeed } from "../../../support/level.ts";
import { caseCount, sliceOf } from "../../../support/slice.ts";
import { laws, propertyOf } from "../../../support/verdicts/laws.ts";

const seed = isExhaustive ? testSeed : 1;

for (const law of sliceOf(laws, 2)) {
  test(`${law.statement} (seed ${seed})`, async () => {
    await fc.assert(propertyOf(law), { seed, numRuns: caseCount({ full: 50, slice: 1 }), unbiased: true });
  });
}
