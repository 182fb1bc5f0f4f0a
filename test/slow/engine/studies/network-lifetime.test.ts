import { expect, test } from "vitest";
import { isDestroyedAfter, isFailureToKeep } from "../../../../engine/studies/network-lifetime.ts";
import { newStudyRecord, runStudy } from "../../../../engine/studies/study.ts";
import { loadCheck, loadStudy } from "../../../../schema/study/load.ts";
import type { StudyRun } from "../../../../schema/study/record.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { clock, SimulatedRuns } from "../../../support/results/studies.ts";

const sweep = await loadStudy("examples/study-kv.yaml");
const search = await loadStudy("examples/break-kv.yaml");
const card = await loadCheck("examples/kv.yaml", {}, { only: ["restart-all"] });

async function summaries() {
  const { summary } = await analyseSimulatedRun({});
  return { passed: summary, failed: { ...summary, verdict: "fail" } } as const;
}

async function runSweep(stopsAfter: () => boolean): Promise<StudyRun[]> {
  const runner = new SimulatedRuns({ capacity: 2_000, noise: 0.05 });
  const reporter = { info: () => undefined, warn: () => undefined };
  const dependencies = {
    runner,
    reporter,
    stopsAfter: async () => stopsAfter(),
    save: async () => undefined,
    now: clock(),
  };
  return (await runStudy(sweep, newStudyRecord(sweep, new Date(0)), dependencies)).runs;
}

test("cards and searches destroy the network of a failed run, except with --keep-failed", async () => {
  const { passed, failed } = await summaries();
  for (const study of [card, search]) {
    expect(isDestroyedAfter(study, {}, [], passed)).toBe(false);
    expect(isDestroyedAfter(study, {}, [], failed)).toBe(true);
    expect(isDestroyedAfter(study, { keepFailed: true }, [], failed)).toBe(false);
  }
});

test("a sweep reuses the network after a missed objective, until --destroy ends it", async () => {
  const { failed } = await summaries();
  const allButLast = (await runSweep(() => false)).slice(0, -1);
  expect(isDestroyedAfter(sweep, { destroy: true }, [], failed)).toBe(false);
  expect(isDestroyedAfter(sweep, { destroy: true }, allButLast, failed)).toBe(true);
  expect(isDestroyedAfter(sweep, {}, allButLast, failed)).toBe(false);
});

test("a study records the run at which it stops, and starts no other", async () => {
  expect(await runSweep(() => true)).toHaveLength(1);
});

test("--keep-failed stops at failures and violations, but not at the overload that a limit search causes", () => {
  const run = (verdict: string, violations?: string[]) => ({ verdict, violations }) as StudyRun;
  const limitSearch = { ...sweep, find: {} as never };
  expect(isFailureToKeep(card, run("fail"))).toBe(true);
  expect(isFailureToKeep(card, run("invalid"))).toBe(false);
  expect(isFailureToKeep(limitSearch, run("fail"))).toBe(false);
  expect(isFailureToKeep(limitSearch, run("fail", ["lost-writes"]))).toBe(true);
});
