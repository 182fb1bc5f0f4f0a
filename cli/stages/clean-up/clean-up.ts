import type { Session } from "../../terminal/session.ts";
import type { ReadyStack } from "../request.ts";

/** Destroys a stack after its runs. A stack that was deployed before the command is kept, because it holds the user's data. */
export async function destroyAfterRuns(
  { stack, wasDeployed }: Pick<ReadyStack, "stack" | "wasDeployed">,
  { console, signals }: Session,
): Promise<void> {
  if (!wasDeployed) {
    console.info(`destroying stack ${stack.name} and its data; the results are kept`);
    await stack.destroy(signals);
  }
  console.settle();
  console.info(
    wasDeployed
      ? `stack ${stack.name} was already deployed and is kept with its data; \`orrery destroy ${stack.name}\` destroys it`
      : `stack ${stack.name} is destroyed`,
  );
}
