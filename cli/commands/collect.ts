import { resolve } from "node:path";
import { findUncollected, unmarkUncollected } from "../../engine/run/journal/uncollected.ts";
import { fileInputError } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import { openSession, type ResultsOptions, targetCommand } from "../terminal/session.ts";

/** `orrery collect <run>`: collects the results of a run whose command was killed. */
export const command = targetCommand()
  .argument("<run>", "experiment/run-id, or an experiment name for its latest uncollected run")
  .option("-o, --results <folder>", "results folder", "results")
  .action(async (argument: string, options: ResultsOptions) => {
    const session = openSession(options);
    const results = resolve(options.results);
    const { loaded, run } = await findUncollected(results, argument);
    // Pulumi and the Kubernetes client load slowly, so they are imported after the input is validated.
    const { startDeployedStack } = await import("../../engine/run/prepare/stack.ts");
    const { resumeRun } = await import("../../engine/run/run.ts");
    const { printVerdict } = await import("../terminal/verdict.ts");
    const opened = await startDeployedStack(loaded, options, session);
    const outcome = await resumeRun({ ...opened, loaded, run, results, ...session });
    session.console.settle();
    if (outcome === undefined) {
      await unmarkUncollected(results, loaded, run);
      const rule = "the conductor has no record of this run: it never started, or later runs replaced it.";
      throw fileInputError(`${loaded.experiment.name}/${run}`, rule, "Run it again.");
    }
    printVerdict(outcome, session.console);
    process.exitCode = exitCodes[outcome.summary.verdict];
  });
