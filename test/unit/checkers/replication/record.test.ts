import { expect, test } from "vitest";
import { record } from "../../../../checkers/replication/record.ts";
import type { DriverWorker } from "../../../../workloads/core/recorder.ts";
import { acknowledged, observeOf, StubPeer } from "../../../support/stubs/stub-peers.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

test("tracks the writes of the event log, which has the warm-up but not the recovery phase", async () => {
  const startUs = 1_700_000_000_000_000;
  const clock = new VirtualClock(startUs);
  const peer = new StubPeer(0, clock);
  const { signal } = new AbortController();
  const spec = { endpoints: [peer.endpoint], timeoutMs: 5_000, phases: { warmupMs: 5_000 } };
  const connector = { observe: observeOf([peer]) };
  const worker = { spec, index: 0, connector, clock, startUs, stop: signal, over: signal };
  const recorder = record(worker as unknown as DriverWorker, { deadlineMs: 1_000 });
  recorder.completed?.(acknowledged("warm-up", startUs + 2e6, 0), false);
  recorder.completed?.(acknowledged("measure", startUs + 10e6, 0), true);
  recorder.completed?.({ ...acknowledged("recovery", startUs + 40e6, 0), isRecovery: true }, false);
  const finished = Promise.resolve(recorder.finish());
  await clock.runUntil(finished);
  expect(await finished).toMatchObject({ result: { replication: { events: 2 } } });
});
