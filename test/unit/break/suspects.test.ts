import { expect, test } from "vitest";
import type { ScheduledRun } from "../../../analysis/fault-search/history.ts";
import { suspectSequences } from "../../../analysis/fault-search/suspects.ts";

/** Returns the suspects among faults 0 to `count - 1`. Fault n hits member-n from n × 10 s for 5 s. */
function suspectsOf(count: number, atMs: number | null, text = "", skipped = -1): string[] {
  const times = Array.from({ length: count }, (_, index) => 10_000 * index);
  const faults = times.map((ms, index) => ({
    atMs: index === skipped ? null : ms,
    backMs: ms + 5_000,
    pods: [`member-${index}`],
  }));
  const tried = {
    schedule: { faults: times.map((ms) => ({ atMs: ms })) },
    seen: { faults, broken: [{ what: "crash", atMs, text }] },
  };
  return suspectSequences(tried as unknown as ScheduledRun, "crash").map((some) =>
    some.map((one) => one.atMs / 10_000).join(""),
  );
}

test("the fault at the time of the damage comes first, with the one before it", () => {
  expect(suspectsOf(9, 61_000)).toEqual(["56", "4567", "01234", "45678"]);
});

test("a write that was acknowledged just before a fault points to that fault", () => {
  expect(suspectsOf(9, 59_900)[0]).toBe("56");
});

test("a fault on the member that the finding names is preferred to a slightly closer one", () => {
  expect(suspectsOf(9, 28_000, "member-20: exited")[0]).toBe("23");
  expect(suspectsOf(9, 28_000, "member-2: exited")[0]).toBe("12");
});

test("a fault that did not act is not the closest one", () => {
  expect(suspectsOf(9, 60_000, "", 6)[0]).toBe("45");
});

test("without the time of the damage, every pair of consecutive faults is in one half", () => {
  expect(suspectsOf(6, null)).toEqual(["0123", "345"]);
  expect(suspectsOf(3, null)).toEqual(["01", "12"]);
  expect(suspectsOf(2, 0)).toEqual([]);
});
