import { Option } from "commander";
import type { Changes } from "../../schema/load.ts";
import { loadStudy } from "../../schema/study/load.ts";
import { openSession, setOption } from "../terminal/session.ts";
import { runAndPrintStudy, type StudyCommandOptions, studyCommand } from "../terminal/study-command.ts";

/** `orrery study <file>`: runs an experiment many times with different parameter values. */
export const command = studyCommand()
  .argument("<file>", "study file, such as the one that `orrery new break-cometbft` writes")
  .option(
    "--control <path=value>",
    "like --set, for the fixed version that a fault search runs its findings against",
    setOption[2],
  )
  .option("--found <folder>", "output folder for experiments that reproduce the findings of a fault search", "found")
  .addOption(new Option("--anew", "former name of --restart").implies({ restart: true }).hideHelp())
  .option("--destroy", "destroy the stack afterwards, unless it was already deployed")
  .action(async (file: string, options: StudyCommandOptions & { readonly control?: Changes }) => {
    const session = openSession(options);
    await runAndPrintStudy(await loadStudy(file, options.set, options.control), file, options, session);
  });
