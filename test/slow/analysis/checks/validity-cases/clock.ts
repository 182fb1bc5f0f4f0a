import type { WorkerResult } from "../../../../../schema/results/run-files.ts";
import type { SimulatedOperation } from "../../../../support/results/operation-results.ts";
import { type Cases, firstWorker, late, withUpperBound } from "../../../../support/results/run-edits.ts";

const clock =
  (change: Partial<WorkerResult["clock"]>) =>
  (worker: WorkerResult): WorkerResult => ({ ...worker, clock: { ...worker.clock, ...change } });
const phases = (edit: (workerPhases: WorkerResult["phases"]) => WorkerResult["phases"]) =>
  firstWorker((worker) => ({ ...worker, phases: edit(worker.phases) }));
function shifted(operation: SimulatedOperation, byMs: number): SimulatedOperation {
  return { ...late(operation, byMs), intendedMs: operation.intendedMs + byMs };
}

export const clockCases: Cases = {
  clock: {
    fails: [
      [
        "the clock synchronization had a round trip of 150 ms",
        { editWorker: clock({ offsetMs: 3, roundTripMs: 150 }) },
      ],
      [
        "the clock offset changed by 60 ms",
        { editWorker: firstWorker(clock({ end: { offsetMs: 60, roundTripMs: 0.6 } })) },
      ],
      [
        "the clock offset changed by more than a tenth of the failover bound",
        { editWorker: clock({ end: { offsetMs: -31, roundTripMs: 0.6 } }), ...withUpperBound("failover", "300ms") },
      ],
      ["the wall clock was set back an hour", { editWorker: firstWorker(clock({ wallStepMs: -3_600_000 })) }],
      [
        "a worker started 700 ms after the others",
        { editWorker: firstWorker((worker) => ({ ...worker, startAtMs: worker.startAtMs + 700 })) },
      ],
      [
        "a worker's phases were shifted by 900 ms",
        {
          editWorker: phases((workerPhases) =>
            workerPhases.map((phase) => ({ ...phase, startMs: phase.startMs + 900, endMs: phase.endMs + 900 })),
          ),
        },
      ],
      [
        "a worker has no measure phase",
        { editWorker: phases((workerPhases) => workerPhases.filter(({ name }) => name !== "measure")) },
      ],
      [
        "the clock jumped forward an hour during the run",
        {
          editEvents: (operations) =>
            operations.map((operation) => (operation.intendedMs > 6_000 ? shifted(operation, 3_600_000) : operation)),
        },
      ],
      [
        "the clock jumped back",
        {
          editEvents: (operations) =>
            operations.map((operation) =>
              operation.intendedMs > 6_000 ? { ...operation, completedMs: operation.completedMs - 500 } : operation,
            ),
        },
      ],
    ],
    warns: [
      ["the clock offset was measured only at the start", { editWorker: clock({ end: null }) }],
      ["the clock drifted by 10 ms", { editWorker: clock({ end: { offsetMs: 10, roundTripMs: 0.6 } }) }],
      ["the clock synchronization had a round trip of 12 ms", { editWorker: clock({ roundTripMs: 12 }) }],
    ],
    passes: [
      [
        "the clock offsets differ but are measured precisely",
        {
          editWorker: firstWorker(
            clock({ offsetMs: 4_000, roundTripMs: 4, end: { offsetMs: 4_000.5, roundTripMs: 4 } }),
          ),
        },
      ],
      [
        "the clock offset changed by less than its measurement error",
        { editWorker: clock({ end: { offsetMs: 30, roundTripMs: 62 } }) },
      ],
      [
        "the clock drifted by less than a tenth of the failover bound",
        { editWorker: clock({ end: { offsetMs: 2, roundTripMs: 0.4 } }), ...withUpperBound("failover", "5s") },
      ],
      ["the wall clock was read a little late", { editWorker: clock({ wallStepMs: -3 }) }],
    ],
  },
};
