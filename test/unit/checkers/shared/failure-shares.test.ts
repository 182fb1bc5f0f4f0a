import { expect, test } from "vitest";
import { chanceOfFailures } from "../../../../checkers/shared/failure-shares.ts";

// The expected values are the tails of the hypergeometric distribution, computed with exact fractions.
test.each([
  [{ sent: 4, failed: 0 }, { sent: 4, failed: 4 }, 1 / 70],
  [{ sent: 4, failed: 1 }, { sent: 4, failed: 3 }, 17 / 70],
  [{ sent: 35, failed: 0 }, { sent: 3, failed: 3 }, 1 / 8_436],
  [{ sent: 10, failed: 10 }, { sent: 10, failed: 10 }, 1],
  [{ sent: 10, failed: 0 }, { sent: 10, failed: 0 }, 1],
])("the chance of the failures at the end, given %o and %o, is %d", (start, end, chance) => {
  expect(chanceOfFailures(start, end) / chance).toBeCloseTo(1, 9);
});

test("the chance stays finite for a million operations", () => {
  expect(chanceOfFailures({ sent: 1e6, failed: 1e5 }, { sent: 1e6, failed: 1e5 })).toBeCloseTo(0.5, 2);
});
