import type { RunSpec } from "../../schema/run/spec.ts";
import { sampledKeysPerWorker, sampledShare } from "../../schema/workload/key-sample.ts";
import { scheduleOf } from "../../schema/workload/rate-over-time.ts";
import type { OperationContext, WriteEffect } from "../../workloads/core/connector.ts";
import type { Random } from "../../workloads/core/random.ts";

/** The key for a write, and whether the write belongs to the read-back sample. See {@link WriteEffect.sampled}. */
export type ChosenKey = Pick<WriteEffect, "key" | "sampled" | "isNearFault">;

interface Guard {
  isNearFault(elapsedMs: number | undefined): boolean;
}

type WriteContext = Pick<OperationContext, "random" | "sequence" | "elapsedMs">;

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

  /** The probability that the next item is sampled. */
  get admittedShare(): number {
    return Math.min(1, this.#size / (this.#seen + 1));
  }

  /** Returns the slot for the next item, which may replace an earlier item, or undefined if the item is not sampled. */
  nextSlot(random: Random): number | undefined {
    const slot = this.#seen < this.#size ? this.#seen : random.below(this.#seen + 1);
    this.#seen += 1;
    return slot < this.#size ? slot : undefined;
  }
}

/** How long an update or a delete is delayed after the first write to its key, so that this write has completed. */
const secondWriteDelayMs = 1_000;
/**
 * The shares of sampled writes that update a key, and of the others that prepare a key for that. Keys are prepared
 * faster than they are used, so the updated data gets older during a run.
 */
const updateShares = { updates: 0.25, prepared: 0.5 };
/** A network that starts from a saved one uses other keys, so that the load never overwrites the saved sample. */
const slotsPerGeneration = 100_000;

/**
 * Chooses the keys that one worker writes. Overwriting a key hides whether the previous write was lost. Half of the
 * writes therefore go to dedicated keys, which are read back after the load and form a random sample of all writes,
 * regardless of the experiment's key count. The other half write the experiment's keys repeatedly, which exposes stale
 * reads.
 *
 * A store can lose updates and keep inserts. As far as the load repeats its own keys, some sampled keys are therefore
 * updated once. If the workload has deletes, half of the sampled keys are deleted later to detect lost deletes.
 */
export class SampledKeys {
  readonly #nameOf: (slot: number) => string;
  readonly #kept: Reservoir;
  /** The sampled keys that are deleted later. They are numbered after the keys that are kept. */
  readonly #deleted: Reservoir | undefined;
  readonly #firstDeleted: number;
  /** The keys that hold the data of earlier runs. Their slots use keys that are numbered after all others. */
  #preserved: ReadonlySet<string> = new Set();
  /** The keys that are waiting for their second write, oldest first, with the sequence number of the first. */
  readonly #waiting = { update: new Map<string, number>(), delete: new Map<string, number>() };
  /** The delay before a second write, as a number of this worker's operations. */
  readonly #delayOperations: number;
  /** The experiment's keys that have been written. */
  readonly #usedKeys = new Set<string>();
  readonly #guard: Guard | undefined;

  /**
   * @param nameOf Returns the name of this worker's nth sampled key. The names must differ from the experiment's keys.
   * @param deletes Whether the workload has deletes
   * @param guard The keys that it protects get no second write
   */
  constructor(
    { workers, arrival, parameters, saved }: Pick<RunSpec, "workers" | "arrival" | "parameters" | "saved">,
    nameOf: (slot: number) => string,
    deletes = false,
    guard?: Guard,
  ) {
    const size = sampledKeysPerWorker(workers, parameters);
    const kept = deletes ? Math.ceil(size / 2) : size;
    this.#nameOf = (slot) => nameOf(slot + slotsPerGeneration * (saved?.generation ?? 0));
    this.#kept = new Reservoir(kept);
    this.#deleted = deletes ? new Reservoir(kept) : undefined;
    this.#firstDeleted = kept;
    this.#guard = guard;
    const rate = arrival.kind === "open" ? (arrival.levels ?? arrival.ratePerSecond) : 2 * arrival.users;
    this.#delayOperations = scheduleOf(rate).mostWithin(secondWriteDelayMs) / workers;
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
  forWrite(key: string, context: WriteContext): ChosenKey {
    const sampled = this.#sampledWrite(this.#usedKeys.has(key), context);
    if (sampled === undefined) this.#usedKeys.add(key);
    return sampled ?? { key };
  }

  /** @param replacesUpdate True if the experiment's key for this write has been written before */
  #sampledWrite(replacesUpdate: boolean, { random, sequence, elapsedMs }: WriteContext): ChosenKey | undefined {
    const share = random.next();
    if (share < 1 - sampledShare) return undefined;
    const mayWait = !this.#guard?.isNearFault(elapsedMs);
    if (this.#deleted !== undefined && share >= 1 - sampledShare / 2 && mayWait) {
      const slot = this.#deleted.nextSlot(random);
      const key = slot === undefined ? undefined : this.#nameOf(this.#firstDeleted + slot);
      if (key === undefined || this.#waiting.delete.has(key)) return undefined;
      this.#waiting.delete.set(key, sequence);
      return { key, sampled: false };
    }
    const isUpdate = replacesUpdate && random.next() < updateShares.updates * this.#kept.admittedShare;
    const updated = isUpdate ? this.#takeOldest("update", sequence) : undefined;
    if (updated !== undefined) return updated;
    const slot = this.#kept.nextSlot(random);
    if (slot === undefined) return undefined;
    const key = this.#keptKeyOf(slot);
    this.#waiting.update.delete(key);
    if (replacesUpdate && mayWait && random.next() < updateShares.prepared) this.#waiting.update.set(key, sequence);
    return { key, sampled: true };
  }

  #takeOldest(kind: "update" | "delete", sequence: number): ChosenKey | undefined {
    const [oldest] = this.#waiting[kind];
    if (oldest === undefined || sequence - oldest[1] < this.#delayOperations) return undefined;
    this.#waiting[kind].delete(oldest[0]);
    return { key: oldest[0], sampled: true };
  }

  /**
   * Returns the key for a delete.
   *
   * @param key The experiment key to use if the delete is not sampled
   */
  forDelete(key: string, { random, sequence }: WriteContext): ChosenKey {
    return (random.next() < 1 - sampledShare ? undefined : this.#takeOldest("delete", sequence)) ?? { key };
  }
}
