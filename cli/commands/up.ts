import type { SetUpOptions } from "../../engine/run/run.ts";
import { readExperiment } from "../read-experiment.ts";
import { deploymentCommand, freshOption, openSession } from "../terminal/session.ts";

/** `orrery up <experiment>`: deploys the network without running the workload. */
export const command = deploymentCommand()
  .option(...freshOption)
  .action(async (files: string[], options: SetUpOptions) => {
    const session = openSession(options);
    const loaded = await readExperiment(files, session, options);
    // Pulumi and the Kubernetes client load slowly; errors in the file are reported first.
    const { setUp } = await import("../../engine/run/run.ts");
    const { deploy } = await import("../../engine/run/deploy/deploy.ts");
    const { stack, target } = await setUp(loaded, options, session);
    await stack.configure({ run: undefined });
    await deploy({ ...session, stack, connection: target.connection, loaded });
    session.console.settle();
    const outputs = await stack.outputs();
    session.console.result(`stack ${stack.name} is up in namespace ${String(outputs.namespace)}`, {
      stack: stack.name,
      ...outputs,
    });
  });
