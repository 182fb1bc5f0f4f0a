import { join, resolve } from "node:path";
import { differencesSince } from "../../analysis/compare/compare.ts";
import { readRunRecord, toLoadedRun } from "../../analysis/compare/runs.ts";
import { findRun } from "../../analysis/results/run-folders.ts";
import { readSummary } from "../../analysis/stored-summary.ts";
import { readExperiment } from "../read-experiment.ts";
import type { RunCommandOptions } from "../terminal/run-command.ts";
import { type CommonOptions, driftOption, openSession, targetCommand } from "../terminal/session.ts";

/** `orrery rerun <run>`: repeats the experiment of an earlier run. */
export const command = targetCommand()
  .argument("<run>", "experiment/run-id, or an experiment name for its latest run")
  .option("-o, --results <folder>", "results folder", "results")
  .option("--destroy", "destroy the stack afterwards, unless it was already deployed")
  .addOption(driftOption())
  .action(async (argument: string, given: RunCommandOptions) => {
    const session = openSession(given);
    const results = resolve(given.results);
    const folder = await findRun(results, argument);
    const earlier = await readRunRecord(folder);
    const options = { ...(await clusterOptionsOf(folder, given)), ...given };
    const loaded = await readExperiment([join(folder, "experiment.yaml")], session);
    // Pulumi and the Kubernetes client load slowly, so they are imported after the input is validated.
    const { runAndPrint } = await import("../terminal/run-command.ts");
    const { analysis } = await runAndPrint(loaded, options, session);
    const differences = differencesSince(earlier.record, toLoadedRun(analysis).record);
    session.console.info(
      differences.length === 0
        ? `same conditions as ${earlier.record.run}`
        : [`differs from ${earlier.record.run}:`, ...differences.map((text) => `  ${text}`)].join("\n"),
    );
  });

/** Returns the options that select the earlier run's cluster, unless the command line already selects a cluster. */
async function clusterOptionsOf(
  folder: string,
  { target, context }: CommonOptions,
): Promise<Pick<CommonOptions, "target" | "context">> {
  const environment = (await readSummary(folder))?.environment;
  if (environment == null || target !== undefined || context !== undefined) return {};
  return environment.target === "context" ? { context: environment.context } : { target: environment.target };
}
