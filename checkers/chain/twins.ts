import { formatRatio } from "../../analysis/report/format.ts";
import type { Endpoint } from "../../schema/run.ts";
import { isTwin } from "../../schema/validators.ts";
import type { FinalBlocks } from "./agreement.ts";
import { type Peak, Timeline } from "./heights.ts";
import { type ChainRun, type Findings, fixes, timeOf } from "./run.ts";
import { normalized } from "./transaction-watch.ts";

/** A copy follows the chain if it has the blocks that the honest members had this much earlier. */
const slackMs = 3_000;

/** Returns a clause that compares the Byzantine share of the voting weight with a third. */
export function byzantineShare(members: readonly Endpoint[]): string {
  const weightOf = (some: readonly Endpoint[]): number => some.reduce((sum, { weight = 0 }) => sum + weight, 0);
  const [all, doubled] = [weightOf(members), weightOf(members.filter(isTwin))];
  const relation = 3 * doubled < all ? "less than" : 3 * doubled > all ? "more than" : "exactly";
  return `twins have ${formatRatio(doubled / all)} of the voting weight, ${relation} a third`;
}

/**
 * Adds a doubt unless both copies of each twin followed the chain when a partition separated them. A later partition can find a copy
 * still behind from an earlier one, so one proved partition is enough. Without any, the copies must follow when the load ends.
 */
export function judgeTwins(
  run: ChainRun,
  twins: readonly Endpoint[],
  heads: Peak,
  blocks: FinalBlocks,
  found: Findings,
): void {
  const timelineOf = Timeline.of(run.all.chain_twin_heads);
  const { data, texts } = run.all.chain_twin_blocks;
  const whyStalled = ({ pod, ordinal }: Endpoint, atMs: number): string | undefined => {
    const { state, head, problem } = timelineOf(ordinal).at(atMs);
    if (state === "silent") return `${pod} did not report its height`;
    if (state === "unreadable") return `${pod} could not be verified: ${problem}`;
    if (head < heads.at(atMs - slackMs)) return `${pod} was at height ${head} while the chain was at ${heads.at(atMs)}`;
    const row = data.member.findLastIndex(
      (member, one) =>
        member === ordinal &&
        data.final[one] === 1 &&
        (data.time_us[one] ?? 0) <= atMs * 1000 &&
        blocks.readers(data.height[one] ?? -1) > 0,
    );
    if (row === -1)
      return heads.at(atMs - slackMs) > run.settings.depth ? `no final block of ${pod} could be compared` : undefined;
    const [height = 0, hash = ""] = [data.height[row], texts.hash[data.hash[row] ?? -1]];
    return normalized(hash) === normalized(blocks.hashAt(height) ?? "")
      ? undefined
      : `${pod} had another block at height ${height}`;
  };
  for (const member of twins) {
    const copy = twins.find(({ ordinal }) => ordinal === member.twin && ordinal > member.ordinal);
    if (copy === undefined) continue;
    const pods = [member.pod, copy.pod];
    const cutsMs = run.faults.flatMap(({ actedAtMs, shape, links = [] }) =>
      shape?.cut && links.some(({ from, to }) => pods.includes(from) && pods.includes(to)) ? (actedAtMs ?? []) : [],
    );
    const times = cutsMs.length > 0 ? cutsMs : [run.all.waitFromMs];
    const reasons = times.map((atMs) => whyStalled(member, atMs) ?? whyStalled(copy, atMs));
    if (reasons.includes(undefined)) continue;
    const when =
      cutsMs.length > 0 ? `when the partition began, at ${timeOf(run, times[0] ?? 0)}` : "when the load ended";
    found.unknown.push({ text: `the twin of ${member.pod} tested nothing: ${when}, ${reasons[0]}.`, fix: fixes.twin });
  }
}
