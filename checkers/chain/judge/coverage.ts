import { formatCount, formatNames, formatTenths, plural } from "../../../analysis/report/format.ts";
import { linksOf } from "../../../schema/links/link-set.ts";
import { isGroupPod } from "../../../schema/network/groups.ts";
import { secondStartsOf } from "../../../schema/results/upgrades.ts";
import { endOfFault, startOfFault } from "../../../schema/run/spec.ts";
import { never } from "../../shared/liveness/limits.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import type { HeightTimeline } from "../heights.ts";
import type { Hole } from "../read-observations.ts";
import type { MemberProgress } from "./catch-up.ts";
import type { FinalBlocks } from "./final-blocks.ts";
import { type ChainFindings, type ChainRun, fixes, formatPodCount, formatRunTime, lastErrorClause } from "./run.ts";
import { faultReleaseTimes } from "./settle-period.ts";

/** The minimum fraction of the run's final heights that must have been compared. */
const minComparedShare = 0.9;
/**
 * If none of a member's blocks is read while its final height rises more often and for longer than this, a fork could
 * heal undetected.
 */
const maxUnread = { rises: 4, ms: 5_000 };
/**
 * The longest time that a member may be unresponsive before a fork could heal undetected. An outage that starts within
 * this time after a fault is expected.
 */
const maxUnresponsiveMs = 10_000;

/**
 * Records the evidence that members agree, or the reason why too few blocks were compared.
 *
 * @returns a clause that states how many blocks were compared
 */
export function judgeCoverage(
  run: ChainRun,
  blocks: FinalBlocks,
  members: readonly MemberProgress[],
  findings: ChainFindings,
): string {
  const { terms, all } = run;
  const isSingleMember = members.length === 1;
  const property = isSingleMember ? "retention" : "agreement";
  const doubt = whyTooFewCompared(run, blocks, members) ?? whyUnobserved(run, members);
  if (doubt !== undefined) findings.unknown.push({ ...doubt, property });
  if (all.ambiguousHeight !== undefined) {
    const text = `the block at height ${all.ambiguousHeight} was returned with different parents, so equal hashes do not prove equal chains.`;
    findings.unknown.push({ text, fix: fixes.section, property });
  }
  const hole = judgeHole(run, findings);
  const shared = blocks.heights.filter((height) => blocks.memberCountAt(height) >= (isSingleMember ? 1 : 2));
  const counts = members.map(({ endpoint }, memberIndex) => ({
    endpoint,
    read: shared.filter((height) => blocks.has(memberIndex, height)).length,
  }));
  const readers = counts.filter(({ read }) => read > 0);
  const [least] = counts.sort((one, other) => one.read - other.read);
  const fewest =
    least && least.read < minComparedShare * shared.length - 1
      ? ` (${formatCount(least.read)} of them at ${least.endpoint.pod})`
      : "";
  const text = `${plural(shared.length, terms.finalHeight)} ${shared.length === 1 ? "was" : "were"} compared at ${formatPodCount(readers)}${fewest}${earlierHeightsClause(run)}${hole}`;
  if (isSingleMember) findings.notApplicable.push("agreement");
  else if (shared.length > 0) findings.held.agreement = text;
  else if (doubt === undefined)
    findings.unknown.push({ text: `no ${terms.finalBlock} was read from two members.`, fix: fixes.logs, property });
  return text;
}

function earlierHeightsClause({ all: { earlierHeights } }: ChainRun): string {
  if (earlierHeights === undefined) return "";
  const { compared, total } = earlierHeights;
  return `; after the wipe, ${formatCount(compared)} of ${plural(total, "earlier height")} ${compared === 1 ? "was" : "were"} compared`;
}

/**
 * A member that fell behind during a fault may skip blocks with a state sync. Any other hole in its storage may be lost
 * data.
 *
 * @returns a clause that describes a hole that a fault explains, or an empty string
 */
function judgeHole(run: ChainRun, findings: ChainFindings): string {
  const { hole: first, holes = first ? [first] : [], ambiguousHeight } = run.all;
  const unexplained = holes.find((one) => !isHoleExplained(run, one));
  const hole = unexplained ?? holes[0];
  if (hole === undefined || ambiguousHeight !== undefined) return "";
  const text = `${podNameOf(run, hole.member)} returned no block at heights ${hole.from} to ${hole.to}`;
  if (unexplained === undefined) return `; after a fault, ${text}`;
  const doubt = `${text}, although its later blocks build on blocks there and no fault explains that.`;
  findings.unknown.push({ text: doubt, fix: fixes.hole, property: "retention" });
  return "";
}

/** Returns true if a fault or a second start affected the member before the hole, and it had not caught up in between. */
function isHoleExplained(run: ChainRun, { member, from, seenAtMs = never }: Hole): boolean {
  const place = run.spec.endpoints.findIndex(({ ordinal }) => ordinal === member);
  const endpoint = run.spec.endpoints[place];
  if (endpoint === undefined) return false;
  const isAffected = (pods = [endpoint.pod]) => isGroupPod(endpoint) || pods.includes(endpoint.pod);
  const faults = run.faults.filter((one) => (startOfFault(one) ?? never) <= seenAtMs && isAffected(linksOf(one)?.pods));
  const restarts = secondStartsOf(run.upgrades.map(({ evidence }) => evidence));
  const releasesMs = [
    ...faultReleaseTimes(faults, endpoint),
    ...restarts.flatMap(({ pod, fromMs, toMs }) => (fromMs <= seenAtMs && isAffected([pod]) ? toMs : [])),
  ];
  const level = [...(run.timelines[place] ?? [])].findLast(
    ({ atMs, head }) => head < from && head >= run.heads.at(atMs),
  );
  return releasesMs.some((atMs) => run.heads.at(atMs) >= (level?.head ?? -1));
}

type CoverageProblem = { readonly text: string; readonly fix: string };

function whyTooFewCompared(
  run: ChainRun,
  blocks: FinalBlocks,
  members: readonly MemberProgress[],
): CoverageProblem | undefined {
  const { terms, all, heads, finals, startHeight: start } = run;
  const fix = `${fixes.section} ${fixes.pruned}`;
  const finalAtEnd = finals.at(all.endMs);
  if (finalAtEnd < 1) return { text: `no member reported a ${terms.finalBlock}.`, fix };
  if (finalAtEnd <= start && heads.at(all.endMs) > heads.at(run.measureFromMs) + 1) {
    const text = `the head rose to ${heads.at(all.endMs)}, but the ${terms.finalHeight} stayed at ${finalAtEnd}, so no ${terms.block} of this run was compared.`;
    return { text, fix: `${fixes.section} ${fixes.slow}` };
  }
  const caughtUp = members.filter(({ catchUpMs }) => catchUpMs < never);
  const compared = blocks.heights.filter((height) => blocks.memberCountAt(height) >= (caughtUp.length > 1 ? 2 : 1));
  const total = Math.max(all.target, compared.at(-1) ?? 0, start) - start;
  const unread = total - compared.filter((height) => height > start).length;
  if (compared.length === 0 || unread > (1 - minComparedShare) * total) {
    const text = `${formatCount(unread)} of the run's ${plural(total, terms.finalHeight)} could not be compared${lastErrorClause(run, run.spec.endpoints)}.`;
    const knowsEmptyHeights = run.settings.isLog || all.chain_gaps.rows > 0;
    return { text, fix: knowsEmptyHeights ? fix : `${fix} ${fixes.empty}` };
  }
  // A block hash commits to all earlier blocks, so comparing one recent block per member is enough.
  const recentFrom = Math.max(all.target - (1 - minComparedShare) * total, total > 0 ? start + 1 : 0);
  const recent = compared.filter((height) => height >= recentFrom);
  const unchecked = caughtUp
    .filter((member) => !recent.some((height) => blocks.has(members.indexOf(member), height)))
    .map(({ endpoint }) => endpoint);
  if (unchecked.length === 0) return undefined;
  const names = formatNames(unchecked.map(({ pod }) => pod));
  return { text: `no recent ${terms.block} of ${names} could be compared${lastErrorClause(run, unchecked)}.`, fix };
}

/**
 * Finds a period in which a member could have forked and rejoined undetected. Replicated logs are exempt because all of
 * their entries are reread.
 */
function whyUnobserved(run: ChainRun, members: readonly MemberProgress[]): CoverageProblem | undefined {
  if (run.settings.isLog) return undefined;
  const readsOf = finalReadTimes(run);
  for (const { endpoint, timeline } of members) {
    const unread = findUnreadPeriod(timeline, readsOf.get(endpoint.ordinal) ?? [], run.startHeight);
    const period = unread ?? findUnresponsivePeriod(run, timeline);
    if (period === undefined) continue;
    const what = unread
      ? `${endpoint.pod} reported new final heights, but none of their blocks could be read`
      : `${endpoint.pod} did not report its height, although no fault explains that,`;
    const when = `for ${formatTenths(period.toMs - period.fromMs)} from ${formatRunTime(run, period.fromMs)}`;
    const error = unread ? lastErrorClause(run, [endpoint]) : "";
    return { text: `${what} ${when}, so a fork in that time would have been missed${error}.`, fix: fixes.logs };
  }
  return undefined;
}

type Period = { readonly fromMs: number; readonly toMs: number };

/**
 * Returns, by member ordinal, the times at which the member returned a final block higher than any that it had returned
 * before.
 */
function finalReadTimes({ all }: ChainRun): Map<number, number[]> {
  const { rows, data } = all.chain_blocks;
  const times = new Map<number, number[]>();
  const highest = new Map<number, number>();
  for (let row = 0; row < rows; row += 1) {
    const member = data.member[row] ?? -1;
    const height = data.height[row] ?? 0;
    if (data.final[row] === 0 || height <= (highest.get(member) ?? -1)) continue;
    highest.set(member, height);
    if (!times.has(member)) times.set(member, []);
    times.get(member)?.push((data.time_us[row] ?? 0) / 1000);
  }
  return times;
}

/** @param startHeight Lower heights are ignored, because a member with an empty disk syncs old blocks that are never read. */
function findUnreadPeriod(
  timeline: HeightTimeline,
  readsMs: readonly number[],
  startHeight: number,
): Period | undefined {
  let peak = startHeight;
  let read = 0;
  let risesMs: number[] = [];
  for (const { atMs, final } of timeline) {
    if (final <= peak) continue;
    peak = final;
    for (; (readsMs[read] ?? never) < atMs; read += 1) risesMs = [];
    risesMs.push(atMs);
    const [fromMs = atMs] = risesMs;
    if (risesMs.length > maxUnread.rises && atMs - fromMs > maxUnread.ms)
      return { fromMs, toMs: readsMs[read] ?? timeline.at().atMs };
  }
  return undefined;
}

function findUnresponsivePeriod({ faults, upgrades }: ChainRun, timeline: HeightTimeline): Period | undefined {
  const causes = [
    ...faults.map((fault) => ({ fromMs: startOfFault(fault) ?? never, toMs: endOfFault(fault) ?? never })),
    ...secondStartsOf(upgrades.map(({ evidence }) => evidence)),
  ];
  const isExplained = ({ fromMs, toMs }: Period): boolean =>
    causes.some((cause) => cause.fromMs <= toMs && fromMs <= cause.toMs + maxUnresponsiveMs);
  let fromMs: number | undefined;
  for (const { atMs, state } of timeline) {
    if (state === "silent" || state === "unreadable") {
      fromMs ??= atMs;
      continue;
    }
    const period = { fromMs: fromMs ?? atMs, toMs: atMs };
    if (atMs - period.fromMs > maxUnresponsiveMs && !isExplained(period)) return period;
    fromMs = undefined;
  }
  return undefined;
}
