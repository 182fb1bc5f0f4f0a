import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import type { SimulatedOperation } from "../../../support/results/operation-results.ts";
import type { SimulatedReplication } from "../../../support/results/replication-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";

/** Changes to a good run that several families of checks are tested with. */

type Runs = readonly (readonly [string, RunOptions])[];

/** By check: runs that make it fail or warn, and runs that look alike and must pass. */
export type Cases = Readonly<Record<string, { readonly fails?: Runs; readonly warns?: Runs; readonly passes: Runs }>>;

/** One worker changed, the other as it was. */
export const firstWorker =
  (edit: (worker: WorkerResult) => WorkerResult) =>
  (worker: WorkerResult): WorkerResult =>
    worker.worker === 0 ? edit(worker) : worker;
export const health =
  (change: Partial<WorkerResult["health"]>): NonNullable<RunOptions["editWorker"]> =>
  (worker) => ({ ...worker, health: { ...worker.health, ...change } });
export const durability =
  (change: Partial<NonNullable<WorkerResult["durability"]>>): NonNullable<RunOptions["editWorker"]> =>
  (worker) => ({ ...worker, durability: worker.durability === null ? null : { ...worker.durability, ...change } });
export const counters =
  (change: (get: WorkerResult["operations"][string]) => Partial<WorkerResult["operations"][string]>) =>
  (worker: WorkerResult): WorkerResult => {
    const get = worker.operations.get;
    return get === undefined
      ? worker
      : { ...worker, operations: { ...worker.operations, get: { ...get, ...change(get) } } };
  };
export const closed = (spec: RunSpec): RunSpec => ({ ...spec, arrival: { kind: "closed", users: 4, thinkTimeMs: 0 } });
export function late(operation: SimulatedOperation, byMs: number): SimulatedOperation {
  return { ...operation, sentMs: operation.sentMs + byMs, completedMs: operation.completedMs + byMs };
}
/** Changes the operations that a condition picks. */
export const changed =
  (isPicked: (operation: SimulatedOperation, index: number) => boolean, change: Partial<SimulatedOperation>) =>
  (operations: SimulatedOperation[]): SimulatedOperation[] =>
    operations.map((one, index) => (isPicked(one, index) ? { ...one, ...change } : one));

/** Judges a run by this bound alone. */
export const judged = (metric: string, max: string): RunOptions => ({ objectives: [{ metric, max }] });
/** Writes show everywhere after 60 ms unless the test changes that; judges the run by this objective alone. */
export const replication = (
  changes: Partial<SimulatedReplication>,
  objective: Readonly<Record<string, string | number>>,
): RunOptions => ({ replication: { deadlineMs: 1_000, delayMs: () => 60, ...changes }, objectives: [objective] });
/** Writes have metrics of their own where replication is observed. */
export const judgedWrites = (metric: string, max: string): RunOptions => replication({}, { metric, max });
export const shareOf = (min: number) => ({ metric: "replicated_ratio", min });
/** Writes are refused from a kill on; failover may take 5 s of the 10 s measured. */
export const outageAt = (killAtMs: number, forMs: number): RunOptions => ({
  killAtMs,
  outage: { fromMs: killAtMs + 2, forMs, manner: "refused" },
  ...judged("failover", "5s"),
});
/** An outage of 6 s, one more than allowed, that begins 6 s after the start. */
export const longOutage = outageAt(4_000, 6_000);
type Second = NonNullable<WorkerResult["health"]["supply"]>[number];
/** The CPU that drivers and node had in the seconds from one to another, after the shared start. */
export const supply =
  (change: Partial<Second>, fromMs = 0, toMs = 60_000): NonNullable<RunOptions["editWorker"]> =>
  (worker) => {
    const seconds = worker.health.supply?.map((second) =>
      second.fromMs >= fromMs && second.toMs <= toMs ? { ...second, ...change } : second,
    );
    return { ...worker, health: { ...worker.health, supply: seconds } };
  };
