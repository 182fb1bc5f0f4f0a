/** The collect and judge stages. They need access to the run's namespace, and no stack. */

import { RunFailure } from "../../schema/errors.ts";
import { fileError } from "../../toolchain/file-errors.ts";
import { retryClusterRequest } from "../network/cluster/retry.ts";
import { hasJob } from "../network/cluster/run-objects.ts";
import { type Redacted, withRedaction } from "../redaction/redacted-session.ts";
import type { EndedRun } from "./collect/collect.ts";
import { collect } from "./collect/collect.ts";
import type { RunDescription } from "./journal/description.ts";
import { describeRun, readDescription } from "./journal/description.ts";
import { markedCommit } from "./journal/uncollected.ts";
import type { RunOutcome } from "./judge/judge.ts";
import type { ConductorClient } from "./load/conductor-client.ts";
import { findConductor } from "./load/conductor-client.ts";
import { hasResults } from "./load/failed-run.ts";
import { waitForCompletion } from "./load/load.ts";
import type { RunContext, RunRequest } from "./request.ts";
import { placeOf, retryOptions, warnWhereResultsAre } from "./request.ts";

/** These modules are imported lazily, because they load slowly. */
export const importJudge = () => Promise.all([import("./judge/judge.ts"), import("./collect/diagnostics.ts")]);

export async function collectAndJudge(request: RunContext & Redacted, conductor: ConductorClient, ended: EndedRun) {
  try {
    const collected = await collect(request, conductor, ended);
    const [{ judgeRun }, { collectDiagnostics }] = await importJudge();
    return await judgeRun(collected.folder, null, (analysis) =>
      collectDiagnostics(request, conductor, collected, analysis),
    );
  } catch (error) {
    warnWhereResultsAre(request);
    const refused = fileError(error);
    throw refused === undefined ? error : new RunFailure(refused.message, { cause: error });
  }
}

/**
 * Waits for the end of a run that another command has started, and then collects and judges it.
 *
 * @returns undefined if the conductor does not know the run, or the run never started, was aborted or has lost its drivers
 * @throws ServiceUnreachable if the conductor does not respond
 */
export const finishRun = (request: RunContext, description: RunDescription): Promise<RunOutcome | undefined> =>
  withRedaction(request, placeOf(request), (redacted) => awaitAndJudge(redacted, description));

async function awaitAndJudge(request: RunContext & Redacted, description: RunDescription) {
  const retry = { ...retryOptions(request), forMs: 60_000 };
  const conductor = await retryClusterRequest(() => findConductor(placeOf(request), request.run), retry);
  if (conductor === undefined) return undefined;
  const status = await retryClusterRequest(() => conductor.status(), retry);
  if (!hasResults(status)) return undefined;
  const awaitsDrivers = status?.state !== "complete" && status?.workers.some(({ doneAtMs }) => doneAtMs === null);
  if (awaitsDrivers && !(await retryClusterRequest(() => hasJob(placeOf(request), request.run), retry))) {
    await conductor.stop();
    return undefined;
  }
  const completed = await waitForCompletion(request, conductor, description.deadlineSeconds);
  return await collectAndJudge(request, conductor, { completed, nodes: { incidents: [] }, description });
}

/** Finishes a run that was started on this machine, possibly by a version that stored no description. */
export async function resumeRun(request: RunContext & Pick<RunRequest, "target">): Promise<RunOutcome | undefined> {
  const { results, loaded, target, run } = request;
  const stored = await retryClusterRequest(() => readDescription(placeOf(request), run), retryOptions(request));
  return await finishRun(
    request,
    stored ?? describeRun(loaded, target, { commit: await markedCommit(results, loaded, run) }),
  );
}
