import { isExhaustive, testSeed } from "./level.ts";
import { uniformRandom } from "./random.ts";

/**
 * Returns the cases of an exhaustive loop that this test run checks, in their original order: all of them with
 * `npm run test:all`, and otherwise `count` of them, chosen by the seed of the run.
 */
export function sliceOf<Case>(cases: Iterable<Case>, count: number): Case[] {
  const all = [...cases];
  if (isExhaustive) return all;
  const random = uniformRandom(testSeed + all.length);
  let needed = count;
  return all.filter((_, index) => {
    const isChosen = random() * (all.length - index) < needed;
    if (isChosen) needed -= 1;
    return isChosen;
  });
}

/** Returns the number of generated cases to check: `full` with `npm run test:all`, and otherwise `slice`. */
export const caseCount = ({ full, slice }: { readonly full: number; readonly slice: number }): number =>
  isExhaustive ? full : slice;
