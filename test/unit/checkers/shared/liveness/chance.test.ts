import { expect, test } from "vitest";
import { chanceOfDecline } from "../../../../../checkers/shared/liveness/chance.ts";

// The expected values are the tails of the hypergeometric distribution, computed with exact fractions.
test.each([
  [{ good: 4, bad: 0 }, { good: 0, bad: 4 }, 1 / 70],
  [{ good: 3, bad: 1 }, { good: 1, bad: 3 }, 17 / 70],
  [{ good: 35, bad: 0 }, { good: 0, bad: 3 }, 1 / 8_436],
  [{ good: 0, bad: 10 }, { good: 0, bad: 10 }, 1],
  [{ good: 10, bad: 0 }, { good: 10, bad: 0 }, 1],
])("the chance of the failures at the end, given %o and %o, is %d", (start, end, chance) => {
  expect(chanceOfDecline(start, end) / chance).toBeCloseTo(1, 9);
});

test("the chance stays finite for a million operations", () => {
  expect(chanceOfDecline({ good: 9e5, bad: 1e5 }, { good: 9e5, bad: 1e5 })).toBeCloseTo(0.5, 2);
});
