/** Hands work to a changing number of slots. It knows nothing about clusters. */

import { plural } from "../../../analysis/report/format.ts";
import { EnvironmentError, InputError, messageOf, RunFailure } from "../../../schema/errors.ts";
import type { Reporter } from "../../events.ts";
import { StartupFailure } from "../../run/deploy/startup-failure.ts";

type Task = () => Promise<void>;

/** Returns the work for a free slot, or undefined if there is none until other work has ended. */
export type TaskSource = (slot: number) => Task | undefined;

export interface SlotPoolOptions {
  readonly reporter: Pick<Reporter, "info" | "warn">;
  /** Removes the network of a slot that is above the limit, or is no longer needed. */
  readonly release?: (slot: number) => Promise<void>;
  /** True if runs that are invalid for lack of CPU lower the limit. */
  readonly followsCpu?: boolean;
  /** True if the networks start from existing data, in which a program may have stored its host name. */
  readonly mayDependOnName?: boolean;
  readonly signal?: AbortSignal;
}

/** A lowered limit grows by one after this many undisturbed runs per slot. A lasting shortage doubles the wait each time. */
const roundsBeforeGrowth = 4;

export class SlotPool {
  readonly #options: SlotPoolOptions;
  /** The slots that may have a network. The one whose work ended first comes first. */
  readonly #occupied = new Set<number>();
  /** The slots at work, each with the highest number of networks that have existed during that work. */
  readonly #busy = new Map<number, number>();
  #ceiling = 1;
  #limit = 1;
  #undisturbedRuns = 0;
  #roundsBeforeGrowth = roundsBeforeGrowth;
  #hasGrown = false;
  #failure: { readonly error: unknown } | undefined;
  #changed = Promise.withResolvers<void>();

  constructor(options: SlotPoolOptions) {
    this.#options = options;
  }

  /** The number of slots that may take work. */
  get limit(): number {
    return this.#limit;
  }

  resize(slots: number): void {
    this.#ceiling = slots;
    this.#limit = slots;
    this.#changed.resolve();
  }

  /** Returns false for a slot that has had no work yet, or none since it was released. */
  hasNetwork(slot: number): boolean {
    return this.#occupied.has(slot);
  }

  /** Reports that the work in a slot has removed its own network. */
  vacate(slot: number): void {
    this.#occupied.delete(slot);
  }

  /** Returns the highest number of other networks that have existed during the current work of a slot. */
  networksBeside(slot: number): number {
    return (this.#busy.get(slot) ?? 1) - 1;
  }

  /**
   * Keeps the slots busy until the source has no more work. After an error, the work in progress still finishes.
   *
   * @param assigned Work that starts first, each in a given slot, even above the limit
   * @throws the first error
   */
  async drain(source: TaskSource, assigned: ReadonlyMap<number, Task> = new Map()): Promise<void> {
    for (const [slot, task] of assigned) this.#start(slot, task);
    for (;;) {
      this.#changed = Promise.withResolvers();
      try {
        this.#options.signal?.throwIfAborted();
        if (this.#failure === undefined) this.#fill(source);
      } catch (error) {
        this.#failure ??= { error };
      }
      if (this.#busy.size === 0) break;
      await this.#changed.promise;
    }
    const failure = this.#failure;
    this.#failure = undefined;
    if (failure !== undefined) throw failure.error;
  }

  #fill(source: TaskSource): void {
    const surplus = [...this.#occupied].filter((slot) => slot > this.#limit);
    for (const slot of surplus.filter((one) => !this.#busy.has(one))) this.#start(slot, () => this.release(slot));
    // A run that started beside the surplus networks would meet the same shortage again.
    if (surplus.length > 0) return;
    const allowed = Array.from({ length: this.#limit }, (_, index) => index + 1);
    for (const slot of new Set([...this.#occupied, ...allowed])) {
      const task = this.#busy.has(slot) ? undefined : source(slot);
      if (task !== undefined) this.#start(slot, task);
    }
  }

  #start(slot: number, task: Task): void {
    this.#occupied.add(slot);
    this.#busy.set(slot, 0);
    for (const [one, networks] of this.#busy) this.#busy.set(one, Math.max(networks, this.#occupied.size));
    void task()
      .catch((error: unknown) => {
        this.#failure ??= { error };
      })
      .finally(() => {
        this.#busy.delete(slot);
        if (this.#occupied.delete(slot)) this.#occupied.add(slot);
        this.#changed.resolve();
      });
  }

  /** Removes the network of a slot. Only the work of that slot may call it. */
  async release(slot: number): Promise<void> {
    await this.#options.release?.(slot);
    this.#occupied.delete(slot);
  }

  /**
   * Reports the result of a slot's run.
   *
   * @returns true if the run does not count, and must be repeated with fewer slots
   */
  discountsRun(slot: number, isInvalidForLackOfCpu: boolean): boolean {
    if (isInvalidForLackOfCpu) return this.#options.followsCpu === true && this.#halve(slot, "it lacked CPU");
    this.#undisturbedRuns += 1;
    if (this.#limit < this.#ceiling && this.#undisturbedRuns >= this.#roundsBeforeGrowth * this.#limit) {
      this.#limit += 1;
      this.#hasGrown = true;
      this.#undisturbedRuns = 0;
      this.#options.reporter.info(`trying ${plural(this.#limit, "slot")} again`);
    }
    return false;
  }

  /**
   * Reports that a slot's run ended without a verdict. The other networks may be the cause, for example if they have used up
   * a quota. An error with another cause returns once a single slot is left.
   *
   * @returns true if the run must be repeated with fewer slots
   */
  discountsError(slot: number, error: unknown): boolean {
    if (this.#options.signal?.aborted) return false;
    if (error instanceof StartupFailure) {
      if (slot === 1 || this.#options.mayDependOnName !== true) return false;
      this.resize(1);
      this.#options.reporter.warn(`using 1 slot, because the data does not start under another name: ${error.message}`);
      return true;
    }
    const isRefused = slot > 1 && (error instanceof EnvironmentError || error instanceof InputError);
    return (isRefused || error instanceof RunFailure) && this.#halve(slot, messageOf(error));
  }

  /** Runs that overlapped have seen the same number of networks, so together they halve the limit only once. */
  #halve(slot: number, reason: string): boolean {
    const networks = this.networksBeside(slot) + 1;
    if (networks === 1) return false;
    if (this.#hasGrown) this.#roundsBeforeGrowth *= 2;
    this.#hasGrown = false;
    this.#limit = Math.min(this.#limit, Math.ceil(networks / 2));
    this.#undisturbedRuns = 0;
    this.#options.reporter.warn(`the run in slot ${slot} is repeated with ${plural(this.#limit, "slot")}: ${reason}`);
    return true;
  }

  /** Offers the free slots to the source again, because it has new work. */
  wake(): void {
    this.#changed.resolve();
  }
}
