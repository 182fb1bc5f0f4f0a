import { eventColumns } from "../../schema/results/run-files.ts";
import { type Integers, readTable } from "./columns.ts";

/** Events of one worker by column; row `i` is one operation. Times are µs since 1970 on the conductor's clock. */
export interface EventTable {
  readonly rows: number;
  /** Index into `operations`. */
  readonly operation: Integers;
  readonly operations: readonly string[];
  /** 1 for the measure phase, 0 for the warm-up, by intended time. */
  readonly measured: Int8Array;
  readonly endpoint: Integers;
  readonly intendedUs: Float64Array;
  readonly sentUs: Float64Array;
  readonly completedUs: Float64Array;
  /** Index into `outcomes`. */
  readonly outcome: Integers;
  readonly outcomes: readonly string[];
  /** Index of "ok" in `outcomes`. */
  readonly ok: number;
  readonly attempts: Integers;
  /** Reads and writes of keys; null in older results. */
  readonly accesses: AccessColumns | null;
}

/** By row of the event log. */
export interface AccessColumns {
  /** Place in `keys`; -1 where none was told. */
  readonly key: Integers;
  readonly keys: readonly string[];
  /** Stands for the value read or written; NaN for none. */
  readonly value: Float64Array;
  /** Place in `effects`; -1 for reads. */
  readonly effect: Integers;
  readonly effects: readonly string[];
}

/** The effect of a write; undefined for a read. */
export function effectOf({ effects, effect }: AccessColumns, row: number): string | undefined {
  const place = effect[row] ?? -1;
  return place < 0 ? undefined : effects[place]; // looking for a place of -1 takes ten times as long
}

/**
 * Reads `events.parquet` strictly: every column of the contract with its type, no nulls, every row there, and all rows
 * of this worker.
 *
 * @throws Error saying what is wrong with the file; the caller turns it into a reason.
 */
export async function readEvents(file: string, worker: number): Promise<EventTable> {
  const { rows, data, texts } = await readTable(file, eventColumns, worker, ["key", "value", "effect"]);
  const unknownPhase = texts.phase.find((name) => name !== "warmup" && name !== "measure");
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

/** One operation of an event log, read from its columns when it is asked for; times as in {@link EventTable}. */
export class LoggedOperation {
  readonly #events: EventTable;
  #row: number;

  constructor(events: EventTable, row = 0) {
    this.#events = events;
    this.#row = row;
  }

  /** Becomes the operation of another row. */
  moveTo(row: number): void {
    this.#row = row;
  }

  get name(): string {
    return this.#events.operations[this.#events.operation[this.#row] ?? -1] ?? "";
  }

  get measured(): boolean {
    return this.#events.measured[this.#row] === 1;
  }

  /** Ordinal of the member that answered last; -1 for none. */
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

  /** From the intended time. */
  get latencyMs(): number {
    return (this.completedUs - this.intendedUs) / 1000;
  }

  get outcome(): string {
    return this.#events.outcomes[this.#events.outcome[this.#row] ?? -1] ?? "";
  }

  /** Answered well. */
  get ok(): boolean {
    return this.#events.outcome[this.#row] === this.#events.ok;
  }

  get attempts(): number {
    return this.#events.attempts[this.#row] ?? 0;
  }
}

/**
 * Tells of every operation of these workers, in the order of their logs.
 *
 * @param take Gets the same object each time, moved to the next row.
 * @param names Of the operations that are wanted; all by default.
 */
export function eachOperation(
  workers: Iterable<{ readonly events: EventTable }>,
  take: (operation: LoggedOperation) => void,
  names?: readonly string[],
): void {
  for (const { events } of workers) {
    const isWanted = events.operations.map((name) => names?.includes(name) ?? true);
    const operation = new LoggedOperation(events);
    for (let row = 0; row < events.rows; row += 1) {
      if (isWanted[events.operation[row] ?? -1] === false) continue;
      operation.moveTo(row);
      take(operation);
    }
  }
}
