import { setImmediate as nextTurn } from "node:timers/promises";
import { releaseBuffers } from "./release-buffers.ts";
import type { Chunks } from "./tar-streams.ts";

export interface TransferOptions {
  /** Prints a line of progress. */
  readonly report: (text: string) => void;
  readonly signal: AbortSignal;
}

export const formatMegabytes = (bytes: number): string => `${(bytes / 1e6).toFixed(bytes < 1e7 ? 1 : 0)} MB`;

/** Counts the bytes of one or more streams, and reports them after two seconds and then less and less often. */
export class TransferProgress {
  bytes = 0;
  readonly #activity: string;
  readonly #total: string;
  readonly #options: TransferOptions;
  readonly #startMs = performance.now();
  #nextReportMs = 2_000;

  constructor(activity: string, options: TransferOptions, totalBytes?: number) {
    this.#activity = activity;
    this.#options = options;
    this.#total = totalBytes === undefined ? "" : ` of ${formatMegabytes(totalBytes)}`;
  }

  /** Passes a stream through until the signal aborts. */
  async *count(chunks: Chunks): Chunks {
    for await (const chunk of chunks) {
      await nextTurn(); // A folder is read synchronously, which would keep signals and other slots waiting.
      this.#options.signal.throwIfAborted();
      this.bytes += chunk.length;
      releaseBuffers(chunk.length);
      if (this.#elapsedMs >= this.#nextReportMs) {
        this.#nextReportMs = this.#elapsedMs + Math.min(15_000, this.#elapsedMs);
        this.#options.report(`${this.#activity}: ${formatMegabytes(this.bytes)}${this.#total}`);
      }
      yield chunk;
    }
  }

  finish(): void {
    if (this.bytes === 0) return;
    const seconds = (this.#elapsedMs / 1_000).toFixed(1);
    this.#options.report(`${this.#activity}: done, ${formatMegabytes(this.bytes)} in ${seconds} s`);
  }

  get #elapsedMs(): number {
    return performance.now() - this.#startMs;
  }
}
