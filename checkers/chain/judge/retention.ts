import type { Violation } from "../../../analysis/checkers/judgement.ts";
import { formatCount, formatNames, plural, upperFirst } from "../../../analysis/report/format.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import { never } from "../../shared/liveness/limits.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import { PeakHeight } from "../heights.ts";
import { shortHash } from "../terms.ts";
import type { MemberProgress } from "./catch-up.ts";
import type { FinalBlocks } from "./final-blocks.ts";
import { type ChainFindings, type ChainRun, fixes, formatPodCount, formatRunTime, lastErrorClause } from "./run.ts";
import { hasWaitedInFull, whyWaitIsInconclusive } from "./settle-period.ts";

const maxRows = 10;

/**
 * Checks that final blocks were retained: no member replaced one, and the network did not lose one.
 *
 * @param context Clauses to append to the violation message
 * @returns the heights of the final blocks that no member has anymore
 */
export function judgeRetention(
  run: ChainRun,
  blocks: FinalBlocks,
  members: readonly MemberProgress[],
  context: readonly string[],
  findings: ChainFindings,
): ReadonlySet<number> {
  const { terms } = run;
  const missing = missingHeights(run, blocks);
  const whyUncertain = missing.length === 0 ? undefined : whyLossIsUncertain(run, members);
  const lost = whyUncertain === undefined ? missing : [];
  const changed = new Set([...blocks.changes.map(({ after }) => after.height), ...lost]);
  findings.metrics.changed_final_blocks = changed.size;
  if (changed.size > 0) {
    const violation =
      blocks.changes.length > 0 ? describeChange(run, blocks, changed.size) : describeLoss(run, blocks, lost);
    findings.violations.push({ ...violation, text: [violation.text, ...context].join("; ") });
  } else if (whyUncertain !== undefined) {
    const text = `no member had the ${terms.finalBlock} at ${terms.height} ${missing.at(-1)} when the run ended, but ${whyUncertain}.`;
    findings.unknown.push({ text, fix: fixes.settle, property: "retention" });
  } else {
    judgeVanishedBlocks(run, findings);
    addEvidence(run, blocks, members, findings);
  }
  return new Set(lost);
}

/** Reports a member that lost blocks which it cannot have pruned. One whose disk was erased may skip them when it syncs. */
function judgeVanishedBlocks(run: ChainRun, findings: ChainFindings): void {
  const erased = run.faults.flatMap(({ kind, members }) => (faultTraits[kind]?.erases === "volumes" ? members : []));
  const { isArchive } = run.settings;
  const { lostContent, earlierHeights } = run.all;
  if (isArchive && lostContent !== undefined) {
    const text = `${lostContent}, although \`chain.archive\` is set`;
    findings.violations.push({ kind: "vanished-blocks", cause: lostContent, text });
  } else if (earlierHeights?.unreadable !== undefined) {
    const text = `${earlierHeights.unreadable}, although \`chain.archive\` is set.`;
    findings.unknown.push({ text, fix: fixes.hole, property: "retention" });
  }
  const found = run.all.vanished?.find(({ member }) => isArchive || erased.every(({ ordinal }) => ordinal !== member));
  if (found === undefined) return;
  const { member, heights, isDenied, isIntermittent } = found;
  const action = isIntermittent ? "sometimes denies" : "no longer returns";
  const cause = `${podNameOf(run, member)} ${action} ${plural(heights.length, "final block")} that it had, from height ${heights[0]} on`;
  const expectation = isArchive ? "`chain.archive` is set" : "it returns earlier and later ones";
  const text = `${cause}, although ${isIntermittent ? "other requests return them" : expectation}`;
  // The member may be a load balancer in front of the erased pod.
  const isExplained = isIntermittent && erased.length > 0;
  if (isDenied && !isExplained) findings.violations.push({ kind: "vanished-blocks", cause, text });
  else findings.unknown.push({ text: `${text}.`, fix: fixes.hole, property: "retention" });
}

/**
 * Returns the heights of the final blocks that no member had at the end, because each member was either below that
 * height or had replaced the block with a non-final one.
 */
function missingHeights({ timelines }: ChainRun, blocks: FinalBlocks): number[] {
  const heads = timelines.map((timeline) => timeline.at().head);
  const isMissing = (height: number) => heads.every((head, place) => head < height || blocks.dissents(place, height));
  return blocks.heights.filter((height) => isMissing(height) && blocks.hashAt(height) !== "");
}

function whyLossIsUncertain(run: ChainRun, members: readonly MemberProgress[]): string | undefined {
  const silent = members.find(({ timeline }) => !["ok", "no-final"].includes(timeline.at().state));
  if (silent !== undefined) return `${silent.endpoint.pod} did not answer`;
  return (
    whyWaitIsInconclusive(run) ?? (hasWaitedInFull(run, run.all) ? undefined : "the wait after the load ended early")
  );
}

/**
 * Records whether there is enough evidence for retention. Every up-to-date member must have returned its latest final
 * block again after the load.
 */
function addEvidence(
  run: ChainRun,
  blocks: FinalBlocks,
  members: readonly MemberProgress[],
  findings: ChainFindings,
): void {
  const { terms, all } = run;
  const reportUnknown = (text: string, fix: string): void =>
    void findings.unknown.push({ text, fix, property: "retention" });
  const count = plural(blocks.heights.length, terms.finalHeight);
  if (all.unreadEntries !== undefined) {
    const requests = plural(all.unreadEntries, "request");
    reportUnknown(
      `members did not answer ${requests} for their entries after the load${lastErrorClause(run, run.spec.endpoints)}.`,
      fixes.reread,
    );
    return;
  }
  if (all.unlinkedHeight !== undefined) {
    reportUnknown(
      `no member returned a block below height ${all.unlinkedHeight} any more, so the chain may have started again there.`,
      fixes.pruned,
    );
    return;
  }
  const deepReorg = describeDeepReorg(run);
  if (deepReorg !== undefined) {
    reportUnknown(deepReorg, fixes.again);
    return;
  }
  const revertedFinality = describeRevertedFinality(run);
  if (revertedFinality !== undefined) {
    reportUnknown(revertedFinality, fixes.reverted);
    return;
  }
  if (all.rows === undefined && blocks.heights.length > 0) {
    // Older recorders did not log repeated reads.
    findings.held.retention = `${count} did not change while the members were watched`;
    return;
  }
  const reads = readsAfterLoad(run);
  const upToDate = members.filter(({ timeline, catchUpMs }) => catchUpMs < never && timeline.at().state === "ok");
  const unconfirmed = upToDate.map(({ endpoint }) => endpoint).filter(({ ordinal }) => !reads.confirmed.has(ordinal));
  if (upToDate.length === 0) reportUnknown("no member that was up to date answered after the load.", fixes.logs);
  else if (unconfirmed.length > 0) {
    const names = formatNames(unconfirmed.map(({ pod }) => pod));
    reportUnknown(
      `the latest ${terms.finalBlock} of ${names} could not be read again after the load${lastErrorClause(run, unconfirmed)}.`,
      fixes.pruned,
    );
  } else {
    const again = run.settings.isLog ? "all" : formatCount(reads.heights.size);
    findings.held.retention = `${count} did not change; ${again} were read again after the load, at ${formatPodCount(upToDate)}`;
  }
}

/**
 * Describes a reorg that exceeded the finality depth. With depth-based finality, a member can replace final blocks
 * before they are read as final, and the reorg is then the only evidence.
 */
function describeDeepReorg(run: ChainRun): string | undefined {
  const { depth } = run.settings;
  const { data } = run.all.chain_reorgs;
  const row = depth > 0 ? data.depth.findIndex((replaced) => replaced > depth) : -1;
  if (row < 0) return undefined;
  const reorg = `${podNameOf(run, data.member[row] ?? -1)} replaced ${data.depth[row]} blocks from height ${data.height[row]} on`;
  return `${reorg}, more than the depth of ${depth} allows, but none of them had been read as final.`;
}

/**
 * Describes a final height that decreased on all members and did not recover. The members may still have the blocks,
 * but could now replace them. With depth-based finality, a shorter branch can lower the final height legitimately.
 */
function describeRevertedFinality(run: ChainRun): string | undefined {
  const { settings, all, timelines } = run;
  if (settings.depth > 0 || settings.isLog) return undefined;
  // The wait ends early only at the peak. A final height that steps back and forth may have fallen in the last poll.
  if ((all.lastCheck ?? all.lags) !== undefined && !all.isInterrupted && !hasWaitedInFull(run, all)) return undefined;
  // `run.finals` includes the other workers, which may have watched the chain for longer than the timelines cover.
  const peak = new PeakHeight([all.chain_heads], "final").at(never);
  const last = Math.max(...timelines.map((timeline) => timeline.at().final));
  return last < peak
    ? `the final height fell from ${peak} to ${last} and had not recovered when the run ended.`
    : undefined;
}

/** Returns the final heights that were read after the load, and the members that returned their latest final block or a later final one. */
function readsAfterLoad({ all }: ChainRun) {
  const { rows, data } = all.chain_blocks;
  const highestFinal = new Map<number, number>();
  const confirmed = new Set<number>();
  const heights = new Set<number>();
  for (let row = 0; row < rows; row += 1) {
    const member = data.member[row] ?? -1;
    const height = data.height[row] ?? 0;
    const isFinal = data.final[row] === 1;
    const highest = highestFinal.get(member) ?? -1;
    if ((data.time_us[row] ?? 0) < Math.floor(all.endMs * 1000)) {
      if (isFinal) highestFinal.set(member, Math.max(highest, height));
      continue;
    }
    if (height === highest || (isFinal && height > highest)) confirmed.add(member);
    if (isFinal) heights.add(height);
  }
  return { confirmed, heights };
}

function describeChange(run: ChainRun, blocks: FinalBlocks, heights: number): Violation {
  const { terms } = run;
  const changes = blocks.changes.toSorted(
    (one, other) =>
      Number(one.before.hash === "") - Number(other.before.hash === "") || one.after.height - other.after.height,
  );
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
  const alike = changes.filter(
    (one) => one.before.hash === before.hash && one.after.hash === after.hash && one.after.height === after.height,
  );
  const pods = [...new Set(alike.map((one) => podNameOf(run, one.after.member)))].sort();
  const action =
    before.hash === ""
      ? `added a ${terms.finalBlock}`
      : `${after.hash === "" ? "lost" : "replaced"} ${pods.length > 1 ? "their" : "its"} ${terms.finalBlock}`;
  const cause = `${formatNames(pods)} ${action} at ${terms.height} ${after.height}${isHealed ? " after the partition healed" : ""}`;
  const rows = changes
    .slice(0, maxRows)
    .map(({ before, after }) => [
      podNameOf(run, after.member),
      String(after.height),
      ...[before, after].flatMap(({ hash, atMs }) => [shortHash(hash), formatRunTime(run, atMs)]),
    ]);
  return {
    kind: "changed-final-block",
    cause,
    text: `${cause}: ${shortHash(before.hash)} became ${shortHash(after.hash)}; ${terms.finalBlocks} changed at ${plural(heights, terms.height)}`,
    atMs: Math.round(after.atMs - run.measureFromMs),
    proof: {
      caption: `${upperFirst(terms.finalBlocks)} that were replaced`,
      heads: ["member", `${terms.height}:`, "was", "at:", "became", "at:"],
      rows,
    },
  };
}

function describeLoss(run: ChainRun, blocks: FinalBlocks, lost: readonly number[]): Violation {
  const { terms, timelines } = run;
  const lowest = lost[0] ?? 0;
  const highest = lost.at(-1) ?? 0;
  const highestHead = Math.max(...timelines.map((one) => one.at().head));
  const hasUnreadLoss = lowest === blocks.heights[0] && highestHead < lowest - 1;
  const cause = `all members lost ${hasUnreadLoss ? "at least " : ""}${plural(lost.length, terms.finalBlock, terms.finalBlocks)}`;
  const finalAtMs = run.finals.reachedAtMs(highest);
  const fellAtMs = timelines.map(
    (timeline) =>
      [...timeline].find(({ atMs, head }) => atMs > finalAtMs && head < highest)?.atMs ?? run.all.waitFromMs,
  );
  const rows = lost.slice(0, maxRows).map((height) => {
    const [{ hash = "", places = [] } = {}] = blocks.branchesAt(height, "last");
    return [String(height), shortHash(hash), String(places.length), formatRunTime(run, run.finals.reachedAtMs(height))];
  });
  const range = lost.length > 1 ? `${terms.height}s ${lowest} to ${highest}` : `${terms.height} ${lowest}`;
  return {
    kind: "changed-final-block",
    cause,
    text: `${cause}, at ${range}; the highest head at the end was ${highestHead}`,
    atMs: Math.round(Math.max(...fellAtMs) - run.measureFromMs),
    proof: {
      caption: `${upperFirst(terms.finalBlocks)} that no member has any more`,
      heads: [`${terms.height}:`, terms.block, "members that had it:", "since:"],
      rows,
    },
  };
}
