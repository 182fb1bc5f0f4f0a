/** The options and the output that `orrery study` and `orrery check` share. */

import { relative } from "node:path";
import { type Command, InvalidArgumentError } from "commander";
import { studyOutcome, studyText } from "../../analysis/study/outcome.ts";
import { keptStackText } from "../../engine/run/clean-up/clean-up.ts";
import type { StudyOptions } from "../../engine/studies/run-or-resume.ts";
import { formatProblem } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import { type StudyRecord, studyJson } from "../../schema/study/record.ts";
import { parseDuration } from "../../schema/units.ts";
import { openInBrowser } from "./browser.ts";
import { terminalFormat } from "./console.ts";
import { parallelOption } from "./parallel-option.ts";
import { type CommandSession, driftOption, setOption, targetCommand } from "./session.ts";

export interface StudyCommandOptions extends StudyOptions {
  readonly open?: boolean;
}

export const studyCommand = (): Command =>
  targetCommand()
    .option(...setOption)
    .option("-o, --results <folder>", "results folder", "results")
    .option("--restart", "start from scratch instead of using the runs of an earlier command")
    .option("--budget <duration>", "time limit, such as 20m; the same command continues later", parseDurationOption)
    .addOption(parallelOption("auto for report cards and fault searches, otherwise 1"))
    .option("--keep-failed", "stop at the first run that fails, and keep its network for diagnosis")
    .addOption(driftOption())
    .option("--open", "open the page in the browser");

function parseDurationOption(text: string): number {
  const ms = parseDuration(text);
  if (ms === undefined || ms === 0) throw new InvalidArgumentError("Expected a duration, such as 20m.");
  return ms;
}

/** Runs a study, prints its result and sets the exit code. */
export async function runAndPrintStudy(
  study: LoadedStudy,
  file: string,
  options: StudyCommandOptions,
  session: CommandSession,
): Promise<StudyRecord> {
  for (const warning of study.base.warnings) session.console.warn(formatProblem(warning));
  // Imported lazily, because it loads the Kubernetes client, which is slow.
  const { runOrResumeStudy } = await import("../../engine/studies/run-or-resume.ts");
  const { record, page, kept } = await runOrResumeStudy(study, file, options, session);
  const outcome = studyOutcome(record);
  const text = `${studyText(record, terminalFormat())}\n\n${relative(process.cwd(), page)}`;
  session.console.result(text, { outcome, page, kept, ...studyJson(record) });
  if (kept !== undefined) {
    session.console.info(keptStackText(kept));
    session.console.info("After you have destroyed it, the same command continues with any remaining runs.");
  }
  process.exitCode = exitCodes[outcome];
  if (options.open === true) openInBrowser(page, session.console);
  return record;
}
