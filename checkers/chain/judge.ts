import { median } from "../../analysis/metrics/numbers.ts";
import { formatCount, formatMs, formatTenths, plural } from "../../analysis/report/format.ts";
import { splitMetric } from "../../schema/metric-names.ts";
import type { TextTable } from "../../schema/summary.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { honestMembers, isTwin } from "../../schema/validators.ts";
import type { AnalyzedRun, BuiltInJudgement } from "../checker.ts";
import { FinalBlocks } from "./agreement.ts";
import { judgeCatchUp, type MemberProgress, type Network, progressOf, releasesOf } from "./catch-up.ts";
import { Peak, Timeline } from "./heights.ts";
import { findingsInLogTerms, inLogTerms, tableInLogTerms } from "./log-terms.ts";
import type { Observed } from "./read.ts";
import { type ChainRun, type Findings, fixes, listOf, noFindings, podOf, timeOf } from "./run.ts";
import { chainSection } from "./section.ts";
import { Transactions } from "./transactions.ts";
import { byzantineShare, judgeTwins } from "./twins.ts";

/** The share of the run's final heights that must have been compared. */
const leastCompared = 0.9;
const mostMemberRows = 12;

type Run = Pick<
  AnalyzedRun<Observed | null>,
  "spec" | "experiment" | "faults" | "measureFromMs" | "objectives" | "observations"
>;

/** Judges the agreement of the members, their progress, and the transactions. */
export function judge({ experiment, observations, ...rest }: Run, settings: ChainRun["settings"]): BuiltInJudgement {
  const workers = observations.filter((one) => one !== null);
  const { endpoints } = rest.spec;
  const [spec, twins] = [{ ...rest.spec, endpoints: honestMembers(endpoints) }, endpoints.filter(isTwin)];
  const run: ChainRun = { ...rest, spec, settings, workers, all: workers[0] as Observed };
  const found = noFindings();
  const misread = whyMisread(run);
  if (misread !== undefined)
    return { metrics: {}, unknown: [{ text: misread, fix: fixes.section }], coverage: "", section: () => null };

  const heights = workers.map(({ chain_heads }) => chain_heads);
  const [heads, finals] = [new Peak(heights, "head"), new Peak(heights, "final")];
  const timelineOf = Timeline.of(run.all.chain_heads);
  const network = { heads, finals, target: run.all.target };
  const members = run.spec.endpoints.map((endpoint) =>
    progressOf(run, endpoint, timelineOf(endpoint.ordinal), network),
  );
  const blocks = new FinalBlocks(run);
  const transactions = new Transactions(run, blocks, finals);
  const share = twins.length === 0 ? [] : [byzantineShare(endpoints, settings.depth)];
  blocks.judge(found, share);
  judgeTwins(run, twins, heads, blocks, found);
  // With conflicting final blocks, there is no single chain to catch up with or to look up transactions in.
  // The entries of a log are still looked up, because a replaced entry usually means that acknowledged ones were lost.
  const isAgreed = found.violations.length === 0;
  if (isAgreed) judgeCatchUp(run, members, network, found);
  const isReread = settings.isLog && run.all.unreadEntries === undefined && !run.all.isInterrupted;
  if (isAgreed || isReread) transactions.judge(found, Object.keys(systemOf(experiment.network).times));
  const hasLost = (found.metrics.lost_transactions ?? 0) > 0;
  const stall = measurePace(run, network, hasLost, found);
  const reorgs = measureReorgs(run, found);
  const coverage = judgeCoverage(run, blocks, members, network, found);

  const tables = [membersTable(members, blocks), reorgs, ...(hasLost ? [transactions.lostTable] : [])].filter(
    ({ rows }) => rows.length > 0,
  );
  const { reorg_depth: depth = 0, lost_transactions: lost, forked_heights: forked } = found.metrics;
  const text = [
    `${coverage}${forked === 0 ? ", without a fork" : ""}`,
    ...(forked === 0 ? share : []),
    ...stall,
    ...(depth > 0 ? [`the deepest reorg replaced ${plural(depth, "block")}`] : []),
    ...(lost === undefined || transactions.acknowledged === 0
      ? []
      : [
          `of ${plural(transactions.acknowledged, "acknowledged transaction")}, ${lost === 0 ? "none" : formatCount(lost)} ${lost > 1 ? "were" : "was"} lost`,
        ]),
  ].join("; ");
  const worded = settings.isLog
    ? { ...findingsInLogTerms(found), text: inLogTerms(text), tables: tables.map(tableInLogTerms) }
    : { ...found, text, tables };
  return {
    ...worded,
    ...{ coverage: `${settings.isLog ? inLogTerms(coverage) : coverage}.`, samples: transactions.samples },
    explain: (metric) => {
      if (/_(transactions|entries)$/.test(metric) && transactions.acknowledged === 0)
        return "no transaction was acknowledged";
      return Number.isFinite(found.metrics[metric]) ? undefined : whyNoValue(metric, found);
    },
    section: (summary) => chainSection(run, endpoints, worded, summary),
  };
}

/** Detects a `chain` section that does not read what it should. Its observations prove neither agreement nor a fork. */
function whyMisread(run: ChainRun): string | undefined {
  const { startHeight, chain_heads, chain_blocks } = run.all;
  if (startHeight === null)
    return `no member reported its height: ${chain_heads.texts.problem[0] ?? "none was asked"}.`;
  const { rows, data, texts } = chain_blocks;
  const heights = new Float64Array(texts.hash.length);
  for (let row = 0; row < rows; row += 1) {
    const [code = 0, height = 0] = [data.hash[row], data.height[row]];
    heights[code] ||= height;
    if (heights[code] !== height)
      return `the blocks at heights ${heights[code]} and ${height} have the same hash, ${texts.hash[code]}, so chain.block does not return the hash of the requested block.`;
  }
  return undefined;
}

function whyNoValue(metric: string, { metrics }: Findings): string {
  const { subject, percentile } = splitMetric(metric);
  if (!(metric in metrics) && metrics.forked_heights !== 0) return "the chain forked";
  if (!(metric in metrics) && metrics.changed_final_blocks !== 0) return "a final block was replaced";
  if (!(metric in metrics))
    return subject === "block_time" ? "the measure phase had fewer than two new blocks" : "it could not be measured";
  if (percentile !== undefined)
    return `too many ${subject} failed or never became final for ${percentile} to have a value`;
  return subject === "finality_gap" ? "the chain never finalized another block" : "a member did not catch up";
}

/**
 * Measures the time between blocks. A gap that is open when the measure phase ends counts until it closes.
 *
 * @returns a clause about an unusually long gap, which operations do not show if a mempool acknowledges them
 */
function measurePace(
  run: ChainRun,
  { heads, finals }: Network,
  hasLost: boolean,
  { metrics, warnings }: Findings,
): string[] {
  const [fromMs, toMs] = [run.measureFromMs, run.measureFromMs + run.spec.phases.measureMs];
  const times = finals.steps.map(({ atMs }) => atMs).filter((atMs) => atMs > fromMs);
  const within = [fromMs, ...times.filter((atMs) => atMs < toMs)];
  const nextMs = times.find((atMs) => atMs >= toMs) ?? (hasLost ? Number.POSITIVE_INFINITY : toMs);
  const gaps = within.map((atMs, index) => (within[index + 1] ?? nextMs) - atMs);
  const longestMs = gaps.reduce((most, ms) => Math.max(most, ms), 0);
  metrics.finality_gap = longestMs;
  if (nextMs === Number.POSITIVE_INFINITY) {
    const text = `The chain finalized no block after height ${finals.at(toMs)}, at ${timeOf(run, within.at(-1) ?? fromMs)}, although transactions were waiting.`;
    warnings.push({ text, fix: "To fail such runs, add an objective on finality_gap." });
  }
  const steps = heads.steps.filter(({ atMs }) => atMs >= fromMs && atMs < toMs);
  const [first, last] = [steps[0], steps.at(-1)];
  if (first && last && last !== first) metrics.block_time = (last.atMs - first.atMs) / (last.height - first.height);
  if (longestMs === Number.POSITIVE_INFINITY) return [`the chain stopped at final height ${finals.at(toMs)}`];
  return longestMs > Math.max(5_000, 5 * median(gaps)) ? [`no block became final for ${formatTenths(longestMs)}`] : [];
}

/** Adds the metrics of the reorgs after the warm-up, and returns the deepest ones, those near the end of a fault first. */
function measureReorgs(run: ChainRun, { metrics }: Findings): TextTable {
  const [{ data }, releases] = [run.all.chain_reorgs, releasesOf(run.faults)];
  const reorgs = Array.from(data.member, (member, row) => {
    const [timeUs = 0, height = 0, depth = 0] = [data.time_us[row], data.height[row], data.depth[row]];
    const afterFaultMs = Math.min(...releases.map((releaseMs) => Math.abs(timeUs / 1000 - releaseMs)), 1e12);
    return { member, atMs: timeUs / 1000, height, depth, afterFaultMs };
  })
    .filter(({ atMs }) => atMs >= run.measureFromMs)
    .sort((one, other) => other.depth - one.depth || one.afterFaultMs - other.afterFaultMs);
  const byMember = Map.groupBy(reorgs, ({ member }) => member);
  metrics.reorgs = Math.max(0, ...[...byMember.values()].map(({ length }) => length));
  metrics.reorg_depth = reorgs[0]?.depth ?? 0;
  const rows = reorgs
    .slice(0, 5)
    .map(({ member, atMs, height, depth }) => [podOf(run, member), timeOf(run, atMs), String(height), String(depth)]);
  return { caption: "The deepest reorgs", heads: ["reorg at member", "time:", "from height:", "depth:"], rows };
}

/** Adds a doubt if too few blocks were compared, and returns how many were. */
function judgeCoverage(
  run: ChainRun,
  blocks: FinalBlocks,
  members: readonly MemberProgress[],
  { target, heads, finals }: Network,
  found: Findings,
): string {
  const start = run.all.startHeight ?? 0;
  const isCaughtUp = ({ catchUpMs }: MemberProgress) => Number.isFinite(catchUpMs);
  const needed = members.filter(isCaughtUp).length > 1 ? 2 : 1;
  const compared = blocks.heights.filter((height) => blocks.readers(height) >= needed);
  const unread = Math.max(0, target - start) - compared.filter((height) => height > start && height <= target).length;
  const problemOf = (some: readonly MemberProgress[]): string =>
    some.flatMap(({ endpoint: { pod, ordinal } }) => {
      const problem = run.all.blockProblems[ordinal];
      return problem === undefined ? [] : `; the last error at ${pod} was for ${problem}`;
    })[0] ?? "";
  // A hash covers all earlier blocks, so one recent block of a member is enough.
  const recent = compared.filter((height) => height >= target - (1 - leastCompared) * (target - start));
  const unchecked = members.filter(
    (member, place) => isCaughtUp(member) && !recent.some((height) => blocks.has(place, height)),
  );
  const text =
    target < 1
      ? "no member reported a final block."
      : compared.length === 0 || unread > (1 - leastCompared) * (target - start)
        ? `${formatCount(unread)} of the run's ${plural(target - start, "final height")} could not be compared${problemOf(members)}.`
        : unchecked.length > 0
          ? `no recent block of ${listOf(unchecked.map(({ endpoint }) => endpoint.pod))} could be compared${problemOf(unchecked)}.`
          : undefined;
  if (run.all.unreadEntries !== undefined) {
    const unreadText = `members did not answer ${plural(run.all.unreadEntries, "request")} for their entries after the load${problemOf(members)}.`;
    found.unknown.push({ text: unreadText, fix: fixes.reread });
  }
  if (text !== undefined) found.unknown.push({ text, fix: `${fixes.section} ${fixes.pruned}` });
  else if (finals.at(run.all.endMs) <= start && heads.at(run.all.endMs) > heads.at(run.measureFromMs) + 1) {
    const text = `the head rose to ${heads.at(run.all.endMs)}, but the final height stayed at ${start}, so no block of this run was compared.`;
    found.unknown.push({ text, fix: `${fixes.section} ${fixes.slow}` });
  } else if (target <= start)
    found.warnings.push({
      text: "The chain finalized no block during the load.",
      fix: "Check `chain.head`, and read the members' logs.",
    });
  const readers = members.filter((_, place) => compared.some((height) => blocks.has(place, height))).length;
  const shared = blocks.heights.filter((height) => blocks.readers(height) >= Math.min(2, members.length)).length;
  const [least] = members
    .map(({ endpoint }, place) => ({
      ...endpoint,
      read: blocks.heights.filter((height) => blocks.has(place, height)).length,
    }))
    .sort((one, other) => one.read - other.read);
  const fewest =
    least && least.read < leastCompared * shared - 1 ? ` (${formatCount(least.read)} of them at ${least.pod})` : "";
  return `${plural(shared, "final height")} ${shared === 1 ? "was" : "were"} compared at ${plural(readers, "member")}${fewest}`;
}

/** Lists all members of a small network, and the slowest ones of a large network. */
function membersTable(members: readonly MemberProgress[], blocks: FinalBlocks): TextTable {
  const rows = members.map((member, place) => ({ ...member, place }));
  const isCut = rows.length > mostMemberRows;
  if (isCut) rows.sort((one, other) => other.lag - one.lag);
  return {
    caption: isCut ? `The ${mostMemberRows} members with the largest lag` : "The chain at each member",
    heads: ["member", "head:", "final:", "blocks read:", "largest lag:", "catch-up:"],
    rows: rows
      .slice(0, mostMemberRows)
      .map(({ endpoint, timeline, lag, catchUpMs, place }) => [
        endpoint.pod,
        ...[timeline.at().head, timeline.at().final].map((height) => (height < 0 ? "–" : String(height))),
        formatCount(blocks.heights.filter((height) => blocks.has(place, height)).length),
        formatCount(lag),
        Number.isFinite(catchUpMs) ? (catchUpMs === 0 ? formatMs(0) : formatTenths(catchUpMs)) : "never",
      ]),
  };
}
