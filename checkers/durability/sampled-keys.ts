import type { RunSpec } from "../../schema/run/spec.ts";
import { sampledKeysOf, sampledShare } from "../../schema/workload/key-sample.ts";
import { scheduleOf } from "../../schema/workload/schedule.ts";
import type { OperationContext, WriteEffect } from "../../workloads/core/connector.ts";
import type { Random } from "../../workloads/core/random.ts";

/** The key of a write, and whether it is one of the sample; see {@link WriteEffect.sampled}. */
export type ChosenKey = Pick<WriteEffect, "key" | "sampled" | "isNearFault">;

/**
 * A random sample of a stream of unknown length, in a fixed number of places: each item has the same chance to be in it at the
 * end. Algorithm R of Vitter, "Random sampling with a reservoir" (1985).
 */
export class Reservoir {
  readonly #size: number;
  #seen = 0;

  constructor(size: number) {
    this.#size = size;
  }

  /** Place of the next item, where it takes that of an earlier one; undefined when it is left out. */
  place(random: Random): number | undefined {
    const place = this.#seen < this.#size ? this.#seen : random.below(this.#seen + 1);
    this.#seen += 1;
    return place < this.#size ? place : undefined;
  }
}

/** Deletes wait for this much of the load, so that the write before them has been answered. */
const settledAfterMs = 1_000;

/**
 * Chooses the keys that one worker writes. A key that is written again hides whether the write before was lost. So half of the
 * writes go to keys of their own, which are read back after the load: a random sample of all writes, whatever number of keys the
 * experiment has. The other half writes the experiment's keys repeatedly, which exposes stale reads.
 *
 * To see whether deletes are lost, half of the sampled keys are deleted later, where the load has deletes.
 */
export class SampledKeys {
  readonly #nameOf: (place: number) => string;
  readonly #kept: Reservoir;
  /** Those that are deleted later; their names come after those of the others. */
  readonly #deleted: Reservoir | undefined;
  readonly #firstDeleted: number;
  /** Keys that are to be deleted, oldest first, with the sequence of their write. */
  readonly #waiting = new Map<string, number>();
  /** Operations of this worker until then. */
  #settledAfter = 0;

  /**
   * @param nameOf Names of this worker's sampled keys, by number; the experiment's keys must have others
   * @param deletes The load has deletes
   */
  constructor(
    { workers, arrival, parameters }: Pick<RunSpec, "workers" | "arrival" | "parameters">,
    nameOf: (place: number) => string,
    deletes = false,
  ) {
    const size = sampledKeysOf(workers, parameters);
    const kept = deletes ? Math.ceil(size / 2) : size;
    this.#nameOf = nameOf;
    this.#kept = new Reservoir(kept);
    this.#deleted = deletes ? new Reservoir(kept) : undefined;
    this.#firstDeleted = kept;
    if (deletes) {
      const rate = arrival.kind === "open" ? (arrival.levels ?? arrival.ratePerSecond) : 2 * arrival.users;
      this.#settledAfter = scheduleOf(rate).mostWithin(settledAfterMs) / workers;
    }
  }

  /** @param key One of the experiment's keys, for writes that are not sampled */
  forWrite(key: string, { random, sequence }: Pick<OperationContext, "random" | "sequence">): ChosenKey {
    const usual = { key };
    const share = random.next();
    if (share < 1 - sampledShare) return usual;
    const isKept = this.#deleted === undefined || share < 1 - sampledShare / 2;
    const place = (isKept ? this.#kept : this.#deleted)?.place(random);
    if (place === undefined) return usual;
    if (isKept) return { key: this.#nameOf(place), sampled: true };
    const deletedLater = this.#nameOf(this.#firstDeleted + place);
    if (this.#waiting.has(deletedLater)) return usual;
    this.#waiting.set(deletedLater, sequence);
    return { key: deletedLater, sampled: false };
  }

  /** @param key As for writes */
  forDelete(key: string, { random, sequence }: Pick<OperationContext, "random" | "sequence">): ChosenKey {
    const [oldest] = this.#waiting;
    const isUsual = random.next() < 1 - sampledShare;
    if (isUsual || oldest === undefined || sequence - oldest[1] < this.#settledAfter) return { key };
    this.#waiting.delete(oldest[0]);
    return { key: oldest[0], sampled: true };
  }
}
