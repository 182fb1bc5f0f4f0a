import { expect, test } from "vitest";
import { judge } from "../../../../checkers/state/judge.ts";
import { record } from "../../../../checkers/state/record.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { sleepUntil } from "../../../../workloads/core/clock.ts";
import type { PresetBlockReader } from "../../../../workloads/core/whole-answers.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

/** Records 20 s in which member-2 stays at height 5, and then stops as `stopOnViolation` does. */
async function recordLaggingMember(itsOutcome: string, connector: Parameters<typeof record>[0]["connector"] = {}) {
  const reader: PresetBlockReader = {
    head: async ({ ordinal }) => (ordinal === 2 ? 5 : 20),
    block: async (_, height) => ({ hash: `block ${height}`, transactions: [] }),
    wholeAnswers: {
      mayDiffer: [],
      requestsFor: () => [],
      read: async () => null,
      execution: {
        replaysOf: async () => [{ hash: "0xab", request: { method: "call", params: [] } }],
        execute: async ({ ordinal }) => (ordinal === 2 ? itsOutcome : "same"),
      },
    },
  };
  const endpoints = [0, 1, 2].map((ordinal) => ({ ordinal, pod: `member-${ordinal}` }));
  const spec = { endpoints, faults: [], phases: { warmupMs: 0, measureMs: 60_000 } } as unknown as RunSpec;
  const settings = { properties: ["answers"], waived: [] };
  const clock = new VirtualClock();
  const { signal } = new AbortController();
  const status = async () => ({ faults: [] });
  const recorder = record({ spec, status, connector, clock, startUs: 0, stop: signal, over: signal }, settings, reader);
  const work = sleepUntil(clock, 20_000_000).then(async () => ({
    progress: recorder.progress?.(),
    ...(await recorder.finish()),
  }));
  await clock.runUntil(work);
  const { progress, observations } = await work;
  const { violations, warnings, unknown } = judge(
    { spec, faults: [], measureFromMs: 0, observations: [observations] },
    settings,
  );
  return { progress, violations, warnings, unknown };
}

test("a member that refuses a block is a violation during the load, whose cause names the transaction", async () => {
  expect(await recordLaggingMember("other")).toMatchObject({
    progress: { violation: true },
    violations: [{ cause: "member-2 disagreed with member-0 and member-1 on transaction 0xab of block 6" }],
  });
});

test("a member that is only behind does not end the run", async () => {
  expect(await recordLaggingMember("same")).toEqual({
    progress: {},
    violations: [],
    warnings: [],
    unknown: expect.anything(),
  });
});

test("a raised gas limit is a warning, and a raised price leaves the run without a verdict", async () => {
  const costIncreases = () => ({ gas: [{ operation: "send", from: 10, to: 15 }], price: { from: "1a", to: "2a" } });
  const { warnings, unknown } = await recordLaggingMember("same", { costIncreases });
  expect(warnings).toMatchObject([{ text: expect.stringContaining("the gas limit of send from 10 to 15") }]);
  expect(unknown).toContainEqual({
    text: expect.stringContaining("from 1a to 2a"),
    fix: expect.stringContaining("network.chain.gasPrice"),
  });
});
