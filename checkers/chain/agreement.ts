import { plural } from "../../analysis/report/format.ts";
import type { Violation } from "../checker.ts";
import { type ChainRun, type Findings, listOf, podOf, timeOf } from "./run.ts";

/** The rows of `chain_blocks` with the first and the latest final block of each member at one height, or -1. */
interface Finals {
  readonly first: Int32Array;
  readonly last: Int32Array;
}

/** The members that had one final block at a height. */
interface Branch {
  readonly hash: string;
  readonly places: readonly number[];
}

const shownHeights = 5;
const short = (hash: string): string => (hash.length > 14 ? `${hash.slice(0, 12)}…` : hash);

/** The final blocks of all members, by height. */
export class FinalBlocks {
  /** The heights with a final block, in rising order. */
  readonly heights: readonly number[];
  readonly #run: ChainRun;
  readonly #finals = new Map<number, Finals>();
  /** The rows at which a member's final block changed, as pairs of the earlier and the later row. */
  readonly #changes: (readonly [number, number])[] = [];

  constructor(run: ChainRun) {
    this.#run = run;
    const { rows, data } = run.all.chain_blocks;
    const { endpoints } = run.spec;
    const places = new Map(endpoints.map(({ ordinal }, place) => [ordinal, place]));
    for (let row = 0; row < rows; row += 1) {
      const [height = 0, place] = [data.height[row], places.get(data.member[row] ?? -1)];
      if (place === undefined) throw new Error(`row ${row} of chain_blocks names a member that the run does not have`);
      if (data.final[row] === 0) continue;
      const empty = () => new Int32Array(endpoints.length).fill(-1);
      const finals = this.#finals.get(height) ?? { first: empty(), last: empty() };
      const before = finals.last[place] ?? -1;
      if (before === -1) finals.first[place] = row;
      else if (data.hash[before] !== data.hash[row]) this.#changes.push([before, row]);
      finals.last[place] = row;
      this.#finals.set(height, finals);
    }
    this.heights = [...this.#finals.keys()].sort((one, other) => one - other);
  }

  /** Returns the hash that most members ended with at a height. */
  hashAt(height: number): string | undefined {
    return this.#branches(this.#finals.get(height)?.last).at(0)?.hash;
  }

  /** Returns whether a member's final block at a height was read. */
  has(place: number, height: number): boolean {
    return (this.#finals.get(height)?.last[place] ?? -1) >= 0;
  }

  /** Returns the number of members whose final block at a height was read. */
  readers(height: number): number {
    return this.#finals.get(height)?.last.reduce((sum, row) => sum + Number(row >= 0), 0) ?? 0;
  }

  /**
   * Adds forks and changed final blocks to the findings.
   *
   * @param context Clauses that are added to the cause of the last violation
   */
  judge({ metrics, violations }: Findings, context: readonly string[]): void {
    const forked = this.heights.filter((height) => this.#forkAt(height) !== undefined);
    const changed = new Set(this.#changes.map(([row]) => this.#row(row).height));
    Object.assign(metrics, { forked_heights: forked.length, changed_final_blocks: changed.size });
    const fork = forked.length > 0 ? [this.#fork(forked)] : [];
    const last = changed.size > 0 ? this.#change(changed.size) : fork.pop();
    if (last !== undefined) violations.push(...fork, { ...last, cause: [last.cause, ...context].join("; ") });
  }

  #row(row: number) {
    const { data, texts } = this.#run.all.chain_blocks;
    const [member = -1, height = 0, timeUs = 0] = [data.member[row], data.height[row], data.time_us[row]];
    return { member, height, atMs: timeUs / 1000, hash: texts.hash[data.hash[row] ?? -1] ?? "" };
  }

  /** Groups members by their hash, the largest group first. */
  #branches(rows: Int32Array = new Int32Array()): Branch[] {
    const { data, texts } = this.#run.all.chain_blocks;
    const groups = new Map<number, number[]>();
    rows.forEach((row, place) => {
      const code = data.hash[row];
      if (code !== undefined && groups.get(code)?.push(place) === undefined) groups.set(code, [place]);
    });
    return [...groups]
      .map(([code, places]) => ({ hash: texts.hash[code] ?? "", places }))
      .sort((one, other) => other.places.length - one.places.length);
  }

  /** A fork that healed shows only in the first final blocks. */
  #forkAt(height: number): keyof Finals | undefined {
    const { hash } = this.#run.all.chain_blocks.data;
    return (["first", "last"] as const).find((which) => {
      const rows = this.#finals.get(height)?.[which] ?? new Int32Array();
      const code = hash[rows.find((row) => row >= 0) ?? -1];
      return rows.some((row) => row >= 0 && hash[row] !== code);
    });
  }

  #fork(forked: readonly number[]): Violation {
    const [run, lowest = 0, highest = 0] = [this.#run, forked[0], forked.at(-1)];
    const which = this.#forkAt(lowest) ?? "first";
    const rowsAt = (height: number, { places }: Branch): number[] =>
      places.map((place) => this.#finals.get(height)?.[which][place] ?? -1).filter((row) => row >= 0);
    const branches = this.#branches(this.#finals.get(lowest)?.[which]);
    const names = branches.map(({ places }) => listOf(places.map((place) => run.spec.endpoints[place]?.pod ?? "")));
    const isExact = lowest === 1 || branches.every((branch) => rowsAt(lowest - 1, branch).length > 0);
    const cause = `the chain forked at ${isExact ? "" : "or before "}height ${lowest}`;
    const sides = branches.slice(0, 3).map(({ hash }, index) => `${names[index]} finalized block ${short(hash)}`);
    const [, seenAtMs = 0] = branches
      .map((branch) => this.#row(Math.min(...rowsAt(lowest, branch))).atMs)
      .sort((one, other) => one - other);
    const tips = branches.map((branch) => this.heights.findLast((height) => rowsAt(height, branch).length > 0) ?? 0);
    const shown = new Set([
      lowest - 1,
      ...forked.slice(0, shownHeights),
      ...(which === "last" ? [] : [highest]),
      ...tips,
    ]);
    const isRejoined = (height: number) => height > highest && branches.every((one) => rowsAt(height, one).length > 0);
    const rows = [...shown]
      .sort((one, other) => one - other)
      .filter((height) => this.#finals.has(height))
      .map((height) => [
        `${height}${(height < lowest ? isExact : isRejoined(height)) ? " (shared)" : ""}`,
        ...branches.map(
          (branch) => [...new Set(rowsAt(height, branch).map((row) => short(this.#row(row).hash)))].join(", ") || "–",
        ),
      ]);
    const range = forked.length > 1 ? `; final blocks differ at ${forked.length} heights, up to ${highest}` : "";
    return {
      kind: "forked-chain",
      cause: `${cause}: ${sides.join(", but ")}`,
      text: `${cause}, seen at ${timeOf(run, seenAtMs)}: ${sides.join(", but ")}${range}`,
      atMs: Math.round(seenAtMs - run.measureFromMs),
      proof: { caption: "The final blocks of each branch", heads: ["height", ...names], rows },
    };
  }

  #change(heights: number): Violation {
    const run = this.#run;
    const changes = this.#changes
      .map(([before, after]) => ({ before: this.#row(before), after: this.#row(after) }))
      .sort((one, other) => one.after.height - other.after.height);
    const { before, after } = changes[0] as (typeof changes)[number];
    const isHealed = run.faults.some(
      ({ shape, actedAtMs, healedAtMs }) =>
        shape?.cut &&
        actedAtMs &&
        healedAtMs &&
        actedAtMs <= before.atMs &&
        before.atMs < healedAtMs &&
        healedAtMs <= after.atMs,
    );
    const cause = `${podOf(run, after.member)} replaced its final block at height ${after.height}${isHealed ? " after the partition healed" : ""}`;
    const rows = changes
      .slice(0, 10)
      .map(({ before, after }) => [
        ...[podOf(run, after.member), String(after.height)],
        ...[before, after].flatMap(({ hash, atMs }) => [short(hash), timeOf(run, atMs)]),
      ]);
    return {
      kind: "changed-final-block",
      cause,
      text: `${cause}: ${short(before.hash)} became ${short(after.hash)}; final blocks changed at ${plural(heights, "height")}`,
      atMs: Math.round(after.atMs - run.measureFromMs),
      proof: {
        caption: "Final blocks that were replaced",
        heads: ["member", "height:", "was", "at:", "became", "at:"],
        rows,
      },
    };
  }
}
