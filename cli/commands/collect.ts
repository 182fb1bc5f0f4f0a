import { collectRun } from "../../engine/run/collect-run.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import { openSession, type ResultsOptions, targetCommand } from "../terminal/session.ts";
import { printVerdict } from "../terminal/verdict.ts";

/** `orrery collect <run>`: collects the results of a run whose command was killed, or that another machine has started. */
export const command = targetCommand()
  .argument("<run>", "experiment/run-id, or an experiment name for its latest uncollected run")
  .option("-o, --results <folder>", "results folder", "results")
  .action(async (argument: string, options: ResultsOptions) => {
    const session = openSession(options);
    const outcome = await collectRun(argument, options, session);
    session.console.settle();
    printVerdict(outcome, session.console);
    process.exitCode = exitCodes[outcome.summary.verdict];
  });
