import { relative } from "node:path";
import { pulumiFolder } from "../../engine/network/pulumi/project.ts";
import { initializeStack } from "../../engine/run/prepare/stack.ts";
import { readExperiment } from "../read-experiment.ts";
import { type CommonOptions, filesArgument, openSession, setOption, targetCommand } from "../terminal/session.ts";

/** `orrery init <experiment>`: creates the stack and its root secret for use with the `pulumi` CLI. */
export const command = targetCommand()
  .argument(...filesArgument)
  .option(...setOption)
  .action(async (files: string[], options: CommonOptions) => {
    const session = openSession(options);
    const loaded = await readExperiment(files, session, options);
    const stack = await initializeStack(loaded, options, session);
    const folder = relative(process.cwd(), await pulumiFolder());
    const place = folder === "" ? "" : ` -C ${/^[\w./-]+$/.test(folder) ? folder : JSON.stringify(folder)}`;
    const use = `eval "$(npx orrery env)" && pulumi${place} preview --stack ${stack.name}`;
    session.console.result(`stack ${stack.name} is ready for: ${use}`, { stack: stack.name });
  });
