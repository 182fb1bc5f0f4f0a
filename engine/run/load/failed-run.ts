import { setTimeout as delay } from "node:timers/promises";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import type { Reporter } from "../../events.ts";
import type { Session } from "../../session.ts";
import type { ConductorClient } from "./conductor-client.ts";

/** The time that the conductor may need to restore members and links to their state before the run. */
const stopTimeoutMs = 90_000;

interface FailedRun {
  readonly run: string;
  readonly reporter: Pick<Reporter, "warn">;
  readonly signals: Pick<Session["signals"], "command">;
}

/**
 * Stops a run that failed or was interrupted, so that its drivers and faults do not affect the next run.
 *
 * @returns the final status, if some drivers uploaded results that can be judged
 * @throws the original error, or the cause that the conductor reports, if there are no results to judge
 */
export async function stopFailedRun(
  error: unknown,
  { run, signals, reporter }: FailedRun,
  conductor: Pick<ConductorClient, "status" | "stop">,
): Promise<RunStatus> {
  // If the conductor is unreachable, the original error is used.
  const fetchStatus = () => conductor.status().catch(() => undefined);
  const problem = (await fetchStatus())?.problem;
  await conductor.stop().catch(() => undefined); // Without a conductor, there are no faults to stop.
  const explained = problem === undefined ? error : new RunFailure(`run ${run}: ${problem}`, { cause: error });
  if (signals.command.aborted || problem !== undefined) throw explained;

  const endMs = Date.now() + stopTimeoutMs;
  let status = await fetchStatus();
  while (status?.workers.some(({ doneAtMs }) => doneAtMs !== null) === true && Date.now() < endMs) {
    if (status.state === "complete") {
      reporter.warn(`run ${run} failed; judging the partial results of its drivers: ${messageOf(error)}`);
      return status;
    }
    await delay(250);
    status = await fetchStatus();
  }
  throw explained;
}

/** True for a run whose load started and was not aborted. */
export const hasResults = (status: RunStatus | undefined): boolean =>
  status !== undefined && status.startAtMs !== null && status.problem === undefined;

/** Returns true if the run has results, or if the conductor does not respond and the run might have some. */
export const mayHaveResults = (conductor: Pick<ConductorClient, "status">): Promise<boolean> =>
  conductor.status().then(hasResults, () => true);
