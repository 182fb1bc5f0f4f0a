import { connectorLogFile } from "../../schema/results/connector-program.ts";
import type { CompleteRun } from "../measured-run.ts";
import { formatMs } from "../report/format.ts";
import type { RunData } from "../results/read-run.ts";
import type { CheckFindings } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { atAllPercentiles, checkOwnDelay } from "./driver-saturation.ts";
import { validityThresholds } from "./thresholds.ts";

const fixes = reasons.connector;
const delayedCalls = "ran out of CPU or was blocked: it delayed calls by";

/** Returns the connector programs of a run's workers and of its conductor. */
const programsOf = ({ workers, conductor }: RunData) =>
  [
    ...workers.map((worker) => ({
      worker,
      report: worker.result.connector,
      name: `the connector of worker ${worker.index}`,
      log: `workers/${worker.index}/${connectorLogFile}`,
    })),
    { worker: undefined, report: conductor?.connector, name: "the conductor's connector", log: connectorLogFile },
  ].flatMap(({ report, ...program }) => (report === undefined ? [] : { ...program, report }));

/**
 * Returns the failures of connector programs, and the stalls that may have caused timeouts. Their calls look like those of a
 * failed network, so a run with any of them is not judged.
 */
export function connectorFailures(data: RunData): { readonly text: string; readonly fix: string }[] {
  const programs = programsOf(data);
  const failed = programs.filter(({ report }) => report.failure !== undefined);
  if (failed.length > 0) {
    return [...Map.groupBy(failed, ({ report }) => report.failure)].map(([failure, [first, ...others]]) => ({
      text: `${others.length === 0 ? first?.name : "the connector"} ${failure}.`,
      fix: `Read its log, ${first?.log} in the run folder. ${fixes.conform}`,
    }));
  }
  const timeoutMs = data.spec?.timeoutMs ?? Number.POSITIVE_INFINITY;
  return programs
    .filter(({ report }) => report.delayMs.p99 > validityThresholds.maxOwnShare * timeoutMs)
    .filter(({ worker }) => Object.values(worker?.result.operations ?? {}).some((one) => one.errors.timeout))
    .map(({ name, report }) => ({
      text: `${name} ${delayedCalls} ${formatMs(report.delayMs.p99)} (p99), and their timeout is ${formatMs(timeoutMs)}.`,
      fix: fixes.relieve,
    }));
}

/**
 * Checks that the connector programs worked throughout the run, and that the latencies are not theirs.
 *
 * @returns null if the connector is not a program
 */
export function checkConnectorPrograms(data: RunData, whole: CompleteRun | null, found: CheckFindings): string | null {
  const programs = programsOf(data);
  if (programs.length === 0) return null;
  for (const { text, fix } of connectorFailures(data)) found.failure(text, fix);
  for (const { worker, report, name } of programs) {
    if (worker === undefined || whole === null) continue;
    const delay = { ms: atAllPercentiles(report.delayMs), limitMs: validityThresholds.eventLoopDelayMs };
    const words = { text: `${name} ${delayedCalls}`, source: "connector", fix: fixes.relieve };
    checkOwnDelay(worker, { ...delay, ...words }, whole, found);
  }
  const delayMs = Math.max(...programs.map(({ report }) => report.delayMs.p99));
  return `the connector answered 99 % of the probes, which contact no member, within ${formatMs(delayMs)}.`;
}
