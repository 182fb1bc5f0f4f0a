import { expect, test } from "vitest";
import { deadlineOf, faultTimesOf, type Timeline } from "../../../../../checkers/shared/liveness/timeline.ts";
import type { FaultEvidence } from "../../../../../schema/run/spec.ts";

test.each([
  ["pause", { goneAtMs: 1_100, paused: true }, 4_000],
  ["clock", { goneAtMs: null }, 4_000],
  ["slow", { goneAtMs: 1_100 }, Number.POSITIVE_INFINITY],
])(
  "a %s fault whose effect was not confirmed gets an end time only if it cannot still be active",
  (kind, member, toMs) => {
    const fault = { kind, applied: false, actedAtMs: 1_000, forMs: 3_000, members: [{ ...member, readyAtMs: null }] };
    expect(faultTimesOf([fault as FaultEvidence]).faultsToMs).toBe(toMs);
  },
);

test("a new version that is not ready yet gets another minute, because it may be migrating its data", () => {
  const upgrade = { kind: "upgrade", image: "node:2", actedAtMs: 0, members: [{ goneAtMs: 0, readyAtMs: 90_000 }] };
  const deadlineAt = (nowMs: number) =>
    deadlineOf(faultTimesOf([upgrade as FaultEvidence], [], nowMs) as Timeline, nowMs, 60_000) - nowMs;
  expect([deadlineAt(1_000), deadlineAt(100_000)]).toEqual([120_000, 60_000]);
});
