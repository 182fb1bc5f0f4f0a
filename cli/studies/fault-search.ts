import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { frameOf, objectivesFor } from "../../analysis/fault-search/base-experiment.ts";
import type { SearchPlan } from "../../analysis/fault-search/generate-schedule.ts";
import type { Finding } from "../../analysis/fault-search/minimize.ts";
import { foundFile } from "../../analysis/fault-search/reproducer-file.ts";
import { type Frame, faultsText, settingsOf, writtenFault } from "../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../analysis/fault-search/search.ts";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import { allows, recoveryWaitMs } from "../../schema/study/fault-choices.ts";
import { defaultRecoverMs } from "../../schema/study/fault-search.ts";
import type { FaultSearchRange, LoadedStudy } from "../../schema/study/load.ts";
import type { Found, StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { formatSeconds } from "../terminal/console.ts";
import { RecordedRuns, type StudySurroundings } from "./recorded-runs.ts";

/** A study that searches for faults. */
export type FaultStudy = LoadedStudy & { readonly break: FaultSearchRange };

export const searchesFaults = (study: LoadedStudy): study is FaultStudy => study.break !== undefined;

/**
 * Returns how long the load continues after the last fault. It is shorter if a checker waits for recovery after the
 * load, because that wait ends as soon as the network makes progress.
 */
const loadAfterMs = ({ recover }: FaultSearchRange, experiment: Experiment): number =>
  Math.max(Math.min(recover, defaultRecoverMs), recover - (recoveryWaitMs(experiment) ?? 0));

/** Rebuilds the state of a fault search by replaying the runs in a study record. */
export function searchOf({ break: range, seed, base }: FaultStudy, { runs }: Pick<StudyRecord, "runs">): FaultSearch {
  const { smaller } = frameOf(base.experiment);
  const plan: SearchPlan = {
    seed,
    forMs: range.for,
    recoverMs: loadAfterMs(range, base.experiment),
    atOnce: range.atOnce,
    choices: range.choices,
    fewerMembers: smaller?.members,
    allows: (faults, members) =>
      allows(
        members === undefined || smaller === undefined ? base.experiment : smaller.experiment,
        faults.map((fault) => writtenFault(fault)),
      ),
  };
  const search = new FaultSearch(plan);
  for (const run of runs) search.add(madeOf(run));
  return search;
}

const madeOf = ({ run, seen, tookMs }: StudyRun) => ({
  run,
  tookMs,
  seen: seen ?? { conclusive: false, broken: [], faults: [] },
});

interface SearchSurroundings extends StudySurroundings {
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
  begun: StudyRecord,
  { folder, file, budgetMs = Number.POSITIVE_INFINITY, ...means }: SearchSurroundings,
): Promise<StudyRecord> {
  const endMs = performance.now() + budgetMs;
  const runs = new RecordedRuns(study, begun, means);
  await runs.takeUp();
  const search = searchOf(study, runs.record);
  const frame = frameOf(study.base.experiment, study.break);
  for (let next = search.next; next !== undefined; next = search.next) {
    if (performance.now() + next.measureMs + search.experience.besideLoadMs > endMs) {
      means.console.info("the time budget is used up; run the same command to continue");
      break;
    }
    const leftMs = Math.max(0, study.break.for - search.experience.spentMs);
    const last = search.experience.runs.at(-1);
    const isUsable =
      last?.seen.conclusive === true && last.seen.broken.length === 0 && last.schedule.members === next.members;
    const text = `${formatSeconds(leftMs / 1000)} left: ${faultsText(next)}`;
    search.add(madeOf(await runs.make(settingsOf(next, frame), text, last !== undefined && !isUsable)));
    const found: Found[] = [];
    for (const finding of search.findings.values()) {
      // A user's checker may report a kind with the name of a renamed one. That kind keeps its file.
      const name = search.findings.has(violationName(finding.what)) ? finding.what : violationName(finding.what);
      found.push(await write(finding, study, frame, { folder, name, file }));
    }
    await runs.keep({ found });
  }
  return runs.record;
}

async function write(
  { what, text, run, schedule, counted }: Finding,
  study: FaultStudy,
  frame: Frame,
  { folder, name, file }: { readonly folder: string; readonly name: string; readonly file: string },
): Promise<Found> {
  const objectives = objectivesFor(what, study.base.experiment);
  const { source } = await study.experimentWith({ ...settingsOf(schedule, frame), objectives });
  const found = { what, text, run, faults: faultsText(schedule), broke: counted.broke, of: counted.of };
  const path = join(folder, `${name}.yaml`);
  await mkdir(folder, { recursive: true });
  const content = foundFile(source, found, file);
  await writeAtomically(path, content);
  // Existing scripts read the file of a renamed kind under its former name.
  if (name !== what) await writeAtomically(join(folder, `${what}.yaml`), content);
  return { ...found, file: path };
}
