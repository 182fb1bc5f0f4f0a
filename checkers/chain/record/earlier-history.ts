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
/** No further height is started with this many failures, because each of them needs a retry. */
const maxFailures = maxHeights.sample;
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
  await mapLimited(spreadHeights(total, maxHeights[chain?.isArchive ? "archive" : "sample"]), async (height) => {
    if (clock.nowUs() < untilUs && history.failureCount < maxFailures) await history.compare(height);
  });
  const unreadable = chain?.isArchive ? await history.retryFailures(clock) : undefined;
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

  get failureCount(): number {
    return this.#failures.size;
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

  /** Describes a failure that remains, if there is one. Only a few heights are retried at a time, because a rate limit can be the cause. */
  async retryFailures(clock: Clock): Promise<string | undefined> {
    const untilUs = clock.nowUs() + finalReadRetry.limitUs;
    while (this.#failures.size > 0 && clock.nowUs() < untilUs) {
      await sleepUntil(clock, clock.nowUs() + finalReadRetry.everyUs);
      if (!this.#members.some(({ canRead }) => canRead)) break;
      const heights = [...this.#failures.keys()].slice(0, maxRetriedHeights);
      await Promise.all(heights.map((height) => this.compare(height)));
    }
    return this.#failures.values().next().value;
  }
}
