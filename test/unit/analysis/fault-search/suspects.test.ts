import { expect, test } from "vitest";
import type { ScheduledRun } from "../../../../analysis/fault-search/history.ts";
import { suspectSequences } from "../../../../analysis/fault-search/suspects.ts";

/**
 * Returns the sequences of faults that may have caused a failure at `atMs`, most likely first: "56" means faults 5
 * and 6. The run has `count` faults. Fault n targets member-n, starts at n × 10 s and lasts 5 s.
 */
function suspectsOf(count: number, atMs: number | null, text = "", skipped = -1): string[] {
  const times = Array.from({ length: count }, (_, index) => 10_000 * index);
  const faults = times.map((ms, index) => ({
    atMs: index === skipped ? null : ms,
    backMs: ms + 5_000,
    pods: [`member-${index}`],
  }));
  const run = {
    schedule: { faults: times.map((ms) => ({ atMs: ms })) },
    seen: { faults, broken: [{ what: "crash", atMs, text }] },
  };
  return suspectSequences(run as unknown as ScheduledRun, "crash").map((sequence) =>
    sequence.map((one) => one.atMs / 10_000).join(""),
  );
}

test("first suspects the fault that was active at the time of the failure, together with the fault before it", () => {
  expect(suspectsOf(9, 61_000)).toEqual(["56", "4567", "01234", "45678"]);
});

test("suspects a fault that starts just after the time of the failure, because it can lose a write acknowledged earlier", () => {
  expect(suspectsOf(9, 59_900)[0]).toBe("56");
});

test("if the failure names a member, suspects the fault on that member before another fault that is slightly closer in time", () => {
  expect(suspectsOf(9, 28_000, "member-20: exited")[0]).toBe("23");
  expect(suspectsOf(9, 28_000, "member-2: exited")[0]).toBe("12");
});

test("skips a fault that was not injected when it looks for the closest fault", () => {
  expect(suspectsOf(9, 60_000, "", 6)[0]).toBe("45");
});

test("splits the faults into overlapping halves if the time of the failure is unknown", () => {
  expect(suspectsOf(6, null)).toEqual(["0123", "345"]);
  expect(suspectsOf(3, null)).toEqual(["01", "12"]);
  expect(suspectsOf(2, 0)).toEqual([]);
});
