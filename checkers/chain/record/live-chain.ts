import type { BlockProgress } from "../../../schema/run/conductor-api.ts";
import type { MemberWatch } from "./member-watch.ts";

/** The running totals of a chain for dashboards. No verdict depends on them. */
export class LiveChain {
  /** The heights whose transactions are counted. A block that replaces another one is not counted again. */
  readonly #counted = new Set<number>();
  #transactions: number | undefined;
  #head: { readonly height: number; readonly atUs: number } | undefined;
  #lastIntervalUs = 0;

  /** Adds a block that was produced during the run. */
  block(height: number, transactions: readonly unknown[] | undefined, atUs: number): void {
    if (this.#counted.has(height)) return;
    this.#counted.add(height);
    if (transactions !== undefined) this.#transactions = (this.#transactions ?? 0) + transactions.length;
    if (this.#head !== undefined && height < this.#head.height) return;
    if (this.#head !== undefined) this.#lastIntervalUs = (atUs - this.#head.atUs) / (height - this.#head.height);
    this.#head = { height, atUs };
  }

  progress(pods: readonly Pick<MemberWatch, "endpoint" | "state" | "head" | "final">[], nowUs: number): BlockProgress {
    const responsive = pods.filter(({ state, head }) => state !== "silent" && head >= 0);
    return {
      pods: responsive.map(({ endpoint, head, final }) => ({ pod: endpoint.pod, head, ...(final >= 0 && { final }) })),
      transactions: this.#transactions,
      blockIntervalMs: this.#head && Math.max(this.#lastIntervalUs, nowUs - this.#head.atUs) / 1000,
    };
  }
}
