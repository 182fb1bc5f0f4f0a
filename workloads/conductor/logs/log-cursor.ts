import type { LoggedLine } from "../kubernetes-objects.ts";

/** Stdout and stderr are timestamped separately, so a line can be up to this much older than the line before it. */
const maxOutOfOrderMs = 5_000;
/** Lines with the same timestamp are close together in a log, so only the latest timestamps are counted. */
const countedTimestamps = 256;

/** Tracks one log response of the API server, which starts with lines that earlier responses already delivered. */
export interface LogReplay {
  /** Returns false for a line that an earlier response delivered. */
  isNew(line: LoggedLine): boolean;
  /** Whether the response contains the last delivered line, and so continues the log without a gap. */
  readonly isContinuous: boolean;
  /** Whether the response contains old lines but not the last delivered line. */
  readonly isInconsistent: boolean;
}

/**
 * The position in a container's log. A timestamp alone cannot serve as one: timestamps are out of order between the two streams, and
 * CRI-O gives all lines of a buffer the same one. The order of a log file is fixed, though, so the position is "the nth line with this
 * timestamp".
 */
export class LogCursor {
  readonly #counts = new Map<string, number>();
  #last: { readonly at: string; readonly nth: number } | undefined;
  #newest = "";

  /** True until the first line is delivered. */
  get isAtStart(): boolean {
    return this.#last === undefined;
  }

  /** The latest timestamp among the delivered lines. */
  get newest(): string {
    return this.#newest;
  }

  /**
   * The time at which a response must start to contain the last delivered line and all later lines, in ms since the
   * Unix epoch.
   */
  get resumeAtMs(): number {
    return this.#last === undefined ? 0 : Date.parse(this.#last.at) - maxOutOfOrderMs;
  }

  advance({ at }: LoggedLine): void {
    this.#last = { at, nth: (this.#counts.get(at) ?? 0) + 1 };
    this.#counts.set(at, this.#last.nth);
    if (this.#counts.size > countedTimestamps) this.#counts.delete(this.#counts.keys().next().value ?? "");
    if (at > this.#newest) this.#newest = at;
  }

  replay(): LogReplay {
    const last = this.#last;
    const newest = this.#newest;
    let remaining = last?.nth ?? 0;
    let isCaughtUp = remaining === 0;
    let hasSkipped = false;
    return {
      isNew({ at }) {
        isCaughtUp ||= at > newest; // The response is from a different log file.
        if (isCaughtUp) return true;
        if (at === last?.at) remaining -= 1;
        isCaughtUp = remaining === 0;
        hasSkipped = true;
        return false;
      },
      get isContinuous() {
        return remaining === 0;
      },
      get isInconsistent() {
        return hasSkipped && remaining > 0;
      },
    };
  }
}
