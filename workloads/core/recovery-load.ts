import type { RunSpec } from "../../schema/run/spec.ts";
import { scheduleOf } from "../../schema/workload/rate-over-time.ts";
import type { Clock } from "./clock.ts";
import type { Connector, OperationContext, Outcome } from "./connector.ts";
import { Load, type LoadPlan } from "./load.ts";
import type { RecoveryOperation, Target } from "./recorder.ts";

/** The sequence numbers follow those of the measured load, and precede those of its follow-up operations. */
const firstSequence = 2 ** 30;
/** A load whose level changes continues at its mean level in this first part of the run. */
const startShare = 0.25;

/**
 * Continues a worker's load after the measure phase. A client avoids a pod that fails, so every second operation goes to
 * one of the pods or accounts that have not been seen to work.
 */
export class RecoveryLoad {
  targets: readonly Target[] = [];
  readonly load: Load;
  readonly #targeted = new WeakSet<Outcome>();

  /** @param measured The plan of the measured load */
  constructor(measured: LoadPlan, connector: Connector, clock: Clock, completed: (done: RecoveryOperation) => void) {
    const { spec, worker, startUs, endUs } = measured;
    const arrival = arrivalAtStart(spec.arrival, (endUs - startUs) / 1000);
    const operations = Object.entries(connector.operations).map(([name, perform]) => [
      name,
      connector.followUps?.includes(name) ? perform : this.#withTargets(name, perform),
    ]);
    const plan = {
      spec: { ...spec, arrival },
      worker,
      startUs: Math.ceil(clock.nowUs()),
      endUs: Number.POSITIVE_INFINITY,
      continues: { firstSequence, startUs },
    };
    this.load = new Load(
      plan,
      { operations: Object.fromEntries(operations), followUps: connector.followUps ?? [] },
      clock,
      {
        offered: () => undefined,
        sent: () => undefined,
        dropped: () => undefined,
        completed: (done) => completed({ ...done, isTargeted: this.#targeted.has(done.outcome) }),
      },
    );
  }

  #withTargets(name: string, perform: (context: OperationContext) => Promise<Outcome>): typeof perform {
    let turn = 0;
    return async (context) => {
      const own = this.targets.filter(({ operation }) => operation === name);
      const target = turn % 2 === 0 ? own[(turn / 2) % own.length] : undefined;
      turn += 1;
      if (target === undefined) return await perform(context);
      const outcome = { ...(await perform({ ...context, ...target.context })) };
      this.#targeted.add(outcome);
      return outcome;
    };
  }
}

/** The end of a run is compared with its start, and a higher level may overload a sound network. */
function arrivalAtStart({ levels, ...arrival }: RunSpec["arrival"], loadMs: number): RunSpec["arrival"] {
  if (levels === undefined) return arrival;
  const meanUntil = (toMs: number): number => (1000 * scheduleOf(levels).dueBetween(0, toMs)) / toMs;
  const level = meanUntil(startShare * loadMs) || meanUntil(loadMs);
  return arrival.kind === "open" ? { ...arrival, ratePerSecond: level } : { ...arrival, users: Math.ceil(level) };
}
