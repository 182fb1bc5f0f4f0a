import { readExperiment } from "../read-experiment.ts";
import type { RunCommandOptions } from "../terminal/run-command.ts";
import { deploymentCommand, driftOption, freshOption, openSession } from "../terminal/session.ts";

/** `orrery run <experiment>`: deploys the network, runs the workload and computes the verdict. */
export const command = deploymentCommand()
  .option("-o, --results <folder>", "results folder", "results")
  .option("--destroy", "destroy the network after the run, whatever the verdict, unless it existed before the run")
  .option(...freshOption)
  .addOption(driftOption())
  .option("--ui", "watch the run in the web UI")
  .action(async (files: string[], options: RunCommandOptions) => {
    const session = openSession(options);
    const loaded = await readExperiment(files, session, options);
    // Pulumi and the Kubernetes client load slowly; errors in the file are reported first.
    const { runAndPrint } = await import("../terminal/run-command.ts");
    await runAndPrint(loaded, options, session);
  });
