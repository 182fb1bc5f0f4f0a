import type { WorkerResult } from "../../../schema/results/run-files.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { SimulatedOperation } from "./operation-results.ts";
import type { SimulatedReplication } from "./replication-results.ts";
import type { RunOptions } from "./results.ts";

/** Edits to a passing run that are shared by the test cases of several validity checks. */

type Runs = readonly (readonly [string, RunOptions])[];

/** The test cases of each check: runs that make it fail or warn, and similar runs that must pass. */
export type Cases = Readonly<Record<string, { readonly fails?: Runs; readonly warns?: Runs; readonly passes: Runs }>>;

/** Applies an edit to worker 0 only. */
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
export const withClosedArrival = (spec: RunSpec): RunSpec => ({
  ...spec,
  arrival: { kind: "closed", users: 4, thinkTimeMs: 0 },
});
export function late(operation: SimulatedOperation, byMs: number): SimulatedOperation {
  return { ...operation, sentMs: operation.sentMs + byMs, completedMs: operation.completedMs + byMs };
}
/** Applies a change to the operations that match a predicate. */
export const changeOperations =
  (matches: (operation: SimulatedOperation, index: number) => boolean, change: Partial<SimulatedOperation>) =>
  (operations: SimulatedOperation[]): SimulatedOperation[] =>
    operations.map((operation, index) => (matches(operation, index) ? { ...operation, ...change } : operation));

/** Returns options whose only objective is this upper bound. */
export const withUpperBound = (metric: string, max: string): RunOptions => ({ objectives: [{ metric, max }] });
/** Returns options for a run with one objective. By default, its writes reach all members after 60 ms. */
export const replication = (
  changes: Partial<SimulatedReplication>,
  objective: Readonly<Record<string, string | number>>,
): RunOptions => ({ replication: { deadlineMs: 1_000, delayMs: () => 60, ...changes }, objectives: [objective] });
/** Returns options with an upper bound on a `writes.*` metric. These metrics require replication to be observed. */
export const withWritesUpperBound = (metric: string, max: string): RunOptions => replication({}, { metric, max });
export const minReplicatedRatio = (min: number) => ({ metric: "replicated_ratio", min });
/** Returns options in which writes are rejected for `forMs` after a kill, with a failover objective of 5 s. */
export const outageAt = (killAtMs: number, forMs: number): RunOptions => ({
  killAtMs,
  outage: { fromMs: killAtMs + 2, forMs, manner: "refused" },
  ...withUpperBound("failover", "5s"),
});
/** An outage of 6 s, which exceeds the failover objective by 1 s. It begins 6 s after the start of the run. */
export const longOutage = outageAt(4_000, 6_000);
type CpuSample = NonNullable<WorkerResult["health"]["supply"]>[number];
/** Overrides a worker's per-second CPU samples between two times, which are relative to the start of the run. */
export const withCpuSamples =
  (change: Partial<CpuSample>, fromMs = 0, toMs = 60_000): NonNullable<RunOptions["editWorker"]> =>
  (worker) => {
    const seconds = worker.health.supply?.map((second) =>
      second.fromMs >= fromMs && second.toMs <= toMs ? { ...second, ...change } : second,
    );
    return { ...worker, health: { ...worker.health, supply: seconds } };
  };
