import { isAsAtStart, totalOf } from "../shared/failure-shares.ts";
import { endOfFaults } from "../shared/fault-periods.ts";
import {
  type Attempt,
  type Baseline,
  endOfStart,
  type OperationHistory,
  type Results,
} from "../shared/operation-history.ts";
import { minRelapses, openRelapses } from "../shared/relapses.ts";
import { maxRoundMs, targetedProbesPerSecond } from "./limits.ts";
import type { OperationReport, Problem } from "./observations.ts";
import { minTargetFailures, type RecoveryContext, receiversOf, targetProblems } from "./target-problems.ts";

/** The pod or the account that a probe tests. A probe without either is routed like the load. */
export interface ProbeTarget {
  readonly endpoint?: number;
  readonly account?: string;
}

export interface ProbeRound {
  readonly targets: readonly ProbeTarget[];
  readonly perSecond: number;
}

const maxWindowMs = 10_000;
/** With fewer operations than this, the end of the load shows too little, unless the start had as few. */
const minWindowOperations = 10;
const probeRate = { min: 1, max: 20 };
const roundSize = { min: 5, usual: 20 };
/** A round is large enough to expect this many failures if the previous share of failures persists. */
const expectedFailures = 9;
/** The rate of the probes for a pod that fails some operations. */
const unreliablePodProbes = 5;
/** Operations stand still if all of one second take this long, and this many times longer than at the start. */
const standstill = { minMs: 2_000, factor: 5 };

/** Returns the time that an outage of a chain must last. Consensus protocols double their timeouts without a quorum. */
export function backOffMs({ spec, periods }: Pick<RecoveryContext, "spec" | "periods">, lastServedMs: number): number {
  if (spec.chain === undefined) return 0;
  // A mempool acknowledges transactions during a halt, so the halt may have started as early as the fault.
  const starts = periods.filter(({ toMs }) => toMs >= lastServedMs).map(({ fromMs }) => fromMs);
  return 2 * Math.max(0, endOfFaults(periods) - Math.min(lastServedMs, ...starts)) + spec.timeoutMs;
}

/**
 * Decides whether one operation works at the end of a run as it did at the start: overall, at each pod and for each
 * account. The end is the last seconds of the load. While those show a problem or too little, it asks for probes.
 */
export class OperationRecovery {
  readonly operation: string;
  readonly #history: OperationHistory;
  readonly #context: RecoveryContext;
  readonly #baseline: Baseline | undefined;
  readonly #faultsEndMs: number;
  readonly #windowFromMs: number;
  readonly #steadyFromMs: number;
  /** The results of the last seconds of the load, followed by those of each untargeted round. */
  readonly #rounds: Results[];
  /** The failures of the other probes. */
  readonly #failures: Attempt[] = [];
  #probes = 0;

  constructor(operation: string, history: OperationHistory, context: RecoveryContext) {
    const { spec, startMs, faults, periods } = context;
    const { warmupMs, measureMs } = spec.phases;
    const loadEndMs = startMs + warmupMs + measureMs;
    const firstFaultMs = Math.min(...faults.flatMap(({ actedAtMs }) => actedAtMs ?? []));
    this.operation = operation;
    this.#history = history;
    this.#context = context;
    this.#faultsEndMs = endOfFaults(periods);
    this.#windowFromMs = Math.max(this.#faultsEndMs, loadEndMs - Math.min(maxWindowMs, measureMs / 3));
    this.#steadyFromMs = Math.max(this.#faultsEndMs, endOfStart(startMs, loadEndMs));
    this.#baseline = history.baseline(loadEndMs, firstFaultMs, this.#windowFromMs);
    this.#rounds = [history.resultsFrom(this.#windowFromMs)];
  }

  /** Returns the probes that could still change the result, or undefined if there are none. */
  nextRound(): ProbeRound | undefined {
    const baseline = this.#baseline;
    if (baseline === undefined) return undefined;
    const overall = this.#overallProblem(baseline) ?? this.#relapseProblem(baseline);
    const isUnprobed = this.#rounds.length === 1;
    const showsTooLittle = this.#latest.sent < Math.min(minWindowOperations, baseline.sent);
    if (overall !== undefined) return isUnprobed || isOpen(overall) ? this.#untargetedRound(baseline) : undefined;
    if (isUnprobed && showsTooLittle) return this.#untargetedRound(baseline);
    const open = this.#targetProblems(baseline).filter((one) => isOpen(one) || one.failed < minTargetFailures);
    const accounts = open.flatMap(({ account }) => (account === undefined ? [] : { account }));
    const pods = open.flatMap(({ pod, sent, failed }) =>
      pod === undefined ? [] : Array<number>(failed < sent ? unreliablePodProbes : 1).fill(pod),
    );
    // Any pod may have taken over an operation that only some pods serve. A connector that chooses the pods itself
    // needs a whole turn to reach a particular one.
    const isAnyPod = pods.length > 0 && (baseline.servingPods !== undefined || !this.#context.targetsEndpoints);
    const endpoints = isAnyPod ? receiversOf({ history: this.#history, context: this.#context }) : pods;
    const targets = [...endpoints.map((endpoint) => ({ endpoint })), ...accounts];
    return targets.length === 0 ? undefined : { targets, perSecond: targetedProbesPerSecond };
  }

  /** Adds the results of the round that {@link nextRound} returned. */
  addRound({ targets }: ProbeRound, attempts: readonly Attempt[]): void {
    this.#probes += attempts.length;
    if (targets.some(({ endpoint, account }) => (endpoint ?? account) !== undefined)) {
      for (const attempt of attempts) this.#history.addTargeted(attempt);
      this.#failures.push(...attempts.filter(({ ok }) => !ok));
    } else if (attempts.length > 0) {
      for (const attempt of attempts) this.#history.add(attempt);
      this.#rounds.push(resultsOf(attempts));
    }
  }

  report(): OperationReport {
    const baseline = this.#baseline;
    const overall = baseline && (this.#overallProblem(baseline) ?? this.#relapseProblem(baseline));
    return {
      operation: this.operation,
      start: baseline === undefined ? null : totalOf([baseline]),
      end: totalOf([this.#latest]),
      pods: this.#history.podsServingSince(this.#windowFromMs).filter((ordinal) => ordinal >= 0),
      probes: this.#probes,
      problems: overall === undefined ? (baseline === undefined ? [] : this.#targetProblems(baseline)) : [overall],
    };
  }

  get #latest(): Results {
    return this.#rounds.at(-1) as Results;
  }

  #untargetedRound({ perSecond: usual }: Baseline): ProbeRound {
    const { sent, failed } = this.#latest;
    // The network handled this rate at the start, so the probes cannot overload it.
    const perSecond = Math.min(probeRate.max, Math.max(probeRate.min, usual));
    const wanted = Math.max(roundSize.usual, failed === 0 ? 0 : (expectedFailures * sent) / failed);
    const length = Math.ceil(Math.max(roundSize.min, Math.min(wanted, (perSecond * maxRoundMs) / 1000)));
    return { targets: Array.from({ length }, () => ({})), perSecond };
  }

  #overallProblem(baseline: Baseline): Problem | undefined {
    if (isAsAtStart(baseline, this.#latest)) return undefined;
    const lastServedMs = Math.max(...[...this.#history.pods.values()].map(({ servedAtMs }) => servedAtMs));
    // Earlier rounds may have met an outage that has ended since.
    const recent = this.#rounds.slice(Math.floor(this.#rounds.length / 2));
    return {
      ...totalOf(recent),
      codes: [...new Set(recent.flatMap(({ codes }) => codes))],
      sinceMs: Math.max(this.#faultsEndMs, Math.min(this.#windowFromMs, lastServedMs)),
      untilMs: this.#latest.lastFailedMs,
      requiredMs: Math.max(this.#context.outageMs, backOffMs(this.#context, lastServedMs)),
    };
  }

  #relapseProblem({ latencyMs }: Baseline): Problem | undefined {
    const { episodes, untilMs } = this.#history.standstills(Math.max(standstill.minMs, standstill.factor * latencyMs));
    const relapses = openRelapses(episodes, this.#steadyFromMs, untilMs);
    const [first] = relapses;
    if (first === undefined) return undefined;
    const { sent, failed, codes } = this.#history.resultsFrom(first.fromMs);
    const times = { sinceMs: first.fromMs, untilMs: relapses.at(-1)?.toMs ?? 0, requiredMs: this.#context.outageMs };
    return { sent, failed, codes, relapses: relapses.length, ...times };
  }

  #targetProblems(baseline: Baseline): Problem[] {
    return targetProblems({
      history: this.#history,
      baseline,
      context: this.#context,
      windowFromMs: this.#windowFromMs,
      steadyFromMs: this.#steadyFromMs,
      failures: this.#failures,
    });
  }
}

/** Returns true if a problem has not yet lasted, or recurred, long enough to count as permanent. */
export const isOpen = ({ sinceMs, untilMs, requiredMs, relapses = minRelapses }: Problem): boolean =>
  untilMs - sinceMs < requiredMs || relapses < minRelapses;

function resultsOf(attempts: readonly Attempt[]): Results {
  const failures = attempts.filter(({ ok }) => !ok);
  return {
    sent: attempts.length,
    failed: failures.length,
    codes: [...new Set(failures.map(({ outcome }) => outcome))],
    lastFailedMs: failures.reduce((last, { completedMs }) => Math.max(last, completedMs), 0),
  };
}
