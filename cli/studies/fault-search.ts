import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { baseExperiment, reproducerObjectives } from "../../analysis/fault-search/base-experiment.ts";
import type { SearchPlan } from "../../analysis/fault-search/generate-schedule.ts";
import type { SearchFinding } from "../../analysis/fault-search/minimize.ts";
import { renderReproducerFile } from "../../analysis/fault-search/reproducer-file.ts";
import {
  type BaseExperiment,
  describeSchedule,
  scheduleSettings,
  writtenFault,
} from "../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../analysis/fault-search/search.ts";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import { isValidWithFaults, recoveryWaitMs } from "../../schema/study/fault-choices.ts";
import { defaultRecoverMs } from "../../schema/study/fault-search.ts";
import type { FaultSearchRange, LoadedStudy } from "../../schema/study/load.ts";
import type { Found, StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { formatSeconds } from "../terminal/console.ts";
import { RecordedRuns, type StudyDependencies } from "./recorded-runs.ts";

/** A study that searches for faults. */
export type FaultStudy = LoadedStudy & { readonly break: FaultSearchRange };

export const isFaultStudy = (study: LoadedStudy): study is FaultStudy => study.break !== undefined;

/**
 * Returns how long the load continues after the last fault. It is shorter if a checker waits for recovery after the
 * load, because that wait ends as soon as the network makes progress.
 */
const loadAfterMs = ({ recover }: FaultSearchRange, experiment: Experiment): number =>
  Math.max(Math.min(recover, defaultRecoverMs), recover - (recoveryWaitMs(experiment) ?? 0));

/** Rebuilds the state of a fault search by replaying the runs in a study record. */
export function restoreSearch(
  { break: range, seed, base }: FaultStudy,
  { runs }: Pick<StudyRecord, "runs">,
): FaultSearch {
  const { smaller } = baseExperiment(base.experiment);
  const plan: SearchPlan = {
    seed,
    forMs: range.for,
    recoverMs: loadAfterMs(range, base.experiment),
    atOnce: range.atOnce,
    choices: range.choices,
    fewerMembers: smaller?.members,
    allows: (faults, members) =>
      isValidWithFaults(
        members === undefined || smaller === undefined ? base.experiment : smaller.experiment,
        faults.map((fault) => writtenFault(fault)),
      ),
  };
  const search = new FaultSearch(plan);
  for (const run of runs) search.add(toSearchRun(run));
  return search;
}

const toSearchRun = ({ run, seen, tookMs }: StudyRun) => ({
  run,
  tookMs,
  seen: seen ?? { conclusive: false, broken: [], faults: [] },
});

interface SearchDependencies extends StudyDependencies {
  /** The output folder for the experiments that reproduce the findings. */
  readonly folder: string;
  /** The path of the study file, as the user specified it. */
  readonly file: string;
  /** The time budget for this command, in milliseconds. */
  readonly budgetMs?: number | undefined;
}

/**
 * Runs the fault search until its time is used up. Each finding is written to an experiment file as soon as it is
 * discovered, and the file is updated as the fault schedule is minimized.
 */
export async function runSearch(
  study: FaultStudy,
  initialRecord: StudyRecord,
  { folder, file, budgetMs = Number.POSITIVE_INFINITY, ...dependencies }: SearchDependencies,
): Promise<StudyRecord> {
  const endMs = performance.now() + budgetMs;
  const runs = new RecordedRuns(study, initialRecord, dependencies);
  await runs.recover();
  const search = restoreSearch(study, runs.record);
  const frame = baseExperiment(study.base.experiment, study.break);
  for (let next = search.next; next !== undefined; next = search.next) {
    if (performance.now() + next.measureMs + search.pastRuns.overheadMs > endMs) {
      dependencies.console.info("the time budget is used up; run the same command to continue");
      break;
    }
    const leftMs = Math.max(0, study.break.for - search.pastRuns.spentMs);
    const last = search.pastRuns.runs.at(-1);
    const isUsable =
      last?.seen.conclusive === true && last.seen.broken.length === 0 && last.schedule.members === next.members;
    const text = `${formatSeconds(leftMs / 1000)} left: ${describeSchedule(next)}`;
    search.add(toSearchRun(await runs.execute(scheduleSettings(next, frame), text, last !== undefined && !isUsable)));
    const found: Found[] = [];
    for (const finding of search.findings.values()) {
      // A user's checker may report a kind with the name of a renamed one. That kind keeps its file.
      const name = search.findings.has(violationName(finding.what)) ? finding.what : violationName(finding.what);
      found.push(await writeFinding(finding, study, frame, { folder, name, file }));
    }
    await runs.update({ found });
  }
  return runs.record;
}

async function writeFinding(
  { what, text, run, schedule, counted }: SearchFinding,
  study: FaultStudy,
  frame: BaseExperiment,
  { folder, name, file }: { readonly folder: string; readonly name: string; readonly file: string },
): Promise<Found> {
  const objectives = reproducerObjectives(what, study.base.experiment);
  const { source } = await study.experimentWith({ ...scheduleSettings(schedule, frame), objectives });
  const found = { what, text, run, faults: describeSchedule(schedule), broke: counted.broke, of: counted.of };
  const path = join(folder, `${name}.yaml`);
  await mkdir(folder, { recursive: true });
  const content = renderReproducerFile(source, found, file);
  await writeAtomically(path, content);
  // Existing scripts read the file of a renamed kind under its former name.
  if (name !== what) await writeAtomically(join(folder, `${what}.yaml`), content);
  return { ...found, file: path };
}
