import type { BuiltInJudgement } from "../../../analysis/checkers/judgement.ts";
import type { AnalyzedRun } from "../../../analysis/checkers/recorded-run.ts";
import { formatCount, formatMs, formatNames, formatTenths } from "../../../analysis/report/format.ts";
import type { MeasuredSystem } from "../../../schema/checkers/measured-system.ts";
import { comparedPods, podsWithChain } from "../../../schema/network/groups.ts";
import { isTwin } from "../../../schema/network/validators.ts";
import { splitMetric } from "../../../schema/objectives/metric-names.ts";
import type { TextTable } from "../../../schema/results/summary.ts";
import { executedUpgrades } from "../../../schema/results/upgrades.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { reportChanges } from "../../shared/liveness/changes/caveats.ts";
import { never } from "../../shared/liveness/limits.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import { HeightTimeline, PeakHeight } from "../heights.ts";
import type { ChainObservations } from "../read-observations.ts";
import { chainSection } from "../report/report-section.ts";
import { withChainFields } from "../report/summary-fields.ts";
import { signedBlocksOf } from "../signed-blocks.ts";
import { type ChainProperty, propertyTitles, termsOf } from "../terms.ts";
import { setHistoryOf } from "../validator-sets.ts";
import { judgeAgreement } from "./agreement.ts";
import { measureBlockTimes, measureReorgs } from "./block-metrics.ts";
import { judgeCatchUp, type MemberProgress, measureMemberProgress } from "./catch-up.ts";
import { judgeCoverage } from "./coverage.ts";
import { lateFaultWarnings } from "./fault-heights.ts";
import { FinalBlocks } from "./final-blocks.ts";
import { finalityGapsOf, haltPeriodsOf } from "./finality-gaps.ts";
import { reportHeightDrops } from "./height-drops.ts";
import { lastCheckOf } from "./last-checks.ts";
import { whyMisconfigured, whyTablesIncomplete } from "./observation-checks.ts";
import { judgeEquivocation, judgeParticipation } from "./participation.ts";
import { longestQuorumGapMs } from "./quorum-gap.ts";
import { judgeChainRecovery } from "./recovery.ts";
import { judgeRetention } from "./retention.ts";
import { findRewind, type Rewind } from "./rewind.ts";
import { type ChainFindings, type ChainRun, emptyFindings, fixes } from "./run.ts";
import { weightsDueAt } from "./set-changes.ts";
import { identityWarnings, withSuspects } from "./suspects.ts";
import { TransactionLookup } from "./transaction-lookup.ts";
import { judgeTransactions, reportReversals } from "./transactions.ts";
import { describeByzantineShare, judgeTwins } from "./twins.ts";

const maxMemberRows = 12;

type JudgeInput = Pick<
  AnalyzedRun<ChainObservations | null>,
  "spec" | "experiment" | "faults" | "measureFromMs" | "startAtMs" | "workers" | "objectives" | "observations"
> &
  Partial<Pick<AnalyzedRun, "conductor">>;

/** Evaluates each property of a chain or a replicated log. */
export function judge(analyzed: JudgeInput, settings: ChainRun["settings"]): BuiltInJudgement {
  const { experiment, spec } = analyzed;
  const run = createChainRun(analyzed, settings);
  const twins = spec.endpoints.filter(isTwin);
  const titles = propertyTitles(run.terms, run.faults.length > 0);
  const findings = emptyFindings();
  const hasTransactions = run.workers.some(({ chain_transactions }) => chain_transactions.rows > 0);
  if (twins.length === 0) findings.notApplicable.push("twins");
  if (!hasTransactions) {
    findings.notApplicable.push("inclusion", "uniqueness");
    findings.blindSpots.push(`lost ${run.terms.transactions}: no operation of the workload has \`transaction\``);
  }
  const system = systemOf(experiment.network);
  const finality = system.finality?.(experiment.network);
  // The evm preset finds validators only in the blocks of some consensus algorithms.
  const { proposer, signers } = run.all.chain_validators.texts;
  const namesValidators = finality?.namesValidators || proposer.length > 0 || signers.some((names) => names !== "");
  if (!namesValidators) findings.notApplicable.push("participation");
  if (!finality?.hasEvidence) findings.notApplicable.push("equivocation");
  if (!settings.isLog)
    findings.blindSpots.push(...blindSpotsOf(system, namesValidators, finality?.hasEvidence === true));
  const pruning = (run.all.pruningMembers ?? []).map((ordinal) => podNameOf(run, ordinal));
  if (pruning.length > 0)
    findings.blindSpots.push(
      `the loss of old blocks at ${formatNames(pruning)}, which may have been pruned: \`chain.archive\` is not set`,
    );
  const misread = whyTablesIncomplete(run.workers) ?? whyMisconfigured(run.all);
  if (misread !== undefined) return { ...findings, titles, unknown: [misread], coverage: "", section: () => null };

  const blocks = new FinalBlocks(run);
  const members = measureMemberProgress(run);
  const share = twins.length === 0 ? [] : [describeByzantineShare(spec.endpoints, settings.depth)];
  judgeAgreement(run, blocks, share, findings);
  const isForked = findings.violations.length > 0;
  if (isForked && settings.depth > 0 && finality?.quorumRule !== "any" && run.faults.some(({ shape }) => shape?.cut))
    findings.notes.push("if one member can produce blocks alone, as in proof of work, set the chain's quorum to `any`");
  const coverage = judgeCoverage(run, blocks, members, findings);
  const lostHeights = judgeRetention(run, blocks, members, isForked ? [] : share, findings);
  if (twins.length > 0) judgeTwins(run, twins, blocks, share, findings);
  findings.tables.push(membersTable(run, members, blocks));
  const drops = reportHeightDrops(run, findings);
  const reorgs = measureReorgs(run, findings);

  // While members are on different branches, there is no single chain against which to check catch-up or transactions.
  // Log entries are still looked up, because a replaced entry usually means that acknowledged entries were lost.
  const isSplit = blocks.heights.some((height) => blocks.differ(height, "last"));
  const isReread = settings.isLog && run.all.unreadEntries === undefined && !run.all.isInterrupted;
  const lookup = new TransactionLookup(run, blocks, lostHeights);
  const rewind = findings.metrics.changed_final_blocks && !settings.isLog ? findRewind(run, blocks) : undefined;
  const reversals = isSplit || rewind?.hidesBlocks ? [] : reportReversals(run, lookup, findings);
  const haltedUntilMs = isSplit || rewind?.hidesProgress ? undefined : judgeChainRecovery(run, findings);
  if (isSplit) skipAfterFork(["recovery", "catch-up"], experiment.waive, findings);
  else if (rewind?.hidesProgress) skipAfterRewind(["recovery", "catch-up"], rewind, findings);
  else judgeCatchUp(run, members, findings);
  if (hasTransactions && isSplit && !isReread) skipAfterFork(["inclusion", "uniqueness"], experiment.waive, findings);
  else if (hasTransactions && rewind?.hidesBlocks) skipAfterRewind(["inclusion", "uniqueness"], rewind, findings);
  else if (hasTransactions) judgeTransactions(run, lookup, Object.keys(system.times), findings);
  const gaps = finalityGapsOf(run, haltedUntilMs);
  const stall = measureBlockTimes(run, blocks, gaps, haltedUntilMs === never, findings);
  const { weights = [] } = run.lastChecks[0].chain;
  const signedBlocks = signedBlocksOf(
    run.all.chain_validators,
    (height, hash) => height > (run.all.startHeight ?? 0) && blocks.hashAt(height) === hash,
  );
  const sets = setHistoryOf(run.all);
  for (const property of ["participation", "equivocation"] as const) {
    if (findings.notApplicable.includes(property)) continue;
    if (run.all.validatorProblem !== undefined) {
      const text = `the validators of a block could not be read, at ${run.all.validatorProblem}.`;
      findings.unknown.push({ text, fix: fixes.validators, property });
    } else if (property === "equivocation") judgeEquivocation(run, signedBlocks, findings);
    else if (isSplit) findings.notChecked.participation = "the members ended on different branches";
    else judgeParticipation(run, findings);
  }
  const weightsAt = (atMs: number) => (sets === undefined ? weights : weightsDueAt(run, sets, atMs));
  const quorumGapMs = longestQuorumGapMs(run, weightsAt, finality?.quorumRule);
  if (quorumGapMs !== undefined) findings.metrics.quorum_gap = quorumGapMs;

  const violations = withSuspects(run, findings).map((one) =>
    one.kind === "changed-final-block" ? { ...one, text: [one.text, ...reversals].join("; ") } : one,
  );
  const text = [coverage, ...(isForked ? [] : share), ...stall, ...drops, ...reorgs, ...reversals].join("; ");
  const { outcomes, ...judged } = findings;
  return {
    ...judged,
    ...reportChanges(analyzed, run.lastChecks[0].timeline, outcomes),
    violations,
    titles,
    text,
    coverage: `${coverage}.`,
    notes: [...findings.notes, ...drops],
    warnings: [...identityWarnings(run), ...lateFaultWarnings(run)],
    samples: lookup.samples,
    halts: haltPeriodsOf(run, gaps),
    amend: (summary) => withChainFields(summary, run, gaps, findings, experiment),
    explain: (metric) => {
      if (/_(transactions|entries)$/.test(metric) && lookup.acknowledged === 0)
        return `no ${run.terms.transaction} was acknowledged`;
      if (metric === "duplicate_transactions" && findings.metrics[metric] === 0 && lookup.final === 0)
        return `no ${run.terms.transaction} of the load is in ${run.terms.finalChain}`;
      if (/^(forked_heights|changed_final_blocks)$/.test(metric) && blocks.heights.length + lostHeights.size === 0)
        return `no ${run.terms.finalBlock} was read`;
      return Number.isFinite(findings.metrics[metric]) ? undefined : whyNoValue(run, metric, isSplit, findings);
    },
    section: (summary) =>
      chainSection(
        run,
        podsWithChain(spec.endpoints),
        { violations, text, tables: findings.tables, halts: haltPeriodsOf(run, gaps) },
        signedBlocks,
        summary,
      ),
  };
}

function blindSpotsOf({ servesState }: MeasuredSystem, namesValidators: boolean, hasEvidence: boolean): string[] {
  return [
    ...(namesValidators ? [] : ["validator participation: `chain.block` has no `signers` or `proposer`"]),
    ...(namesValidators && !hasEvidence ? ["double signing: `chain.block` has no `evidence`"] : []),
    ...(servesState?.hasRequest || servesState?.ledgerOperations.length
      ? []
      : ["application state: only blocks are compared"]),
  ];
}

function createChainRun(analyzed: JudgeInput, settings: ChainRun["settings"]): ChainRun {
  const { spec, faults, measureFromMs, objectives, observations, conductor } = analyzed;
  const workers = observations.filter((one) => one !== null);
  const all = workers[0] as ChainObservations;
  const endpoints = comparedPods(spec.endpoints);
  const heights = workers.map(({ chain_heads }) => chain_heads);
  const timelineOf = HeightTimeline.of(all.chain_heads);
  // A chain can start at any height, so its first height is taken to be the lowest reported head or the lowest block
  // that was read.
  const lowestOf = (heights: Float64Array) =>
    heights.reduce((least, one) => (one > 0 ? Math.min(least, one) : least), 2 ** 53);
  const first = Math.min(lowestOf(all.chain_heads.data.head), lowestOf(all.chain_blocks.data.height));
  return {
    spec: { ...spec, endpoints },
    faults,
    measureFromMs,
    objectives,
    settings,
    terms: termsOf(settings),
    upgrades: conductor === undefined ? [] : executedUpgrades(spec, conductor),
    workers,
    all,
    lastChecks: [lastCheckOf(analyzed, all), ...workers.slice(1).map((worker) => lastCheckOf(analyzed, worker))],
    surroundings: analyzed,
    heads: new PeakHeight(heights, "head"),
    finals: new PeakHeight(heights, "final"),
    timelines: endpoints.map(({ ordinal }) => timelineOf(ordinal)),
    startHeight: Math.max(all.startHeight ?? 0, first === 2 ** 53 ? 0 : first - 1),
  };
}

/**
 * Marks the properties that cannot be evaluated because of a fork. The fork fails the run unless the experiment waives
 * agreement.
 */
function skipAfterFork(
  properties: readonly ChainProperty[],
  waive: readonly string[] | undefined,
  findings: ChainFindings,
): void {
  const text = "the members ended on different branches";
  for (const property of properties) {
    if (waive?.includes("agreement")) findings.unknown.push({ text: `${text}.`, fix: fixes.logs, property });
    else findings.notChecked[property] = text;
  }
}

function skipAfterRewind(properties: readonly ChainProperty[], { text }: Rewind, findings: ChainFindings): void {
  const fix = "Find out why the members lost their final blocks.";
  for (const property of properties) findings.unknown.push({ text: `${text}.`, fix, property });
}

function whyNoValue({ terms }: ChainRun, metric: string, isSplit: boolean, { metrics }: ChainFindings): string {
  const { subject, percentile } = splitMetric(metric);
  if (subject === "block_time") return `the measure phase had fewer than two new ${terms.blocks}`;
  if (subject === "quorum_gap") return "the faults left no quorum in the measure phase";
  if (!(metric in metrics)) return isSplit ? `the ${terms.chain} ${terms.forked}` : "it could not be measured";
  if (percentile !== undefined)
    return `too many ${subject} failed or never became final for ${percentile} to have a value`;
  return subject === "finality_gap" ? `the ${terms.chain} halted and never resumed` : "a member did not catch up";
}

/** Returns a table of all members, or of those with the largest lag if the network is large. */
function membersTable({ terms }: ChainRun, members: readonly MemberProgress[], blocks: FinalBlocks): TextTable {
  const rows = members.map((member, place) => ({ ...member, place }));
  const isCut = rows.length > maxMemberRows;
  if (isCut) rows.sort((one, other) => other.lag - one.lag);
  return {
    caption: isCut ? `The ${maxMemberRows} members with the largest lag` : `The ${terms.chain} at each member`,
    heads: ["member", "head:", "final:", `${terms.height}s read:`, "largest lag:", "catch-up:"],
    rows: rows
      .slice(0, maxMemberRows)
      .map(({ endpoint, timeline, lag, catchUpMs, place }) => [
        endpoint.pod,
        ...[timeline.at().head, timeline.at().final].map((height) => (height < 0 ? "–" : String(height))),
        formatCount(blocks.heights.filter((height) => blocks.has(place, height)).length),
        formatCount(lag),
        Number.isFinite(catchUpMs) ? (catchUpMs === 0 ? formatMs(0) : formatTenths(catchUpMs)) : "never",
      ]),
  };
}
