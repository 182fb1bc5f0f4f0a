import { acquireNetwork } from "../../engine/network/lease.ts";
import { withStackLocks } from "../../engine/network/locks.ts";
import { findStack } from "../../engine/network/pulumi/find-stack.ts";
import { type CommonOptions, deployedArgumentHelp, deployedCommand, openSession } from "../terminal/session.ts";

interface DestroyOptions extends CommonOptions {
  readonly remove?: boolean;
}

/** `orrery destroy <experiment or stack>`: destroys a deployed network and its data. */
export const command = deployedCommand()
  .argument("<experiment>", deployedArgumentHelp)
  .option("--remove", "also remove the stack and its configuration")
  .action(async (argument: string, options: DestroyOptions) => {
    const session = openSession(options);
    const stack = await findStack(argument, options, session);
    await withStackLocks(async (locks) => (await acquireNetwork(stack.name, locks, session)).destroyOnRequest(options));
    session.console.settle();
    session.console.result(`stack ${stack.name} is destroyed`, { stack: stack.name });
  });
