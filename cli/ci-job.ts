import { join, resolve } from "node:path";
import { toLoadedRun } from "../analysis/compare/runs.ts";
import { studyHeadline, studyOutcome } from "../analysis/study/outcome.ts";
import { reportCardSuite } from "../analysis/study/report-card-formats.ts";
import { renderStudyMarkdown } from "../analysis/study/reports.ts";
import { checkExperiment, type ExperimentRunner } from "../ci/job-experiment.ts";
import { matchFiles, readBaselines } from "../ci/job-inputs.ts";
import { jobText, publishJob, type ReportPaths, writeJobReports } from "../ci/job-reports.ts";
import { type FileResult, noResult, worstVerdict } from "../ci/job-result.ts";
import { fileInputError, formatProblem, messageOf } from "../schema/errors.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { readTextFile } from "../schema/files/text-file.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import { type LoadedStudy, loadStudy } from "../schema/study/load.ts";
import { isStudy } from "../schema/study/study.ts";
import { readExperiment } from "./read-experiment.ts";
import { destroyAfterRuns } from "./stages/clean-up/clean-up.ts";
import { printVerdict } from "./stages/judge/judge.ts";
import { newRunId, type ReadyStack } from "./stages/request.ts";
import { executeRun, setUp } from "./stages/run.ts";
import { runOrResumeStudy } from "./studies/run-or-resume.ts";
import { type ComparisonOptions, comparisonSettings } from "./terminal/comparison-options.ts";
import type { ResultsOptions, Session } from "./terminal/session.ts";

export interface JobOptions extends ResultsOptions, ComparisonOptions, ReportPaths {
  readonly runs?: number;
  readonly base?: string;
  readonly baselines: string;
}

/** A validated file that is ready to run. */
interface Task {
  readonly file: string;
  run(): Promise<FileResult>;
}

const unfinished = "The job stopped before there was a verdict.";

/** Runs `orrery ci run`. The reports are rewritten after each file, so a job that is killed leaves failing reports. */
export async function runJob(patterns: readonly string[], options: JobOptions, session: Session): Promise<void> {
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

  const results = tasks.map(({ file }) => noResult(file, unfinished));
  for (const [index, { file, run }] of tasks.entries()) {
    if (session.signals.command.aborted) break;
    session.console.info(`running ${file} (${index + 1} of ${tasks.length})`);
    results[index] = await run().catch((error: unknown) => ({ ...noResult(file, messageOf(error)), error }));
    await writeJobReports(results, options);
  }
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

/** Validates all inputs before anything is deployed. */
async function readTasks(patterns: readonly string[], options: JobOptions, session: Session): Promise<Task[]> {
  const files = matchFiles(patterns);
  const comparison = comparisonSettings(options);
  const stored = await readBaselines(process.cwd(), options.baselines, options.base);
  const tasks: Task[] = [];
  for (const file of files) {
    if (isStudy(String(await readTextFile(file, "examples/kv.yaml")))) {
      const study = await loadStudy(file, options.set);
      for (const warning of study.base.warnings) session.console.warn(formatProblem(warning));
      tasks.push({ file, run: () => checkStudy(study, file, options, session) });
    } else {
      const loaded = await readExperiment([file], session, options);
      const baselines = stored.filter(({ runs }) => runs.some((run) => run.experiment === loaded.experiment.name));
      const job = { file, baselines, runs: options.runs, comparison };
      tasks.push({ file, run: () => checkExperiment(job, clusterRunner(loaded, options, session)) });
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
  session: Session,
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

function clusterRunner(loaded: LoadedExperiment, options: JobOptions, session: Session): ExperimentRunner {
  const { name } = loaded.experiment;
  const { console } = session;
  let owned: ReadyStack | undefined;
  return {
    async run() {
      const ready = await setUp(loaded, options, session);
      if (ready.wasDeployed) {
        const fix = `Run \`orrery destroy ${ready.stack.name}\` if it is no longer needed, or pass --set name=<another>.`;
        throw fileInputError("name", `the network ${name} is already deployed, and a CI job needs a new one.`, fix);
      }
      owned = ready;
      const results = resolve(options.results);
      const run = newRunId(new Date());
      const outcome = await executeRun({ loaded, ...ready, run, results, isDestroyedAfter: () => true, ...session });
      // Standard output is reserved for the verdict of the job.
      printVerdict(outcome, { ...console, result: console.info });
      return { summary: outcome.summary, record: toLoadedRun(outcome.analysis).record };
    },
    async destroy() {
      const ready = owned;
      owned = undefined;
      if (ready !== undefined && !session.signals.command.aborted) await destroyAfterRuns(ready, session);
    },
  };
}
