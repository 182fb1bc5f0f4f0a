/**
 * Tracks the order of this worker's writes in each stream. A peer's feed reports only the latest state of a stream,
 * which implies that all earlier writes are visible too, even if they are never reported.
 */
export class WriteOrder {
  readonly #streams = new Map<string, string[]>();
  readonly #positions = new Map<string, { readonly stream: string; readonly place: number }>();
  /** The number of writes that have been reported, by member and stream. */
  readonly #reportedCounts = new Map<string, number>();
  /** The total number of writes that have been reported, by member. */
  readonly #reportedTotals = new Map<number, number>();

  /** Registers a write before it is sent, so that it is recognized whenever it appears in a feed. */
  add(stream: string, event: string): void {
    const events = this.#streams.get(stream) ?? [];
    this.#streams.set(stream, events);
    this.#positions.set(event, { stream, place: events.push(event) - 1 });
  }

  /**
   * Returns the writes that become visible on a member when it reports `event`: that write and all earlier ones in its
   * stream. Writes that were already reported are omitted, because js-ceramic reports each new stream twice.
   */
  markVisible(member: number, event: string): readonly string[] {
    const found = this.#positions.get(event);
    if (found === undefined) {
      return []; // The event is not one of this worker's writes.
    }
    const key = `${member} ${found.stream}`;
    const reported = this.#reportedCounts.get(key) ?? 0;
    this.#reportedCounts.set(key, Math.max(reported, found.place + 1));
    const visible = (this.#streams.get(found.stream) ?? []).slice(reported, found.place + 1);
    this.#reportedTotals.set(member, (this.#reportedTotals.get(member) ?? 0) + visible.length);
    return visible;
  }

  /**
   * Returns true if a feed reported a foreign commit, such as an anchor, while some writes to the stream were still
   * unreported.
   */
  isOvertaken(member: number, stream: string, commit: string): boolean {
    const reported = this.#reportedCounts.get(`${member} ${stream}`) ?? 0;
    return !this.#positions.has(commit) && reported < (this.#streams.get(stream)?.length ?? 0);
  }

  /** Returns true while a member has unreported writes. A failed write is never reported. */
  isBehind(member: number): boolean {
    return (this.#reportedTotals.get(member) ?? 0) < this.#positions.size;
  }
}
