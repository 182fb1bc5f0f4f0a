import type { Completed } from "../../workloads/core/load.ts";
import { writeIdOf } from "../../workloads/core/values.ts";
import { RecentEntries } from "../shared/recent-entries.ts";
import type { StalenessReport } from "./observations.ts";

/** The number of keys, and of overwritten values, that are remembered. */
const maxEntries = 50_000;
/** A read may be this stale, or twice as stale as at the start plus the slack. */
const tolerated = { minMs: 5_000, factor: 2, slackMs: 2_000 };
/** After this time without an unusually stale read, a pod counts as fresh again. */
export const freshAfterMs = 10_000;
/** The number of unusually stale reads that are needed for a finding. */
export const minStaleReads = 3;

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
  readonly #baselineEndMs: number;
  readonly #keys = new Map<string, KeyState>();
  /** The time at which each value was overwritten. */
  readonly #overwritten = new RecentEntries<string, number>(maxEntries);
  readonly #pods = new Map<number, StalenessReport>();
  #hasDeletes = false;
  #hasStaleReads = false;

  constructor(baselineEndMs: number) {
    this.#baselineEndMs = baselineEndMs;
  }

  /** Returns one report for each pod that served a key that had been written. Other reads show nothing. */
  get reports(): StalenessReport[] {
    return [...this.#pods.values()];
  }

  completed({ outcome: { ok, write, staleRead, endpoint }, sentUs, completedUs }: Completed): void {
    this.#hasDeletes ||= write?.value === null;
    this.#hasStaleReads ||= staleRead !== undefined;
    // A write with an unanswered attempt may take effect again later.
    if (write !== undefined && ok && this.#hasStaleReads) {
      const id = write.value === null || write.lingering ? undefined : writeIdOf(write.value);
      this.#addWrite(write.key, id, sentUs / 1000, completedUs / 1000);
    }
    if (staleRead !== undefined && this.#keys.has(staleRead.key)) {
      const atMs = sentUs / 1000;
      this.#addRead(endpoint, atMs, atMs - (this.#overwrittenAtMs(staleRead.key, staleRead.value) ?? atMs));
    }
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

  #addRead(pod: number, atMs: number, staleMs: number): void {
    const report = this.#pods.get(pod) ?? { pod, usualMs: 0, sinceMs: 0, worst: { atMs, staleMs: 0 }, latestMs: [] };
    this.#pods.set(pod, report);
    if (atMs < this.#baselineEndMs) report.usualMs = Math.max(report.usualMs, staleMs);
    if (staleMs <= Math.max(tolerated.minMs, tolerated.factor * report.usualMs + tolerated.slackMs)) return;
    const isNewEpisode = atMs - (report.latestMs.at(-1) ?? Number.NEGATIVE_INFINITY) > freshAfterMs;
    if (isNewEpisode) report.sinceMs = atMs;
    if (isNewEpisode || staleMs >= report.worst.staleMs) report.worst = { atMs, staleMs };
    report.latestMs = [...report.latestMs, atMs].slice(-minStaleReads);
  }
}
