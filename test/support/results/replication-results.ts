import { replicationColumns } from "../../../checkers/replication/columns.ts";
import type { ReplicationResult } from "../../../schema/results/run-files.ts";
import { type AnySystem, systems } from "../../../schema/systems/index.ts";
import { type SimulatedOperation, startAtMs } from "./operation-results.ts";
import { writeRows } from "./parquet.ts";

/** The replication of a simulated run's acknowledged writes to its members. */
export interface SimulatedReplication {
  readonly deadlineMs: number;
  /**
   * Returns the milliseconds from a write's acknowledgment until it is visible on a member: negative if it is visible
   * earlier, Infinity if never, and NaN if unknown. `write` is the index among the worker's acknowledged writes.
   */
  readonly delayMs: (write: number, member: number, operation: SimulatedOperation) => number;
  /** Returns the uncertainty of `delayMs`: the write may have become visible up to this many milliseconds earlier. */
  readonly uncertaintyMs?: (write: number, member: number) => number | undefined;
  readonly members?: Partial<ReplicationResult["members"][number]>;
}

const us = (ms: number): bigint => BigInt(Math.round(ms * 1000));

/** The names of the write operations whose replication to the members is tracked. */
const trackedOperations = Object.values(systems).flatMap(
  (system: AnySystem) => system.judged?.replication ?? system.writes,
);

/** Returns the acknowledged writes of one worker whose replication is tracked, in their original order. */
export function followedWrites(workerOperations: readonly SimulatedOperation[]): SimulatedOperation[] {
  return workerOperations.filter(({ operation, outcome }) => trackedOperations.includes(operation) && outcome === "ok");
}

export function replicationResultOf(
  replication: SimulatedReplication,
  workerOperations: readonly SimulatedOperation[],
  members: number,
): ReplicationResult {
  const events = followedWrites(workerOperations).length;
  return {
    deadlineMs: replication.deadlineMs,
    events,
    duplicates: 0,
    unclaimed: 0,
    busySeconds: 0.02,
    members: Array.from({ length: members }, (_, ordinal) => ({
      ordinal,
      reports: events,
      streams: 1,
      roundTripMs: 0.7,
      lagMs: { p50: 0.05, p99: 0.3, max: 4 },
      gaps: [],
      ...replication.members,
    })),
  };
}

/** Writes `replication.parquet` of one worker with the library that drivers use. */
export function writeReplication(
  filename: string,
  replication: SimulatedReplication,
  workerOperations: readonly SimulatedOperation[],
  members: number,
): void {
  const rows = followedWrites(workerOperations).flatMap((operation, write) =>
    Array.from({ length: members }, (_, member) => {
      const acceptedMs = startAtMs + operation.completedMs;
      const delayMs = replication.delayMs(write, member, operation);
      const seen = Number.isFinite(delayMs);
      const uncertaintyMs = replication.uncertaintyMs?.(write, member);
      return {
        worker: operation.worker,
        phase: operation.phase,
        event: `${operation.worker}-${write}`,
        accepted_by: operation.endpoint,
        sent_us: us(startAtMs + operation.sentMs),
        accepted_us: us(acceptedMs),
        member,
        not_before_us: seen && uncertaintyMs !== undefined ? us(acceptedMs + delayMs - uncertaintyMs) : null,
        seen_us: seen ? us(acceptedMs + delayMs) : null,
        state: seen ? "seen" : Number.isNaN(delayMs) ? "unknown" : "missing",
      };
    }),
  );
  writeRows(filename, replicationColumns, rows);
}
