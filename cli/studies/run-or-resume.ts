import { resolve } from "node:path";
import { findStudy, readStudy, studyFolder, writeStudy } from "../../analysis/study/folders.ts";
import { writeStudyReports } from "../../analysis/study/reports.ts";
import { hasTwins, type LoadedStudy, needsOwnNetwork } from "../../schema/study/load.ts";
import type { StudyRecord } from "../../schema/study/record.ts";
import type { ResultsOptions, Session } from "../terminal/session.ts";

export interface StudyOptions extends ResultsOptions {
  /** The folder for the experiments that a fault search finds. */
  readonly found?: string;
  readonly restart?: boolean;
  readonly budget?: number;
  readonly destroy?: boolean;
}

/**
 * Executes a study's remaining runs and writes the reports for all completed runs, even if the study is interrupted.
 */
export async function runOrResumeStudy(
  written: LoadedStudy,
  file: string,
  options: StudyOptions,
  session: Session,
): Promise<{ readonly record: StudyRecord; readonly page: string }> {
  // Imported lazily, because it loads Pulumi, which is slow.
  const { runStudy, isStudyComplete, newStudyRecord } = await import("./study.ts");
  const { runSearch, isFaultStudy } = await import("./fault-search.ts");
  const { runScenarios } = await import("./scenario-study.ts");
  const { StudyRuns } = await import("./study-runs.ts");
  const { withSupportedFaults } = await import("./supported-faults.ts");
  const study = await withSupportedFaults(written, options, session);
  const results = resolve(options.results);
  const earlier = await findResumableRecord(study, results, options);
  let record = earlier !== undefined && !isStudyComplete(study, earlier) ? earlier : newStudyRecord(study, new Date());
  const folder = studyFolder(results, record);
  const runner: InstanceType<typeof StudyRuns> = new StudyRuns(study, options, results, session, {
    isInherited: record.wasDeployed === false,
    save: () => save(record),
  });
  const save = async (changed: StudyRecord): Promise<void> => {
    const { wasDeployed = runner.wasDeployed } = changed;
    record = { ...changed, ...(wasDeployed === undefined ? {} : { wasDeployed }) };
    await writeStudy(folder, record);
  };
  try {
    const { console } = session;
    const dependencies = { runner, save, console, now: () => new Date(), budgetMs: options.budget };
    if (isFaultStudy(study))
      await runSearch(study, record, {
        ...dependencies,
        folder: options.found ?? "found",
        file,
        signal: session.signals.command,
      });
    else await (study.scenarios ? runScenarios : runStudy)(study, record, dependencies);
    // Faults that Orrery chooses, and twins (duplicated members), can leave the network damaged.
    const destroys = options.destroy === true || needsOwnNetwork(study) || hasTwins(study);
    await runner.close(destroys, record.wasDeployed === true);
    // If a network of this name exists when the study continues, it is the user's.
    if (destroys && record.wasDeployed === false) await writeStudy(folder, { ...record, wasDeployed: undefined });
  } finally {
    session.console.settle();
    if (record.runs.length > 0) await writeStudyReports(folder, record);
    if (session.signals.command.aborted) session.console.info("run the same command to resume this study");
  }
  return { record, page: resolve(folder, "study.html") };
}

/** Returns the study's latest record, unless the study has changed since then or the user requested a restart. */
async function findResumableRecord(
  { name, digest, base }: LoadedStudy,
  results: string,
  { restart }: StudyOptions,
): Promise<StudyRecord | undefined> {
  const folder = restart === true ? undefined : await findStudy(results, `${base.experiment.name}/${name}`);
  const record = folder === undefined ? undefined : await readStudy(folder);
  return record?.digest === digest ? record : undefined;
}
