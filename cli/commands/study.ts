import { relative } from "node:path";
import { InvalidArgumentError, Option } from "commander";
import { studyOutcome, studyText } from "../../analysis/study/outcome.ts";
import { formatProblem } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import type { Changes } from "../../schema/load.ts";
import { loadStudy } from "../../schema/study/load.ts";
import { studyJson } from "../../schema/study/record.ts";
import { parseDuration } from "../../schema/units.ts";
import { runOrResumeStudy, type StudyOptions } from "../studies/run-or-resume.ts";
import { openInBrowser } from "../terminal/browser.ts";
import { openSession, setOption, targetCommand } from "../terminal/session.ts";

interface StudyCommandOptions extends StudyOptions {
  readonly control?: Changes;
  readonly open?: boolean;
}

/** `orrery study <file>`: runs an experiment many times with different parameter values. */
export const command = targetCommand()
  .argument("<file>", "study file, such as examples/study-kv.yaml")
  .option(...setOption)
  .option(
    "--control <path=value>",
    "like --set, for the fixed version that a fault search runs its findings against",
    setOption[2],
  )
  .option("-o, --results <folder>", "results folder", "results")
  .option("--found <folder>", "output folder for experiments that reproduce the findings of a fault search", "found")
  .option("--restart", "start from scratch instead of resuming an interrupted study")
  .addOption(new Option("--anew", "former name of --restart").implies({ restart: true }).hideHelp())
  .option("--budget <duration>", "time limit; the most informative runs go first, such as 20m", parseDurationOption)
  .option("--destroy", "destroy the stack afterwards, unless it was already deployed")
  .option("--open", "open the page in the browser")
  .action(async (file: string, options: StudyCommandOptions) => {
    const session = openSession(options);
    const study = await loadStudy(file, options.set, options.control);
    for (const warning of study.base.warnings) session.console.warn(formatProblem(warning));
    const { record, page } = await runOrResumeStudy(study, file, options, session);
    const outcome = studyOutcome(record);
    session.console.result(`${studyText(record)}\n\n${relative(process.cwd(), page)}`, {
      outcome,
      page,
      ...studyJson(record),
    });
    process.exitCode = exitCodes[outcome];
    if (options.open === true) openInBrowser(page, session.console);
  });

function parseDurationOption(text: string): number {
  const ms = parseDuration(text);
  if (ms === undefined || ms === 0) throw new InvalidArgumentError("Expected a duration, such as 20m.");
  return ms;
}
