import { eventColumns } from "../../schema/results/run-files.ts";
import { type IntegerColumn, readTable } from "./read-parquet.ts";

/**
 * The event log of one worker in columnar form, with one row per operation. Times are in epoch microseconds on the
 * conductor's clock.
 */
export interface EventTable {
  readonly rows: number;
  /** An index into `operations`. */
  readonly operation: IntegerColumn;
  readonly operations: readonly string[];
  /** 1 if the operation was scheduled in the measure phase, and 0 for the warm-up. */
  readonly measured: Int8Array;
  readonly endpoint: IntegerColumn;
  readonly intendedUs: Float64Array;
  readonly sentUs: Float64Array;
  readonly completedUs: Float64Array;
  /** An index into `outcomes`. */
  readonly outcome: IntegerColumn;
  readonly outcomes: readonly string[];
  /** The index of "ok" in `outcomes`. */
  readonly ok: number;
  readonly attempts: IntegerColumn;
  /** The keys and values that the operations read or wrote. Null in older results. */
  readonly accesses: AccessColumns | null;
}

/** The key access of each row of the event log. */
export interface AccessColumns {
  /** An index into `keys`, or -1 if the operation reported no key. */
  readonly key: IntegerColumn;
  readonly keys: readonly string[];
  /** A number that identifies the value that was read or written, or NaN if there is none. */
  readonly value: Float64Array;
  /** An index into `effects`, or -1 for reads. */
  readonly effect: IntegerColumn;
  readonly effects: readonly string[];
}

/** Returns the effect of a write, or undefined for a read. */
export function effectOf({ effects, effect }: AccessColumns, row: number): string | undefined {
  const index = effect[row] ?? -1;
  return index < 0 ? undefined : effects[index]; // Avoid indexing the array with -1, which is ten times slower.
}

/**
 * Reads and validates `events.parquet`. Every column must be complete and of the expected type, and all rows must
 * belong to this worker.
 *
 * @throws Error describing the problem, which the caller reports as a reason why the run is invalid.
 */
export async function readEvents(file: string, worker: number, phases = ["warmup", "measure"]): Promise<EventTable> {
  const { rows, data, texts } = await readTable(file, eventColumns, worker, ["key", "value", "effect"]);
  const unknownPhase = texts.phase.find((name) => !phases.includes(name));
  if (unknownPhase !== undefined) {
    throw new Error(`there is no phase "${unknownPhase}" for events`);
  }
  const measure = texts.phase.indexOf("measure");
  const measured = new Int8Array(rows);
  for (let row = 0; row < rows; row += 1) measured[row] = data.phase[row] === measure ? 1 : 0;
  const { key, value, effect } = data;
  return {
    rows,
    operation: data.operation,
    operations: texts.operation,
    measured,
    endpoint: data.endpoint,
    intendedUs: data.intended_us,
    sentUs: data.sent_us,
    completedUs: data.completed_us,
    outcome: data.outcome,
    outcomes: texts.outcome,
    ok: texts.outcome.indexOf("ok"),
    attempts: data.attempts,
    accesses: "key" in data ? { key, keys: texts.key, value, effect, effects: texts.effect } : null,
  };
}

/** A view of one row of an event log, which reads the columns on access. Times are as in {@link EventTable}. */
export class LoggedOperation {
  readonly #events: EventTable;
  #row: number;

  constructor(events: EventTable, row = 0) {
    this.#events = events;
    this.#row = row;
  }

  /** Points this view at another row. */
  moveTo(row: number): void {
    this.#row = row;
  }

  get name(): string {
    return this.#events.operations[this.#events.operation[this.#row] ?? -1] ?? "";
  }

  get measured(): boolean {
    return this.#events.measured[this.#row] === 1;
  }

  /** The ordinal of the member that responded last, or -1 if none did. */
  get endpoint(): number {
    return this.#events.endpoint[this.#row] ?? -1;
  }

  get intendedUs(): number {
    return this.#events.intendedUs[this.#row] ?? Number.NaN;
  }

  get sentUs(): number {
    return this.#events.sentUs[this.#row] ?? Number.NaN;
  }

  get completedUs(): number {
    return this.#events.completedUs[this.#row] ?? Number.NaN;
  }

  get intendedMs(): number {
    return this.intendedUs / 1000;
  }

  get completedMs(): number {
    return this.completedUs / 1000;
  }

  /** The latency, measured from the scheduled time. */
  get latencyMs(): number {
    return (this.completedUs - this.intendedUs) / 1000;
  }

  get outcome(): string {
    return this.#events.outcomes[this.#events.outcome[this.#row] ?? -1] ?? "";
  }

  /** True if the operation succeeded. */
  get ok(): boolean {
    return this.#events.outcome[this.#row] === this.#events.ok;
  }

  get attempts(): number {
    return this.#events.attempts[this.#row] ?? 0;
  }
}

/**
 * Visits every operation of the given workers, in log order.
 *
 * @param visit Receives the same object each time, moved to the next row.
 * @param names The operations to include. Defaults to all.
 */
export function forEachOperation(
  workers: Iterable<{ readonly events: EventTable }>,
  visit: (operation: LoggedOperation) => void,
  names?: readonly string[],
): void {
  for (const { events } of workers) {
    const isWanted = events.operations.map((name) => names?.includes(name) ?? true);
    const operation = new LoggedOperation(events);
    for (let row = 0; row < events.rows; row += 1) {
      if (isWanted[events.operation[row] ?? -1] === false) continue;
      operation.moveTo(row);
      visit(operation);
    }
  }
}
