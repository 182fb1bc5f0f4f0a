import { Numbers, nearestRank } from "../../analysis/metrics/numbers.ts";
import { formatCount, plural } from "../../analysis/report/format.ts";
import { quantiles } from "../../schema/judged-operations.ts";
import type { TextTable } from "../../schema/summary.ts";
import type { FinalBlocks } from "./agreement.ts";
import { releasesOf, whyNotWaited } from "./catch-up.ts";
import type { Peak } from "./heights.ts";
import type { Observed } from "./read.ts";
import { type ChainRun, type Findings, fixes, podOf, timeOf } from "./run.ts";

const never = Number.POSITIVE_INFINITY;
const mostExamples = 10;
/** Another worker may have seen a block this much earlier. */
const workerSkewMs = 5_000;

/** Looks up the transactions of all workers in the final chain. */
export class Transactions {
  acknowledged = 0;
  lost = 0;
  /** The number of measured transactions of each operation. */
  readonly samples: Record<string, number> = {};
  readonly #run: ChainRun;
  readonly #finals: Peak;
  readonly #hashAt: (height: number) => string | undefined;
  /** The acknowledged transactions that were not found and may be in a block that was not read. */
  #undecided = 0;
  #found = 0;
  #duplicates = 0;
  #duplicateAtMs = never;
  /** When the last lost transaction was due, since the start of the measure phase. */
  #lastLostMs = -never;
  #example: string | undefined;
  /** An id that was acknowledged more often than it is in the chain. */
  #repeated: string | undefined;
  readonly #lostRows: string[][] = [];
  readonly #duplicateRows: string[][] = [];
  /** Durations by `<operation>.<inclusion or finality>`. */
  readonly #times = new Map<string, Numbers>();

  constructor(run: ChainRun, blocks: FinalBlocks, finals: Peak) {
    this.#run = run;
    this.#finals = finals;
    const hashes = new Map<number, string | undefined>();
    for (const { data, texts, rows } of run.workers.slice(1).map((worker) => worker.chain_blocks)) {
      for (let row = 0; row < rows; row += 1)
        if (data.final[row] === 1) hashes.set(data.height[row] ?? 0, texts.hash[data.hash[row] ?? -1]);
    }
    for (const height of blocks.heights) hashes.set(height, blocks.hashAt(height));
    this.#hashAt = (height) => hashes.get(height);
    for (const worker of run.workers) this.#add(worker);
  }

  get lostTable(): TextTable {
    const caption = `Acknowledged transactions that are not in the final chain${this.lost > mostExamples ? ", the first ten" : ""}`;
    return { caption, heads: ["transaction", "operation", "sent to", "at:", "seen in"], rows: this.#lostRows };
  }

  /** @param skipped The times that the system measures itself. */
  judge({ metrics, violations, unknown, warnings }: Findings, skipped: readonly string[]): void {
    const { settings, objectives, all } = this.#run;
    if (settings.operations.length === 0) return;
    if (this.acknowledged > 0 && this.#found === 0) {
      const example =
        all.exampleTransaction === null ? "no block had a transaction" : `blocks have ${all.exampleTransaction}`;
      unknown.push({
        text: `none of ${plural(this.acknowledged, "acknowledged transaction")} was found in a block: the load sent ${this.#example}, and ${example}.`,
        fix: fixes.transaction,
      });
      this.lost = 0;
      return;
    }
    if (this.#repeated !== undefined)
      unknown.push({
        text: `the load sent the transaction ${this.#repeated} more than once, so a loss cannot be distinguished from a discarded copy.`,
        fix: fixes.unique,
      });
    if (all.differentBodies !== null)
      warnings.push({
        text: `Members list different transactions for one hash: ${all.differentBodies}.`,
        fix: "Read the blocks from these members.",
      });
    Object.assign(metrics, { lost_transactions: this.lost, duplicate_transactions: this.#duplicates });
    for (const [name, times] of this.#times) {
      if (skipped.some((time) => name.endsWith(`.${time}`))) continue;
      for (const [percentile, share] of Object.entries(quantiles))
        metrics[`${name}.${percentile}`] = nearestRank(times.all, share) ?? never;
    }
    if (settings.isLog) this.#judgeLog({ metrics, violations });
    const isJudged =
      settings.isLog || objectives.some(({ metric }) => /_transactions$|\.(finality|inclusion)\./.test(metric));
    const hasExcess = objectives.some(({ metric, max = never }) => metric === "lost_transactions" && this.lost > max);
    if (this.#undecided > 0) {
      (isJudged && !hasExcess ? unknown : warnings).push({
        text: `${plural(this.#undecided, "acknowledged transaction")} may or may not be in the final chain, because their blocks could not be read or were not yet final when the wait ended.`,
        fix: `${fixes.pruned} ${fixes.slow}`,
      });
    }
    if (this.lost > 0 && !settings.isLog && !objectives.some(({ metric }) => metric === "lost_transactions")) {
      const text = `${formatCount(this.lost)} of ${plural(this.acknowledged, "acknowledged transaction")} did not reach the final chain.`;
      warnings.push({ text, fix: "To fail such runs, add the objective {metric: lost_transactions, max: 0}." });
    }
    if (this.#duplicates === 0) return;
    const [id, heights] = this.#duplicateRows[0] ?? [];
    const cause = `the final chain contains ${plural(this.#duplicates, "transaction")} more than once`;
    violations.push({
      ...{ kind: "duplicate-transaction", cause, text: `${cause}, such as ${id} at heights ${heights}` },
      atMs: Math.round(this.#duplicateAtMs - this.#run.measureFromMs),
      proof: { caption: "Duplicate transactions", heads: ["transaction", "heights"], rows: this.#duplicateRows },
    });
  }

  /** Unlike the acknowledgement of a mempool, that of a log is a promise. */
  #judgeLog({ metrics, violations }: Pick<Findings, "metrics" | "violations">): void {
    metrics.lost_entries = this.lost;
    if (this.lost === 0) return;
    const cause = `the log lost ${formatCount(this.lost)} of ${plural(this.acknowledged, "acknowledged transaction")}`;
    violations.unshift({ kind: "lost-entries", cause, text: cause, atMs: Math.round(this.#lastLostMs) });
  }

  /** Matches the operations of one worker with the places of their ids in the final chain, acknowledged operations first. */
  #add(worker: Observed): void {
    const [run, { rows, data, texts }] = [this.#run, worker.chain_transactions];
    const seenAtMs = firstSightings(worker);
    const { final, other, awaited } = this.#placesOf(worker);
    const isFinalizing = this.#finals.at(worker.endMs) > this.#finals.at((worker.waitFromMs + worker.endMs) / 2);
    const decidedAfterMs = this.#lastUnreadMs(worker, seenAtMs);
    const [used, acknowledgements] = [new Int32Array(texts.id.length), new Int32Array(texts.id.length)];
    for (const acknowledged of [1, 0]) {
      for (let row = 0; row < rows; row += 1) {
        if (data.acknowledged[row] !== acknowledged) continue;
        const [code = -1, operation = "", dueMs] = [
          data.id[row],
          texts.operation[data.operation[row] ?? -1],
          (data.intended_us[row] ?? 0) / 1000,
        ];
        const id = texts.id[code] ?? "";
        const height = final.get(id)?.[used[code] ?? 0];
        if (height !== undefined) used[code] = (used[code] ?? 0) + 1;
        this.acknowledged += acknowledged;
        acknowledgements[code] = (acknowledgements[code] ?? 0) + acknowledged;
        if (acknowledged === 1) this.#example ??= id;
        const isUndecided = dueMs <= decidedAfterMs || (isFinalizing && awaited.has(id));
        if (acknowledged === 1 && acknowledgements[code] !== 1 && height === undefined) this.#repeated ??= id;
        else if (acknowledged === 1 && height === undefined && isUndecided) this.#undecided += 1;
        else if (acknowledged === 1 && height === undefined && ++this.lost <= mostExamples)
          this.#lostRows.push([
            id,
            operation,
            podOf(run, data.member[row] ?? -1),
            timeOf(run, dueMs),
            other.get(id) ?? "no block",
          ]);
        if (acknowledged === 1 && height === undefined && !isUndecided)
          this.#lastLostMs = Math.max(this.#lastLostMs, dueMs - run.measureFromMs);
        if (dueMs < run.measureFromMs) continue;
        const finalMs = height === undefined ? never : this.#finals.reachedAtMs(height);
        const includedMs = Math.min(finalMs, seenAtMs.get(this.#hashAt(height ?? -1) ?? "") ?? never);
        this.samples[operation] = (this.samples[operation] ?? 0) + 1;
        this.#time(`${operation}.inclusion`, includedMs - dueMs);
        this.#time(`${operation}.finality`, finalMs - dueMs);
      }
    }
    texts.id.forEach((id, code) => {
      // Blocks from before the run can contain the same transaction from an earlier run.
      const [heights = [], sent = 0] = [
        final.get(id)?.filter((height) => height > (worker.startHeight ?? 0)),
        used[code],
      ];
      if (heights.length <= sent) return;
      if (++this.#duplicates <= mostExamples) this.#duplicateRows.push([id, heights.join(", ")]);
      this.#duplicateAtMs = Math.min(this.#duplicateAtMs, this.#finals.reachedAtMs(heights[sent] ?? 0));
    });
  }

  #time(name: string, ms: number): void {
    const times = this.#times.get(name) ?? new Numbers();
    times.push(Math.max(0, ms));
    this.#times.set(name, times);
  }

  /** Returns the final heights of each id, a description of any other block that contains it, and the ids in blocks above the final height. */
  #placesOf({ chain_inclusions: { rows, data, texts } }: Observed) {
    const [final, other, awaited] = [new Map<string, number[]>(), new Map<string, string>(), new Set<string>()];
    for (let row = 0; row < rows; row += 1) {
      const [id = "", height = 0] = [texts.id[data.id[row] ?? -1], data.height[row]];
      const hash = this.#hashAt(height);
      this.#found += 1;
      if (hash === undefined) awaited.add(id);
      if (hash === texts.hash[data.hash[row] ?? -1])
        final.set(
          id,
          [...(final.get(id) ?? []), height].sort((a, b) => a - b),
        );
      else other.set(id, `block ${height}, which ${hash === undefined ? "is not final" : "was replaced"}`);
    }
    return { final, other, awaited };
  }

  /** Returns when the last block that a worker did not read became final. Transactions that were due later cannot be in it. */
  #lastUnreadMs(worker: Observed, seenAtMs: ReadonlyMap<string, number>): number {
    const { data, texts } = worker.chain_heads;
    const states = new Map(Array.from(data.member, (member, row) => [member, texts.state[data.state[row] ?? -1]]));
    if (![...states.values()].includes("ok") || whyNotWaited(this.#run, releasesOf(this.#run.faults))) return never;
    const top = data.final.reduce((most, one) => Math.max(most, one), this.#finals.at(worker.endMs - workerSkewMs));
    for (let height = top; height > (worker.startHeight ?? 0); height -= 1)
      if (!seenAtMs.has(this.#hashAt(height) ?? "")) return this.#finals.reachedAtMs(height);
    return worker.startHeight ? this.#finals.reachedAtMs(worker.startHeight) : Number.NEGATIVE_INFINITY;
  }
}

/** Returns when a worker first read each block, by hash. */
function firstSightings({ chain_blocks: { rows, data, texts } }: Observed): Map<string, number> {
  const times = new Float64Array(texts.hash.length);
  for (let row = rows - 1; row >= 0; row -= 1) times[data.hash[row] ?? 0] = (data.time_us[row] ?? 0) / 1000;
  return new Map(texts.hash.map((hash, code) => [hash, times[code] ?? never]));
}
