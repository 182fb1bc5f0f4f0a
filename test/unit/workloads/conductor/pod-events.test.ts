import { expect, test } from "vitest";
import type { KubernetesEvent } from "../../../../workloads/conductor/kubernetes-objects.ts";
import { recordEvent } from "../../../../workloads/conductor/pod-events.ts";
import { podRecord } from "../../../support/results/conductor-results.ts";

const eventAt = (second: number, changes: Partial<KubernetesEvent> = {}): KubernetesEvent => ({
  type: "Warning",
  reason: "Unhealthy",
  message: "Liveness probe failed: timeout\n",
  lastTimestamp: new Date(1000 * second).toISOString(),
  involvedObject: { fieldPath: "spec.containers{kv}" },
  ...changes,
});
const restart = { type: "Normal", reason: "Killing", message: "Container kv failed liveness probe, will be restarted" };

function recorded(events: readonly KubernetesEvent[], goneAtMs: number | null = null) {
  const record = podRecord("kv-0", { seenAtMs: 10_000, goneAtMs });
  for (const event of events) recordEvent(record, event, Date.parse(event.lastTimestamp ?? "") + 200);
  return record.events ?? [];
}

test("repetitions of a warning share an entry, and each restart has its own", () => {
  const events = [eventAt(11), eventAt(12), eventAt(12, restart), eventAt(30, restart)];
  expect(recorded(events)).toMatchObject([
    { atMs: 11_200, lastAtMs: 12_200, container: "kv", message: "Liveness probe failed: timeout" },
    { atMs: 12_200, reason: "Killing" },
    { atMs: 30_200, reason: "Killing" },
  ]);
  // A new watch repeats the stored events.
  expect(recorded([...events, eventAt(12), eventAt(30, restart)])).toEqual(recorded(events));
});

test("omits routine events, those from before the run, and failed probes of a pod that is shutting down", () => {
  expect(recorded([eventAt(11, { ...restart, message: "Stopping container kv" }), eventAt(5)])).toEqual([]);
  expect(recorded([eventAt(12), eventAt(12, { reason: "FailedPreStopHook" })], 11_000)).toMatchObject([
    { reason: "FailedPreStopHook" },
  ]);
});

test("many different warnings displace neither the first, nor the last, nor a restart", () => {
  const warnings = Array.from({ length: 100 }, (_, index) => eventAt(20 + index, { message: `failure ${index}` }));
  const messages = recorded([eventAt(11, restart), ...warnings]).map(({ message }) => message);
  expect(messages).toHaveLength(17);
  expect(messages).toEqual(expect.arrayContaining([restart.message, "failure 0", "failure 99"]));
});
