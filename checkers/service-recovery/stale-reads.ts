import type { ReadEffect } from "../../workloads/core/connector.ts";
import type { Completed } from "../../workloads/core/load.ts";
import { writeIdOf } from "../../workloads/core/values.ts";
import { isFollowedInDetail, type LoadTimes } from "../shared/liveness/timeline.ts";
import { RecentEntries } from "../shared/recent-entries.ts";
import type { Reads } from "./observations.ts";

/** The number of keys, and of overwritten values, that are remembered. */
const maxEntries = 50_000;

interface KeyState {
  /** The time at which the key's first write was acknowledged. */
  readonly firstMs: number;
  /** The latest acknowledged write. */
  id: string | undefined;
  acknowledgedMs: number;
}

/**
 * Measures at each pod how long ago the value of a read that may be stale was overwritten. Each worker has its own
 * keys, so it knows all their writes. The result is a lower bound, because unknown values count as fresh.
 */
export class StaleReads {
  readonly #load: LoadTimes;
  readonly #keys = new Map<string, KeyState>();
  /** The time at which each value was overwritten. */
  readonly #overwritten = new RecentEntries<string, number>(maxEntries);
  readonly #seconds = new Map<string, Reads>();
  #hasDeletes = false;
  #hasStaleReads = false;

  constructor(load: LoadTimes) {
    this.#load = load;
  }

  /** The reads of the keys that had been written, by pod and second. Other reads show nothing. */
  get seconds(): Reads[] {
    return [...this.#seconds.values()].sort((one, other) => one.atMs - other.atMs);
  }

  completed({ outcome: { ok, write, staleRead, endpoint }, sentUs, completedUs }: Completed): void {
    this.#hasDeletes ||= write?.value === null;
    this.#hasStaleReads ||= staleRead !== undefined;
    // A write with an unanswered attempt may take effect again later.
    if (write !== undefined && ok && this.#hasStaleReads) {
      const id = write.value === null || write.lingering ? undefined : writeIdOf(write.value);
      this.#addWrite(write.key, id, sentUs / 1000, completedUs / 1000);
    }
    if (staleRead !== undefined) this.#addRead(endpoint, Math.floor(sentUs / 1000), staleRead);
  }

  #addWrite(key: string, id: string | undefined, sentMs: number, acknowledgedMs: number): void {
    const previous = this.#keys.get(key);
    if (previous === undefined) {
      if (this.#keys.size < maxEntries) this.#keys.set(key, { firstMs: acknowledgedMs, id, acknowledgedMs });
      return;
    }
    // Concurrent writes may take effect in either order.
    if (previous.id !== undefined && previous.acknowledgedMs <= sentMs)
      this.#overwritten.set(previous.id, acknowledgedMs);
    Object.assign(previous, { id, acknowledgedMs });
  }

  #overwrittenAtMs(key: string, value: string | null): number | undefined {
    if (value === null) return this.#hasDeletes ? undefined : this.#keys.get(key)?.firstMs;
    return this.#overwritten.get(writeIdOf(value) ?? "");
  }

  #addRead(pod: number, atMs: number, { key, value }: ReadEffect): void {
    const latest = this.#keys.get(key);
    if (latest === undefined || !isFollowedInDetail(this.#load, atMs)) return;
    const index = `${pod} ${Math.floor(atMs / 1000)}`;
    const second = { pod, atMs, staleMs: 0, ...this.#seconds.get(index) };
    second.staleMs = Math.max(second.staleMs, Math.round(atMs - (this.#overwrittenAtMs(key, value) ?? atMs)));
    if (value !== null && latest.id !== undefined && writeIdOf(value) === latest.id)
      second.ageMs = Math.min(second.ageMs ?? Number.POSITIVE_INFINITY, Math.round(atMs - latest.acknowledgedMs));
    this.#seconds.set(index, second);
  }
}
