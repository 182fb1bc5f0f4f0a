import type { Histogram } from "hdr-histogram-js";
import type { OperationResult } from "../../schema/results/run-files.ts";
import type { Progress } from "../../schema/run/conductor-api.ts";
import type { EventLog } from "./event-log.ts";
import { FailureTally } from "./failures.ts";
import { emptyHistogram, encodeHistogram, recordUs, summaryMs } from "./histogram.ts";
import type { Completed, LoadObserver } from "./load.ts";

const secondUs = 1_000_000;

interface Interval {
  offered: number;
  completed: number;
  failed: number;
  /** The encoded latency histogram. Undefined until the interval has ended. */
  latency?: string;
}

/**
 * The statistics of one operation type. Memory grows by one encoded histogram per second, not with the number of
 * operations.
 */
class OperationRecord {
  offered = 0;
  sent = 0;
  succeeded = 0;
  dropped = 0;
  readonly errors = new Map<string, number>();
  readonly latency = emptyHistogram();
  readonly successLatency = emptyHistogram();
  readonly serviceTime = emptyHistogram();
  readonly times = new Map<string, Histogram>();
  readonly intervals: Interval[] = [];
  readonly current = emptyHistogram();
  readonly failures: FailureTally;

  constructor(secrets: readonly string[]) {
    this.failures = new FailureTally(secrets);
  }

  interval(second: number): Interval {
    while (this.intervals.length <= second) {
      this.intervals.push({ offered: 0, completed: 0, failed: 0 });
    }
    return this.intervals[second] ?? { offered: 0, completed: 0, failed: 0 };
  }

  time(name: string, us: number): void {
    const time = this.times.get(name) ?? emptyHistogram();
    this.times.set(name, time);
    recordUs(time, us);
  }

  closeInterval(second: number): void {
    this.interval(second).latency = encodeHistogram(this.current);
    if (this.current.totalCount > 0) {
      this.current.reset();
    }
  }

  result(): OperationResult {
    const empty = encodeHistogram(emptyHistogram());
    return {
      offered: this.offered,
      sent: this.sent,
      succeeded: this.succeeded,
      errors: Object.fromEntries([...this.errors].sort(([a], [b]) => (a < b ? -1 : 1))),
      ...(this.errors.size > 0 && { failures: this.failures.groups }),
      dropped: this.dropped,
      latency: encodeHistogram(this.latency),
      successLatency: encodeHistogram(this.successLatency),
      serviceTime: encodeHistogram(this.serviceTime),
      ...(this.times.size === 0
        ? {}
        : { times: Object.fromEntries([...this.times].map(([name, time]) => [name, encodeHistogram(time)])) }),
      intervals: this.intervals.map(({ latency = empty, ...interval }, second) => ({
        atMs: second * 1000,
        ...interval,
        latency,
      })),
    };
  }
}

/**
 * Records the statistics of a load: totals and histograms for operations scheduled in the measure phase, per-second
 * intervals for the whole run, and every operation in the event log.
 */
export class OperationStats implements LoadObserver {
  readonly #records: ReadonlyMap<string, OperationRecord>;
  readonly #startUs: number;
  readonly #measureUs: number;
  readonly #events: EventLog;
  /** The actual minus the scheduled send time of operations in the measure phase. */
  readonly lateness = emptyHistogram();
  readonly #second = emptyHistogram();
  #currentSecond = 0;
  #lastSecond: { ratePerSecond: number; p99Ms: number | null } = { ratePerSecond: 0, p99Ms: null };
  #offered = 0;
  #completed = 0;
  #failed = 0;
  #inFlight = 0;
  #peakInFlight = 0;

  /**
   * @param startUs The shared start, in µs since the Unix epoch
   * @param measureUs The start of the measure phase
   * @param secrets Values that are removed from failure messages
   */
  constructor(
    operations: readonly string[],
    startUs: number,
    measureUs: number,
    events: EventLog,
    secrets: readonly string[] = [],
  ) {
    this.#records = new Map(operations.map((name) => [name, new OperationRecord(secrets)]));
    this.#startUs = startUs;
    this.#measureUs = measureUs;
    this.#events = events;
  }

  get peakInFlight(): number {
    return this.#peakInFlight;
  }

  offered(operation: string, intendedUs: number): void {
    const record = this.#recordOf(operation);
    this.#offered += 1;
    record.interval(this.#secondOf(intendedUs)).offered += 1;
    record.offered += this.#measured(intendedUs) ? 1 : 0;
  }

  dropped(operation: string, intendedUs: number): void {
    this.#recordOf(operation).dropped += this.#measured(intendedUs) ? 1 : 0;
  }

  sent(operation: string, intendedUs: number): void {
    this.#inFlight += 1;
    this.#peakInFlight = Math.max(this.#peakInFlight, this.#inFlight);
    this.#recordOf(operation).sent += this.#measured(intendedUs) ? 1 : 0;
  }

  completed(done: Completed): void {
    const record = this.#recordOf(done.operation);
    const code = done.outcome.ok ? "ok" : (done.outcome.code ?? "error");
    const latencyUs = done.completedUs - done.intendedUs;
    this.#inFlight -= 1;
    this.#completed += 1;
    this.#failed += done.outcome.ok ? 0 : 1;
    this.roll(done.completedUs);
    const interval = record.interval(this.#currentSecond);
    interval.completed += 1;
    interval.failed += done.outcome.ok ? 0 : 1;
    recordUs(record.current, latencyUs);
    recordUs(this.#second, latencyUs);
    const measured = this.#measured(done.intendedUs);
    if (measured) {
      recordUs(record.latency, latencyUs);
      recordUs(record.serviceTime, done.completedUs - done.sentUs);
      recordUs(this.lateness, done.sentUs - done.intendedUs);
      if (done.outcome.ok) {
        record.succeeded += 1;
        recordUs(record.successLatency, latencyUs);
        for (const [name, earlierMs] of Object.entries(done.outcome.earlierMs ?? {})) {
          record.time(name, Math.max(0, latencyUs - earlierMs * 1000));
        }
      } else {
        record.errors.set(code, (record.errors.get(code) ?? 0) + 1);
        record.failures.add(code, done.outcome);
      }
    }
    this.#events.add(done, measured, code);
  }

  /** Closes the intervals that have ended by `nowUs`. */
  roll(nowUs: number): void {
    const now = this.#secondOf(nowUs);
    while (this.#currentSecond < now) {
      for (const record of this.#records.values()) {
        record.closeInterval(this.#currentSecond);
      }
      this.#lastSecond = rateOf(this.#second);
      this.#second.reset();
      this.#currentSecond += 1;
    }
  }

  /** Returns the progress of the load, without its phase. */
  progress(): Omit<Progress, "phase"> {
    return {
      offered: this.#offered,
      completed: this.#completed,
      failed: this.#failed,
      succeeded: Object.fromEntries([...this.#records].map(([name, { succeeded }]) => [name, succeeded])),
      inFlight: this.#inFlight,
      ...this.#lastSecond,
    };
  }

  /** Returns the results by operation. Nothing may be recorded afterwards. */
  finish(nowUs: number): Record<string, OperationResult> {
    this.roll(nowUs);
    for (const record of this.#records.values()) {
      record.closeInterval(this.#currentSecond);
    }
    return Object.fromEntries([...this.#records].map(([name, record]) => [name, record.result()]));
  }

  #recordOf(operation: string): OperationRecord {
    const record = this.#records.get(operation);
    if (record === undefined) {
      throw new Error(`operation "${operation}" is not part of this run`);
    }
    return record;
  }

  #measured(intendedUs: number): boolean {
    return intendedUs >= this.#measureUs;
  }

  #secondOf(us: number): number {
    return Math.max(0, Math.floor((us - this.#startUs) / secondUs));
  }
}

function rateOf(second: Histogram): { ratePerSecond: number; p99Ms: number | null } {
  return {
    ratePerSecond: second.totalCount,
    p99Ms: second.totalCount === 0 ? null : summaryMs(second).p99,
  };
}
