import { eventColumns } from "../../schema/results/run-files.ts";
import type { Outcome } from "./connector.ts";
import type { Completed } from "./load.ts";
import { isFromEarlierRun } from "./values.ts";
import { writeParquet } from "./write-parquet.ts";

const chunkRows = 65_536;

type ColumnName = (typeof eventColumns)[number]["name"];
type ColumnData = Int32Array | BigInt64Array | (string | bigint | null)[];
type Effect = "once" | "repeated" | "unknown" | "none";

/** The columns for key reads and writes, 14 bytes per row. */
class KeyAccessColumns {
  /** The index in the key list plus 1, or 0 if there is no key. */
  readonly key = new Uint32Array(chunkRows);
  /** The hash of the value, or NaN if there is no value. */
  readonly value = new Float64Array(chunkRows).fill(Number.NaN);
  /** The string code of the effect plus 1, or 0 if there is no effect. */
  readonly effect = new Uint16Array(chunkRows);
}

/** A block of operations in columnar form. At 24 bytes per row, ten million operations need 240 MB. */
class Chunk {
  rows = 0;
  readonly operation = new Uint16Array(chunkRows);
  readonly outcome = new Uint16Array(chunkRows);
  readonly measured = new Uint8Array(chunkRows);
  readonly endpoint = new Int16Array(chunkRows);
  readonly attempts = new Uint8Array(chunkRows);
  readonly intendedUs = new Float64Array(chunkRows);
  /** The offset from the scheduled time. The maximum is 71 minutes. */
  readonly sentAfterUs = new Uint32Array(chunkRows);
  readonly completedAfterUs = new Uint32Array(chunkRows);
  /** Allocated when the first operation in this chunk reports a key. */
  accesses: KeyAccessColumns | undefined;
}

/**
 * The log of all operations of one worker. It stays in memory, because writing during the load would block the event
 * loop.
 */
export class EventLog {
  readonly #worker: number;
  readonly #run: string | undefined;
  readonly #unmeasuredPhase: string;
  readonly #chunks: Chunk[] = [];
  readonly #texts: string[] = [];
  readonly #codes = new Map<string, number>();
  readonly #keys: string[] = [];
  readonly #keyIndexes = new Map<string, number>();

  /** @param run The run ID, used to distinguish this run's values from values left by an earlier run */
  constructor(worker: number, run?: string, unmeasuredPhase: "warmup" | "recovery" = "warmup") {
    this.#unmeasuredPhase = unmeasuredPhase;
    this.#worker = worker;
    this.#run = run;
  }

  add(done: Completed, measured: boolean, outcome: string): void {
    let chunk = this.#chunks.at(-1);
    if (chunk === undefined || chunk.rows === chunkRows) {
      chunk = new Chunk();
      this.#chunks.push(chunk);
    }
    const row = chunk.rows;
    chunk.operation[row] = this.#codeOf(done.operation);
    chunk.outcome[row] = this.#codeOf(outcome);
    chunk.measured[row] = measured ? 1 : 0;
    chunk.endpoint[row] = done.outcome.endpoint;
    chunk.attempts[row] = Math.min(255, done.outcome.attempts);
    chunk.intendedUs[row] = done.intendedUs;
    chunk.sentAfterUs[row] = done.sentUs - done.intendedUs;
    chunk.completedAfterUs[row] = done.completedUs - done.intendedUs;
    const access = done.outcome.write ?? done.outcome.read;
    if (access !== undefined) {
      const effect = effectOf(done.outcome);
      chunk.accesses ??= new KeyAccessColumns();
      chunk.accesses.key[row] = this.#indexOfKey(access.key) + 1;
      chunk.accesses.value[row] = access.value === null ? Number.NaN : this.#numberOf(access.value);
      chunk.accesses.effect[row] = effect === undefined ? 0 : this.#codeOf(effect) + 1;
    }
    chunk.rows += 1;
  }

  get rows(): number {
    return this.#chunks.reduce((sum, chunk) => sum + chunk.rows, 0);
  }

  /** Writes `events.parquet` and discards the rows. */
  async write(file: string): Promise<void> {
    await writeParquet(file, eventColumns, this.#drainChunks());
  }

  *#drainChunks(): Generator<(name: ColumnName) => ColumnData> {
    for (let chunk = this.#chunks.shift(); chunk !== undefined; chunk = this.#chunks.shift()) {
      const rows = chunk;
      yield (name) => this.#column(rows, name);
    }
  }

  #numberOf(value: string): number {
    const isEarlier = this.#run !== undefined && isFromEarlierRun(value, this.#run);
    return isEarlier ? -hashValue(value) : hashValue(value);
  }

  #indexOfKey(key: string): number {
    const known = this.#keyIndexes.get(key) ?? this.#keys.length;
    if (known === this.#keys.length) {
      this.#keys.push(key);
      this.#keyIndexes.set(key, known);
    }
    return known;
  }

  #codeOf(text: string): number {
    const known = this.#codes.get(text);
    if (known !== undefined) {
      return known;
    }
    if (this.#texts.length > 65_535) {
      throw new RangeError(`more than 65,536 distinct operations and outcomes; the last is "${text}"`);
    }
    const code = this.#texts.push(text) - 1;
    this.#codes.set(text, code);
    return code;
  }

  #column(chunk: Chunk, name: ColumnName): ColumnData {
    const texts = (codes: Uint16Array): string[] =>
      Array.from(codes.subarray(0, chunk.rows), (code) => this.#texts[code] ?? "");
    const times = (afterUs: (row: number) => number): BigInt64Array =>
      BigInt64Array.from({ length: chunk.rows }, (_, row) => BigInt((chunk.intendedUs[row] ?? 0) + afterUs(row)));
    const ofAccess = <T>(of: (accesses: KeyAccessColumns, row: number) => T | undefined): (T | null)[] =>
      Array.from({ length: chunk.rows }, (_, row) => (chunk.accesses && of(chunk.accesses, row)) ?? null);
    switch (name) {
      case "worker":
        return new Int32Array(chunk.rows).fill(this.#worker);
      case "operation":
        return texts(chunk.operation);
      case "phase":
        return Array.from(chunk.measured.subarray(0, chunk.rows), (measured) =>
          measured === 1 ? "measure" : this.#unmeasuredPhase,
        );
      case "endpoint":
        return Int32Array.from(chunk.endpoint.subarray(0, chunk.rows));
      case "intended_us":
        return times(() => 0);
      case "sent_us":
        return times((row) => chunk.sentAfterUs[row] ?? 0);
      case "completed_us":
        return times((row) => chunk.completedAfterUs[row] ?? 0);
      case "outcome":
        return texts(chunk.outcome);
      case "attempts":
        return Int32Array.from(chunk.attempts.subarray(0, chunk.rows));
      case "key":
        return ofAccess(({ key }, row) => this.#keys[(key[row] ?? 0) - 1]);
      case "value":
        return ofAccess(({ value }, row) => (Number.isNaN(value[row]) ? null : BigInt(value[row] ?? 0)));
      case "effect":
        return ofAccess(({ effect }, row) => this.#texts[(effect[row] ?? 0) - 1]);
    }
  }
}

function effectOf({ ok, write }: Outcome): Effect | undefined {
  if (write === undefined) {
    return undefined;
  }
  return ok ? (write.lingering ? "repeated" : "once") : write.refused ? "none" : "unknown";
}

/** Only this many leading characters are hashed. Values with the same prefix and length get the same hash. */
const hashedCharacters = 128;

/** Returns a 53-bit hash of a value, combined from two FNV-1a-style hashes. */
function hashValue(value: string): number {
  let first = 0x811c9dc5 ^ value.length;
  let second = value.length;
  for (let place = 0; place < value.length && place < hashedCharacters; place += 1) {
    const character = value.charCodeAt(place);
    first = Math.imul(first ^ character, 0x01000193);
    second = Math.imul(second ^ character, 0x9e3779b1);
  }
  return (first >>> 0) * 2 ** 21 + (second >>> 11);
}
