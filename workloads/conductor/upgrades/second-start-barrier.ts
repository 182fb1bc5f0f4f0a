import { memberRecoveryMs } from "../../../schema/run/time-limits.ts";
import { pause } from "../pause.ts";

interface BarrierOptions {
  readonly workers: number;
  /** Resolves when all faults and actions have ended. */
  readonly faultsDone: Promise<void>;
  readonly over: AbortSignal;
  readonly restart: () => Promise<void>;
}

/**
 * Holds the workers between their load and their final checks while upgraded pods start a second time. The workers keep
 * asking, so the barrier needs no state that survives a conductor restart.
 */
export class SecondStartBarrier {
  /** Resolves when the restart has ended. Undefined until all workers have arrived. */
  ended: Promise<void> | undefined;
  readonly #options: BarrierOptions;
  readonly #arrived = new Set<number>();
  #isOpen = false;

  constructor(options: BarrierOptions) {
    this.#options = options;
  }

  /** Registers workers that send no more load, and returns true once they may continue. */
  arrive(workers: readonly number[]): boolean {
    for (const worker of workers) this.#arrived.add(worker);
    if (this.#arrived.size === this.#options.workers) this.ended ??= this.#restart();
    return this.#isOpen;
  }

  /** A restart during a fault could cost the network its quorum, so a fault that does not end opens the barrier without one. */
  async #restart(): Promise<void> {
    const { faultsDone, over, restart } = this.#options;
    const haveFaultsEnded = await Promise.race([
      faultsDone.then(() => true),
      pause(memberRecoveryMs, over).then(() => false),
    ]);
    if (haveFaultsEnded && !over.aborted) await restart();
    this.#isOpen = true;
  }
}
