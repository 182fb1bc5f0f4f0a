import type { RunSpec } from "../../schema/run/spec.ts";
import { sampledKeysPerWorker, sampledShare } from "../../schema/workload/key-sample.ts";
import { scheduleOf } from "../../schema/workload/rate-over-time.ts";
import type { OperationContext, WriteEffect } from "../../workloads/core/connector.ts";
import type { Random } from "../../workloads/core/random.ts";

/** The key for a write, and whether the write belongs to the read-back sample. See {@link WriteEffect.sampled}. */
export type ChosenKey = Pick<WriteEffect, "key" | "sampled" | "isNearFault">;

/**
 * Reservoir sampling: keeps a fixed-size, uniformly random sample of a stream of unknown length. Implements Algorithm R
 * from Vitter, "Random sampling with a reservoir" (1985).
 */
export class Reservoir {
  readonly #size: number;
  #seen = 0;

  constructor(size: number) {
    this.#size = size;
  }

  /** Returns the slot for the next item, which may replace an earlier item, or undefined if the item is not sampled. */
  nextSlot(random: Random): number | undefined {
    const slot = this.#seen < this.#size ? this.#seen : random.below(this.#seen + 1);
    this.#seen += 1;
    return slot < this.#size ? slot : undefined;
  }
}

/** How long a delete is delayed after the write to the same key, so that the write has completed. */
const deleteDelayMs = 1_000;
/** A network that starts from a saved one uses other keys, so that the load never overwrites the saved sample. */
const slotsPerGeneration = 100_000;

/**
 * Chooses the keys that one worker writes. Overwriting a key hides whether the previous write was lost. Half of the
 * writes therefore go to dedicated keys, which are read back after the load and form a random sample of all writes,
 * regardless of the experiment's key count. The other half write the experiment's keys repeatedly, which exposes stale
 * reads.
 *
 * If the workload has deletes, half of the sampled keys are deleted later to detect lost deletes.
 */
export class SampledKeys {
  readonly #nameOf: (slot: number) => string;
  readonly #kept: Reservoir;
  /** The sampled keys that are deleted later. They are numbered after the keys that are kept. */
  readonly #deleted: Reservoir | undefined;
  readonly #firstDeleted: number;
  /** The keys that hold the data of earlier runs. Their slots use keys that are numbered after all others. */
  #preserved: ReadonlySet<string> = new Set();
  /** The keys that are waiting to be deleted, oldest first, with the sequence number of their write. */
  readonly #waiting = new Map<string, number>();
  /** The delay before a delete, as a number of this worker's operations. */
  #deleteDelayOperations = 0;

  /**
   * @param nameOf Returns the name of this worker's nth sampled key. The names must differ from the experiment's keys.
   * @param deletes Whether the workload has deletes
   */
  constructor(
    { workers, arrival, parameters, saved }: Pick<RunSpec, "workers" | "arrival" | "parameters" | "saved">,
    nameOf: (slot: number) => string,
    deletes = false,
  ) {
    const size = sampledKeysPerWorker(workers, parameters);
    const kept = deletes ? Math.ceil(size / 2) : size;
    this.#nameOf = (slot) => nameOf(slot + slotsPerGeneration * (saved?.generation ?? 0));
    this.#kept = new Reservoir(kept);
    this.#deleted = deletes ? new Reservoir(kept) : undefined;
    this.#firstDeleted = kept;
    if (deletes) {
      const rate = arrival.kind === "open" ? (arrival.levels ?? arrival.ratePerSecond) : 2 * arrival.users;
      this.#deleteDelayOperations = scheduleOf(rate).mostWithin(deleteDelayMs) / workers;
    }
  }

  /** Returns the keys that the first sampled writes of a run use. */
  firstKeys(count: number): string[] {
    return Array.from({ length: Math.min(count, this.#firstDeleted) }, (_, slot) => this.#nameOf(slot));
  }

  /** Prevents writes to some of the {@link firstKeys}. */
  preserve(keys: Iterable<string>): void {
    this.#preserved = new Set(keys);
  }

  #keptKeyOf(slot: number): string {
    const key = this.#nameOf(slot);
    return this.#preserved.has(key) ? this.#nameOf(2 * this.#firstDeleted + slot) : key;
  }

  /**
   * Returns the key for a write.
   *
   * @param key The experiment key to use if the write is not sampled
   */
  forWrite(key: string, { random, sequence }: Pick<OperationContext, "random" | "sequence">): ChosenKey {
    const usual = { key };
    const share = random.next();
    if (share < 1 - sampledShare) return usual;
    const isKept = this.#deleted === undefined || share < 1 - sampledShare / 2;
    const slot = (isKept ? this.#kept : this.#deleted)?.nextSlot(random);
    if (slot === undefined) return usual;
    if (isKept) return { key: this.#keptKeyOf(slot), sampled: true };
    const deletedLater = this.#nameOf(this.#firstDeleted + slot);
    if (this.#waiting.has(deletedLater)) return usual;
    this.#waiting.set(deletedLater, sequence);
    return { key: deletedLater, sampled: false };
  }

  /**
   * Returns the key for a delete.
   *
   * @param key The experiment key to use if the delete is not sampled
   */
  forDelete(key: string, { random, sequence }: Pick<OperationContext, "random" | "sequence">): ChosenKey {
    const [oldest] = this.#waiting;
    const isUsual = random.next() < 1 - sampledShare;
    if (isUsual || oldest === undefined || sequence - oldest[1] < this.#deleteDelayOperations) return { key };
    this.#waiting.delete(oldest[0]);
    return { key: oldest[0], sampled: true };
  }
}
