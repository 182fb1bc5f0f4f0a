import { formatRatio } from "../../analysis/report/format.ts";
import { linksOf } from "../../schema/link-set.ts";
import { type Endpoint, type FaultEvidence, twinShare } from "../../schema/run.ts";
import type { FinalBlocks } from "./agreement.ts";
import { type Peak, Timeline } from "./heights.ts";
import { type ChainRun, type Findings, fixes, timeOf } from "./run.ts";
import { normalized } from "./transaction-watch.ts";

/** A copy follows the chain if it has the blocks that the honest members had this much earlier. */
const slackMs = 3_000;

/** Returns a clause that compares the Byzantine share of the voting weight with a third, which is the limit of BFT protocols only. */
export function byzantineShare(members: readonly Endpoint[], depth: number): string {
  const share = twinShare(members);
  const relation = share < 1 / 3 ? "less than" : share > 1 / 3 ? "more than" : "exactly";
  const caveat =
    depth > 0 && share < 1 / 3 ? " (the limit of BFT protocols, which finality by depth need not meet)" : "";
  return `twins have ${formatRatio(Number(share.toFixed(3)))} of the voting weight, ${relation} a third${caveat}`;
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
  const [timelineOf, honestOf] = [Timeline.of(run.all.chain_twin_heads), Timeline.of(run.all.chain_heads)];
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
  // A copy that stalled just before the partition is within the slack, but never gets the blocks that its own side already had.
  const whyLeftBehind = ({ pod, ordinal }: Endpoint, { actedAtMs, healedAtMs, ...fault }: FaultEvidence) => {
    const side = run.spec.endpoints.filter((one) => !linksOf(fault)?.has(one.pod, pod));
    const known = Math.max(-1, ...side.map((one) => honestOf(one.ordinal).at(actedAtMs ?? 0).head));
    const { head } = timelineOf(ordinal).at(Math.max(healedAtMs ?? run.all.endMs, (actedAtMs ?? 0) + slackMs));
    return head < known ? `${pod} had stopped at height ${head} while its side was at ${known}` : undefined;
  };
  for (const member of twins) {
    const copy = twins.find(({ ordinal }) => ordinal === member.twin && ordinal > member.ordinal);
    if (copy === undefined) continue;
    const cuts = run.faults.filter(
      ({ actedAtMs, shape, ...fault }) =>
        actedAtMs !== null &&
        shape?.cut &&
        (linksOf(fault)?.has(member.pod, copy.pod) || linksOf(fault)?.has(copy.pod, member.pod)),
    );
    const reasons = (cuts.length > 0 ? cuts : [undefined]).map((cut) => {
      const atMs = cut?.actedAtMs ?? run.all.waitFromMs;
      const stalled = whyStalled(member, atMs) ?? whyStalled(copy, atMs);
      return stalled ?? (cut && (whyLeftBehind(member, cut) ?? whyLeftBehind(copy, cut)));
    });
    if (reasons.includes(undefined)) continue;
    const when = cuts[0]
      ? `when the partition began, at ${timeOf(run, cuts[0].actedAtMs ?? 0)}`
      : "when the load ended";
    found.unknown.push({ text: `the twin of ${member.pod} tested nothing: ${when}, ${reasons[0]}.`, fix: fixes.twin });
  }
}
