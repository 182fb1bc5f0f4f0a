import type { Session } from "../../session.ts";
import type { ReadyStack } from "../request.ts";

/** Destroys a stack after its runs. A stack that was deployed before the command is kept, because it holds the user's data. */
export async function destroyAfterRuns(
  { stack, wasDeployed }: Pick<ReadyStack, "stack" | "wasDeployed">,
  { reporter, signals }: Session,
): Promise<void> {
  if (!wasDeployed) {
    reporter.info(`destroying stack ${stack.name} and its data; the results are kept`);
    await stack.destroy(signals);
  }
  reporter.settle();
  reporter.info(
    wasDeployed
      ? `stack ${stack.name} was already deployed and is kept with its data; \`orrery destroy ${stack.name}\` destroys it`
      : `stack ${stack.name} is destroyed`,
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
