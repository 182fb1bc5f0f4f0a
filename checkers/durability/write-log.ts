import { createHash } from "node:crypto";
import { maxSampledKeys } from "../../schema/workload/key-sample.ts";
import type { WriteEffect } from "../../workloads/core/connector.ts";
import type { Completed } from "../../workloads/core/load.ts";
import { type Random, shuffled } from "../../workloads/core/random.ts";
import { Reservoir } from "./sampled-keys.ts";

/** An attempted write. All times are in microseconds on the same clock. */
export interface Write {
  /** Null for a delete. */
  readonly value: string | null;
  readonly startUs: number;
  /** The time of the acknowledgment, or infinity if the write was never acknowledged. */
  readonly acknowledgedUs: number;
  /**
   * The time after which the write can no longer take effect: the time of its acknowledgment, or infinity (see
   * `WriteEffect.lingering`).
   */
  readonly settledUs: number;
}

const isAcknowledged = (write: Write): boolean => Number.isFinite(write.acknowledgedUs);

/**
 * Returns the writes that may determine a key's final value. A write is excluded if it had settled before an
 * acknowledged write started. Overlapping writes may take effect in any order.
 */
export function possiblyFinal(writes: readonly Write[]): Write[] {
  const latestStartUs = writes.reduce(
    (latest, write) => (isAcknowledged(write) ? Math.max(latest, write.startUs) : latest),
    Number.NEGATIVE_INFINITY,
  );
  return writes.filter((write) => write.settledUs >= latestStartUs);
}

/**
 * Returns the allowed final values of a key. Returns undefined if no write was acknowledged, because any earlier value
 * may then remain.
 */
export function possibleValues(writes: readonly Write[]): Set<string | null> | undefined {
  return writes.some(isAcknowledged) ? new Set(possiblyFinal(writes).map((write) => write.value)) : undefined;
}

/** Replaces a long value with its prefix and a digest, so that memory use does not depend on the value size. */
export function fingerprint(value: string | null): string | null {
  if (value === null || value.length <= 128) {
    return value;
  }
  const text = `${value.slice(0, 32)}… sha256:${createHash("sha256").update(value).digest("hex")}`;
  return Buffer.from(text).toString(); // Copy the string, because a slice would keep the entire value in memory.
}

/** A key to read back, with its expected values. */
export interface ExpectedKey {
  readonly key: string;
  /** The values that the key may have. */
  readonly possible: ReadonlySet<string | null>;
  /**
   * The number of acknowledged writes and deletes whose loss this key would reveal, as part of an unbiased sample. Both
   * are zero if the key was overwritten, because the earlier writes left no trace and the last one is biased toward the
   * end of the run. `updates` counts those of the writes that replaced a value.
   */
  readonly shows: { readonly writes: number; readonly deletes: number; readonly updates?: number };
  /** True if an earlier run wrote the key. */
  readonly isEarlier?: true;
  /** True if no write to the key was acknowledged. It may then also have any value from before the run. */
  readonly isUnacknowledged?: true;
}

/** A key that may have several values, because a write to it failed or overlapped another one. */
export interface UncertainKey extends ExpectedKey {
  readonly isDuringFault: boolean;
}

interface WriteTraits extends Pick<WriteEffect, "sampled" | "cumulative" | "isNearFault"> {
  readonly isDuringFault?: boolean;
}

interface WrittenKey extends WriteTraits {
  /** The writes that may still determine the final value. */
  readonly writes: readonly Write[];
  readonly tried: number;
  readonly acknowledged: number;
  /** True if a value was definitely written, so that a delete has something to remove. */
  readonly hadValue: boolean;
  /** True if the last write replaced a value. */
  readonly isUpdated: boolean;
}

const unwritten: WrittenKey = { writes: [], tried: 0, acknowledged: 0, hadValue: false, isUpdated: false };

/** The writes of one worker, by key. Superseded writes are discarded, so about one write per key is kept. */
export class WriteLog {
  readonly #keys = new Map<string, WrittenKey>();
  readonly #acknowledged = { inserts: 0, updates: 0, deletes: 0 };

  /** The number of acknowledged writes, and how many of them were updates and deletes. */
  get acknowledged(): Record<"acknowledged" | "acknowledgedUpdates" | "acknowledgedDeletes", number> {
    const { inserts, updates, deletes } = this.#acknowledged;
    return { acknowledged: inserts + updates + deletes, acknowledgedUpdates: updates, acknowledgedDeletes: deletes };
  }

  /** Records a completed operation if it was a write. */
  completed({ outcome, sentUs, completedUs }: Completed, isDuringFault = false): void {
    if (outcome.write === undefined) return;
    const { key, value, lingering, ...traits } = outcome.write;
    const acknowledgedUs = outcome.ok ? completedUs : Number.POSITIVE_INFINITY;
    const settledUs = outcome.ok && !lingering ? completedUs : Number.POSITIVE_INFINITY;
    this.add(key, { value, startUs: sentUs, acknowledgedUs, settledUs }, { ...traits, isDuringFault });
  }

  add(key: string, write: Write, { sampled, cumulative, isNearFault, isDuringFault }: WriteTraits = {}): void {
    const known = this.#keys.get(key) ?? unwritten;
    const counts = isAcknowledged(write);
    const isUpdated = known.writes.some((earlier) => earlier.value !== null && isAcknowledged(earlier));
    if (counts) this.#acknowledged[write.value === null ? "deletes" : isUpdated ? "updates" : "inserts"] += 1;
    this.#keys.set(key, {
      ...(sampled !== undefined && { sampled }),
      ...(cumulative && { cumulative }),
      ...(isNearFault && { isNearFault }),
      ...((isDuringFault || known.isDuringFault) && { isDuringFault: true }),
      writes: possiblyFinal([...known.writes, { ...write, value: fingerprint(write.value) }]),
      tried: known.tried + 1,
      acknowledged: known.acknowledged + (counts ? 1 : 0),
      hadValue: known.hadValue || (counts && write.value !== null),
      isUpdated,
    });
  }

  /** Yields each key that has an acknowledged write, with its allowed final values. */
  *expected(): Generator<ExpectedKey> {
    for (const [key, written] of this.#keys) {
      const possible = possibleValues(written.writes);
      if (possible !== undefined) {
        yield { key, possible, shows: detectableWritesOf(written, possible) };
      }
    }
  }

  *uncertain(): Generator<UncertainKey> {
    for (const [key, { writes, acknowledged, isDuringFault = false }] of this.#keys) {
      const possible = new Set(writes.map(({ value }) => value));
      if (acknowledged > 0 && possible.size === 1) continue;
      const shows = { writes: 0, deletes: 0 };
      yield { key, possible, shows, isDuringFault, ...(acknowledged === 0 && { isUnacknowledged: true }) };
    }
  }

  /**
   * Selects the keys to read back: first those last written near a fault, then the unbiased sample, then the rest. Each
   * group is shuffled.
   */
  selectKeys(random: Random): ExpectedKey[] {
    const fair = new Reservoir(maxSampledKeys);
    const others = new Reservoir(maxSampledKeys);
    const chosen: { fair: ExpectedKey[]; others: ExpectedKey[] } = { fair: [], others: [] };
    const nearFaults: ExpectedKey[] = [];
    for (const expected of this.expected()) {
      if (this.#keys.get(expected.key)?.isNearFault && nearFaults.length < 2 * maxSampledKeys) {
        nearFaults.push(expected);
        continue;
      }
      const isFair = expected.shows.writes + expected.shows.deletes > 0;
      const slot = (isFair ? fair : others).nextSlot(random);
      if (slot !== undefined) chosen[isFair ? "fair" : "others"][slot] = expected;
    }
    return [nearFaults, chosen.fair, chosen.others].flatMap((keys) => shuffled(keys, random));
  }
}

function detectableWritesOf(written: WrittenKey, possible: ReadonlySet<string | null>): ExpectedKey["shows"] {
  const { sampled, cumulative, tried, acknowledged, hadValue, isUpdated } = written;
  // With several possible values, a lost write could go undetected.
  if (possible.size > 1) return { writes: 0, deletes: 0 };
  if (cumulative) return { writes: acknowledged, deletes: 0, updates: acknowledged - 1 };
  if (possible.has(null)) return { writes: 0, deletes: sampled && hadValue ? 1 : 0 };
  const writes = (sampled ?? tried === 1) ? 1 : 0;
  return { writes, deletes: 0, ...(isUpdated && { updates: writes }) };
}
