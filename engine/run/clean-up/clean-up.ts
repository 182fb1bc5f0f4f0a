import type { Reporter } from "../../events.ts";
import type { ReadyStack } from "../request.ts";

/** Destroys a stack after its runs. A stack that was deployed before the command is kept, because it holds the user's data. */
export async function destroyAfterRuns({ network, stack, target }: ReadyStack, reporter: Reporter): Promise<void> {
  if (network.isOwned) reporter.info(`destroying stack ${stack.name} and its data; the results are kept`);
  const isDestroyed = await network.destroyIfOwned();
  await network.leaveToUser(target.connection);
  reporter.settle();
  reporter.info(
    isDestroyed
      ? `stack ${stack.name} is destroyed`
      : `stack ${stack.name} was already deployed and is kept with its data; \`orrery destroy ${stack.name}\` destroys it`,
  );
}

/** Says how to examine and remove a network that is kept after a failure. */
export const keptStackText = (stack: string): string =>
  [
    `stack ${stack} is kept for diagnosis; \`orrery destroy ${stack}\` removes it`,
    `  list its pods:     orrery pods -e ${stack}`,
    `  print a whole log: orrery pods <pod> -e ${stack}`,
    `  open a shell:      orrery exec <member> -e ${stack}`,
    `  forward a port:    orrery open <member>:<port> -e ${stack}`,
  ].join("\n");
