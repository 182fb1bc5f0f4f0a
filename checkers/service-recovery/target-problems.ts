/** Finds the pods and the accounts for which an operation does not work, although it works overall. */
import { faultTraits } from "../../schema/faults/faults.ts";
import { isExempt } from "../../schema/network/validators.ts";
import type { FaultEvidence, RunSpec } from "../../schema/run/spec.ts";
import { isAsAtStart } from "../shared/failure-shares.ts";
import type { FaultPeriod } from "../shared/fault-periods.ts";
import type { Attempt, Baseline, OperationHistory } from "../shared/operation-history.ts";
import type { Problem } from "./observations.ts";

/** The parts of a run that decide whether an operation has recovered. Times are in Unix milliseconds. */
export interface RecoveryContext {
  readonly spec: RunSpec;
  readonly startMs: number;
  readonly faults: readonly FaultEvidence[];
  readonly periods: readonly FaultPeriod[];
  /** The time that an outage must last to count as permanent. */
  readonly outageMs: number;
  /** True if the connector can send an operation to a given pod. */
  readonly targetsEndpoints: boolean;
}

/** If the start had this many successes for each pod, a pod without one had declined the operation. */
const successesPerPod = 3;
/** The number of failures that a pod or an account needs, in addition to the time, before probing gives up. */
export const minTargetFailures = 2;

/** One operation at the end of a run. */
export interface OperationAtEnd {
  readonly history: OperationHistory;
  readonly baseline: Baseline;
  readonly context: RecoveryContext;
  /** The start of the last seconds of the load. */
  readonly windowFromMs: number;
  /** The time after which neither a fault nor the start of the network explains a failure. */
  readonly steadyFromMs: number;
  /** The failed probes that had a target. */
  readonly failures: readonly Attempt[];
}

export function targetProblems(end: OperationAtEnd): Problem[] {
  const { history, context, windowFromMs, failures } = end;
  const times = { sinceMs: windowFromMs, requiredMs: context.outageMs };
  const problemOf = (own: readonly Attempt[] = []): Problem => ({
    ...times,
    sent: own.length,
    failed: own.length,
    codes: [...new Set(own.map(({ outcome }) => outcome))],
    untilMs: own.reduce((last, { completedMs }) => Math.max(last, completedMs), 0),
  });
  const byPod = Map.groupBy(failures, ({ endpoint }) => endpoint);
  const byAccount = Map.groupBy(failures, ({ account }) => account);
  return [
    ...missingPods(end).map((pod) => ({ pod, ...problemOf(byPod.get(pod)) })),
    ...unreliablePods(end).map((problem) => ({ ...times, ...problem })),
    ...history.failingAccounts.map((account) => ({ account, ...problemOf(byAccount.get(account)) })),
  ];
}

/** Returns the pods of the groups that receive the operation, except those that need not work at the end. */
export function receiversOf({ history, context }: Pick<OperationAtEnd, "history" | "context">): number[] {
  const { endpoints, members = Number.POSITIVE_INFINITY } = context.spec;
  const served = new Set(history.podsServingSince(0));
  const groups = new Set(endpoints.flatMap(({ ordinal, group }) => (served.has(ordinal) ? group : [])));
  return endpoints
    .filter((endpoint) => groups.has(endpoint.group) && !isExempt(endpoint) && endpoint.ordinal < members)
    .map(({ ordinal }) => ordinal);
}

/** Returns the pods that should serve the operation, but did not at the end. */
function missingPods(end: OperationAtEnd): number[] {
  const { history, baseline, context } = end;
  const serving = new Set(history.podsServingSince(end.windowFromMs));
  const receivers = receiversOf(end);
  const missing = receivers.filter((pod) => !serving.has(pod));
  if (baseline.servingPods !== undefined)
    return serving.size >= baseline.servingPods ? [] : missing.filter((pod) => baseline.pods.includes(pod));
  const served = new Set(history.podsServingSince(0));
  const late = context.faults.flatMap(({ kind, members }) => (faultTraits[kind].startsLate ? members : []));
  const wasNotTried = (pod: number): boolean =>
    baseline.sent - baseline.failed < successesPerPod * receivers.length || late.some(({ ordinal }) => ordinal === pod);
  return missing.filter((pod) => served.has(pod) || (context.targetsEndpoints && wasNotTried(pod)));
}

/** Returns the pods that serve the operation, but fail it more often than at the start. Retries can hide that. */
function unreliablePods(end: OperationAtEnd) {
  const { history, baseline, steadyFromMs } = end;
  if (baseline.servingPods !== undefined) return [];
  const start = { sent: baseline.sent, failed: baseline.failed + baseline.retried };
  return receiversOf(end).flatMap((pod) => {
    const own = history.pods.get(pod);
    if (own === undefined || own.servedAtMs < end.windowFromMs || own.relapsedAtMs < steadyFromMs) return [];
    const recent = own.recent(steadyFromMs);
    if (recent.failed < minTargetFailures || isAsAtStart(start, recent)) return [];
    return { pod, ...recent, codes: [...own.codes], untilMs: own.lastFailedMs };
  });
}
