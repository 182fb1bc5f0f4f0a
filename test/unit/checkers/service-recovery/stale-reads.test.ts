import { expect, test } from "vitest";
import { StaleReads } from "../../../../checkers/service-recovery/stale-reads.ts";
import type { ServiceContext } from "../../../../checkers/service-recovery/subjects/context.ts";
import { freshnessOutcomes } from "../../../../checkers/service-recovery/subjects/freshness.ts";
import { faultTimesOf } from "../../../../checkers/shared/liveness/timeline.ts";
import type { Outcome } from "../../../../workloads/core/connector.ts";
import { createValueGenerator } from "../../../../workloads/core/values.ts";

const makeValue = createValueGenerator(0, "run", 64);

/** Writes and reads one key every 500 ms. The replica returns the value of the time that `timeOf` gives, or none. */
function judgeReplica(loadMs: number, timeOf: (ms: number) => number | null) {
  const timeline = { loadFromMs: 0, loadToMs: loadMs - 5_000, ...faultTimesOf([]), nowMs: loadMs, continuesLoad: true };
  const reads = new StaleReads(timeline);
  const complete = (ms: number, outcome: Partial<Outcome>) => {
    const times = { intendedUs: 1000 * ms, sentUs: 1000 * ms, completedUs: 1000 * ms };
    reads.completed({ operation: "any", ...times, outcome: { ok: true, endpoint: 1, attempts: 1, ...outcome } });
  };
  for (let ms = 0; ms < loadMs; ms += 500) {
    complete(ms, { write: { key: "a", value: makeValue(ms / 500), lingering: false } });
    const seenMs = timeOf(ms);
    const value = seenMs === null || seenMs < 0 ? null : makeValue(Math.floor(seenMs / 500));
    complete(ms + 100, { staleRead: { key: "a", value } });
  }
  const spec = { endpoints: [{ ordinal: 1, pod: "member-1" }] };
  return freshnessOutcomes(reads.seconds, { spec, timeline, settings: { outageMs: 30_000 } } as ServiceContext)[0]
    ?.state;
}

test.each([
  ["is always 10 s behind", (ms: number) => ms - 10_000],
  ["falls 8 s behind and stays so", (ms: number) => Math.min(ms, Math.max(20_000, ms - 8_000))],
  ["falls behind and catches up", (ms: number) => (ms > 30_000 && ms < 45_000 ? 30_000 : ms)],
])("a replica that %s is as fresh as at the start", (_, timeOf) => {
  expect(judgeReplica(90_000, timeOf)).toBe("held");
});

test.each([
  ["stops applying writes", (ms: number) => Math.min(ms, 35_000)],
  ["applies them at half their rate", (ms: number) => Math.min(ms, 17_500 + ms / 2)],
  ["denies having the key in every other read", (ms: number) => (ms > 35_000 && ms % 1_000 === 0 ? null : ms)],
])("a replica that %s violates freshness", (_, timeOf) => {
  expect(judgeReplica(90_000, timeOf)).toBe("violated");
});

test.each([
  ["has been behind only briefly", (ms: number) => Math.min(ms, 75_000)],
  ["is gaining", (ms: number) => (ms < 35_000 ? ms : Math.max(35_000, 35_000 + 1.3 * (ms - 60_000)))],
])("the freshness of a replica that %s is pending", (_, timeOf) => {
  expect(judgeReplica(90_000, timeOf)).toBe("pending");
});

test("reads of keys that were never written are no evidence of freshness", () => {
  const reads = new StaleReads({ loadFromMs: 0, loadToMs: 1_000 });
  const outcome = { ok: true, endpoint: 1, attempts: 1, staleRead: { key: "a", value: null } } as const;
  reads.completed({ operation: "get", intendedUs: 0, sentUs: 0, completedUs: 0, outcome });
  expect(reads.seconds).toEqual([]);
});
