import { relative, resolve } from "node:path";
import { InvalidArgumentError } from "commander";
import { findStudy, readStudy, studyFolder, writeStudy } from "../../analysis/study/folders.ts";
import { writeStudyReports } from "../../analysis/study/reports.ts";
import { studyOutcome, studyText } from "../../analysis/study/words.ts";
import { exitCodes, formatProblem } from "../../schema/errors.ts";
import { hasTwins, type LoadedStudy, loadStudy } from "../../schema/study/load.ts";
import type { StudyRecord } from "../../schema/study/record.ts";
import { parseDuration } from "../../schema/units.ts";
import { openInBrowser } from "../terminal/browser.ts";
import { openSession, type ResultsOptions, type Session, setOption, targetCommand } from "../terminal/session.ts";

interface StudyOptions extends ResultsOptions {
  readonly found: string;
  readonly anew?: boolean;
  readonly budget?: number;
  readonly destroy?: boolean;
  readonly open?: boolean;
}

/** `orrery study <file>`: many runs of an experiment, with other values in each. */
export const command = targetCommand()
  .argument("<file>", "study file, such as examples/study-kv.yaml")
  .option(...setOption)
  .option("-o, --results <folder>", "results folder", "results")
  .option("--found <folder>", "output folder for experiments that reproduce the findings of a fault search", "found")
  .option("--anew", "start from scratch instead of resuming an interrupted study")
  .option("--budget <duration>", "time limit; the most informative runs go first, such as 20m", duration)
  .option("--destroy", "destroy the stack afterwards, unless it was already deployed")
  .option("--open", "open the page in the browser")
  .action(async (file: string, options: StudyOptions) => {
    const session = openSession(options);
    const study = await loadStudy(file, options.set);
    for (const warning of study.base.warnings) session.console.warn(formatProblem(warning));
    const { record, page } = await runOrResume(study, file, options, session);
    const outcome = studyOutcome(record);
    session.console.result(`${studyText(record)}\n\n${relative(process.cwd(), page)}`, { outcome, page, ...record });
    process.exitCode = exitCodes[outcome];
    if (options.open === true) openInBrowser(page, session.console);
  });

function duration(text: string): number {
  const ms = parseDuration(text);
  if (ms === undefined || ms === 0) throw new InvalidArgumentError("Expected a duration, such as 20m.");
  return ms;
}

/** Makes the runs that are missing, and the reports of all there are, also when it is interrupted. */
async function runOrResume(
  study: LoadedStudy,
  file: string,
  options: StudyOptions,
  session: Session,
): Promise<{ readonly record: StudyRecord; readonly page: string }> {
  const { runStudy, isComplete, newRecord } = await import("../studies/study.ts"); // loads Pulumi, slowly
  const { runSearch, searchesFaults } = await import("../studies/fault-search.ts");
  const { StudyRuns } = await import("../studies/study-runs.ts");
  const results = resolve(options.results);
  const earlier = await unfinished(study, results, options);
  let record = earlier !== undefined && !isComplete(study, earlier) ? earlier : newRecord(study, new Date());
  const folder = studyFolder(results, record);
  const runner = new StudyRuns(study, options, results, session, record === earlier ? earlier : undefined);
  const save = async (changed: StudyRecord): Promise<void> => {
    const { wasDeployed = runner.wasDeployed } = changed;
    record = { ...changed, ...(wasDeployed === undefined ? {} : { wasDeployed }) };
    await writeStudy(folder, record);
  };
  try {
    const { console } = session;
    const means = { runner, save, console, now: () => new Date(), budgetMs: options.budget };
    if (searchesFaults(study)) await runSearch(study, record, { ...means, folder: options.found, file });
    else await runStudy(study, record, means);
    // A fault search and twins leave a damaged network.
    await runner.close(
      options.destroy === true || searchesFaults(study) || hasTwins(study),
      record.wasDeployed === true,
    );
  } finally {
    session.console.settle();
    if (record.runs.length > 0) await writeStudyReports(folder, record);
    if (session.signals.command.aborted) session.console.info("run the same command to resume this study");
  }
  return { record, page: resolve(folder, "study.html") };
}

/** The newest record of this study, if it is of the same experiment. */
async function unfinished(
  { name, digest, base }: LoadedStudy,
  results: string,
  { anew }: StudyOptions,
): Promise<StudyRecord | undefined> {
  const folder = anew === true ? undefined : await findStudy(results, `${base.experiment.name}/${name}`);
  const record = folder === undefined ? undefined : await readStudy(folder);
  return record?.digest === digest ? record : undefined;
}
