import type { V1Pod } from "@kubernetes/client-node";
import { nameLabel } from "../../../components/kubernetes/labels.ts";
import { setupName } from "../../../schema/network/setup.ts";
import { describeProgramFailure, type ProgramAccess, programFailures } from "./failing-program.ts";

const shownLines = 40;

/**
 * Returns an error message with the output of a setup command that failed after `sinceMs`, or undefined if none failed.
 */
export async function failedSetupText(
  access: ProgramAccess,
  pods: readonly V1Pod[],
  sinceMs: number,
): Promise<string | undefined> {
  const pod = pods.find(
    ({ metadata, status }) => metadata?.labels?.[nameLabel] === setupName && status?.phase !== "Succeeded",
  );
  const [failure] = pod === undefined ? [] : programFailures(pod, [], sinceMs);
  if (pod === undefined || failure === undefined || failure.reason === "Completed") return undefined;
  const log: ProgramAccess["log"] = (request) => access.log({ ...request, tailLines: shownLines });
  const remedy = `The image does not contain ${failure.missing}. Set \`setup.image\` to an image that has it, or correct \`setup.command\`.`;
  const text = await describeProgramFailure(
    { ...access, log },
    pod,
    failure.missing === undefined ? failure : { ...failure, remedy },
  );
  return `network.setup failed: ${text} Then run the command again.`;
}
