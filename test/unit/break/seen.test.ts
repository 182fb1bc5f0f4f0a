import { expect, test } from "vitest";
import { seenIn } from "../../../analysis/break/seen.ts";
import { podRecord } from "../../support/conductor-results.ts";
import { startAtMs } from "../../support/operation-results.ts";
import type { RunOptions } from "../../support/results.ts";
import { analysed } from "../analysis/run.ts";
import { durability, supply } from "../analysis/validity-cases/changes.ts";

const recoverMs = 5_000;
const lossless = { objectives: [{ metric: "lost_writes", max: 0 }], measureMs: 20_000 };
const seen = async (options: RunOptions) => seenIn(await analysed({ ...lossless, ...options }), recoverMs);
const brokenIn = async (options: RunOptions) => (await seen(options)).broken.map(({ what }) => what);

/** No write succeeds from the fault to the end. */
const dead = { outage: { fromMs: 4_000, forMs: 60_000, manner: "refused" } } as const;
const busy = supply({ nodeBusy: 1 });

test("a network that serves again has not broken, however slow it was meanwhile", async () => {
  const outage = { fromMs: 4_000, forMs: 3_000, manner: "hung" } as const;
  const { tells, broken, faults } = await seen({ outage });
  expect([tells, broken]).toEqual([true, []]);
  expect(faults).toMatchObject([{ kind: "kill", whom: "1 × leader", atMs: expect.any(Number) }]);
});

test("one that does not serve again has, unless nobody had the CPU for it, or the run ended too soon to say", async () => {
  expect(await brokenIn(dead)).toEqual(["no-recovery"]);
  expect(await seen({ ...dead, editWorker: busy })).toMatchObject({ tells: false, broken: [] });
  expect(await seen({ ...dead, measureMs: 9_000 })).toMatchObject({ tells: false, broken: [] });
});

test("a run that ended early is not blamed for the load that it never had", async () => {
  const { summary, whole } = await analysed({
    ...dead,
    measureMs: 20_000,
    objectives: [{ metric: "put.rate", min: "5000/s" }],
  });
  const workers = whole?.workers.map((one) => ({
    ...one,
    result: { ...one.result, phases: one.result.phases.slice(0, 2) },
  }));
  expect(seenIn({ summary, whole }, recoverMs).broken).toHaveLength(2);
  expect(seenIn({ summary, whole: { ...whole, workers } as never }, recoverMs)).toMatchObject({
    tells: false,
    broken: [],
  });
});

test("lost writes and different data are told apart", async () => {
  const lost = { key: "w0-1", expected: ["b"], found: null };
  expect(await brokenIn({ editWorker: durability({ lost: 2, examples: [lost] }) })).toEqual(["lost-writes"]);
  const missing = { missing: 1, members: [], examples: [{ ...lost, lost: false, members: [1] }] };
  expect(await brokenIn({ editWorker: durability(missing) })).toEqual(["different-data"]);
});

test("a violation that an objective allows is no finding", async () => {
  const editWorker = durability({ lost: 2, examples: [{ key: "w0-1", expected: ["b"], found: null }] });
  expect(await brokenIn({ editWorker, objectives: [{ metric: "lost_writes", max: 5 }] })).toEqual([]);
});

test("a member that ends by itself has crashed, unless the machine had no CPU for it", async () => {
  const ends = [{ container: "kv", atMs: startAtMs + 9_000, exitCode: 3, reason: "Error" }];
  const crashed: RunOptions = {
    killAtMs: null,
    editConductor: (conductor) => ({
      ...conductor,
      members: { pods: [podRecord("kv-0"), podRecord("kv-1", { ends }), podRecord("kv-2")] },
    }),
  };
  expect(await brokenIn(crashed)).toEqual(["crash"]);
  expect(await brokenIn({ ...crashed, editWorker: busy })).toEqual([]);
});

test("objectives of the experiment count, in valid runs", async () => {
  const objectives = [{ metric: "put.rate", min: "5000/s" }];
  expect(await brokenIn({ objectives })).toEqual(["put-rate"]);
  expect(await brokenIn({ objectives, editWorker: busy })).toEqual([]);
});

test("a count above its limit is a finding even if the machine caused a warning", async () => {
  const { summary, whole } = await analysed({});
  const panics = { metric: "log /panic/", kind: "count", max: 0, value: 2, met: false } as const;
  const slow = { metric: "put.latency.p50", kind: "duration", max: 1, value: 4, met: false } as const;
  const warnings = [{ check: "driver-busy", text: "Held up.", fix: "Add CPU.", machine: true } as const];
  const failed = { ...summary, verdict: "fail" as const, objectives: [panics, slow], warnings };
  expect(seenIn({ summary: failed, whole }, 5_000).broken.map(({ what }) => what)).toEqual(["log-panic"]);
});
