import { faultTraits } from "../../../schema/faults/faults.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { type Clock, sleepUntil } from "../../../workloads/core/clock.ts";
import { normalizeHex } from "../../../workloads/core/hex.ts";
import { mapLimited } from "../../../workloads/core/map-limited.ts";
import { finalReadRetry } from "../poll-timing.ts";
import type { WatchSummary } from "../read-observations.ts";
import type { MemberWatch } from "./member-watch.ts";
import { digestOf } from "./transaction-watch.ts";

/** The maximum number of heights to compare. An archive must have every block, so it gets more than a sample. */
const maxHeights = { sample: 32, archive: 1_024 };
/** The number of heights that are requested again at a time if an archive fails to return them. */
const maxRetriedHeights = 4;
/** The first pass pauses for retries at this many failures, so that those that remain at its end can all be retried. */
const maxFailures = 16;
/** No further height is started after this time, so that the retries fit within `finishLimitMs`. */
const firstPassLimitUs = 6_000_000;

type Findings = Pick<WatchSummary, "earlierConflict" | "lostContent" | "earlierHeights">;

/** Compares the blocks below the watched heights if the run erases a disk, because a member then syncs them again. */
export async function compareEarlierHistory(
  { chain, faults }: RunSpec,
  members: readonly MemberWatch[],
  clock: Clock,
): Promise<Findings> {
  const total = (members[0]?.blocks?.base ?? 1) - 1;
  if (total === 0 || chain?.isLog || !faults.some(({ kind }) => faultTraits[kind]?.erases === "volumes")) return {};
  const history = new EarlierHistory(members, total);
  const untilUs = clock.nowUs() + firstPassLimitUs;
  const heights = spreadHeights(total, maxHeights[chain?.isArchive ? "archive" : "sample"]);
  while (heights.length > 0 && clock.nowUs() < untilUs) {
    if (history.failures.length >= maxFailures) await history.retryFailures(clock, untilUs);
    await mapLimited(heights.splice(0, maxHeights.sample), async (height) => {
      if (clock.nowUs() < untilUs) await history.compare(height);
    });
  }
  if (chain?.isArchive) await history.retryFailures(clock, clock.nowUs() + finalReadRetry.limitUs);
  const [unreadable] = chain?.isArchive ? history.failures : [];
  return { ...history.differences, earlierHeights: { total, compared: history.compared, unreadable } };
}

/** Returns evenly spaced heights in several sweeps, so that a comparison that runs out of time still spans the history. */
function spreadHeights(total: number, limit: number): number[] {
  const count = Math.min(total, limit);
  const sweeps = Math.ceil(count / maxHeights.sample);
  return Array.from({ length: count }, (_, index) => index)
    .sort((one, other) => (one % sweeps) - (other % sweeps))
    .map((index) => 1 + Math.floor((index * total) / count));
}

class EarlierHistory {
  readonly differences: Pick<Findings, "earlierConflict" | "lostContent"> = {};
  /** The number of heights at which every member returned a block. */
  compared = 0;
  /** The latest failed request for each height at which another member returned a block. */
  readonly #failures = new Map<number, string>();
  readonly #members: readonly MemberWatch[];
  readonly #lastHeight: number;

  constructor(members: readonly MemberWatch[], lastHeight: number) {
    this.#members = members;
    this.#lastHeight = lastHeight;
  }

  get failures(): string[] {
    return [...this.#failures.values()];
  }

  async compare(height: number): Promise<void> {
    const synced = this.#members.filter(({ canRead, final }) => canRead && final > this.#lastHeight);
    const answers = await Promise.all(
      synced.map(async ({ endpoint, blocks }) => ({ ...endpoint, block: await blocks?.request(height) })),
    );
    const served = answers.flatMap(({ block, ...pod }) => (typeof block === "object" ? { ...pod, ...block } : []));
    if (served.length === this.#members.length) this.compared += 1;
    if (served.length > 0) this.#failures.delete(height);
    for (const { pod, group, block = "failed" } of answers) {
      // The pods of another group may format transactions differently.
      const complete = served.find((other) => other.group === group && other.transactions.length > 0);
      const witness = complete ?? served[0];
      if (witness === undefined) continue;
      if (block === "failed")
        this.#failures.set(height, `${pod} fails to return block ${height}, which ${witness.pod} returns`);
      else if (block === "absent" || (complete && block.transactions.length === 0))
        this.differences.lostContent ??= `${pod} lacks ${block === "absent" ? "" : "the transactions of "}block ${height}, which ${witness.pod} returns`;
      else if (
        normalizeHex(block.hash) !== normalizeHex(witness.hash) ||
        (complete && digestOf(block) !== digestOf(complete))
      )
        this.differences.earlierConflict ??= `${pod} and ${witness.pod} return different hashes or transactions for block ${height}`;
    }
  }

  /** Retries only a few heights at a time, because a rate limit can be the cause of their failures. */
  async retryFailures(clock: Clock, untilUs: number): Promise<void> {
    while (this.#failures.size > 0 && clock.nowUs() < untilUs) {
      await sleepUntil(clock, clock.nowUs() + finalReadRetry.everyUs);
      if (!this.#members.some(({ canRead }) => canRead)) break;
      const heights = [...this.#failures.keys()].slice(0, maxRetriedHeights);
      await Promise.all(heights.map((height) => this.compare(height)));
    }
  }
}
