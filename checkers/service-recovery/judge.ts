import type { BuiltInJudgement, EvidenceGap } from "../../analysis/checkers/judgement.ts";
import { haltingStolenShare, wasShortOfCpu } from "../../analysis/checks/cpu-starvation.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatMs, plural, upperFirst } from "../../analysis/report/format.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import { type FaultPeriod, faultPeriods } from "./fault-periods.ts";
import { type FaultTimes, type Outage, outageOf } from "./outages.ts";

export const fixes = {
  quieter: "Run again on a machine with more free CPU, or with fewer members.",
  undisturbed: "Run again when the cluster is healthy and nothing else changes the network's pods or links.",
} as const;

/**
 * The minimum outage at the end of the load that counts as a violation if `recover` is not set. A shorter one may be a
 * slow election or restart.
 */
const minFinalOutageMs = 30_000;
/**
 * The significance level: consecutive failures prove an outage only if their probability at the baseline success ratio
 * is below this value.
 */
const significanceLevel = 0.001;

/**
 * Checks that every operation of the workload succeeded again after the last fault. Returns undefined for a run without
 * faults.
 */
export function judge(run: MeasuredRun): BuiltInJudgement | undefined {
  const periods = faultPeriods(run.conductor);
  if (periods.every(({ isAction }) => isAction)) return undefined;
  const times: FaultTimes = {
    firstFaultMs: Math.min(...run.conductor.faults.flatMap(({ actedAtMs }) => actedAtMs ?? [])),
    faultsEndMs: Math.max(...periods.map(({ toMs }) => toMs)),
    loadEndMs: run.measureFromMs + run.spec.phases.measureMs,
  };
  if (times.faultsEndMs >= times.loadEndMs) return notCheckedResult("a fault lasted until the end of the load");

  const outages = Object.entries(run.spec.operations).flatMap(([name, weight = 0]) =>
    weight > 0 ? outageOf(name, run, times) : [],
  );
  const deadlineMs = times.faultsEndMs + recoveryLimitMs(run);
  const open = outages.filter(({ succeeded, servedAgainMs }) => succeeded === 0 || servedAgainMs > deadlineMs);
  if (open[0] === undefined) return heldResult(outages);
  const proved = open.find(
    (outage) =>
      outage.unansweredUntilMs - times.faultsEndMs >= minViolatingOutageMs(run, outage, periods, times) &&
      (1 - outage.usualSuccess) ** outage.unanswered < significanceLevel,
  );
  return proved === undefined ? notCheckedResult(whyUnproved(open[0], times)) : violatedResult(proved, run, times);
}

/**
 * Returns the time within which an operation must succeed again. A chain gets one extra request timeout, because
 * requests can succeed only after the first new block.
 */
function recoveryLimitMs({ experiment, spec }: MeasuredRun): number {
  return (experiment.recover ?? Number.POSITIVE_INFINITY) + (spec.chain === undefined ? 0 : spec.timeoutMs);
}

/**
 * Returns the minimum length of an outage after the last fault that counts as a violation. Consensus protocols double
 * their timeouts while they lack a quorum, so a chain may need twice the length of its halt.
 */
function minViolatingOutageMs(
  run: MeasuredRun,
  { lastServedMs }: Outage,
  periods: readonly FaultPeriod[],
  times: FaultTimes,
): number {
  const { experiment, spec } = run;
  if (spec.chain === undefined) return experiment.recover ?? minFinalOutageMs;
  // A mempool acknowledges transactions during a halt, so the halt may have started as early as the fault.
  const starts = periods.filter(({ toMs }) => toMs >= lastServedMs).map(({ fromMs }) => fromMs);
  const haltMs = times.faultsEndMs - Math.min(lastServedMs, ...starts);
  const recoverMs = experiment.recover ?? Math.max(minFinalOutageMs, spec.chain.settleMs);
  return Math.max(recoverMs, 2 * haltMs) + spec.timeoutMs;
}

function heldResult(outages: readonly Outage[]): BuiltInJudgement {
  const succeeded = outages.reduce((sum, outage) => sum + outage.succeeded, 0);
  const names = outages.map(({ operation }) => operation).join(", ");
  const evidence = `${plural(succeeded, "operation")} (${names}) succeeded after the last fault`;
  return { metrics: {}, held: { service: evidence }, coverage: `${upperFirst(evidence)}.`, section: () => null };
}

function notCheckedResult(reason: string): BuiltInJudgement {
  return { metrics: {}, notChecked: { service: reason }, coverage: `Not checked: ${reason}.`, section: () => null };
}

function whyUnproved({ operation, usualSuccess, unanswered, unansweredUntilMs }: Outage, times: FaultTimes): string {
  if (unanswered === 0) return `too little load followed the last fault: no ${operation} was due in time`;
  if (usualSuccess === 0) return `no ${operation} succeeded before the first fault either`;
  const outage = formatMs(unansweredUntilMs - times.faultsEndMs);
  return `no ${operation} succeeded for ${outage} after the last fault, which is too little load to rule out a recovery`;
}

function violatedResult(
  { operation, unanswered, unansweredUntilMs }: Outage,
  run: MeasuredRun,
  times: FaultTimes,
): BuiltInJudgement {
  const { faultsEndMs } = times;
  const text = `no ${operation} succeeded for ${formatMs(unansweredUntilMs - faultsEndMs)} after the last fault was over`;
  const coverage = `${plural(unanswered, "request")} of ${operation} went unanswered after the last fault.`;
  const doubt = findExternalCause(run, text, faultsEndMs, unansweredUntilMs);
  if (doubt !== undefined) return { metrics: {}, unknown: [doubt], coverage, section: () => null };
  const atMs = Math.round(faultsEndMs - run.measureFromMs);
  return { metrics: {}, violations: [{ kind: "no-recovery", text, cause: text, atMs }], coverage };
}

/**
 * Returns a reason to treat the outage as inconclusive if the machine or the cluster may have caused it. Reporting a
 * violation instead would override the validity checks that detect such problems.
 */
function findExternalCause(run: MeasuredRun, outage: string, fromMs: number, toMs: number): EvidenceGap | undefined {
  if (wasShortOfCpu(run, fromMs, toMs, haltingStolenShare))
    return { text: `${outage}, but the machine was short of CPU.`, fix: fixes.quieter, machine: true };
  const change = podChanges(run).find(({ by, atMs }) => by === "others" && atMs <= toMs);
  if (change !== undefined)
    return { text: `${outage}, but pod ${change.pod} was disturbed: ${change.what}.`, fix: fixes.undisturbed };
  if (run.conductor.network?.undisturbed === false)
    return { text: `${outage}, but not all links were confirmed to be restored.`, fix: fixes.undisturbed };
  return undefined;
}
