import { expect, test } from "vitest";
import type { RunStatus } from "../../../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import type { Connector, OperationContext } from "../../../../workloads/core/connector.ts";
import type { RecoveryState } from "../../../../workloads/core/recorder.ts";
import { type RecoveryHooks, RecoveryPhase } from "../../../../workloads/core/recovery-phase.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

const steady = { kind: "open", ratePerSecond: 10, process: "uniform" } as const;
const target = { operation: "put", context: { endpoint: 2 } };
const pendingUntil = (untilMs: number) => (ms: number) => ({
  pending: ms < untilMs ? [{ name: "put", untilMs, target }] : [],
});

interface Options extends Pick<RecoveryHooks, "beforeLoad"> {
  readonly arrival?: RunSpec["arrival"];
  /** Returns the progress of a second worker. */
  readonly other?: (ms: number) => object;
}

/** Runs the phase from time 0, after 20 s of load. */
async function runPhase(stateAt: (ms: number) => RecoveryState, { arrival = steady, other, beforeLoad }: Options = {}) {
  const clock = new VirtualClock();
  const nowMs = () => clock.nowUs() / 1000;
  const sent: (OperationContext & { readonly atMs: number })[] = [];
  const put = async (context: OperationContext) => {
    sent.push({ ...context, atMs: nowMs() });
    return { ok: true, endpoint: 0, attempts: 1 };
  };
  const connector: Connector = { operations: { put }, close: async () => undefined };
  const fields = { seed: 1, workers: 1, operations: { put: 1 }, arrival, timeoutMs: 1_000, faults: [] };
  const spec = { ...fields, recovery: { limitMs: 60_000 } } as unknown as RunSpec;
  const status = async () => {
    const workers = other ? [{ index: 1, lastSeenAtMs: nowMs(), doneAtMs: null, progress: other(nowMs()) }] : [];
    return { faults: [], workers: workers as RunStatus["workers"] };
  };
  const result = new RecoveryPhase(
    { spec, index: 0, connector, clock, stop: new AbortController().signal, status },
    {
      plan: { spec, worker: 0, startUs: -20e6, endUs: 0 },
      watchSupply: async () => [],
      check: async (moment) => stateAt(moment.nowMs),
      completed: () => undefined,
      beforeLoad,
    },
  ).run();
  await clock.runUntil(result);
  return { ...(await result), sent };
}

test("sends nothing and takes no measurement early if nothing is pending", async () => {
  const beforeLoad = () => Promise.reject(new Error("called"));
  expect(await runPhase(pendingUntil(0), { beforeLoad })).toMatchObject({ hasLoad: false, checkedAtMs: 0, sent: [] });
});

test("continues the load with new sequence numbers, and sends every second operation to a pending pod", async () => {
  const { sent, checkedAtMs } = await runPhase(pendingUntil(2_000));
  expect([checkedAtMs, sent.length]).toEqual([2_000, 20]);
  expect(sent.slice(0, 4).map(({ endpoint }) => endpoint)).toEqual([2, undefined, 2, undefined]);
  expect(sent[0]).toMatchObject({ sequence: 2 ** 30, elapsedMs: 20_000 });
});

test("continues a load with stages at its first level", async () => {
  const levels = [10, 500].map((level) => ({ from: level, to: level, ms: 10_000 }));
  const { sent } = await runPhase(pendingUntil(2_000), { arrival: { ...steady, ratePerSecond: 255, levels } });
  expect(sent).toHaveLength(20);
});

test.each([
  ["at its limit", {}, 60],
  ["soon after a violation", { isViolated: true }, 10],
  ["at once after a fork", { isOver: true }, 0],
])("ends %s, although a subject is pending", async (_, state, seconds) => {
  const { checkedAtMs } = await runPhase((ms) => ({ ...pendingUntil(1e9)(ms), ...state }));
  expect(checkedAtMs / 1000).toBeCloseTo(seconds, -1);
});

test("sends its share of the load while another worker waits, but not before that one has finished measuring", async () => {
  const other = (ms: number) => (ms < 1_000 ? {} : { recovery: ms < 2_000 ? { waitsFor: {} } : {} });
  const { sent } = await runPhase(pendingUntil(0), { other });
  expect([sent[0]?.atMs, sent.at(-1)?.atMs]).toEqual([1_000, 1_900]);
});

test("takes a connector's own measurements once the pods are ready, and before any further operation", async () => {
  let calls = 0;
  const beforeLoad = async () => {
    calls += 1;
  };
  const { sent } = await runPhase((ms) => ({ ...pendingUntil(2_000)(ms), isStartup: ms < 1_000 }), { beforeLoad });
  expect([calls, sent[0]?.atMs]).toEqual([1, 1_000]);
});
