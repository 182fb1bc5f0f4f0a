import { FloatList } from "../../../analysis/metrics/numbers.ts";
import { never } from "../../shared/liveness/limits.ts";
import type { ChainObservations } from "../read-observations.ts";
import type { FinalBlocks } from "./final-blocks.ts";
import type { ChainRun } from "./run.ts";
import { hasWaitedInFull, settleMidpointMs, whyWaitIsInconclusive } from "./settle-period.ts";

/** The maximum time by which another worker may have seen a block earlier than this one. */
const workerSkewMs = 5_000;

/** An operation whose transaction is not in the final chain. */
export interface OutstandingTransaction {
  readonly id: string;
  readonly operation: string;
  readonly member: number;
  readonly dueMs: number;
  /** The height of a replaced block that contained the transaction. */
  readonly replacedAt: number | undefined;
  /**
   * Why the transaction is not in the final chain. `idle`: it is in a block, but the idle chain produces no further
   * blocks to finalize it. `undecided`: its block may be unread or may still become final. `repeated`: an operation
   * with the same ID was acknowledged earlier.
   */
  readonly state: "failed" | "lost" | "idle" | "undecided" | "repeated";
}

/** A transaction in a final block that was later replaced or lost. */
export interface ReversedTransaction {
  readonly id: string;
  readonly height: number;
  /** The transaction's height in the final chain, if it was included again. */
  readonly newHeight: number | undefined;
  readonly isIncluded: boolean;
}

/** The blocks that contain one transaction. */
interface TransactionBlocks {
  readonly final: number[];
  isIncluded: boolean;
  replacedAt?: number;
  reversedAt?: number;
}

/** Looks up the transactions of all workers in the final chain. */
export class TransactionLookup {
  acknowledged = 0;
  /** The number of operations whose transaction is in the final chain. */
  final = 0;
  /** True if a transaction was in any block, on any branch. */
  isAnyIncluded = false;
  /** The ID of one acknowledged transaction, for use in messages. */
  example: string | undefined;
  readonly outstanding: OutstandingTransaction[] = [];
  readonly duplicates: { readonly id: string; readonly heights: readonly number[]; readonly atMs: number }[] = [];
  readonly reversals: ReversedTransaction[] = [];
  /** Latencies in milliseconds, keyed by `<operation>.inclusion` or `<operation>.finality`. */
  readonly times = new Map<string, FloatList>();
  /** The number of measured transactions of each operation. */
  readonly samples: Record<string, number> = {};
  readonly #run: ChainRun;
  /** The block hashes of the final chain, by height. An empty string marks a height without a block. */
  readonly #chain = new Map<number, string | undefined>();
  readonly #finalHeights = new Map<string | undefined, number>();
  /** The hashes of blocks that were final on some member but are not in the final chain. */
  readonly #reversed = new Set<string>();

  /** @param lostHeights The heights of final blocks that no member has any more */
  constructor(run: ChainRun, blocks: FinalBlocks, lostHeights: ReadonlySet<number>) {
    this.#run = run;
    for (const worker of run.workers.slice(1)) this.#addFinalBlocksOf(worker);
    for (const height of blocks.heights) this.#chain.set(height, lostHeights.has(height) ? "" : blocks.hashAt(height));
    for (const [height, hash] of this.#chain)
      this.#finalHeights.set(hash, Math.min(height, this.#finalHeights.get(hash) ?? height));
    for (const height of lostHeights) this.#reversed.add(blocks.hashAt(height) ?? "");
    for (const { before } of blocks.changes) this.#reversed.add(before.hash);
    for (const worker of run.workers) this.#lookUp(worker);
  }

  /**
   * Adds the final blocks that another worker observed. That worker may have watched longer than the first one and seen
   * later blocks.
   */
  #addFinalBlocksOf({ chain_gaps: gaps, chain_blocks: blocks }: ChainObservations): void {
    for (let row = 0; row < gaps.rows; row += 1) {
      for (let height = gaps.data.from_height[row] ?? 0; height <= (gaps.data.to_height[row] ?? -1); height += 1)
        if (!this.#chain.has(height)) this.#chain.set(height, "");
    }
    const { rows, data, texts } = blocks;
    for (let row = 0; row < rows; row += 1)
      if (data.final[row] === 1) this.#chain.set(data.height[row] ?? 0, texts.hash[data.hash[row] ?? -1]);
  }

  /**
   * Matches one worker's operations to the occurrences of their IDs in the final chain, acknowledged operations first.
   */
  #lookUp(worker: ChainObservations): void {
    const { finals, heads, measureFromMs } = this.#run;
    const { loadToMs } = this.#run.lastChecks[0].timeline;
    const { rows, data, texts } = worker.chain_transactions;
    const seenAtMs = firstReadTimes(worker);
    const blocksById = this.#blocksByTransaction(worker);
    const isIdle = heads.at(worker.endMs) === heads.at(settleMidpointMs(worker));
    const decidedAfterMs = this.#lastUnreadMs(worker, seenAtMs);
    const used = new Int32Array(texts.id.length);
    const acknowledgements = new Int32Array(texts.id.length);
    for (const acknowledged of [1, 0]) {
      for (let row = 0; row < rows; row += 1) {
        if (data.acknowledged[row] !== acknowledged) continue;
        const code = data.id[row] ?? -1;
        const id = texts.id[code] ?? "";
        const operation = texts.operation[data.operation[row] ?? -1] ?? "";
        const dueMs = (data.intended_us[row] ?? 0) / 1000;
        const { final = [], isIncluded = false, replacedAt } = blocksById.get(id) ?? {};
        const height = final[used[code] ?? 0];
        if (height !== undefined) used[code] = (used[code] ?? 0) + 1;
        if (dueMs >= loadToMs) continue; // The recovery phase is outside all metrics.
        this.acknowledged += acknowledged;
        acknowledgements[code] = (acknowledgements[code] ?? 0) + acknowledged;
        if (acknowledged === 1) this.example ??= id;
        const stateOf = (): OutstandingTransaction["state"] => {
          if (acknowledged === 0) return "failed";
          if (acknowledgements[code] !== 1) return "repeated";
          if (isIncluded && isIdle && decidedAfterMs < never) return "idle";
          return isIncluded || dueMs <= decidedAfterMs ? "undecided" : "lost";
        };
        const state = height === undefined ? stateOf() : undefined;
        if (state === undefined) this.final += 1;
        else this.outstanding.push({ id, operation, member: data.member[row] ?? -1, dueMs, replacedAt, state });
        if (dueMs < measureFromMs || state === "idle") continue;
        const finalMs = height === undefined ? never : finals.reachedAtMs(height);
        const includedMs = Math.min(finalMs, seenAtMs.get(this.#chain.get(height ?? -1) ?? "") ?? never);
        this.samples[operation] = (this.samples[operation] ?? 0) + 1;
        this.#recordLatency(`${operation}.inclusion`, includedMs - dueMs);
        this.#recordLatency(`${operation}.finality`, finalMs - dueMs);
      }
    }
    texts.id.forEach((id, code) => {
      const { final = [], reversedAt, isIncluded = false } = blocksById.get(id) ?? {};
      if (reversedAt !== undefined) this.reversals.push({ id, height: reversedAt, newHeight: final[0], isIncluded });
      // Blocks from before the run can contain the same transaction from an earlier run.
      const heights = final.filter((height) => height > (worker.startHeight ?? 0));
      const extra = heights[used[code] ?? 0];
      if (extra !== undefined) this.duplicates.push({ id, heights, atMs: finals.reachedAtMs(extra) });
    });
  }

  #recordLatency(name: string, ms: number): void {
    const times = this.times.get(name) ?? new FloatList();
    times.push(Math.max(0, ms));
    this.times.set(name, times);
  }

  #blocksByTransaction({
    chain_inclusions: { rows, data, texts },
    unfinalized,
    endMs,
  }: ChainObservations): Map<string, TransactionBlocks> {
    const blocksById = new Map<string, TransactionBlocks>();
    const current = unfinalized && new Set(unfinalized);
    const highestFinal = this.#run.finals.at(endMs);
    this.isAnyIncluded ||= rows > 0;
    for (let row = 0; row < rows; row += 1) {
      const id = texts.id[data.id[row] ?? -1] ?? "";
      const hash = texts.hash[data.hash[row] ?? -1] ?? "";
      const height = data.height[row] ?? 0;
      const entry = blocksById.get(id) ?? { final: [], isIncluded: false };
      blocksById.set(id, entry);
      const finalHeight = this.#finalHeights.get(hash);
      if (finalHeight !== undefined) {
        entry.final.push(finalHeight);
        entry.final.sort((one, other) => one - other);
        continue;
      }
      const mayBecomeFinal = height <= highestFinal || (current?.has(hash) ?? true);
      if (mayBecomeFinal && !this.#chain.has(height)) entry.isIncluded = true;
      else entry.replacedAt = height;
      if (this.#reversed.has(hash)) entry.reversedAt = height;
    }
    return blocksById;
  }

  /**
   * Returns the time at which the last block that a worker did not read became final. Transactions scheduled later
   * cannot be in that block.
   */
  #lastUnreadMs(worker: ChainObservations, seenAtMs: ReadonlyMap<string, number>): number {
    const run = this.#run;
    const { finals, startHeight } = run;
    const { data, texts } = worker.chain_heads;
    const states = new Map(Array.from(data.member, (member, row) => [member, texts.state[data.state[row] ?? -1]]));
    // Unless an objective counts them, the recorder does not wait for the transactions that a fault has lost.
    const skipsWait = run.settings.isLog || (worker.lastCheck !== undefined && !run.settings.needsAllTransactions);
    const isWaitNeeded = !skipsWait && !hasWaitedInFull(run, worker);
    if (![...states.values()].includes("ok") || whyWaitIsInconclusive(run) || isWaitNeeded) return never;
    const unreadAtMs = run.heads.reachedAtMs(worker.unreadHeight ?? never);
    if (unreadAtMs <= settleMidpointMs(worker)) return unreadAtMs;
    const isRead = (height: number) => this.#chain.get(height) === "" || seenAtMs.has(this.#chain.get(height) ?? "");
    let height = data.final.reduce((most, one) => Math.max(most, one), finals.at(worker.endMs - workerSkewMs));
    // The newest blocks may not be indexed yet. Blocks from late in the settle period are ignored, because the
    // transaction had enough time to be included earlier.
    const lateFrom = run.settings.isLog ? never : finals.at(settleMidpointMs(worker)) + 1;
    while (height >= lateFrom && !isRead(height)) height -= 1;
    const start = Math.max(startHeight, worker.startHeight ?? 0);
    for (; height > start; height -= 1) if (!isRead(height)) return finals.reachedAtMs(height);
    // Blocks below a large initial height were not read. If the chain started at that height, no such blocks exist.
    return start > 0 ? finals.reachedAtMs(start) : -never;
  }
}

/** Returns the time at which a worker first read each block, by hash. */
function firstReadTimes({ chain_blocks: { rows, data, texts } }: ChainObservations): Map<string, number> {
  const times = new Float64Array(texts.hash.length);
  for (let row = rows - 1; row >= 0; row -= 1) times[data.hash[row] ?? 0] = (data.time_us[row] ?? 0) / 1000;
  return new Map(texts.hash.map((hash, code) => [hash, times[code] ?? never]));
}
