import { expect, test } from "vitest";
import type { FaultEvidence, RunSpec } from "../../../../schema/run/spec.ts";
import { type CooldownOptions, coolDown } from "../../../../workloads/core/cooldown.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

const oneFault = { faults: [{}] as RunSpec["faults"] };
const killEndingAt = (readyAtMs: number | null) => [{ kind: "kill", members: [{ readyAtMs }] }] as FaultEvidence[];

/** Returns the used and the unused seconds of a cool-down that is limited to one minute. */
async function secondsOf(changes: (clock: VirtualClock) => Partial<CooldownOptions>) {
  const clock = new VirtualClock();
  const unusedMs = coolDown({
    spec: { faults: [] },
    clock,
    stop: new AbortController().signal,
    limitUs: 60_000_000,
    hasOwnMeasurements: false,
    faults: async () => [],
    ...changes(clock),
  });
  await clock.runUntil(unusedMs);
  return [clock.nowUs() / 1e6, (await unusedMs) / 1000];
}

test("a run without faults does not wait", async () => {
  expect(await secondsOf(() => ({}))).toEqual([0, 60]);
});

test("the cool-down ends 15 s after a killed member is ready again", async () => {
  const changes = (clock: VirtualClock) => ({
    spec: oneFault,
    faults: async () => killEndingAt(clock.nowUs() < 10_000_000 ? null : 10_000),
  });
  expect(await secondsOf(changes)).toEqual([25, 35]);
});

test.each<[string, Partial<CooldownOptions>]>([
  ["a killed member does not become ready", { spec: oneFault, faults: async () => killEndingAt(null) }],
  ["a fault has not started", { spec: oneFault }],
  ["the conductor does not respond", { spec: oneFault, faults: () => Promise.reject(new Error("refused")) }],
  ["the connector measures after the load", { hasOwnMeasurements: true }],
  ["the run has a custom checker", { spec: { faults: [], checkers: ["totals"] } }],
])("the full cool-down is used if %s", async (_, changes) => {
  expect(await secondsOf(() => changes)).toEqual([60, 0]);
});
