import { expect, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { startLeadMs } from "../../../../workloads/conductor/run-times.ts";

test.each([
  ["no link is changed", undefined, 0, 1_500],
  ["the warm-up is long enough to probe the unmodified links", {}, 5_000, 1_500],
  ["the warm-up is too short to probe them", {}, 1_000, 4_000],
  ["a profile changes the links before the warm-up", { profile: {} }, 5_000, 5_000],
])("the start is delayed only as long as needed if %s", (_, linkAgents, warmupMs, expectedMs) => {
  expect(startLeadMs({ linkAgents, phases: { warmupMs } } as RunSpec)).toBe(expectedMs);
});
