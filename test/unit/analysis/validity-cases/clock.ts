import type { WorkerResult } from "../../../../schema/results/run-files.ts";
import type { SimulatedOperation } from "../../../support/results/operation-results.ts";
import { type Cases, firstWorker, judged, late } from "./changes.ts";

const clock =
  (change: Partial<WorkerResult["clock"]>) =>
  (worker: WorkerResult): WorkerResult => ({ ...worker, clock: { ...worker.clock, ...change } });
const phases = (edit: (all: WorkerResult["phases"]) => WorkerResult["phases"]) =>
  firstWorker((worker) => ({ ...worker, phases: edit(worker.phases) }));
function shifted(operation: SimulatedOperation, byMs: number): SimulatedOperation {
  return { ...late(operation, byMs), intendedMs: operation.intendedMs + byMs };
}

export const clockCases: Cases = {
  clock: {
    fails: [
      ["the round trip was 150 ms", { editWorker: clock({ offsetMs: 3, roundTripMs: 150 }) }],
      ["it moved by 60 ms", { editWorker: firstWorker(clock({ end: { offsetMs: 60, roundTripMs: 0.6 } })) }],
      [
        "it moved by more than failover is judged to",
        { editWorker: clock({ end: { offsetMs: -31, roundTripMs: 0.6 } }), ...judged("failover", "300ms") },
      ],
      ["the wall clock was set back an hour", { editWorker: firstWorker(clock({ wallStepMs: -3_600_000 })) }],
      [
        "a worker started beside the others",
        { editWorker: firstWorker((worker) => ({ ...worker, startAtMs: worker.startAtMs + 700 })) },
      ],
      [
        "a worker measured at another time",
        {
          editWorker: phases((all) =>
            all.map((phase) => ({ ...phase, startMs: phase.startMs + 900, endMs: phase.endMs + 900 })),
          ),
        },
      ],
      ["a worker never measured", { editWorker: phases((all) => all.filter(({ name }) => name !== "measure")) }],
      [
        "the clock jumped an hour in mid-run",
        {
          editEvents: (operations) => operations.map((one) => (one.intendedMs > 6_000 ? shifted(one, 3_600_000) : one)),
        },
      ],
      [
        "the clock jumped back",
        {
          editEvents: (operations) =>
            operations.map((one) => (one.intendedMs > 6_000 ? { ...one, completedMs: one.completedMs - 500 } : one)),
        },
      ],
    ],
    warns: [
      ["it was compared once", { editWorker: clock({ end: null }) }],
      ["it drifted by 10 ms", { editWorker: clock({ end: { offsetMs: 10, roundTripMs: 0.6 } }) }],
      ["the round trip was 12 ms", { editWorker: clock({ roundTripMs: 12 }) }],
    ],
    passes: [
      [
        "offsets differ, well known",
        {
          editWorker: firstWorker(
            clock({ offsetMs: 4_000, roundTripMs: 4, end: { offsetMs: 4_000.5, roundTripMs: 4 } }),
          ),
        },
      ],
      [
        "it seems to move, within what the exchanges leave open",
        { editWorker: clock({ end: { offsetMs: 30, roundTripMs: 62 } }) },
      ],
      [
        "it drifted by less than a tenth of the failover bound",
        { editWorker: clock({ end: { offsetMs: 2, roundTripMs: 0.4 } }), ...judged("failover", "5s") },
      ],
      ["the wall clock was read a little late", { editWorker: clock({ wallStepMs: -3 }) }],
    ],
  },
};
