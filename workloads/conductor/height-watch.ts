import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../schema/errors.ts";
import type { BlockEvent } from "../../schema/faults/timing.ts";
import type { Endpoint, FaultEvidence } from "../../schema/run/spec.ts";
import type { FaultContext, FaultTimes } from "./faults/context.ts";

/** Each member is polled at this interval, or less often if all members together would get more requests per second. */
const polling = { intervalMs: 75, mostPerSecond: 100 };
/** Polling starts this long before the measure phase, and roles are watched from about this long before a height. */
const leadMs = 2_000;
/** A height that is first read more than this long after the measure phase starts is not the height at its start. */
const lateStartMs = 2_000;
const checkMs = 10;
/** No chain makes this many blocks between two polls. */
const largeFirstHeight = 1_000;

type Save = FaultContext["save"];

/** Follows the highest head of any member, for faults and actions that start at a block. */
export class HeightWatch {
  /** Every increase of the height, oldest first. */
  readonly #heights: { readonly atMs: number; readonly height: number }[] = [];
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  readonly #now: () => number;
  readonly #fromMs: number;
  #lastError = "no response";

  /** @param fromMs Start of the measure phase, in ms since 1970 */
  constructor(
    head: (endpoint: Endpoint) => Promise<number>,
    endpoints: readonly Endpoint[],
    fromMs: number,
    { now, over }: Pick<FaultContext, "now" | "over">,
  ) {
    this.#signal = AbortSignal.any([over, this.#ended.signal]);
    this.#now = now;
    this.#fromMs = fromMs;
    const intervalMs = Math.max(polling.intervalMs, (1000 * endpoints.length) / polling.mostPerSecond);
    // Any member may be down, cut off or behind, so all are polled, each on its own and at evenly spread times.
    for (const [place, endpoint] of endpoints.entries()) {
      const firstMs = Math.max(0, fromMs - leadMs - now()) + (place * intervalMs) / endpoints.length;
      void this.#poll(() => head(endpoint), endpoint.pod, firstMs, intervalMs);
    }
  }

  /**
   * Returns the event that a fault waits for, and a `save` that adds the heights to its evidence.
   *
   * @param kept The stored evidence. After a restart of the conductor, it has the height that the fault was waiting for.
   */
  trigger(event: BlockEvent, limitMs: number, kept: FaultEvidence, save: Save) {
    let wanted = kept.height?.wanted;
    const refusal = (async () => {
      const found = wanted ?? (await this.#resolve(event, limitMs));
      if (typeof found === "string") return found;
      wanted = found;
      await save({ ...kept, plannedAtMs: limitMs, height: { wanted, seen: null } });
      return undefined;
    })().catch(messageOf);
    const missing = () => (wanted ?? 0) - (this.#at(this.#now()) ?? Number.NEGATIVE_INFINITY);
    const recent = () =>
      (this.#at(this.#now()) ?? 0) - (this.#at(this.#now() - leadMs) ?? this.#heights[0]?.height ?? 0);
    const waitFor = async (isDone: () => boolean) => {
      const refused = await refusal;
      if (refused !== undefined || (await this.#until(isDone, limitMs))) return refused;
      return `the chain did not reach height ${wanted} by the deadline; it was at ${this.#at(this.#now()) ?? "an unknown height"}`;
    };
    const awaited: FaultTimes["event"] = {
      fromMs: this.#fromMs,
      near: () => waitFor(() => missing() <= 2 + recent()),
      come: () => waitFor(() => missing() <= 0),
    };
    const withHeight: Save = (evidence) => {
      const seen = evidence.actedAtMs === null ? null : (this.#at(evidence.actedAtMs) ?? null);
      return save({ ...evidence, ...(wanted !== undefined && { height: { wanted, seen } }) });
    };
    return { event: awaited, save: withHeight };
  }

  end(): void {
    this.#ended.abort();
  }

  /** Returns the absolute height of an event, or the reason why the fault cannot start at it. */
  async #resolve(event: BlockEvent, limitMs: number): Promise<number | string> {
    await this.#until(() => this.#now() >= this.#fromMs && this.#heights.length > 0, limitMs);
    const [first] = this.#heights;
    const unknown = `the height at the start of the measure phase could not be read (${this.#lastError})`;
    if (first === undefined) return unknown;
    const height = this.#at(this.#fromMs) ?? first.height;
    if ("height" in event && height < event.height) return event.height;
    if (first.atMs > this.#fromMs + lateStartMs) return unknown;
    if ("blocks" in event) return (height > 0 ? height : await this.#heightBeforeFirstBlock(limitMs)) + event.blocks;
    return `it was to start at height ${event.height}, but the chain was already at ${height} when the measure phase began`;
  }

  /** A chain that has no block yet reports height 0, whatever the height of its first block will be. */
  async #heightBeforeFirstBlock(limitMs: number): Promise<number> {
    const first = () => this.#heights.find(({ height }) => height > 0)?.height ?? 0;
    await this.#until(() => first() > 0, limitMs);
    return first() > largeFirstHeight ? first() - 1 : 0;
  }

  async #poll(head: () => Promise<number>, pod: string, firstMs: number, intervalMs: number): Promise<void> {
    await this.#pause(firstMs);
    while (!this.#signal.aborted) {
      try {
        const height = await head();
        if (height > (this.#heights.at(-1)?.height ?? -1)) this.#heights.push({ atMs: this.#now(), height });
      } catch (error) {
        this.#lastError = `${pod}: ${messageOf(error)}`;
      }
      await this.#pause(intervalMs);
    }
  }

  #at(atMs: number): number | undefined {
    return this.#heights.findLast((one) => one.atMs <= atMs)?.height;
  }

  /** Waits for a condition until a deadline, and returns whether it holds. */
  async #until(isDone: () => boolean, limitMs: number): Promise<boolean> {
    while (!isDone() && this.#now() < limitMs && !this.#signal.aborted) await this.#pause(checkMs);
    return isDone();
  }

  async #pause(ms: number): Promise<void> {
    await sleep(Math.max(0, ms), undefined, { signal: this.#signal }).catch(() => undefined); // only the signal rejects it
  }
}
