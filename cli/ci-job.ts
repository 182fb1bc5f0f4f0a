import { join, resolve } from "node:path";
import pLimit from "p-limit";
import { allFinished } from "../analysis/all-finished.ts";
import { studyHeadline, studyOutcome } from "../analysis/study/outcome.ts";
import { reportCardSuite } from "../analysis/study/report-card-formats.ts";
import { renderStudyMarkdown } from "../analysis/study/reports.ts";
import { checkExperiment, type ExperimentJob } from "../ci/job-experiment.ts";
import { matchFiles, readBaselines } from "../ci/job-inputs.ts";
import { jobText, publishJob, type ReportPaths, writeJobReports } from "../ci/job-reports.ts";
import { type FileResult, noResult, worstVerdict } from "../ci/job-result.ts";
import type { ParallelOptions } from "../engine/session.ts";
import { runOrResumeStudy } from "../engine/studies/run-or-resume.ts";
import { withClusterSlots } from "../engine/studies/slots/cluster-slots.ts";
import { fileInputError, formatProblem, messageOf } from "../schema/errors.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { readTextFile } from "../schema/files/text-file.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import { type LoadedStudy, loadStudy } from "../schema/study/load.ts";
import { isStudy } from "../schema/study/study.ts";
import { newNetworkRunners } from "./ci-runs.ts";
import { readExperiment } from "./read-experiment.ts";
import { type ComparisonOptions, comparisonSettings } from "./terminal/comparison-options.ts";
import type { CommandSession, ResultsOptions } from "./terminal/session.ts";

export interface JobOptions extends ResultsOptions, ComparisonOptions, ParallelOptions, ReportPaths {
  readonly runs?: number;
  readonly base?: string;
  readonly baselines: string;
}

/** A validated file that is ready to run. */
type Task = ExperimentTask | { readonly file: string; readonly study: LoadedStudy };

interface ExperimentTask extends ExperimentJob {
  readonly loaded: LoadedExperiment;
}

const unfinished = "The job stopped before there was a verdict.";

/** Runs `orrery ci run`. The reports are rewritten after each file, so a job that is killed leaves failing reports. */
export async function runJob(patterns: readonly string[], options: JobOptions, session: CommandSession): Promise<void> {
  if (/[\r\n]/.test(resolve(options.results))) {
    throw fileInputError(
      "--results",
      "the path contains a line break, which an output cannot hold.",
      "Use another folder.",
    );
  }
  await writeJobReports([noResult("job", unfinished)], options);
  const tasks = await readTasks(patterns, options, session).catch(async (error: unknown) => {
    const refused = [noResult("job", messageOf(error))];
    await writeJobReports(refused, options);
    await publishJob(refused, options);
    throw error;
  });

  const results = await runTasks(tasks, options, session);
  await publishJob(results, options);

  const verdict = worstVerdict(results);
  const files = results.map(({ file, verdict, reason, repeated, run }) => ({
    file,
    verdict,
    reason,
    run: run?.run,
    repeated: repeated.map(({ run }) => run),
  }));
  session.console.settle();
  session.console.result(jobText(results), { verdict, files });
  session.signals.command.throwIfAborted();
  if (verdict === "error") throw results.find((result) => result.verdict === "error")?.error;
  process.exitCode = exitCodes[verdict];
}

/** Runs the files in order. With several slots, all experiments start with the first one, and each study has the slots to itself. */
async function runTasks(tasks: readonly Task[], options: JobOptions, session: CommandSession): Promise<FileResult[]> {
  const { parallel = 1 } = options;
  const finished = new Map<Task, FileResult>();
  const results = () => tasks.map((task) => finished.get(task) ?? noResult(task.file, unfinished));
  const inOrder = pLimit(1);
  const finish = async (task: Task, result: FileResult): Promise<void> => {
    finished.set(task, result);
    await inOrder(() => writeJobReports(results(), options));
  };
  const runExperiments = (group: readonly ExperimentTask[]) =>
    withClusterSlots({ parallel, experiments: group.map(({ loaded }) => loaded), options }, session, async (slots) => {
      await slots.removeLeftovers();
      const runnerOf = newNetworkRunners(slots, options, session);
      await allFinished(group.map(async (task) => finish(task, await checkExperiment(task, runnerOf(task.loaded)))));
    });

  for (const task of tasks) {
    if (session.signals.command.aborted || finished.has(task)) continue;
    const group = "study" in task || parallel === 1 ? [task] : tasks.filter((one) => "loaded" in one);
    for (const one of group) session.console.info(`running ${one.file} (${tasks.indexOf(one) + 1} of ${tasks.length})`);
    try {
      if ("study" in task) await finish(task, await checkStudy(task.study, task.file, options, session));
      else await runExperiments(group.filter((one) => "loaded" in one));
    } catch (error) {
      for (const one of group) await finish(one, { ...noResult(one.file, messageOf(error)), error });
    }
  }
  return results();
}

/** Validates all inputs before anything is deployed. */
async function readTasks(patterns: readonly string[], options: JobOptions, session: CommandSession): Promise<Task[]> {
  const files = matchFiles(patterns);
  const comparison = comparisonSettings(options);
  const stored = await readBaselines(process.cwd(), options.baselines, options.base);
  const tasks: Task[] = [];
  for (const file of files) {
    if (isStudy(String(await readTextFile(file, "kv.yaml")))) {
      const study = await loadStudy(file, options.set);
      for (const warning of study.base.warnings) session.console.warn(formatProblem(warning));
      tasks.push({ file, study });
    } else {
      const loaded = await readExperiment([file], session, options);
      const baselines = stored.filter(({ runs }) => runs.some((run) => run.experiment === loaded.experiment.name));
      tasks.push({ file, loaded, baselines, runs: options.runs, comparison });
    }
  }
  return tasks;
}

/**
 * Runs a study, which repeats its own invalid runs. In CI a study never resumes, because earlier runs may have tested
 * other code.
 */
async function checkStudy(
  study: LoadedStudy,
  file: string,
  options: JobOptions,
  session: CommandSession,
): Promise<FileResult> {
  const found = join(options.results, "found");
  const { record } = await runOrResumeStudy(study, file, { ...options, found, restart: true, destroy: true }, session);
  return {
    file,
    verdict: studyOutcome(record),
    reason: studyHeadline(record),
    repeated: [],
    scenarios: record.scenarios && reportCardSuite(record),
    details: [renderStudyMarkdown(record)],
  };
}
