import { replicationColumns } from "../../../checkers/replication/columns.ts";
import type { ReplicationResult } from "../../../schema/results/run-files.ts";
import { type AnySystem, systems } from "../../../schema/systems/index.ts";
import { type SimulatedOperation, startAtMs } from "./operation-results.ts";
import { writeRows } from "./parquet.ts";

/** Spread of the acknowledged writes of a made run over its members. */
export interface SimulatedReplication {
  readonly deadlineMs: number;
  /**
   * From its acknowledgement until a member shows a write, ms; below 0 before it, infinity when it never does, NaN when
   * nobody can tell. `write` counts the acknowledged writes of the worker.
   */
  readonly delayMs: (write: number, member: number, operation: SimulatedOperation) => number;
  /** The time of a write at a member is known only to lie between so long before it, and it. */
  readonly vagueMs?: (write: number, member: number) => number | undefined;
  readonly members?: Partial<ReplicationResult["members"][number]>;
}

const us = (ms: number): bigint => BigInt(Math.round(ms * 1000));

/** Writes that members' feeds tell of. */
const told = Object.values(systems).flatMap((system: AnySystem) => system.judged?.replication ?? system.writes);

/** Acknowledged writes of one worker, in the order in which they are told. */
export function followedWrites(own: readonly SimulatedOperation[]): SimulatedOperation[] {
  return own.filter(({ operation, outcome }) => told.includes(operation) && outcome === "ok");
}

export function replicationResultOf(
  replication: SimulatedReplication,
  own: readonly SimulatedOperation[],
  members: number,
): ReplicationResult {
  const events = followedWrites(own).length;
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
  own: readonly SimulatedOperation[],
  members: number,
): void {
  const rows = followedWrites(own).flatMap((operation, write) =>
    Array.from({ length: members }, (_, member) => {
      const acceptedMs = startAtMs + operation.completedMs;
      const delayMs = replication.delayMs(write, member, operation);
      const seen = Number.isFinite(delayMs);
      const vagueMs = replication.vagueMs?.(write, member);
      return {
        worker: operation.worker,
        phase: operation.phase,
        event: `${operation.worker}-${write}`,
        accepted_by: operation.endpoint,
        sent_us: us(startAtMs + operation.sentMs),
        accepted_us: us(acceptedMs),
        member,
        not_before_us: seen && vagueMs !== undefined ? us(acceptedMs + delayMs - vagueMs) : null,
        seen_us: seen ? us(acceptedMs + delayMs) : null,
        state: seen ? "seen" : Number.isNaN(delayMs) ? "unknown" : "missing",
      };
    }),
  );
  writeRows(filename, replicationColumns, rows);
}
