import { faultTraits } from "../../../schema/faults/faults.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { normalizeHex } from "../../../workloads/core/hex.ts";
import type { WatchSummary } from "../read-observations.ts";
import type { MemberWatch } from "./member-watch.ts";
import { digestOf } from "./transaction-watch.ts";

const sampledHeights = 32;

type Differences = Pick<WatchSummary, "earlierConflict" | "lostContent">;

/** Compares a sample of the blocks below the watched heights if the run erases a disk, because a member then syncs them again. */
export async function compareEarlierHistory(spec: RunSpec, members: readonly MemberWatch[]): Promise<Differences> {
  const found: Differences = {};
  if (spec.chain?.isLog || !spec.faults.some(({ kind }) => faultTraits[kind]?.erases === "volumes")) return found;
  const base = members[0]?.blocks?.base ?? 1;
  for (let height = 1; height < base; height += Math.ceil(base / sampledHeights)) {
    const synced = members.filter(({ canRead, final }) => canRead && final >= base);
    const answers = await Promise.all(
      synced.map(async ({ endpoint, blocks }) => ({ ...endpoint, block: await blocks?.request(height) })),
    );
    const served = answers.flatMap(({ block, ...pod }) => (typeof block === "object" ? { ...pod, ...block } : []));
    for (const { pod, group, block = "failed" } of answers) {
      // The pods of another group may format transactions differently.
      const complete = served.find((other) => other.group === group && other.transactions.length > 0);
      const witness = complete ?? served[0];
      if (witness === undefined || block === "failed") continue;
      if (block === "absent" || (complete && block.transactions.length === 0))
        found.lostContent ??= `${pod} lacks ${block === "absent" ? "" : "the transactions of "}block ${height}, which ${witness.pod} returns`;
      else if (
        normalizeHex(block.hash) !== normalizeHex(witness.hash) ||
        (complete && digestOf(block) !== digestOf(complete))
      )
        found.earlierConflict ??= `${pod} and ${witness.pod} return different hashes or transactions for block ${height}`;
    }
  }
  return found;
}
