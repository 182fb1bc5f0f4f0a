import type { Endpoint } from "../../schema/run/spec.ts";
import { type BlockTag, blockTags, type LedgerKey, type LedgerReader } from "../../workloads/core/ledger-reader.ts";
import { requireState, resultsOf } from "./ledger-check.ts";
import type { MemberCheck, Visit } from "./member-check.ts";
import { coversLoad, type Difference, type StateObservations } from "./observations.ts";

/** A tag may mean any block that it named in this time, because a load balancer or a cache can be slightly behind. */
const graceMs = 5_000;
/** The number of further heights below those, for a member that stores state after it reports a block. */
const slackHeights = 2;
const maxCandidates = 64;
/** The numbers of values that are read at each tag. Successive visits rotate through all of them. */
const sampledKeys = { routine: 4, thorough: 16 };
/** A value is wrong once it has matched no candidate at this many visits in a row. One mismatch can be a reorg. */
const minMismatches = 3;

interface TagProgress {
  /** The recent heights of the tag. */
  recent: { readonly height: number; readonly atMs: number }[];
  offset: number;
  suspect?: { readonly key: LedgerKey | "height"; readonly visits: number } | undefined;
}

type Mismatch = Pick<Difference, "height" | "subject" | "served" | "expected"> & { readonly key: LedgerKey | "height" };

/** Compares the state that a member serves at a block tag with the state that it serves for the heights of that tag. */
export class TagCheck implements MemberCheck {
  readonly property = "tags";
  readonly #reader: LedgerReader;
  readonly #keys: readonly LedgerKey[];
  readonly #observed: StateObservations;
  readonly #progress = new Map<string, TagProgress>();
  readonly #finished = new Set<string>();

  constructor(reader: LedgerReader, keys: readonly LedgerKey[], observed: StateObservations) {
    this.#reader = reader;
    this.#keys = keys;
    this.#observed = observed;
  }

  async check(visit: Visit): Promise<void> {
    const { member, final, atMs } = visit;
    const results = await Promise.allSettled(blockTags.map((tag) => this.#checkTag(visit, tag)));
    const [latest] = results;
    if (latest?.status === "rejected") throw latest.reason;
    const suspected = blockTags.find((tag) => this.#progressOf(member, tag).suspect !== undefined);
    if (suspected !== undefined)
      throw new Error(`its state at the tag ${suspected} matched none of its recent heights`);
    // Many chains lack the other tags, or have pruned the state that they name.
    const served = blockTags.filter((_, index) => results[index]?.status === "fulfilled");
    const values = served.length * this.#sampleSize(visit);
    this.#observed.comparisons.push({
      property: this.property,
      pod: member.pod,
      height: final,
      atMs,
      values,
      tags: served,
    });
    if (coversLoad({ height: final, atMs }, this.#observed.end)) this.#finished.add(member.pod);
  }

  isFinished({ pod }: Endpoint): boolean {
    return this.#finished.has(pod);
  }

  #progressOf({ pod }: Endpoint, tag: BlockTag): TagProgress {
    const progress = this.#progress.get(`${pod} ${tag}`) ?? { recent: [], offset: 0 };
    this.#progress.set(`${pod} ${tag}`, progress);
    return progress;
  }

  #sampleSize({ isThorough }: Visit): number {
    return Math.min(this.#keys.length, isThorough ? sampledKeys.thorough : sampledKeys.routine);
  }

  async #checkTag(visit: Visit, tag: BlockTag): Promise<void> {
    const { member, atMs } = visit;
    const progress = this.#progressOf(member, tag);
    const mismatch = await this.#findMismatch(visit, tag, progress);
    const visits = (progress.suspect?.visits ?? 0) + 1;
    progress.suspect = mismatch && { key: mismatch.key, visits };
    if (mismatch === undefined || visits < minMismatches || this.#finished.has(member.pod)) return;
    const { key: _, ...found } = mismatch;
    const first = { height: found.height, isExact: false };
    this.#observed.differences.push({ ...found, property: this.property, pod: member.pod, atMs, witnesses: [], first });
    this.#finished.add(member.pod);
  }

  async #findMismatch(visit: Visit, tag: BlockTag, progress: TagProgress): Promise<Mismatch | undefined> {
    const { member, atMs } = visit;
    const reader = this.#reader;
    const keys = this.#nextKeys(visit, progress);
    // The head comes from another method than the block with the tag `latest`, so that either can reveal the other.
    const heightOfTag = () => (tag === "latest" ? reader.head(member) : reader.tagHeight(member, tag));
    const before = await heightOfTag();
    const [named, values] = await Promise.all([
      reader.tagHeight(member, tag),
      Promise.all(keys.map((key) => reader.value(member, key, tag))),
    ]);
    const after = await heightOfTag();
    progress.recent = [...progress.recent.filter((one) => atMs - one.atMs <= graceMs), { height: before, atMs }];
    const lowest = Math.max(0, Math.min(after, ...progress.recent.map(({ height }) => height)) - slackHeights);
    const highest = Math.max(before, after);
    const range = `${lowest} to ${highest}`;
    if (named < lowest || named > highest + slackHeights)
      return {
        key: "height",
        height: highest,
        subject: `the height of the tag ${tag}`,
        served: String(named),
        expected: `its head was ${highest}`,
      };
    for (const [index, key] of keys.entries()) {
      const served = values[index];
      if (await this.#hasValue(member, key, served, { lowest, highest, likely: named })) continue;
      const own = await reader.value(member, key, highest);
      const subject = `the ${key.field} of ${key.account} at the tag ${tag}`;
      return {
        key,
        height: highest,
        subject,
        served: String(served),
        expected: `none of its heights ${range} has that, and the last has ${own}`,
      };
    }
    return tag === "latest" ? await this.#findLowPendingNonce(member, keys, lowest) : undefined;
  }

  /** A wallet that trusts a pending nonce below the mined one signs transactions that are rejected. */
  async #findLowPendingNonce(
    member: Endpoint,
    keys: readonly LedgerKey[],
    height: number,
  ): Promise<Mismatch | undefined> {
    const key = keys.find(({ field }) => field === "nonce");
    if (key === undefined) return undefined;
    // A member need not have the tag, or the state of that height.
    const [pending, mined] = resultsOf(
      await Promise.allSettled((["pending", height] as const).map((at) => this.#reader.value(member, key, at))),
    );
    if (pending == null || mined == null || pending >= mined) return undefined;
    const subject = `the nonce of ${key.account} at the tag pending`;
    return { key, height, subject, served: String(pending), expected: `it was already ${mined} at height ${height}` };
  }

  #nextKeys(visit: Visit, progress: TagProgress): LedgerKey[] {
    const size = this.#sampleSize(visit);
    const keys = Array.from({ length: size }, (_, index) => this.#keys[(progress.offset + index) % this.#keys.length]);
    progress.offset += size;
    const { key = "height" } = progress.suspect ?? {};
    return [...(key === "height" ? [] : [key]), ...keys.flatMap((one) => one ?? [])];
  }

  /** @throws Error if a height cannot be read, because the member may have meant that one */
  async #hasValue(
    member: Endpoint,
    key: LedgerKey,
    value: bigint | null | undefined,
    { lowest, highest, likely }: Readonly<Record<"lowest" | "highest" | "likely", number>>,
  ): Promise<boolean> {
    if ((await this.#reader.value(member, key, likely)) === value) return true;
    if (highest - lowest >= maxCandidates) throw new Error("its head moved too far to compare its block tags");
    const heights = Array.from({ length: highest - lowest + 1 }, (_, offset) => highest - offset);
    for (const height of heights) if ((await this.#reader.value(member, key, height)) === value) return true;
    await requireState(this.#reader, member, lowest);
    return false;
  }
}
