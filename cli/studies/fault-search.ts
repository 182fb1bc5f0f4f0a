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
import { violationName } from "../../schema/results/violation-names.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import type { Found, RunMarks, StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { formatSeconds } from "../terminal/console.ts";
import type { StudyDependencies } from "./recorded-runs.ts";
import type { RunSource } from "./run-source.ts";
import { baseExperimentOf, type FaultStudy, searchPlanOf } from "./search-plan.ts";
import { executeStudy } from "./study-loop.ts";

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

const marksOf = ({ isControl, upgrade, alone }: Variant = {}): RunMarks => ({
  ...(isControl && { isControl }),
  ...(upgrade && alone === undefined && { upgradeVariations: Object.keys(upgrade) }),
});

const countOf = ({ broke = 0, of = 0 } = {}) => ({ broke, of });

interface SearchDependencies extends StudyDependencies {
  /** The output folder for the experiments that reproduce the findings. */
  readonly folder: string;
  /** The path of the study file, as the user specified it. */
  readonly file: string;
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
  { folder, file, ...dependencies }: SearchDependencies,
): Promise<StudyRecord> {
  const search = restoreSearch(study, initialRecord);
  const frame = baseExperimentOf(study);
  const source: RunSource = {
    repeatsAfterError: true,
    next({ number }, { running }) {
      const { next, needsNewNetwork } = search;
      if (next === undefined || number > 1 || running.length > 0) return undefined;
      const settings = scheduleSettings(next, frame);
      return { settings, label: describeSchedule(next), loadMs: next.measureMs, needsNewNetwork, marks: marksOf(next) };
    },
    async ended(_, run) {
      if (run === undefined) return {};
      search.add(toSearchRun(run));
      const found: Found[] = [];
      for (const finding of search.findings.values()) {
        // A user's checker may report a kind with the name of a renamed one. That kind keeps its file.
        const name = search.findings.has(violationName(finding.what)) ? finding.what : violationName(finding.what);
        found.push(await writeFinding(finding, study, frame, { folder, name, file }));
      }
      return { found, ...(frame.upgrade && { upgradeVariations: [...frame.upgrade.variations] }) };
    },
    outlook: () => `${formatSeconds(Math.max(0, study.break.for - search.pastRuns.spentMs) / 1000)} left`,
  };
  return await executeStudy(study, initialRecord, source, dependencies);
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
