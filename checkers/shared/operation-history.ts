import { type Sample, totalOf } from "./failure-shares.ts";
import { PodHistory } from "./pod-history.ts";
import type { Episode } from "./relapses.ts";

/** One operation of the load, or one probe. Times are in Unix milliseconds. */
export interface Attempt {
  readonly ok: boolean;
  /** `ok`, or the error code. */
  readonly outcome: string;
  /** The ordinal of the pod that answered last, or -1. */
  readonly endpoint: number;
  /** The number of pods that were tried. */
  readonly attempts: number;
  /** The ordinal of a pod that failed before another one was tried. */
  readonly failedAt?: number | undefined;
  readonly account?: string | undefined;
  readonly intendedMs: number;
  readonly completedMs: number;
}

/** A sample with the details of its failures. */
export interface Results extends Sample {
  readonly codes: readonly string[];
  /** The time at which the last failure was reported, or 0. */
  readonly lastFailedMs: number;
}

/** The results of an operation at the start of a run. */
export interface Baseline extends Sample {
  /** The number of successes that needed more than one pod. */
  readonly retried: number;
  readonly perSecond: number;
  /** The latency within which an operation succeeded in every second. */
  readonly latencyMs: number;
  readonly pods: readonly number[];
  /**
   * The number of pods that served the operation at one time, if the others declined it, as followers decline writes.
   * Undefined if every pod is expected to serve it.
   */
  readonly servingPods: number | undefined;
}

/** The results of the operations that were due in one second. */
interface Second {
  readonly fromMs: number;
  sent: number;
  failed: number;
  /** The number of successes that needed more than one pod. */
  retried: number;
  /** The latency of the fastest success. */
  fastestMs: number;
  lastCompletedMs: number;
  lastFailedMs: number;
  readonly codes: Set<string>;
  /** The pods that served an operation. Filled only for the start of the run. */
  readonly pods: Set<number>;
}

const maxBaselineMs = 30_000;
/** If this share of the requests failed or needed another pod at the start, not every pod serves the operation. */
const declinedShare = 0.1;
/** If only one pod served this many requests, the client prefers that pod. */
const minSuccessesAtOnePod = 3;

/** Fewer operations may all be slow or fail by chance. */
const minStandstillOperations = 3;

/** Returns the end of the part of the load that counts as its start. */
export const endOfStart = (startMs: number, loadEndMs: number): number =>
  startMs + Math.min(maxBaselineMs, (loadEndMs - startMs) / 3);

/** Summarizes the results of one operation in one worker. Its size does not depend on the rate of the load. */
export class OperationHistory {
  /** By the ordinal of the pod, or -1 for operations that name none. */
  readonly pods = new Map<number, PodHistory>();
  readonly #accounts = new Map<string, Pick<Attempt, "ok" | "intendedMs">>();
  readonly #seconds: Second[] = [];
  readonly #startMs: number;

  /** @param startMs The start of the load */
  constructor(startMs: number) {
    this.#startMs = startMs;
  }

  /** Adds an operation of the load, or a probe that was routed like it. */
  add(attempt: Attempt): void {
    const { ok, outcome, endpoint, attempts, intendedMs, completedMs } = attempt;
    const second = this.#secondAt(intendedMs);
    second.sent += 1;
    second.lastCompletedMs = Math.max(second.lastCompletedMs, completedMs);
    if (ok) {
      second.fastestMs = Math.min(second.fastestMs, completedMs - intendedMs);
      second.retried += Number(attempts > 1);
      if (endpoint >= 0 && intendedMs < this.#startMs + maxBaselineMs) second.pods.add(endpoint);
    } else {
      second.failed += 1;
      second.lastFailedMs = Math.max(second.lastFailedMs, completedMs);
      second.codes.add(outcome);
    }
    this.addTargeted(attempt);
  }

  /** Adds a probe for one pod or account, which says nothing about the operation as a whole. */
  addTargeted({ ok, outcome, endpoint, failedAt, account, intendedMs, completedMs }: Attempt): void {
    if (failedAt !== undefined) this.#podAt(failedAt).add("retried elsewhere", intendedMs, completedMs);
    this.#podAt(endpoint).add(ok ? undefined : outcome, intendedMs, completedMs);
    if (account !== undefined && intendedMs >= (this.#accounts.get(account)?.intendedMs ?? 0))
      this.#accounts.set(account, { ok, intendedMs });
  }

  podsServingSince(fromMs: number): number[] {
    return [...this.pods].flatMap(([pod, { servedAtMs }]) => (servedAtMs >= fromMs ? pod : []));
  }

  /** Returns the ended periods in which every operation failed or took longer than `limitMs`, and the time of the last operation. */
  standstills(limitMs: number): { readonly episodes: Episode[]; readonly untilMs: number } {
    const episodes: Episode[] = [];
    let open: Second[] = [];
    for (const second of this.#seconds.flat()) {
      if (second.fastestMs > limitMs) {
        open.push(second);
        continue;
      }
      const [first] = open;
      if (first && totalOf(open).sent >= minStandstillOperations)
        episodes.push({ fromMs: first.fromMs, toMs: second.fromMs });
      open = [];
    }
    return { episodes, untilMs: open[0]?.fromMs ?? this.#seconds.at(-1)?.fromMs ?? this.#startMs };
  }

  /** The accounts whose latest operation failed. */
  get failingAccounts(): string[] {
    return [...this.#accounts].flatMap(([account, { ok }]) => (ok ? [] : account));
  }

  /** Returns the results of the load from the first whole second at or after a time. */
  resultsFrom(fromMs: number): Results {
    const seconds = this.#seconds.filter((second) => second.fromMs >= fromMs);
    return {
      ...totalOf(seconds),
      codes: [...new Set(seconds.flatMap(({ codes }) => [...codes]))],
      lastFailedMs: Math.max(0, ...seconds.map(({ lastFailedMs }) => lastFailedMs)),
    };
  }

  /**
   * Describes the first third of the load, up to the first fault. If nothing succeeded that early, it describes the
   * load until `fallbackMs`. Returns undefined if nothing succeeded then either.
   */
  baseline(loadEndMs: number, firstFaultMs: number, fallbackMs: number): Baseline | undefined {
    const toMs = endOfStart(this.#startMs, loadEndMs);
    const early = this.#seconds.filter(
      ({ fromMs, lastCompletedMs }) => fromMs < toMs && lastCompletedMs < firstFaultMs,
    );
    const seconds = [early, this.#seconds.filter(({ fromMs }) => fromMs < fallbackMs)].find(hasSuccess);
    return seconds && baselineOf(seconds);
  }

  #podAt(ordinal: number): PodHistory {
    const pod = this.pods.get(ordinal) ?? new PodHistory();
    this.pods.set(ordinal, pod);
    return pod;
  }

  #secondAt(atMs: number): Second {
    const index = Math.max(0, Math.floor((atMs - this.#startMs) / 1000));
    this.#seconds[index] ??= {
      fromMs: this.#startMs + 1000 * index,
      sent: 0,
      failed: 0,
      retried: 0,
      fastestMs: Number.POSITIVE_INFINITY,
      lastCompletedMs: 0,
      lastFailedMs: 0,
      codes: new Set(),
      pods: new Set(),
    };
    return this.#seconds[index];
  }
}

const hasSuccess = (seconds: readonly Second[]): boolean => seconds.some(({ sent, failed }) => failed < sent);
const podsOf = (seconds: readonly Second[]): number[] => [...new Set(seconds.flatMap(({ pods }) => [...pods]))];

function baselineOf(seconds: readonly Second[]): Baseline {
  const middle = Math.floor(seconds.length / 2);
  const secondHalf = seconds.slice(middle);
  // Failures while a network warms up must not excuse failures at the end.
  const riskOf = ({ sent, failed }: Sample): number => (failed + 1) / (sent + 1);
  const steady = riskOf(totalOf(secondHalf)) < riskOf(totalOf(seconds)) ? secondHalf : seconds;
  const { sent, failed } = totalOf(steady);
  const retried = steady.reduce((sum, second) => sum + second.retried, 0);
  // A change of the leader adds a pod to only one of the halves.
  const counts = [seconds.slice(0, middle), secondHalf].map((half) => podsOf(half).length).filter((count) => count > 0);
  const atOnce = counts.length === 0 ? 1 : Math.min(...counts);
  const isAtOnePod = podsOf(secondHalf).length === 1 && totalOf(secondHalf).sent >= minSuccessesAtOnePod;
  const lastedMs = (steady.at(-1)?.fromMs ?? 0) - (steady[0]?.fromMs ?? 0) + 1000;
  return {
    sent,
    failed,
    retried,
    latencyMs: steady.reduce((most, { fastestMs }) => Math.max(most, fastestMs), 0),
    perSecond: (1000 * (sent - failed)) / lastedMs,
    pods: podsOf(seconds),
    servingPods: isAtOnePod || failed + retried >= declinedShare * sent ? atOnce : undefined,
  };
}
