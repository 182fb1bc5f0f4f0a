import { never } from "../shared/liveness/limits.ts";
import { isFollowedInDetail, type LoadTimes } from "../shared/liveness/timeline.ts";
import type { OperationSeries, Second } from "./observations.ts";

/** One operation of the load. Times are in Unix milliseconds. */
export interface Attempt {
  readonly name: string;
  readonly ok: boolean;
  /** `ok`, or the error code. */
  readonly outcome: string;
  /** The ordinal of the pod that answered last, or -1. */
  readonly endpoint: number;
  /** The ordinal of a pod that failed before another one was tried. */
  readonly failedAt?: number | undefined;
  readonly account?: string | undefined;
  readonly isTargeted?: boolean | undefined;
  readonly intendedMs: number;
  readonly completedMs: number;
}

type Place = Pick<OperationSeries, "pod" | "account">;
type OpenSeries = Omit<OperationSeries, "seconds"> & { readonly seconds: Map<number, Second> };

/** Counts the results of one worker's operations by second, so that its size does not depend on the rate. */
export class OperationLog {
  readonly #load: LoadTimes;
  readonly #series = new Map<string, OpenSeries>();

  constructor(load: LoadTimes) {
    this.#load = load;
  }

  add(attempt: Attempt): void {
    const { name, ok, outcome, endpoint, failedAt, account } = attempt;
    const error = ok ? undefined : outcome;
    if (!attempt.isTargeted) this.#count({}, attempt, error);
    if (!isFollowedInDetail(this.#load, attempt.intendedMs)) return;
    if (failedAt !== undefined && failedAt !== endpoint) this.#count({ pod: failedAt }, attempt, "retried elsewhere");
    if (endpoint >= 0) this.#count({ pod: endpoint }, attempt, error);
    // A load can have thousands of accounts, so each is followed only from its first failure.
    if (account !== undefined && (!ok || this.#series.has(keyOf(name, { account }))))
      this.#count({ account }, attempt, error);
  }

  /** Returns a copy of the seconds whose operations were all due until a time. */
  until(settledMs: number): OperationSeries[] {
    return [...this.#series.values()].map(({ seconds, errors, ...place }) => ({
      ...place,
      errors: { ...errors },
      seconds: [...seconds.values()]
        .filter(({ lastDueMs }) => lastDueMs <= settledMs)
        .map((second) => ({ ...second }))
        .sort((one, other) => one.dueMs - other.dueMs),
    }));
  }

  #count(place: Place, { name, intendedMs, completedMs }: Attempt, error: string | undefined): void {
    const key = keyOf(name, place);
    const series: OpenSeries = this.#series.get(key) ?? { operation: name, ...place, seconds: new Map(), errors: {} };
    const dueMs = Math.floor(intendedMs);
    const doneMs = error === undefined ? Math.ceil(completedMs) : undefined;
    const index = Math.floor((dueMs - this.#load.loadFromMs) / 1000);
    const second = series.seconds.get(index) ?? { good: 0, bad: 0, dueMs, lastDueMs: dueMs };
    this.#series.set(key, series);
    series.seconds.set(index, second);
    second[error === undefined ? "good" : "bad"] += 1;
    second.dueMs = Math.min(second.dueMs, dueMs);
    if (error !== undefined) series.errors[error] = dueMs;
    if (doneMs !== undefined) second.doneMs = Math.min(second.doneMs ?? never, doneMs);
    if (dueMs < second.lastDueMs) return;
    second.lastDueMs = dueMs;
    second.lastDoneMs = doneMs;
  }
}

const keyOf = (operation: string, { pod, account }: Place): string => `${operation} ${pod} ${account}`;
