import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readStudy, writeStudy } from "../../../analysis/study/folders.ts";
import { isFaultStudy, runSearch } from "../../../cli/studies/fault-search.ts";
import type { StudyRunner, StudyStep } from "../../../cli/studies/recorded-runs.ts";
import { isStudyComplete, newStudyRecord } from "../../../cli/studies/study.ts";
import { parseExperiment } from "../../../schema/load.ts";
import type { RunFindings } from "../../../schema/study/fault-search.ts";
import { type LoadedStudy, loadStudy } from "../../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../../schema/study/record.ts";
import { clock } from "../../support/results/studies.ts";
import { runRecord } from "../compare/support.ts";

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

/** A network that loses writes when a leader is cut off. */
function make({ run, settings, loaded }: StudyStep, what = "lost-writes"): StudyRun {
  const { faults, workload } = loaded.experiment;
  const cut = faults.find(
    (fault) => "links" in fault && JSON.stringify(fault.links).includes('"isolate":{"role":"leader"'),
  );
  const seen: RunFindings = {
    conclusive: true,
    broken: cut === undefined ? [] : [{ what, atMs: cut.at, text: "3 were lost" }],
    faults: faults.map(({ kind, at }) => ({ kind, whom: "", atMs: at, backMs: at + 3_000, leaderMs: null })),
  };
  const made = { verdict: "pass" as const, against: [], objectives: [], deployed: false, record: runRecord(run, {}) };
  return { ...made, run, settings, seen, tookMs: workload.phases.measure + 15_000 };
}

/** Carries the search out, and keeps what a killed command would leave behind. */
async function carryOut(record: StudyRecord, runner: StudyRunner, now: () => Date): Promise<StudyRecord> {
  if (!isFaultStudy(study)) throw new Error("this study searches for no faults");
  let saved = record;
  const save = async (changed: StudyRecord) => {
    saved = structuredClone(changed);
  };
  const means = { runner, save, now, console: { info: () => undefined, warn: () => undefined } };
  await runSearch(study, record, { ...means, folder: join(folder, "found"), file: "break.yaml" }).catch((error) => {
    if (!String(error).includes("killed")) throw error;
  });
  return saved;
}

const madeIn = ({ runs }: StudyRecord): unknown[] => runs.map(({ settings }) => settings);

test("a search leaves the shortest experiment that breaks the network, and new networks after damaged ones", async () => {
  const steps: StudyStep[] = [];
  const runner: StudyRunner = {
    execute: async (step) => {
      steps.push(step);
      return make(step);
    },
    recover: async () => undefined,
  };
  const record = await carryOut(newStudyRecord(study, new Date(0)), runner, clock());
  expect(isStudyComplete(study, record)).toBe(true);
  expect(record.found).toMatchObject([{ what: "lost-writes", broke: 8, of: 8 }]);
  const damaged = record.runs.map(({ seen }) => (seen?.broken.length ?? 0) > 0);
  expect(steps.map(({ needsNewNetwork }) => needsNewNetwork)).toEqual([false, ...damaged.slice(0, -1)]);
  const text = await readFile(join(folder, "found/lost-writes.yaml"), "utf8");
  const { experiment } = parseExperiment(text, "found/lost-writes.yaml");
  expect(experiment.faults).toMatchObject([{ kind: "partition", for: 3_000, links: { isolate: { role: "leader" } } }]);
  expect(experiment.objectives).toMatchObject([{ metric: "lost_writes", max: 0 }]);
});

test("runs and found files have the search's time to recover, and enough load to exceed it", async () => {
  const steps: StudyStep[] = [];
  const runner: StudyRunner = {
    execute: async (step) => {
      steps.push(step);
      return make(step, "no-recovery");
    },
    recover: async () => undefined,
  };
  await carryOut(newStudyRecord(study, new Date(0)), runner, clock());
  expect(new Set(steps.map(({ loaded }) => loaded.experiment.recover))).toEqual(new Set([15_000]));
  const text = await readFile(join(folder, "found/no-recovery.yaml"), "utf8");
  const { experiment } = parseExperiment(text, "found/no-recovery.yaml");
  expect(experiment).toMatchObject({ recover: 15_000, objectives: [], faults: [{ at: 3_000, for: 3_000 }] });
  expect(experiment.workload.phases.measure).toBeGreaterThan(6_000 + 15_000);
});

test.each([
  ["old-values", "stale-reads", "Stale reads"],
  ["different-data", "missing-writes", "Missing writes"],
])("a stored search that found %s resumes, and writes the file under both names", async (id, name, words) => {
  const runner: StudyRunner = { execute: async (step) => make(step, id), recover: async () => undefined };
  const complete = await carryOut(newStudyRecord(study, new Date(0)), runner, clock());
  const runs = complete.runs.slice(0, -2);
  const stored = JSON.stringify({ ...complete, runs }).replaceAll('"conclusive":', '"tells":');
  await writeFile(join(folder, "study.json"), stored);
  await rm(join(folder, "found"), { recursive: true });

  const resumed = await carryOut(await readStudy(folder), runner, clock());
  expect(madeIn(resumed)).toEqual(madeIn(complete));
  expect(resumed.found).toMatchObject([{ what: id, file: join(folder, `found/${name}.yaml`) }]);
  const text = await readFile(join(folder, `found/${name}.yaml`), "utf8");
  expect(text).toContain(`# ${words} in 8 of 8 runs`);
  expect(await readFile(join(folder, `found/${id}.yaml`), "utf8")).toBe(text);

  await writeStudy(folder, resumed);
  const written = JSON.parse(await readFile(join(folder, "study.json"), "utf8"));
  expect(written.runs[0].seen).toMatchObject({ conclusive: true, tells: true });
  expect(await readStudy(folder)).toEqual(resumed);
});

test("a search that is killed again and again makes the same runs", async () => {
  const whole = await carryOut(
    newStudyRecord(study, new Date(0)),
    { execute: async (step) => make(step), recover: async () => undefined },
    clock(),
  );
  const now = clock();
  let record = newStudyRecord(study, new Date(0));
  for (let kills = 0; !isStudyComplete(study, record); kills += 1) {
    expect(kills).toBeLessThan(40);
    let left = 2;
    const runner: StudyRunner = {
      execute: async (step) => {
        left -= 1;
        if (left < 0) throw new Error("killed");
        return make(step);
      },
      // Of two runs one was complete when its command died.
      recover: async (step) => (kills % 2 === 0 ? make(step) : undefined),
    };
    record = await carryOut(record, runner, now);
  }
  expect(madeIn(record)).toEqual(madeIn(whole));
  expect(record.found).toEqual(whole.found?.map((found) => ({ ...found, run: expect.any(String) })));
});
