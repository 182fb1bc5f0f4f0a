import { withStackLocks } from "../../engine/network/locks.ts";
import type { SetUpOptions } from "../../engine/run/set-up.ts";
import { readExperiment } from "../read-experiment.ts";
import { deploymentCommand, driftOption, freshOption, openSession } from "../terminal/session.ts";

/** `orrery up <experiment>`: deploys the network without running the workload. */
export const command = deploymentCommand()
  .option(...freshOption)
  .addOption(driftOption())
  .action(async (files: string[], options: SetUpOptions) => {
    const session = openSession(options);
    const loaded = await readExperiment(files, session, options);
    // Pulumi and the Kubernetes client load slowly; errors in the file are reported first.
    const { deployNetwork } = await import("../../engine/run/run.ts");
    const { stack } = await withStackLocks((locks) => deployNetwork(loaded, options, locks, session));
    session.console.settle();
    const outputs = await stack.outputs();
    session.console.result(`stack ${stack.name} is up in namespace ${String(outputs.namespace)}`, {
      stack: stack.name,
      ...outputs,
    });
  });
