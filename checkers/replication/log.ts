import { writeParquet } from "../../workloads/core/write-parquet.ts";
import { replicationColumns } from "./columns.ts";
import type { Sighting } from "./member-watch.ts";

const eventsPerChunk = 8_192;

type ColumnName = (typeof replicationColumns)[number]["name"];
type SightingState = "seen" | "missing" | "unknown";

/** An acknowledged write whose replication is tracked. Times are in microseconds. */
export interface AcknowledgedWrite {
  readonly event: string;
  readonly measured: boolean;
  /** The ordinal of the member that acknowledged the write. */
  readonly acceptedBy: number;
  readonly sentUs: number;
  readonly acceptedUs: number;
}

/** A columnar block of events. Each event uses 32 bytes plus its name, and 16 more bytes per member. */
class Chunk {
  rows = 0;
  readonly events: string[] = [];
  readonly measured = new Uint8Array(eventsPerChunk);
  readonly acceptedBy = new Int16Array(eventsPerChunk);
  /** For each event, the number of members at which it has not been seen yet. */
  readonly pendingMembers = new Uint16Array(eventsPerChunk);
  readonly sentUs = new Float64Array(eventsPerChunk);
  readonly acceptedUs = new Float64Array(eventsPerChunk);
  /** The times at which events were seen, indexed by event and member. NaN means not seen. */
  readonly seenUs: Float64Array;
  readonly notBeforeUs: Float64Array;

  constructor(members: number) {
    this.seenUs = new Float64Array(eventsPerChunk * members).fill(Number.NaN);
    this.notBeforeUs = new Float64Array(eventsPerChunk * members).fill(Number.NaN);
  }
}

/**
 * Records every tracked write of one worker and when it became visible on each member. The log is kept in memory during
 * the load.
 */
export class ReplicationLog {
  readonly #worker: number;
  readonly #ordinals: readonly number[];
  readonly #chunks: Chunk[] = [];
  #rows = 0;

  /** @param ordinals The members' ordinals. The `member` parameter of each method is an index into this array. */
  constructor(worker: number, ordinals: readonly number[]) {
    this.#worker = worker;
    this.#ordinals = ordinals;
  }

  get rows(): number {
    return this.#rows;
  }

  /** Adds a write and returns its row number, which identifies it in later calls. */
  add(write: AcknowledgedWrite): number {
    let chunk = this.#chunks.at(-1);
    if (chunk === undefined || chunk.rows === eventsPerChunk) {
      chunk = new Chunk(this.#ordinals.length);
      this.#chunks.push(chunk);
    }
    const at = chunk.rows;
    chunk.events.push(write.event);
    chunk.measured[at] = write.measured ? 1 : 0;
    chunk.acceptedBy[at] = write.acceptedBy;
    chunk.pendingMembers[at] = this.#ordinals.length;
    chunk.sentUs[at] = write.sentUs;
    chunk.acceptedUs[at] = write.acceptedUs;
    chunk.rows += 1;
    this.#rows += 1;
    return this.#rows - 1;
  }

  /**
   * Records that an event was seen at a member. Only the first observation counts.
   *
   * @returns the number of members that have yet to report the event, or undefined if this member had already reported
   * it
   */
  markSeen(row: number, member: number, { seenUs, notBeforeUs }: Sighting): number | undefined {
    const [chunk, at] = this.#locate(row);
    const cell = at * this.#ordinals.length + member;
    if (!Number.isNaN(chunk.seenUs[cell])) {
      return undefined;
    }
    chunk.seenUs[cell] = seenUs;
    chunk.notBeforeUs[cell] = notBeforeUs;
    chunk.pendingMembers[at] = (chunk.pendingMembers[at] ?? 0) - 1;
    return chunk.pendingMembers[at];
  }

  wasSeen(row: number, member: number): boolean {
    const [chunk, at] = this.#locate(row);
    return !Number.isNaN(chunk.seenUs[at * this.#ordinals.length + member]);
  }

  /**
   * Writes `replication.parquet` and releases the rows.
   *
   * @param missed Returns true if a member's events between two times may not have been reported.
   * @param endUs The time at which observation ended.
   */
  async write(
    file: string,
    deadlineUs: number,
    endUs: number,
    missed: (member: number, fromUs: number, toUs: number) => boolean,
  ): Promise<void> {
    await writeParquet(file, replicationColumns, this.#drainChunks(deadlineUs, endUs, missed));
  }

  *#drainChunks(
    deadlineUs: number,
    endUs: number,
    missed: (member: number, fromUs: number, toUs: number) => boolean,
  ): Generator<(name: ColumnName) => unknown[]> {
    for (let chunk = this.#chunks.shift(); chunk !== undefined; chunk = this.#chunks.shift()) {
      const current = chunk;
      const stateOf = (at: number, member: number): SightingState => {
        if (!Number.isNaN(current.seenUs[at * this.#ordinals.length + member])) return "seen";
        const untilUs = (current.acceptedUs[at] ?? 0) + deadlineUs;
        return endUs < untilUs || missed(member, current.sentUs[at] ?? 0, untilUs) ? "unknown" : "missing";
      };
      yield (name) => this.#column(current, name, stateOf);
    }
  }

  #locate(row: number): [Chunk, number] {
    const chunk = this.#chunks[Math.floor(row / eventsPerChunk)];
    if (chunk === undefined) {
      throw new RangeError(`there is no event ${row} among ${this.#rows}`);
    }
    return [chunk, row % eventsPerChunk];
  }

  #column(chunk: Chunk, name: ColumnName, stateOf: (at: number, member: number) => SightingState): unknown[] {
    const width = this.#ordinals.length;
    const cells = <T>(of: (at: number, member: number) => T): T[] =>
      Array.from({ length: chunk.rows * width }, (_, cell) => of(Math.floor(cell / width), cell % width));
    const time = (us: number | undefined): bigint | null =>
      us === undefined || Number.isNaN(us) ? null : BigInt(Math.round(us));
    switch (name) {
      case "worker":
        return cells(() => this.#worker);
      case "phase":
        return cells((at) => (chunk.measured[at] === 1 ? "measure" : "warmup"));
      case "event":
        return cells((at) => chunk.events[at] ?? "");
      case "accepted_by":
        return cells((at) => chunk.acceptedBy[at] ?? -1);
      case "sent_us":
        return cells((at) => time(chunk.sentUs[at]));
      case "accepted_us":
        return cells((at) => time(chunk.acceptedUs[at]));
      case "member":
        return cells((_, member) => this.#ordinals[member] ?? -1);
      case "not_before_us":
        return cells((at, member) => time(chunk.notBeforeUs[at * width + member]));
      case "seen_us":
        return cells((at, member) => time(chunk.seenUs[at * width + member]));
      case "state":
        return cells(stateOf);
    }
  }
}
