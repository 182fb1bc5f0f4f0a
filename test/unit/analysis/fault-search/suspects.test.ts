import { expect, test } from "vitest";
import type { ScheduledRun } from "../../../../analysis/fault-search/history.ts";
import { suspectSequences } from "../../../../analysis/fault-search/suspects.ts";

/** Returns the suspects among faults 0 to `count - 1`. Fault n hits member-n from n × 10 s for 5 s. */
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

test("ranks the fault at the time of the failure first, together with the preceding fault", () => {
  expect(suspectsOf(9, 61_000)).toEqual(["56", "4567", "01234", "45678"]);
});

test("attributes a write that was acknowledged just before a fault to that fault", () => {
  expect(suspectsOf(9, 59_900)[0]).toBe("56");
});

test("prefers a fault on the member that the finding names to a slightly closer fault", () => {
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
