import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { expect, onTestFinished } from "vitest";
import { isFaultStudy, runSearch } from "../../../engine/studies/fault-search.ts";
import type { StudyStep } from "../../../engine/studies/recorded-runs.ts";
import { isStudyComplete, newStudyRecord } from "../../../engine/studies/study.ts";
import type { ExperimentOf } from "../../../schema/experiment.ts";
import { type Changes, loadExperiment } from "../../../schema/load.ts";
import { loadStudy } from "../../../schema/study/load.ts";
import { type StudyRun, studyRecordSchema } from "../../../schema/study/record.ts";
import { runRecord } from "./run-records.ts";
import { clock } from "./studies.ts";

export type Experiment = ExperimentOf<"kv">;
/** Returns the kind of a run's failure, "inconclusive" or false. */
export type Outcome = (experiment: Experiment) => string | false;
export const kills = { with: ["kill"], for: "30m" };

export async function studyOf(fields: object, control?: Changes) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-variants-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, "break.yaml");
  await writeFile(
    file,
    JSON.stringify({ schema: "orrery/study/v1", experiment: resolve("examples/kv.yaml"), break: kills, ...fields }),
  );
  return { folder, study: await loadStudy(file, {}, control) };
}

/** Runs a simulated search. */
export async function searchStudy(fields: object, outcomeOf: Outcome, control?: Changes) {
  const { folder, study } = await studyOf(fields, control);
  if (!isFaultStudy(study)) throw new Error("the study is not a fault search");
  const steps: StudyStep[] = [];
  const execute = async (step: StudyStep): Promise<StudyRun> => {
    steps.push(step);
    const { run, settings } = step;
    const experiment = step.loaded.experiment as Experiment;
    const outcome = outcomeOf(experiment);
    const upgrades = experiment.actions.flatMap(({ upgrade, at }) => (upgrade ? { kind: "upgrade", at } : []));
    const findings = {
      conclusive: outcome !== "inconclusive",
      broken: outcome && outcome !== "inconclusive" ? [{ what: outcome, atMs: 3_000, text: outcome }] : [],
      faults: [...experiment.faults, ...upgrades].map(({ kind, at }) => ({
        kind,
        whom: "",
        atMs: at,
        backMs: at + 3_000,
        leaderMs: null,
      })),
    };
    const tookMs = experiment.workload.phases.measure + 15_000;
    return {
      run,
      settings,
      seen: findings,
      tookMs,
      verdict: "pass",
      against: [],
      objectives: [],
      deployed: false,
      record: runRecord(run, {}),
    };
  };
  const record = await runSearch(study, newStudyRecord(study, new Date(0)), {
    runner: { execute, recover: async () => undefined },
    save: async () => undefined,
    now: clock(),
    reporter: { info: () => undefined, warn: () => undefined },
    folder,
    file: "break.yaml",
  });
  expect(isStudyComplete(study, studyRecordSchema.parse(JSON.parse(JSON.stringify(record))))).toBe(true);
  return { record, steps, found: async () => (await loadExperiment(record.found?.[0]?.file ?? "")).experiment };
}
