import { readExperiment } from "../read-experiment.ts";
import type { RunOnceOptions } from "../stages/run.ts";
import { deploymentCommand, openSession } from "../terminal/session.ts";

/** `orrery run <experiment>`: deploy, run, judge. */
export const command = deploymentCommand()
  .option("-o, --results <folder>", "folder for results", "results")
  .option("--destroy", "once there is a verdict, whatever it is, destroy the stack, unless it was deployed before")
  .option("--ui", "watch it in the browser, on a page as `orrery ui` has them")
  .action(async (files: string[], options: RunOnceOptions) => {
    const session = openSession(options);
    const loaded = await readExperiment(files, session, options);
    // Pulumi and the Kubernetes client load slowly; mistakes in the file are told at once.
    const { runOnce } = await import("../stages/run.ts");
    await runOnce(loaded, options, session);
  });
