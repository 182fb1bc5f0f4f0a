import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { reproducerObjectives } from "../../analysis/fault-search/base-experiment.ts";
import type { SearchFinding } from "../../analysis/fault-search/minimize.ts";
import { renderReproducerFile } from "../../analysis/fault-search/reproducer-file.ts";
import {
  type BaseExperiment,
  describeSchedule,
  scheduleSettings,
  type Variant,
} from "../../analysis/fault-search/schedule.ts";
import { FaultSearch } from "../../analysis/fault-search/search.ts";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import { RunFailure } from "../../schema/errors.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import type { Found, StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { formatSeconds } from "../terminal/console.ts";
import { RecordedRuns, type SearchMarks, type StudyDependencies } from "./recorded-runs.ts";
import { baseExperimentOf, type FaultStudy, searchPlanOf } from "./search-plan.ts";

export const isFaultStudy = (study: LoadedStudy): study is FaultStudy => study.break !== undefined;

/** Rebuilds the state of a fault search by replaying the runs in a study record. */
export function restoreSearch(study: FaultStudy, { runs }: Pick<StudyRecord, "runs">): FaultSearch {
  const search = new FaultSearch(searchPlanOf(study));
  for (const run of runs) search.add(toSearchRun(run));
  return search;
}

const toSearchRun = ({ run, seen, tookMs }: StudyRun) => ({
  run,
  tookMs,
  seen: seen ?? { conclusive: false, broken: [], faults: [] },
});

const marksOf = ({ isControl, upgrade, alone }: Variant = {}): SearchMarks => ({
  ...(isControl && { isControl }),
  ...(upgrade && alone === undefined && { upgradeVariations: Object.keys(upgrade) }),
});

const countOf = ({ broke = 0, of = 0 } = {}) => ({ broke, of });

interface SearchDependencies extends StudyDependencies {
  /** The output folder for the experiments that reproduce the findings. */
  readonly folder: string;
  /** The path of the study file, as the user specified it. */
  readonly file: string;
  /** The time budget for this command, in milliseconds. */
  readonly budgetMs?: number | undefined;
  /** Aborts when the user interrupts the command. */
  readonly signal?: AbortSignal;
}

/**
 * Runs the fault search until its time is used up. Each finding is written to an experiment file as soon as it is
 * discovered, and the file is updated as the fault schedule is minimized.
 *
 * @throws RunFailure if the infrastructure fails in two consecutive runs
 */
export async function runSearch(
  study: FaultStudy,
  initialRecord: StudyRecord,
  { folder, file, budgetMs = Number.POSITIVE_INFINITY, signal, ...dependencies }: SearchDependencies,
): Promise<StudyRecord> {
  const endMs = performance.now() + budgetMs;
  const runs = new RecordedRuns(study, initialRecord, dependencies);
  const search = restoreSearch(study, runs.record);
  const frame = baseExperimentOf(study);
  /** Adds the latest run of the record to the search, and writes the findings. */
  const accept = async (run: StudyRun): Promise<void> => {
    search.add(toSearchRun(run));
    const found: Found[] = [];
    for (const finding of search.findings.values()) {
      // A user's checker may report a kind with the name of a renamed one. That kind keeps its file.
      const name = search.findings.has(violationName(finding.what)) ? finding.what : violationName(finding.what);
      found.push(await writeFinding(finding, study, frame, { folder, name, file }));
    }
    await runs.update({ found, ...(frame.upgrade && { upgradeVariations: [...frame.upgrade.variations] }) });
  };
  const recovered = await runs.recover(marksOf(search.next));
  if (recovered !== undefined) await accept(recovered);
  let hasPreviousRunFailed = false;
  for (let next = search.next; next !== undefined && !runs.isStopped; next = search.next) {
    if (performance.now() + next.measureMs + search.pastRuns.overheadMs > endMs) {
      dependencies.console.info("the time budget is used up; run the same command to continue");
      break;
    }
    const leftMs = Math.max(0, study.break.for - search.pastRuns.spentMs);
    const text = `${formatSeconds(leftMs / 1000)} left: ${describeSchedule(next)}`;
    const needsNewNetwork: boolean = hasPreviousRunFailed || search.needsNewNetwork;
    const run: StudyRun | undefined = await runs
      .execute(scheduleSettings(next, frame), text, needsNewNetwork, marksOf(next))
      .catch((error: unknown) => {
        if (!(error instanceof RunFailure) || signal?.aborted || hasPreviousRunFailed) throw error;
        dependencies.console.warn(
          `the run ended without a verdict, and is repeated on a new network: ${error.message}`,
        );
        return undefined;
      });
    hasPreviousRunFailed = run === undefined;
    if (run !== undefined) await accept(run);
  }
  return runs.record;
}

async function writeFinding(
  { what, text, run, schedule, counted, control, alone }: SearchFinding,
  study: FaultStudy,
  frame: BaseExperiment,
  { folder, name, file }: { readonly folder: string; readonly name: string; readonly file: string },
): Promise<Found> {
  const objectives = reproducerObjectives(what, study.base.experiment);
  const { source } = study.experimentWith({ ...scheduleSettings(schedule, frame), objectives });
  const found = {
    what,
    text,
    run,
    faults: describeSchedule(schedule),
    broke: counted.broke,
    of: counted.of,
    ...(study.break.control && { control: countOf(control) }),
    ...(frame.upgrade && {
      upgrade: {
        isCoordinated: frame.upgrade.isCoordinated,
        ...(schedule.upgrade && { alone: { old: countOf(alone?.old), new: countOf(alone?.new) } }),
      },
    }),
  };
  const path = join(folder, `${name}.yaml`);
  await mkdir(folder, { recursive: true });
  const content = renderReproducerFile(source, found, file);
  await writeAtomically(path, content);
  // Existing scripts read the file of a renamed kind under its former name.
  if (name !== what) await writeAtomically(join(folder, `${what}.yaml`), content);
  return { ...found, file: path };
}
