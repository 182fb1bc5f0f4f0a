import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readStudy, writeStudy } from "../../../../analysis/study/folders.ts";
import { isFaultStudy, runSearch } from "../../../../engine/studies/fault-search.ts";
import type { StudyRunner, StudyStep } from "../../../../engine/studies/recorded-runs.ts";
import { SlotPool } from "../../../../engine/studies/slots/slot-pool.ts";
import { isStudyComplete, newStudyRecord } from "../../../../engine/studies/study.ts";
import { RunFailure } from "../../../../schema/errors.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import type { RunFindings } from "../../../../schema/study/fault-search.ts";
import { type LoadedStudy, loadStudy } from "../../../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../../../schema/study/record.ts";
import { runRecord } from "../../../support/results/run-records.ts";
import { clock } from "../../../support/results/studies.ts";

let folder: string;
let study: LoadedStudy;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "orrery-break-test-"));
  const file = join(folder, "break.yaml");
  const experiment = resolve("examples/kv.yaml");
  await writeFile(
    file,
    `schema: orrery/study/v1\nexperiment: ${experiment}\nbreak: {with: [kill, partition], for: 20m}\n`,
  );
  study = await loadStudy(file);
});
afterAll(async () => await rm(folder, { recursive: true }));

/** Simulates a run on a network that has a failure of the given kind when its leader is isolated. */
function simulateRun({ run, settings, loaded }: StudyStep, failureKind = "lost-writes"): StudyRun {
  const { faults, workload } = loaded.experiment;
  const cut = faults.find(
    (fault) => "links" in fault && JSON.stringify(fault.links).includes('"isolate":{"role":"leader"'),
  );
  const findings: RunFindings = {
    conclusive: true,
    broken: cut === undefined ? [] : [{ what: failureKind, atMs: cut.at, text: "3 were lost" }],
    faults: faults.map(({ kind, at }) => ({ kind, whom: "", atMs: at, backMs: at + 3_000, leaderMs: null })),
  };
  const defaults = {
    verdict: "pass" as const,
    against: [],
    objectives: [],
    deployed: false,
    record: runRecord(run, {}),
  };
  return { ...defaults, run, settings, seen: findings, tookMs: workload.phases.measure + 15_000 };
}

/** Runs the search and returns the last saved record, which is what remains if the command is killed. */
async function executeSearch(
  record: StudyRecord,
  runner: StudyRunner,
  now: () => Date,
  slots = 1,
): Promise<StudyRecord> {
  if (!isFaultStudy(study)) throw new Error("the study is not a fault search");
  let saved = record;
  const save = async (changed: StudyRecord) => {
    saved = structuredClone(changed);
  };
  const reporter = { info: () => undefined, warn: () => undefined };
  const pool = new SlotPool({ reporter });
  pool.resize(slots);
  const dependencies = { runner, save, now, reporter, pool };
  await runSearch(study, record, { ...dependencies, folder: join(folder, "found"), file: "break.yaml" }).catch(
    (error) => {
      if (!String(error).includes("killed")) throw error;
    },
  );
  return saved;
}

const settingsOfRuns = ({ runs }: StudyRecord): unknown[] => runs.map(({ settings }) => settings);

test("a search writes a minimal reproducer, and deploys a new network after each run that finds a failure", async () => {
  const steps: StudyStep[] = [];
  const runner: StudyRunner = {
    execute: async (step) => {
      steps.push(step);
      return simulateRun(step);
    },
    recover: async () => undefined,
  };
  const record = await executeSearch(newStudyRecord(study, new Date(0)), runner, clock());
  expect(isStudyComplete(study, record)).toBe(true);
  expect(record.found).toMatchObject([{ what: "lost-writes", broke: 8, of: 8 }]);
  const damaged = record.runs.map(({ seen }) => (seen?.broken.length ?? 0) > 0);
  expect(steps.map(({ needsNewNetwork }) => needsNewNetwork)).toEqual([false, ...damaged.slice(0, -1)]);
  const text = await readFile(join(folder, "found/lost-writes.yaml"), "utf8");
  const { experiment } = parseExperiment(text, "found/lost-writes.yaml");
  expect(experiment.faults).toMatchObject([{ kind: "partition", for: 3_000, links: { isolate: { role: "leader" } } }]);
  expect(experiment.objectives).toMatchObject([{ metric: "lost_writes", max: 0 }]);
});

test("search runs and reproducers use the search's recovery timeout, and a reproducer sends load until after that timeout", async () => {
  const steps: StudyStep[] = [];
  const runner: StudyRunner = {
    execute: async (step) => {
      steps.push(step);
      return simulateRun(step, "no-recovery");
    },
    recover: async () => undefined,
  };
  await executeSearch(newStudyRecord(study, new Date(0)), runner, clock());
  expect(new Set(steps.map(({ loaded }) => loaded.experiment.recover))).toEqual(new Set([15_000]));
  const text = await readFile(join(folder, "found/no-recovery.yaml"), "utf8");
  const { experiment } = parseExperiment(text, "found/no-recovery.yaml");
  expect(experiment).toMatchObject({ recover: 15_000, objectives: [], faults: [{ at: 3_000, for: 3_000 }] });
  expect(experiment.workload.phases.measure).toBeGreaterThan(6_000 + 15_000);
});

test.each([
  ["old-values", "stale-reads", "Stale reads"],
  ["different-data", "missing-writes", "Missing writes"],
])(
  "a search saved with the old finding name %s can be resumed, and writes its reproducer under the old and new names",
  async (id, name, heading) => {
    const runner: StudyRunner = { execute: async (step) => simulateRun(step, id), recover: async () => undefined };
    const complete = await executeSearch(newStudyRecord(study, new Date(0)), runner, clock());
    const runs = complete.runs.slice(0, -2);
    const stored = JSON.stringify({ ...complete, runs }).replaceAll('"conclusive":', '"tells":');
    await writeFile(join(folder, "study.json"), stored);
    await rm(join(folder, "found"), { recursive: true });

    const resumed = await executeSearch(await readStudy(folder), runner, clock());
    expect(settingsOfRuns(resumed)).toEqual(settingsOfRuns(complete));
    expect(resumed.found).toMatchObject([{ what: id, file: join(folder, `found/${name}.yaml`) }]);
    const text = await readFile(join(folder, `found/${name}.yaml`), "utf8");
    expect(text).toContain(`# ${heading} in 8 of 8 runs`);
    expect(await readFile(join(folder, `found/${id}.yaml`), "utf8")).toBe(text);

    await writeStudy(folder, resumed);
    const written = JSON.parse(await readFile(join(folder, "study.json"), "utf8"));
    expect(written.runs[0].seen).toMatchObject({ conclusive: true, tells: true });
    expect(await readStudy(folder)).toEqual(resumed);
  },
);

test("a search that is repeatedly killed and resumed executes the same runs as an uninterrupted search", async () => {
  const uninterrupted = await executeSearch(
    newStudyRecord(study, new Date(0)),
    { execute: async (step) => simulateRun(step), recover: async () => undefined },
    clock(),
  );
  const now = clock();
  let record = newStudyRecord(study, new Date(0));
  for (let kills = 0; !isStudyComplete(study, record); kills += 1) {
    expect(kills).toBeLessThan(40);
    let runsUntilKill = 2;
    const runner: StudyRunner = {
      execute: async (step) => {
        runsUntilKill -= 1;
        if (runsUntilKill < 0) throw new Error("killed");
        return simulateRun(step);
      },
      // In every second attempt, the interrupted run had completed before the command was killed.
      recover: async (step) => (kills % 2 === 0 ? simulateRun(step) : undefined),
    };
    record = await executeSearch(record, runner, now);
  }
  expect(settingsOfRuns(record)).toEqual(settingsOfRuns(uninterrupted));
  expect(record.found).toEqual(uninterrupted.found?.map((found) => ({ ...found, run: expect.any(String) })));
});

test("a search that is killed with four runs in progress finishes in two slots, and replaces each damaged network", async () => {
  const now = clock();
  const steps: StudyStep[] = [];
  const kill = Promise.withResolvers<void>();
  const runnerUntil = (lastRun: number): StudyRunner => ({
    execute: async (step) => {
      if (steps.push(step) <= lastRun) return simulateRun(step);
      if (steps.length === lastRun + 4) kill.resolve();
      await kill.promise;
      throw new Error("killed");
    },
    recover: async (step) => (step.slot % 2 === 0 ? simulateRun(step) : undefined),
  });
  const killed = await executeSearch(newStudyRecord(study, new Date(0)), runnerUntil(9), now, 4);
  expect(killed.running).toHaveLength(4);
  for (const [index, { slot, needsNewNetwork }] of steps.entries()) {
    const previous = steps.slice(0, index).findLast((step) => step.slot === slot);
    expect(needsNewNetwork).toBe(previous !== undefined && simulateRun(previous).seen?.broken.length === 1);
  }
  await writeStudy(folder, killed);
  const record = await executeSearch(await readStudy(folder), runnerUntil(Infinity), now, 2);
  expect(isStudyComplete(study, record)).toBe(true);
  expect(record.runs).toHaveLength(steps.length - 2);
  expect(record.found).toMatchObject([{ faults: "partition leader at 3s for 3s", broke: 8, of: 8 }]);
});

/** Returns a runner whose runs with these numbers end in an infrastructure error, and the steps that it was given. */
function runnerFailingAt(...failing: readonly number[]) {
  const steps: StudyStep[] = [];
  const execute = async (step: StudyStep): Promise<StudyRun> => {
    if (failing.includes(steps.push(step))) throw new RunFailure("the driver exited with code 137");
    return simulateRun(step);
  };
  return { steps, runner: { execute, recover: async () => undefined } };
}

test("a run that ends in an infrastructure error is repeated on a new network, and the search continues unchanged", async () => {
  const undisturbed = await executeSearch(newStudyRecord(study, new Date(0)), runnerFailingAt().runner, clock());
  const { steps, runner } = runnerFailingAt(1, 3);
  const record = await executeSearch(newStudyRecord(study, new Date(0)), runner, clock());
  expect(steps[1]).toMatchObject({ settings: steps[0]?.settings, needsNewNetwork: true });
  expect(settingsOfRuns(record)).toEqual(settingsOfRuns(undisturbed));
});

test("a search replaces the network that an interrupted command left behind", async () => {
  const { steps, runner } = runnerFailingAt(1, 2);
  const killed = { ...runner, execute: () => Promise.reject(new Error("killed")) };
  const record = await executeSearch(newStudyRecord(study, new Date(0)), killed, clock());
  await expect(executeSearch(record, runner, clock())).rejects.toThrow("code 137");
  expect(steps[0]?.needsNewNetwork).toBe(true);
});

test("a search stops after two consecutive infrastructure errors", async () => {
  const { steps, runner } = runnerFailingAt(2, 3);
  await expect(executeSearch(newStudyRecord(study, new Date(0)), runner, clock())).rejects.toThrow("code 137");
  expect(steps).toHaveLength(3);
});
