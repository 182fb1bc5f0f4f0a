import { setImmediate as tick } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { groupsOf, studyHeadline, studyOutcome } from "../../../../analysis/study/outcome.ts";
import type { StudyStep } from "../../../../engine/studies/recorded-runs.ts";
import { runScenarios } from "../../../../engine/studies/scenario-study.ts";
import { SlotPool } from "../../../../engine/studies/slots/slot-pool.ts";
import { isStudyComplete, newStudyRecord, runStudy } from "../../../../engine/studies/study.ts";
import { type LoadedStudy, loadCheck, loadStudy } from "../../../../schema/study/load.ts";
import { type StudyRecord, type StudyRun, studyRecordSchema } from "../../../../schema/study/record.ts";
import { uniformRandom } from "../../../support/random.ts";
import { SimulatedRuns } from "../../../support/results/studies.ts";

const card = await loadCheck("examples/cometbft.yaml", {}, {});

interface Simulation {
  readonly from?: StudyRecord | undefined;
  readonly followsCpu?: boolean;
  readonly behavior?: (scenario: string | undefined, networksBeside: number) => Partial<StudyRun> | false;
}

/** Runs a study whose runs end in a random order. It checks that no fault meets a network without a passed run. */
async function simulate(study: LoadedStudy, slots: number, { from, followsCpu = false, behavior }: Simulation = {}) {
  const lines: string[] = [];
  const reporter = { info: (line: string) => void lines.push(line), warn: () => undefined };
  const random = uniformRandom(slots);
  const simulated = new SimulatedRuns({ capacity: 2_000, noise: 0.05 });
  const lastVerdicts = new Map<number, string>();
  const released: number[] = [];
  const release = async (slot: number): Promise<void> => {
    released.push(slot);
    lastVerdicts.delete(slot);
  };
  const pool = new SlotPool({ reporter, followsCpu, release });
  pool.resize(slots);
  const finish = async (step: StudyStep): Promise<StudyRun> => {
    do await tick();
    while (random() < 0.7);
    const networksBeside = pool.networksBeside(step.slot);
    const run = {
      ...(await simulated.execute(step)),
      networksBeside,
      ...behavior?.(step.settings.scenario, networksBeside),
    };
    lastVerdicts.set(step.slot, run.verdict);
    return run;
  };
  const execute = (step: StudyStep): Promise<StudyRun> => {
    const { scenario = "no-fault" } = step.settings;
    const before = step.needsNewNetwork ? undefined : lastVerdicts.get(step.slot);
    expect(scenario === "no-fault" ? [undefined, "pass"] : ["pass"]).toContain(study.scenarios && before);
    return finish(step);
  };
  const recover = async (step: StudyStep) => (step.slot % 2 === 0 ? await finish(step) : undefined);
  const saved: StudyRecord[] = [];
  const save = async (record: StudyRecord) => void saved.push(studyRecordSchema.parse(record));
  const dependencies = { runner: { execute, recover }, save, reporter, pool, now: () => new Date(0) };
  const initial = from ?? newStudyRecord(study, new Date(0));
  const record = await (study.scenarios ? runScenarios : runStudy)(study, initial, dependencies);
  expect(new Set(record.runs.map(({ run }) => run)).size).toBe(record.runs.length);
  const rows = record.runs.map(({ settings }) => settings.scenario).filter((name) => name !== "no-fault");
  return {
    record,
    rows,
    saved,
    lines,
    released,
    mostAtOnce: Math.max(...saved.map(({ running = [] }) => running.length)),
  };
}

describe("a report card", () => {
  test.each([1, 3, 12, 32])("runs each row once with %i slots, and fails the same rows", async (slots) => {
    const behavior = (name?: string) => (name === "wipe" || name === "split") && ({ verdict: "fail" } as const);
    const { record, rows, mostAtOnce } = await simulate(card, slots, { behavior });
    expect(studyHeadline(record)).toBe("13 passed, 2 failed. Failed: wipe, split.");
    expect([rows.length, mostAtOnce]).toEqual([14, Math.min(slots, 14)]);
  });

  test("destroys the copies that no row is left for, and still repeats an invalid last row", async () => {
    let attempts = 0;
    const behavior = (name?: string) =>
      name === "power-failure" && ++attempts === 1 && ({ verdict: "invalid" } as const);
    const { record, released } = await simulate(card, 6, { behavior });
    expect([studyOutcome(record), attempts]).toEqual(["pass", 2]);
    expect(released.length).toBeGreaterThanOrEqual(4);
    expect(released).not.toContain(1);
  });

  test("runs no fault if the network fails without one", async () => {
    const { record, rows } = await simulate(card, 4, { behavior: () => ({ verdict: "fail" }) });
    expect([studyOutcome(record), rows, record.runs.length]).toEqual(["fail", [], 4]);
  });

  test("repeats runs that lack CPU with fewer slots, without using up their attempts", async () => {
    const behavior = (_: unknown, beside: number) => beside > 0 && ({ verdict: "invalid", lackedCpu: true } as const);
    expect(studyOutcome((await simulate(card, 12, { behavior, followsCpu: true })).record)).toBe("pass");
    expect(studyOutcome((await simulate(card, 12, { behavior })).record)).toBe("invalid");
  });

  test("stays incomplete if no new network gets a valid baseline", async () => {
    let runs = 0;
    const { record } = await simulate(card, 1, { behavior: () => runs++ > 1 && { verdict: "invalid" } });
    expect([studyOutcome(record), record.runs.length]).toEqual(["inconclusive", 6]);
  });

  test.each([1, 2, 8])("resumes with %i slots after a kill at any time", async (slots) => {
    const { saved } = await simulate(card, 4);
    for (const from of saved.filter((_, index) => index % 4 === slots % 4)) {
      const { record, rows } = await simulate(card, slots, { from });
      expect([studyOutcome(record), rows.length, isStudyComplete(card, record)]).toEqual(["pass", 14, true]);
    }
  });

  test("resumes a record that names only the current run", async () => {
    const { running: _, ...from } = (await simulate(card, 1)).saved[6] as StudyRecord;
    expect(from.current).not.toBeNull();
    expect(isStudyComplete(card, (await simulate(card, 3, { from })).record)).toBe(true);
  });
});

test("the estimate of the remaining time learns from the finished runs", async () => {
  const lastEstimate = async (tookMs: number) => {
    const { lines } = await simulate(card, 1, { behavior: () => ({ tookMs }) });
    return lines.find((line) => line.startsWith("run 15,"));
  };
  expect(await lastEstimate(0)).toContain("1 scenario and about 30 s left");
  expect(await lastEstimate(600_000)).toContain("1 scenario and about 9 min");
});

test("a sweep repeats no combination too often, and states what ran beside it", async () => {
  const { record, mostAtOnce } = await simulate(await loadStudy("examples/study-kv.yaml"), 5);
  expect([groupsOf(record).map(({ runs }) => runs.length), mostAtOnce]).toEqual([Array(9).fill(2), 5]);
  expect(studyHeadline(record)).toContain("18 of 18 runs shared the cluster with up to 4 other networks");
});

test("a capacity search runs one value at a time", async () => {
  const { record, mostAtOnce } = await simulate(await loadStudy("examples/capacity-kv.yaml"), 5);
  expect([studyOutcome(record), mostAtOnce]).toEqual(["pass", 1]);
});
