import { sleepUntil } from "../../workloads/core/clock.ts";
import type { OperationContext, Outcome } from "../../workloads/core/connector.ts";
import { seededRandom } from "../../workloads/core/random.ts";
import type { DriverWorker } from "../../workloads/core/recorder.ts";
import type { Attempt } from "../shared/operation-history.ts";
import type { ProbeRound, ProbeTarget } from "./operation-recovery.ts";

type Worker = Pick<DriverWorker, "spec" | "index" | "connector" | "clock" | "stop">;

/** The sequence numbers of probes follow those of the load, and precede those of its follow-up operations. */
const firstSequence = 2 ** 30;
/** A probe that has not settled this long after its timeout counts as timed out. */
const overdueMs = 5_000;

/** Sends operations after the load. They are not logged, so they affect no metric and no other checker. */
export class Probes {
  readonly #worker: Worker;
  readonly #untilUs: number;
  #sequence = firstSequence;

  /** @param untilUs The time after which no probe starts */
  constructor(worker: Worker, untilUs: number) {
    this.#worker = worker;
    this.#untilUs = untilUs;
  }

  get isOver(): boolean {
    return this.#worker.stop.aborted || this.#worker.clock.nowUs() >= this.#untilUs;
  }

  /** Sends the probes of a round at its rate, and returns their results. */
  async send(operation: string, { targets, perSecond }: ProbeRound): Promise<Attempt[]> {
    const { clock, stop } = this.#worker;
    const startUs = clock.nowUs();
    const sent: Promise<Attempt[]>[] = [];
    for (const [position, target] of targets.entries()) {
      await sleepUntil(clock, startUs + (1e6 * position) / perSecond, stop);
      if (this.isOver) break;
      sent.push(this.#probe(operation, target, position));
    }
    return (await Promise.all(sent)).flat();
  }

  /** A follow-up operation is probed through the operations that lead to it, one after another. */
  async #probe(operation: string, target: ProbeTarget, position: number): Promise<Attempt[]> {
    const { spec, connector, clock, stop } = this.#worker;
    const { followUps = [] } = connector;
    if (!followUps.includes(operation)) return [(await this.#perform(operation, target)).attempt];
    const leading = Object.keys(spec.operations).filter((name) => !followUps.includes(name));
    const { next } = await this.#perform(leading[position % leading.length] ?? "", {});
    if (next?.operation !== operation) return [];
    await sleepUntil(clock, Math.min(clock.nowUs() + 1000 * next.afterMs, this.#untilUs), stop);
    if (this.isOver) return [];
    const followed = await Promise.all(next.subjects.map((subject) => this.#perform(operation, { subject })));
    return followed.map(({ attempt }) => attempt);
  }

  async #perform(operation: string, fields: Pick<OperationContext, "endpoint" | "account" | "subject">) {
    const { spec, index, connector, clock } = this.#worker;
    const perform = connector.operations[operation];
    if (perform === undefined) throw new Error(`the connector has no operation "${operation}"`);
    const sequence = this.#sequence++;
    const intendedMs = clock.nowUs() / 1000;
    const remainingMs = (): number => intendedMs + spec.timeoutMs - clock.nowUs() / 1000;
    const overdue = Promise.withResolvers<Outcome>();
    const cancel = clock.schedule(1000 * (intendedMs + spec.timeoutMs + overdueMs), () =>
      overdue.resolve({ ok: false, code: "timeout", endpoint: fields.endpoint ?? -1, attempts: 0 }),
    );
    const context = { ...fields, sequence, random: seededRandom(spec.seed, index, sequence), headers: {}, remainingMs };
    const outcome = await Promise.race([perform(context), overdue.promise]).finally(cancel);
    return { attempt: attemptOf(outcome, intendedMs, clock.nowUs() / 1000), next: outcome.next };
  }
}

export const attemptOf = (
  { ok, code = "ok", endpoint, attempts, failedAt, account }: Outcome,
  intendedMs: number,
  completedMs: number,
): Attempt => ({ ok, outcome: code, endpoint, attempts, failedAt, account, intendedMs, completedMs });
