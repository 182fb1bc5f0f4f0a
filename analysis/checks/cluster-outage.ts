/** Decides what an outage of DNS or of the API server may explain. The conductor's own probes are the only evidence. */
import type { ClusterOutage, ClusterService } from "../../schema/results/cluster-outages.ts";
import { endOfFault, type FaultEvidence, startOfFault } from "../../schema/run/spec.ts";
import type { RunExecution } from "../measured-run.ts";
import { formatMs, plural } from "../report/format.ts";
import type { ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

const serviceNames: Readonly<Record<ClusterService, string>> = {
  dns: "the cluster's DNS",
  "api-server": "the Kubernetes API server",
};

/** Resolvers, clients and the kubelet need this long to try again, in addition to a back-off that the outage caused. */
const retryMs = 30_000;

/**
 * Returns the time from which an outage explains no new damage. It prolongs the faults that it overlaps, and a back-off
 * that doubles can last as long as the whole disturbance.
 */
function endOfEffects(outage: ClusterOutage, faults: readonly FaultEvidence[]): number {
  const prolonged = faults
    .map((fault) => ({ fromMs: startOfFault(fault) ?? Infinity, toMs: endOfFault(fault) ?? Infinity }))
    .filter(({ fromMs, toMs }) => fromMs <= outage.toMs && toMs >= outage.fromMs);
  const fromMs = Math.min(outage.fromMs, ...prolonged.map((fault) => fault.fromMs));
  const toMs = Math.max(outage.toMs, ...prolonged.map((fault) => fault.toMs));
  return toMs + (toMs - fromMs) + retryMs;
}

/** Returns the outages that may have caused or prolonged damage in a period. Times are Unix milliseconds. */
export function outagesExplaining(
  { conductor }: Pick<RunExecution, "conductor">,
  fromMs: number,
  toMs = Infinity,
): ClusterOutage[] {
  return (conductor.outages ?? []).filter(
    (outage) => outage.fromMs <= toMs && fromMs <= endOfEffects(outage, conductor.faults),
  );
}

/** Returns one clause for each service, such as `the cluster's DNS was down for 10 s from second 9 of the measure phase`. */
export function describeOutages(run: RunExecution, outages = run.conductor.outages ?? []): string[] {
  return [...Map.groupBy(outages, ({ service }) => service)].map(([service, own]) => {
    const totalMs = own.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);
    const times = own.length === 1 ? "" : ` ${plural(own.length, "time")},`;
    const start = describeStart(run, Math.min(...own.map(({ fromMs }) => fromMs)));
    return `${serviceNames[service]} was down${times} for ${formatSeconds(totalMs)}${times && " in total,"} ${start}`;
  });
}

/** The probes are too far apart for fractions of a second. */
const formatSeconds = (ms: number): string => formatMs(1000 * Math.max(1, Math.round(ms / 1000)));

function describeStart({ spec: { phases }, conductor: { startAtMs } }: RunExecution, atMs: number): string {
  if (startAtMs === null) return "before the load";
  const sinceMs = atMs - startAtMs - phases.warmupMs;
  if (sinceMs < 0) return `from ${formatSeconds(-sinceMs)} before the measure phase`;
  if (sinceMs > phases.measureMs) return `from ${formatSeconds(sinceMs - phases.measureMs)} after the measure phase`;
  return `from second ${Math.round(sinceMs / 1000)} of the measure phase`;
}

/**
 * Returns the check that names the outages. A run that passed despite them only gets a warning. In any other run they
 * are a failure, which only a violation or a crash that they do not explain overrules.
 *
 * @param wouldPass True if every objective is met and no other check has failed
 */
export const clusterOutageCheck =
  (wouldPass: boolean): ValidityCheck<RunExecution> =>
  (run, found) => {
    const { outages } = run.conductor;
    if (outages === undefined) return null;
    const fixes = reasons["cluster-outage"];
    for (const clause of describeOutages(run)) {
      if (wouldPass) found.warning(`${clause}.`, fixes.distorted, "machine");
      else found.failure(`${clause}.`, fixes.again, "machine");
    }
    return "The conductor's own DNS lookups and API requests showed no outage.";
  };
