import type { V1Pod } from "@kubernetes/client-node";
import { nameLabel } from "../../../components/kubernetes/labels.ts";
import { releasePodLabel } from "../../../schema/network/member-pods.ts";
import {
  afterStartName,
  ownContainerName,
  setupName,
  stepContainerName,
  timeoutAnnotation,
} from "../../../schema/network/setup.ts";
import { describeProgramFailure, type ProgramAccess, type ProgramFailure, programFailures } from "./failing-program.ts";

const shownLines = 40;
/** A Job's pod is created up to this long after Pulumi has begun to wait for the Job. */
const podCreationMs = 5_000;

/**
 * Returns an error message with the output of a setup command, the start time check, `afterStart` or a Job of a release, if one of them failed
 * after `sinceMs`.
 */
export async function failedSetupText(
  access: ProgramAccess,
  pods: readonly V1Pod[],
  sinceMs: number,
  nowMs: number = Date.now(),
): Promise<string | undefined> {
  const log: ProgramAccess["log"] = (request) => access.log({ ...request, tailLines: shownLines });
  for (const pod of pods) {
    const job = pod.metadata?.labels?.[nameLabel];
    const { labels = {} } = pod.metadata ?? {};
    const ofRelease = releasePodLabel in labels ? labels["batch.kubernetes.io/job-name"] : undefined;
    if ((job !== setupName && job !== afterStartName && !ofRelease) || pod.status?.phase === "Succeeded") continue;
    const failure = programFailures(pod, [], sinceMs)[0] ?? timeoutOf(pod, sinceMs, nowMs);
    if (failure === undefined || failure.reason === "Completed") continue;
    if (ofRelease) return `Job/${ofRelease} failed: ${await describeProgramFailure({ ...access, log }, pod, failure)}`;
    const { name, state } = failure.container;
    const explanation = name === ownContainerName("await") ? state?.terminated?.message?.trim() : undefined;
    if (explanation) return `the check of the start time failed: ${explanation}`;

    const section = job === afterStartName ? "afterStart" : `setup${stepIndexText(pod, name)}`;
    const remedy = `The image does not contain ${failure.missing}. Set \`${section}.image\` to an image that has it, or correct \`${section}.command\`.`;
    const described = failure.missing === undefined ? failure : { ...failure, remedy };
    const text = await describeProgramFailure({ ...access, log }, pod, described);
    return `network.${section} failed: ${text} Then run the command again.`;
  }
  return undefined;
}

/** Returns `.steps[<index>]` if a container runs one of the steps, and otherwise an empty string. */
function stepIndexText({ spec }: V1Pod, container: string): string {
  const index = (spec?.initContainers ?? []).findIndex((_, one) => stepContainerName(one) === container);
  return index < 0 ? "" : `.steps[${index}]`;
}

/** Returns a failure if this deployment started the `afterStart` command and it is still running after its time limit. */
function timeoutOf({ metadata, status }: V1Pod, sinceMs: number, nowMs: number): ProgramFailure | undefined {
  const container = status?.containerStatuses?.find(({ name, state }) => name === afterStartName && state?.running);
  const seconds = Number(metadata?.annotations?.[timeoutAnnotation]);
  const deadlineMs = Number(metadata?.creationTimestamp) + 1_000 * seconds - podCreationMs;
  if (container === undefined || !(sinceMs < deadlineMs && deadlineMs <= nowMs)) return undefined;
  const remedy = "Fix the command, or raise `afterStart.timeout`.";
  return {
    container,
    reason: "Timeout",
    found: `did not finish in ${seconds} s`,
    remedy,
    state: "unready",
    isFinal: true,
  };
}
