import { type OptionalResult, readDiagnostics } from "../../../analysis/results/optional-files.ts";
import { measureStartMs } from "../../../analysis/results/read-run.ts";
import type { Analysis } from "../../../analysis/summary.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { Diagnostics } from "../../../schema/results/diagnostics.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import { maxDiagnosedMoments } from "../../../schema/run/conductor-api.ts";
import type { ConductorClient } from "../load/conductor-client.ts";
import type { RunContext } from "../request.ts";
import { retryOptions } from "../request.ts";
import type { CollectedRun } from "./collect.ts";
import { captureVolumes } from "./volumes.ts";

/** The verdict is already known, so it does not wait long for a conductor that is unreachable. */
const retryForMs = 15_000;

/**
 * Adds the last captures, and the log lines before each violation, to the folder of a run that did not pass. A failure
 * causes only a warning.
 */
export async function collectDiagnostics(
  request: RunContext,
  conductor: ConductorClient,
  { folder, filter }: CollectedRun,
  { summary, completeRun }: Analysis,
): Promise<void> {
  if (summary.verdict === "pass" || summary.started === null) return;
  const { reporter } = request;
  const problem = completeRun?.spec.logs?.isBestEffort && completeRun.conductor.logs?.problem;
  if (problem) reporter.warn(`some of the members' log lines may be missing: ${problem}`);
  // The volumes come first, because saving the stacks of Go programs ends them.
  if (summary.verdict === "fail" && request.loaded.experiment.capture?.volumes) await captureVolumes(request, folder);
  reporter.info("collecting diagnostics, because the run did not pass");
  try {
    const measureAtMs = await measureStartMs(folder);
    const momentsMs = damageOffsetsMs(summary).map((offsetMs) => measureAtMs + offsetMs);
    const isDestroyed = request.isDestroyedAfter?.(summary) === true;
    const retry = { ...retryOptions(request), forMs: retryForMs };
    await conductor.collectDiagnostics(folder, { momentsMs, isDestroyed }, retry, filter);
    reportCaptures(await readDiagnostics(folder), request.loaded.experiment.capture !== undefined, reporter);
  } catch (error) {
    reporter.warn(`the diagnostics could not be collected: ${messageOf(error)}`);
  }
}

/** Warns about incomplete captures, and suggests `capture` if the experiment lacks it and nothing was saved by default. */
export function reportCaptures(
  diagnostics: OptionalResult<Diagnostics>,
  hasCaptureSection: boolean,
  reporter: Pick<RunContext["reporter"], "info" | "warn">,
): void {
  const warning = incompleteCapturesText(diagnostics);
  const hasCaptures = diagnostics !== null && "captures" in diagnostics && diagnostics.captures.length > 0;
  if (warning !== undefined) reporter.warn(warning);
  else if (!hasCaptures && !hasCaptureSection)
    reporter.info("the members' state was not saved; add `capture` to the experiment to save files or responses");
}

function incompleteCapturesText(diagnostics: OptionalResult<Diagnostics>): string | undefined {
  if (diagnostics === null || "reason" in diagnostics) return diagnostics?.reason;
  const { captures } = diagnostics;
  const incomplete = captures.filter(({ problem }) => problem !== undefined).length;
  return incomplete === 0
    ? undefined
    : `${incomplete} of ${captures.length} captures failed or were cut off; the report gives the reasons`;
}

function damageOffsetsMs({ damage = [], halts = [] }: Summary): number[] {
  const offsetsMs = new Set([...damage.flatMap(({ at_ms }) => at_ms ?? []), ...halts.map(({ from_ms }) => from_ms)]);
  return [...offsetsMs].sort((one, other) => one - other).slice(0, maxDiagnosedMoments);
}
