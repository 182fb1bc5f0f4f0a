import { setTimeout as delay } from "node:timers/promises";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import type { RunStatus } from "../../../schema/run/spec.ts";
import type { ExperimentStack } from "../../pulumi/stack.ts";
import type { Session } from "../../terminal/session.ts";
import type { ConductorClient } from "./conductor-client.ts";

/** The conductor leaves members and links as they were before the run within this. */
const stopLimitMs = 90_000;

interface FailedRun {
  readonly run: string;
  readonly stack: Pick<ExperimentStack, "configure">;
  readonly console: Pick<Session["console"], "warn">;
  readonly signals: Pick<Session["signals"], "command">;
}

/**
 * Stops a run that failed or was interrupted: its drivers and faults would hit the next one.
 *
 * @returns the state it ended in when some of its drivers delivered, so that their results can be judged
 * @throws the error, or what the conductor knows of its cause, when there is nothing to judge
 */
export async function stopFailed(
  error: unknown,
  { run, stack, signals, console }: FailedRun,
  conductor: Pick<ConductorClient, "status" | "stop">,
): Promise<RunStatus> {
  const ask = () => conductor.status().catch(() => undefined); // no conductor, no better explanation
  const problem = (await ask())?.problem;
  await conductor.stop().catch(() => undefined); // without a conductor there are no faults
  await stack.configure({ run: undefined }).catch(() => undefined); // the next `pulumi up` must not repeat the run
  const explained = problem === undefined ? error : new RunFailure(`run ${run}: ${problem}`, { cause: error });
  if (signals.command.aborted || problem !== undefined) throw explained;

  const endMs = Date.now() + stopLimitMs;
  let status = await ask();
  while (status?.workers.some(({ doneAtMs }) => doneAtMs !== null) === true && Date.now() < endMs) {
    if (status.state === "complete") {
      console.warn(`run ${run} failed; judging the partial results of its drivers: ${messageOf(error)}`);
      return status;
    }
    await delay(250);
    status = await ask();
  }
  throw explained;
}

/** True for a run whose load started and was not aborted. */
export const hasResults = (status: RunStatus | undefined): boolean =>
  status !== undefined && status.startAtMs !== null && status.problem === undefined;

/** True for a run that has results, and if that is unknown because the conductor does not respond. */
export const mayHaveResults = (conductor: Pick<ConductorClient, "status">): Promise<boolean> =>
  conductor.status().then(hasResults, () => true);
