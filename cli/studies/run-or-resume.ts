import { resolve } from "node:path";
import { studyFolder, writeStudy } from "../../analysis/study/folders.ts";
import { writeStudyReports } from "../../analysis/study/reports.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import type { ResultsOptions, Session } from "../terminal/session.ts";
import { destroysAtEnd, isFailureToKeep, type LifetimeOptions } from "./network-lifetime.ts";

export interface StudyOptions extends ResultsOptions, LifetimeOptions {
  /** The folder for the experiments that a fault search finds. */
  readonly found?: string;
  readonly restart?: boolean;
}

interface StudyResult {
  readonly record: StudyRecord;
  readonly page: string;
  /** The stack that `--keep-failed` has kept, if any. */
  readonly kept: string | undefined;
}

/**
 * Executes a study's remaining runs and writes the reports for all completed runs, even if the study is interrupted.
 */
export async function runOrResumeStudy(
  written: LoadedStudy,
  file: string,
  options: StudyOptions,
  session: Session,
): Promise<StudyResult> {
  // Imported lazily, because it loads Pulumi, which is slow.
  const { runStudy } = await import("./study.ts");
  const { initialRecord } = await import("./initial-record.ts");
  const { runSearch, isFaultStudy } = await import("./fault-search.ts");
  const { runScenarios } = await import("./scenario-study.ts");
  const { StudyRuns } = await import("./study-runs.ts");
  const { withSupportedFaults } = await import("./supported-faults.ts");
  const study = await withSupportedFaults(written, options, session);
  const results = resolve(options.results);
  let record = await initialRecord(study, { ...options, results }, session.console);
  const folder = studyFolder(results, record);
  const runner: InstanceType<typeof StudyRuns> = new StudyRuns(study, options, results, session, {
    isInherited: record.wasDeployed === false,
    record: () => record,
    save: (programs) => save(record, programs),
  });
  const save = async (changed: StudyRecord, programs = record.programs): Promise<void> => {
    const { wasDeployed = runner.wasDeployed } = changed;
    record = { ...changed, programs, ...(wasDeployed === undefined ? {} : { wasDeployed }) };
    await writeStudy(folder, record);
  };
  let kept: string | undefined;
  const stopsAfter = (run: StudyRun): boolean => {
    if (options.keepFailed === true && isFailureToKeep(study, run)) kept = runner.stackName;
    return kept !== undefined;
  };
  try {
    const { console } = session;
    const dependencies = { runner, save, stopsAfter, console, now: () => new Date(), budgetMs: options.budget };
    if (isFaultStudy(study))
      await runSearch(study, record, {
        ...dependencies,
        folder: options.found ?? "found",
        file,
        signal: session.signals.command,
      });
    else await (study.scenarios ? runScenarios : runStudy)(study, record, dependencies);
    const destroys = kept === undefined && destroysAtEnd(study, options);
    await runner.close(destroys, record.wasDeployed === true);
    // If a network of this name exists when the study continues, it is the user's.
    if ((destroys || kept !== undefined) && record.wasDeployed === false)
      await writeStudy(folder, { ...record, wasDeployed: undefined });
  } finally {
    session.console.settle();
    if (record.runs.length > 0) await writeStudyReports(folder, record);
    if (session.signals.command.aborted) session.console.info("run the same command to resume this study");
  }
  return { record, page: resolve(folder, "study.html"), kept };
}
