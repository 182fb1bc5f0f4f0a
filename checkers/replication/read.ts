import type { WorkerFiles } from "../../analysis/checkers/stored-observations.ts";
import { type IntegerColumn, readTable } from "../../analysis/results/read-parquet.ts";
import { honestMembers } from "../../schema/network/validators.ts";
import { replicationColumns } from "./columns.ts";

/** One worker's acknowledged writes, each tracked to every member. */
export interface TrackedWrites {
  /** The number of writes tracked during the entire run, including the warm-up. */
  readonly followed: number;
  /** The writes of the measure phase. */
  readonly writes: readonly TrackedWrite[];
}

/** An acknowledged write and how long it took to become visible on each member. */
export interface TrackedWrite {
  /**
   * The time of the acknowledgment, in Unix milliseconds on the conductor's clock. The worker synchronizes with that
   * clock once before the load.
   */
  readonly atMs: number;
  /** The ordinal of the member that acknowledged the write. */
  readonly acceptedBy: number;
  /** True if the write eventually appeared on the acknowledging member. Undefined if that is unknown. */
  readonly isPersisted: boolean | undefined;
  /**
   * The time until the write appeared on each member, in milliseconds. Infinity means after the deadline, and NaN means
   * unknown.
   */
  readonly times: readonly number[];
}

/** Reads the tracked writes of one worker. Returns null if replication was not observed. */
export async function readTrackedWrites({ spec, result, read }: WorkerFiles): Promise<TrackedWrites | null> {
  if (spec.replication === undefined) return null;
  const { deadlineMs } = spec.replication;
  const members = honestMembers(spec.endpoints).map(({ ordinal }) => ordinal);
  if (result.replication === undefined) {
    await read("worker.json", () =>
      Promise.reject(new Error("it does not say how replication was observed, which the run asked for")),
    );
  }
  return await read("replication.parquet", (path) => readReplication(path, result.worker, members, deadlineMs));
}

const stateNames = ["seen", "missing", "unknown"];

/**
 * Reads and validates `replication.parquet`. All rows must belong to this worker, and each event must have one row per
 * member, in the order of `members`.
 *
 * @param members The ordinals of the network's members.
 * @throws Error if the file is invalid. The caller reports the message.
 */
export async function readReplication(
  file: string,
  worker: number,
  members: readonly number[],
  deadlineMs: number,
): Promise<TrackedWrites> {
  const { rows, data, texts } = await readTable(file, replicationColumns, worker);
  const invalidState = texts.state.find((name) => !stateNames.includes(name));
  if (invalidState !== undefined) {
    throw new Error(`there is no state "${invalidState}"`);
  }
  const seen = texts.state.indexOf("seen");
  const unknown = texts.state.indexOf("unknown");
  const measure = texts.phase.indexOf("measure");
  const disagrees = data.state.findIndex((code, row) => (code === seen) === Number.isNaN(data.seen_us[row]));
  if (disagrees >= 0) {
    throw new Error(`row ${disagrees} is ${texts.state[data.state[disagrees] ?? 0]}, and seen_us says otherwise`);
  }
  checkEvents(data, members);
  const timeOf = (row: number): number => {
    const after = (us = Number.NaN): number => Math.max(0, Math.round(us - (data.accepted_us[row] ?? 0))) / 1000;
    const latest = after(data.seen_us[row]);
    if (Number.isNaN(latest)) {
      return data.state[row] === unknown ? Number.NaN : Number.POSITIVE_INFINITY;
    }
    // If the write appeared within an interval, the end of the interval is used. The result is unknown if the deadline
    // falls inside it.
    const earliest = after(data.not_before_us[row]);
    return latest <= deadlineMs ? latest : earliest <= deadlineMs ? Number.NaN : Number.POSITIVE_INFINITY;
  };
  const writes: TrackedWrite[] = [];
  for (let first = 0; first < rows; first += members.length) {
    if (data.phase[first] !== measure) continue;
    const acceptedBy = data.accepted_by[first] ?? -1;
    const state = members.includes(acceptedBy) ? data.state[first + members.indexOf(acceptedBy)] : undefined;
    writes.push({
      atMs: (data.accepted_us[first] ?? 0) / 1000,
      acceptedBy,
      isPersisted: state === unknown ? undefined : state === seen,
      times: members.map((_, memberIndex) => timeOf(first + memberIndex)),
    });
  }
  return { followed: rows / members.length, writes };
}

/** Checks that every event has one row per member, and that these rows are consecutive. */
function checkEvents(
  { event, phase, member }: Readonly<Record<"event" | "phase" | "member", IntegerColumn>>,
  members: readonly number[],
): void {
  if (event.length % members.length !== 0) {
    throw new Error(`${event.length} rows are not those of whole events at ${members.length} members`);
  }
  for (let row = 0; row < event.length; row += 1) {
    const memberIndex = row % members.length;
    const alike = event[row] === event[row - memberIndex] && phase[row] === phase[row - memberIndex];
    if (member[row] !== members[memberIndex] || !alike) {
      throw new Error(`row ${row} is not of member ${members[memberIndex]} and the event of the rows around it`);
    }
  }
}
