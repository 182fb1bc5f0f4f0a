import { describe, expect, test } from "vitest";
import {
  type LimitSearchResult,
  limitConfidence,
  search,
  type Trial,
  trialsOf,
} from "../../../analysis/study/limit-search.ts";
import type { StudyRun } from "../../../schema/study/record.ts";
import { searchRange } from "../../../schema/study/search-range.ts";
import { logNormal, uniformRandom } from "../../support/random.ts";

const range = searchRange({ most: "workload.arrival.rate", from: "100/s", to: "20000/s", precision: 0.4, runs: 60 });
if (range === null) throw new Error("the range of this test is none");

interface Network {
  readonly limit: number;
  /** Spread of the limit from run to run. */
  readonly noise: number;
  readonly random: () => number;
}

/** Searches the limit of a simulated network, of which a run in a hundred fails whatever the load. */
function searchLimit({ limit, noise, random }: Network): {
  readonly result: LimitSearchResult;
  readonly trials: Trial[];
} {
  const trials: Trial[] = [];
  for (;;) {
    const result = search(trials, range as NonNullable<typeof range>);
    if (result.next === undefined) return { result, trials };
    trials.push({ value: result.next, passed: random() > 0.01 && logNormal(random, limit, noise) >= result.next });
  }
}

describe("the range of a search", () => {
  test.each([0, 0.03, 0.1, 0.2])("holds the true limit as often as it says; noise %s", (noise) => {
    const random = uniformRandom(7);
    const searches = 100;
    let held = 0;
    for (let count = 0; count < searches; count += 1) {
      const limit = 150 * 100 ** random();
      const { low, high } = searchLimit({ limit, noise, random }).result;
      if (low <= limit && limit <= high) held += 1;
    }
    // Three standard errors of a share.
    const chance = 3 * Math.sqrt((limitConfidence * (1 - limitConfidence)) / searches);
    expect(held / searches).toBeGreaterThan(limitConfidence - chance);
  });
});

test("a limit is found by doubling, halving, and runs on both sides", () => {
  const { result, trials } = searchLimit({ limit: 3_000, noise: 0, random: () => 0.5 });
  expect(trials.slice(0, 6).map(({ value }) => value)).toEqual([100, 200, 400, 800, 1600, 3200]);
  expect(result.state).toBe("found");
  expect(trials.some(({ value, passed }) => passed && value > result.low * 0.8 && value <= result.low * 1.01)).toBe(
    true,
  );
  expect(trials.some(({ value, passed }) => !passed && value < result.high * 1.2 && value >= result.high * 0.99)).toBe(
    true,
  );
});

test("limits beyond the ends are said to be there", () => {
  expect(searchLimit({ limit: 50_000, noise: 0.05, random: () => 0.5 }).result.state).toBe("all");
  expect(searchLimit({ limit: 20, noise: 0.05, random: () => 0.5 }).result.state).toBe("none");
});

test("one invalid run says nothing, a second one at the same value is a limit", () => {
  const run = (rate: string, verdict: StudyRun["verdict"]) =>
    ({ settings: { "workload.arrival.rate": rate }, verdict }) as unknown as StudyRun;
  const once = [run("100/s", "pass"), run("200/s", "invalid")];
  expect(trialsOf(once, { most: "workload.arrival.rate" })).toEqual([{ value: 100, passed: true }]);
  expect(trialsOf([...once, run("200/s", "invalid")], { most: "workload.arrival.rate" })).toEqual([
    { value: 100, passed: true },
    { value: 200, passed: false },
  ]);
});
