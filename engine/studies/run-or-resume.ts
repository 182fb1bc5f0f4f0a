import { resolve } from "node:path";
import { allFinished } from "../../analysis/all-finished.ts";
import { writeStudy } from "../../analysis/study/folders.ts";
import { writeStudyReports } from "../../analysis/study/reports.ts";
import { type LoadedStudy, needsOwnNetwork } from "../../schema/study/load.ts";
import { type StudyRecord, type StudyRun, startedRunsOf } from "../../schema/study/record.ts";
import type { Claim } from "../network/lease.ts";
import type { RunOptions, Session } from "../session.ts";
import { isFaultStudy, runSearch } from "./fault-search.ts";
import { initialRecord } from "./initial-record.ts";
import { destroysAtEnd, isFailureToKeep, type LifetimeOptions } from "./network-lifetime.ts";
import type { StudyDependencies } from "./recorded-runs.ts";
import { runScenarios } from "./scenario-study.ts";
import { type ClusterSlots, withClusterSlots } from "./slots/cluster-slots.ts";
import { StoredStudy } from "./stored-study.ts";
import { isStudyComplete, runStudy } from "./study.ts";
import { StudyRuns } from "./study-runs.ts";
import { withSupportedFaults } from "./supported-faults.ts";

export interface StudyOptions extends RunOptions, LifetimeOptions {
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
  const study = await withSupportedFaults(written, options, session);
  // Other networks would distort the studies that measure speed. Scripts expect a kept network under the experiment's name.
  const { parallel = needsOwnNetwork(study) && options.keepFailed !== true ? "auto" : 1 } = options;
  const experiments = study.points.map(({ loaded }) => loaded);
  return await withClusterSlots({ parallel, experiments, options }, session, async (slots) => {
    const results = resolve(options.results);
    const { record, claim } = await initialRecord(study, { ...options, results }, session.reporter);
    const stored = new StoredStudy(results, record);
    // The reports of a card with kept runs are written even if no further run starts.
    if (record.runs.length > 0) await stored.update({});
    try {
      await slots.removeLeftovers(startedRunsOf(stored.record).map(({ slot }) => slot));
      const kept = await runInSlots({ study, file, options: { ...options, results }, stored, claim }, slots, session);
      return { record: stored.record, page: resolve(stored.folder, "study.html"), kept };
    } finally {
      if (stored.record.runs.length > 0) await writeStudyReports(stored.folder, stored.record);
      if (session.signals.command.aborted) session.reporter.info("run the same command to resume this study");
    }
  });
}

interface OpenStudy {
  readonly study: LoadedStudy;
  readonly file: string;
  readonly options: StudyOptions;
  readonly stored: StoredStudy;
  readonly claim: Claim;
}

/** @returns the stack that `--keep-failed` has kept, if any */
async function runInSlots(
  { study, file, options, stored, claim }: OpenStudy,
  slots: ClusterSlots,
  { reporter, signals }: Session,
): Promise<string | undefined> {
  const runnerOf: (slot: number) => StudyRuns = slots.perSlot(
    (slot) =>
      new StudyRuns(study, options, slot, {
        claim,
        record: () => stored.record,
        save: (programs) =>
          stored.update({ programs, ...(slot.number === 1 && { wasDeployed: !runnerOf(1).isOwned }) }),
      }),
  );
  let kept: { readonly slot: number; readonly stack: string } | undefined;
  const dependencies: StudyDependencies = {
    runner: {
      execute: (step) => runnerOf(step.slot).execute(step),
      recover: (step) => runnerOf(step.slot).recover(step),
    },
    // The runners maintain these two fields.
    save: ({ programs: _, wasDeployed: __, ...changes }) => stored.update(changes),
    async stopsAfter(run: StudyRun) {
      const { slot = 1 } = run;
      if (options.keepFailed === true && isFailureToKeep(study, run))
        kept = { slot, stack: await runnerOf(slot).keep() };
      return kept !== undefined;
    },
    reporter,
    now: () => new Date(),
    budgetMs: options.budget,
    pool: slots.pool,
    progress: slots.progress,
    signal: signals.command,
  };
  if (isFaultStudy(study))
    await runSearch(study, stored.record, { ...dependencies, folder: options.found ?? "found", file });
  else await (study.scenarios ? runScenarios : runStudy)(study, stored.record, dependencies);

  const destroys = kept?.slot !== 1 && destroysAtEnd(study, options);
  slots.progress.begin(1, "finished");
  await allFinished([runnerOf(1).close(destroys), slots.releaseCopies()]);
  if (isStudyComplete(study, stored.record)) await runnerOf(1).keep();
  if ((destroys || kept?.slot === 1) && stored.record.wasDeployed === false)
    await writeStudy(stored.folder, { ...stored.record, wasDeployed: undefined });
  return kept?.stack;
}
