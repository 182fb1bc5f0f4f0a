/** Judges the operations that restart members in turn: whether they ended, and whether the network kept working. */
import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { faultName, formatMs, formatTenths } from "../../analysis/report/format.ts";
import { probeMessageOf } from "../../schema/results/probe-restarts.ts";
import { endOfFault, type FaultEvidence, startOfFault } from "../../schema/run/spec.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { longerFix, type PropertyFinding, reportDamage } from "../shared/liveness/findings.ts";
import { limits, never } from "../shared/liveness/limits.ts";
import { blockingLimitMs, recoverySettingsOf } from "../shared/liveness/settings.ts";
import { faultTimesOf } from "../shared/liveness/timeline.ts";

/** A period without progress during an operation, in Unix milliseconds. */
export interface RolloutHalt {
  readonly fault: FaultEvidence;
  readonly fromMs: number;
  readonly forMs: number;
  /** A clause such as `no measured write succeeded`. */
  readonly text: string;
}

export const endOfRun = ({ conductor }: AnalyzedRun): number =>
  Math.max(...conductor.workers.map(({ doneAtMs }) => doneAtMs ?? 0));

/** Reports an operation that did not end. */
export function judgeUnfinished(run: AnalyzedRun, fault: FaultEvidence): PropertyFinding {
  const { blocked, members } = fault;
  const name = faultName(fault);
  const unfinished = { unknown: { text: `${name} had not ended when the run did.`, fix: longerFix } };
  if (blocked === undefined) return unfinished;
  const { sinceMs, unreadyPod } = blocked;
  const refused = members.find(({ goneAtMs, refusal }) => goneAtMs === null && refusal !== undefined);
  const refusal = `the eviction of ${refused?.pod} was never allowed`;
  const restarted = members.filter(({ readyAtMs }) => readyAtMs !== null).length;
  const report = (cause: string) => {
    const text = `${cause}; ${restarted} of ${members.length} members had restarted`;
    return reportDamage(run, { kind: "stuck-rollout", cause, text }, sinceMs, endOfRun(run));
  };
  if (unreadyPod === undefined) {
    // The answer of the API server does not depend on the speed of the machine.
    const failure = fault.chart?.failure;
    const cause = failure
      ? `${name} failed: ${failure}`
      : `${refusal}, although every pod was ready: "${refused?.refusal}"`;
    return { violation: { kind: "stuck-rollout", cause, text: cause, atMs: Math.round(sinceMs - run.measureFromMs) } };
  }
  const pods = run.conductor.members?.pods ?? [];
  const waitedMs = endOfRun(run) - faultTimesOf(run.faults, pods).faultsToMs;
  if (waitedMs < blockingLimitMs(run.spec.recovery)) return unfinished;
  const message = probeMessageOf(pods.findLast(({ pod }) => pod === unreadyPod)?.events ?? [], "readiness");
  const wait = `waited ${formatMs(endOfRun(run) - sinceMs)} for ${unreadyPod} to become ready`;
  const probe = message === undefined ? "" : `, whose readiness probe failed with "${message}"`;
  return report(`${refused === undefined ? `${name} never ended: it` : `${refusal}: its budget`} ${wait}${probe}`);
}

/**
 * Returns the halts that started during an operation. A halt starts at the last progress, which may precede the
 * operation. A gap that `usualGap` allows, or that the network also had before the faults, is not a halt.
 */
export function haltsDuring(run: AnalyzedRun, fault: FaultEvidence): RolloutHalt[] {
  const { experiment, measureFromMs, writeHalts = [], checkerHalts = [] } = run;
  const all = [
    ...checkerHalts.map(({ from_ms, to_ms, text }) => {
      const toMs = to_ms === null ? endOfRun(run) : measureFromMs + to_ms;
      return { fault, fromMs: measureFromMs + from_ms, forMs: toMs - measureFromMs - from_ms, text };
    }),
    ...writeHalts.map((halt) => ({ ...halt, fault, text: "no write succeeded" })),
  ];
  const { boundsOneGap, operationGapMs } = recoverySettingsOf(experiment, systemOf(experiment.network)).normal;
  const unprovoked = all.filter((halt) => halt.fromMs + halt.forMs < faultTimesOf(run.faults).faultsFromMs);
  const usualMs = Math.max(
    boundsOneGap ? 0 : operationGapMs,
    ...unprovoked.map(({ forMs }) => limits.pauseMargin * forMs),
  );
  return all.filter((halt) => overlaps(halt, fault) && halt.forMs > usualMs);
}

const overlaps = ({ fromMs, forMs }: RolloutHalt, fault: FaultEvidence): boolean =>
  fromMs < (endOfFault(fault) ?? never) && fromMs + forMs > (startOfFault(fault) ?? never);

/** Returns true if another fault may have caused a halt. */
export const hasOtherCause = ({ faults }: AnalyzedRun, halt: RolloutHalt): boolean =>
  faults.some((other) => other !== halt.fault && overlaps(halt, other));

/** Describes a halt, and its cause if Kubernetes stopped a member while an earlier one was only nominally back. */
export function describeHalt({ fault, fromMs, forMs, text }: RolloutHalt): string {
  const what = `${text} for ${formatTenths(forMs)} during ${faultName(fault)}`;
  const stoppedAtMs = (pod: string) => fault.members.find((member) => member.pod === pod)?.goneAtMs ?? never;
  const [premature] = fault.members
    .flatMap(({ pod, notRejoined }) => (notRejoined === undefined ? [] : { pod, ...notRejoined }))
    .filter(({ nextPod }) => stoppedAtMs(nextPod) < fromMs + forMs)
    .sort((one, other) => Math.abs(stoppedAtMs(one.nextPod) - fromMs) - Math.abs(stoppedAtMs(other.nextPod) - fromMs));
  if (premature !== undefined) {
    const { pod, sign, nextPod } = premature;
    return `${what}, because ${pod} was ready before it had rejoined: it ${sign} when Kubernetes stopped ${nextPod}`;
  }
  const stops = fault.members
    .filter(({ goneAtMs }) => (goneAtMs ?? never) < fromMs + forMs)
    .sort((one, other) => stoppedAtMs(one.pod) - stoppedAtMs(other.pod));
  const position = stops.findIndex(({ readyAtMs }) => (readyAtMs ?? never) > fromMs + limits.lagSlackMs);
  const stopped = stops[position];
  const previous = stops[position - 1];
  if (stopped === undefined) return what;
  const doubt = previous && ` (${previous.pod} was ready by then; check that it had also rejoined)`;
  return `${what}, after Kubernetes had stopped ${stopped.pod}${doubt ?? ""}`;
}
