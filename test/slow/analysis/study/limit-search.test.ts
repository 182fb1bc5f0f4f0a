import { describe, expect, test } from "vitest";
import {
  type LimitSearchResult,
  limitConfidence,
  search,
  type Trial,
  trialsOf,
} from "../../../../analysis/study/limit-search.ts";
import type { StudyRun } from "../../../../schema/study/record.ts";
import { searchRange } from "../../../../schema/study/search-range.ts";
import { logNormal, uniformRandom } from "../../../support/random.ts";

const range = searchRange({ most: "workload.arrival.rate", from: "100/s", to: "20000/s", precision: 0.4, runs: 60 });
if (range === null) throw new Error("the test's range is invalid");

interface Network {
  readonly limit: number;
  /** The amount by which the limit varies between runs, as the sigma of a log-normal distribution. */
  readonly noise: number;
  readonly random: () => number;
}

/** Searches for the limit of a simulated network in which 1 % of the runs fail regardless of the load. */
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

describe("the range that a limit search reports", () => {
  test.each([0, 0.03, 0.1, 0.2])("contains the true limit at the stated confidence level, with noise %s", (noise) => {
    const random = uniformRandom(7);
    const searches = 100;
    let hits = 0;
    for (let count = 0; count < searches; count += 1) {
      const limit = 150 * 100 ** random();
      const { low, high } = searchLimit({ limit, noise, random }).result;
      if (low <= limit && limit <= high) hits += 1;
    }
    // The tolerance is three standard errors of a proportion.
    const tolerance = 3 * Math.sqrt((limitConfidence * (1 - limitConfidence)) / searches);
    expect(hits / searches).toBeGreaterThan(limitConfidence - tolerance);
  });
});

test("finds the limit by doubling the load, then bisecting, and tests loads just below and just above the limit", () => {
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

test("reports that all or no values pass if the limit is outside the search range", () => {
  expect(searchLimit({ limit: 50_000, noise: 0.05, random: () => 0.5 }).result.state).toBe("all");
  expect(searchLimit({ limit: 20, noise: 0.05, random: () => 0.5 }).result.state).toBe("none");
});

test("ignores one invalid run, and counts a second invalid run at the same value as a failure", () => {
  const run = (rate: string, verdict: StudyRun["verdict"]) =>
    ({ settings: { "workload.arrival.rate": rate }, verdict }) as unknown as StudyRun;
  const oneInvalid = [run("100/s", "pass"), run("200/s", "invalid")];
  expect(trialsOf(oneInvalid, { most: "workload.arrival.rate" })).toEqual([{ value: 100, passed: true }]);
  expect(trialsOf([...oneInvalid, run("200/s", "invalid")], { most: "workload.arrival.rate" })).toEqual([
    { value: 100, passed: true },
    { value: 200, passed: false },
  ]);
});
