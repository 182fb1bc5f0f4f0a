import { nearestRank } from "../../../analysis/metrics/numbers.ts";
import { formatCount, plural, upperFirst } from "../../../analysis/report/format.ts";
import { quantiles } from "../../../schema/objectives/sample-requirements.ts";
import { never } from "../../shared/liveness/limits.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import { needsAllTransactions } from "../settings.ts";
import { type ChainFindings, type ChainRun, fixes, formatRunTime } from "./run.ts";
import type { OutstandingTransaction, TransactionLookup } from "./transaction-lookup.ts";

const maxExamples = 10;
const properties = ["inclusion", "uniqueness"] as const;

const formatTransactionCount = ({ terms }: ChainRun, count: number, adjective = ""): string =>
  plural(count, `${adjective}${terms.transaction}`, `${adjective}${terms.transactions}`);

/**
 * Checks that every acknowledged transaction is in the final chain exactly once.
 *
 * @param skipped The latency metrics to skip because the system measures them itself
 */
export function judgeTransactions(
  run: ChainRun,
  lookup: TransactionLookup,
  skipped: readonly string[],
  findings: ChainFindings,
): void {
  const { terms, all } = run;
  const reportUnknown = (text: string, fix: string): void => {
    for (const property of properties) findings.unknown.push({ text, fix, property });
  };
  if (lookup.acknowledged > 0 && !lookup.isAnyIncluded) {
    const example =
      all.exampleTransaction === null ? `no ${terms.block} had one` : `${terms.blocks} have ${all.exampleTransaction}`;
    const none = `none of ${formatTransactionCount(run, lookup.acknowledged, "acknowledged ")} was found in the ${terms.chain}`;
    reportUnknown(`${none}: the load sent ${lookup.example}, and ${example}.`, fixes.transaction);
    return;
  }
  const repeated = lookup.outstanding.find(({ state }) => state === "repeated");
  if (repeated !== undefined) {
    const text = `the load sent the ${terms.transaction} ${repeated.id} more than once, so a loss cannot be distinguished from a discarded copy.`;
    findings.unknown.push({ text, fix: fixes.unique, property: "inclusion" });
  }
  for (const [name, times] of lookup.times) {
    if (skipped.some((time) => name.endsWith(`.${time}`))) continue;
    for (const [percentile, share] of Object.entries(quantiles))
      findings.metrics[`${name}.${percentile}`] = nearestRank(times.all, share) ?? never;
  }
  judgeInclusion(run, lookup, findings);
  judgeUniqueness(run, lookup, findings);
}

/**
 * Checks that no acknowledged transaction was lost. A replicated log guarantees acknowledged entries. A mempool does
 * not, so a fault may lose transactions unless an objective limits the loss.
 */
function judgeInclusion(
  run: ChainRun,
  { acknowledged, outstanding }: TransactionLookup,
  findings: ChainFindings,
): void {
  const { terms, settings, objectives } = run;
  const { lost = [], undecided = [], idle = [] } = Object.groupBy(outstanding, ({ state }) => state);
  // A count of zero is not reported while some transactions are undecided.
  if (lost.length > 0 || undecided.length === 0) {
    findings.metrics.lost_transactions = lost.length;
    if (settings.isLog) findings.metrics.lost_entries = lost.length;
  }
  const isGuaranteed = settings.isLog || objectives.some(({ metric }) => metric === "lost_transactions");
  const needsAll = isGuaranteed || needsAllTransactions(objectives);
  const all = formatTransactionCount(run, acknowledged, "acknowledged ");
  if (undecided.length > 0) {
    const text = `${formatTransactionCount(run, undecided.length, "acknowledged ")} may or may not be in ${terms.finalChain}, because their ${terms.blocks} could not be read or were not yet final when the wait ended.`;
    const reportUnknown = { text, fix: `${fixes.pruned} ${fixes.slow}`, property: "inclusion" } as const;
    if (needsAll) findings.unknown.push(reportUnknown);
    findings.notChecked.inclusion = `${formatCount(undecided.length)} of ${all} could not be decided, and no objective needs them`;
  }
  if (lost.length > 0) {
    const cause = `the ${terms.chain} lost ${formatCount(lost.length)} of ${all}`;
    const proof = lostTable(run, lost);
    if (isGuaranteed) {
      const atMs = Math.round(lost.reduce((last, { dueMs }) => Math.max(last, dueMs), -never) - run.measureFromMs);
      if (settings.isLog) findings.violations.unshift({ kind: "lost-entries", cause, text: cause, atMs, proof });
      else findings.violations.push({ kind: "lost-transactions", cause, text: cause, atMs, proof });
      return;
    }
    findings.tables.push(proof);
    findings.notes.push(cause);
    const unexplained = lost.filter(({ dueMs }) => dueMs > run.lastChecks[0].timeline.faultsToMs).length;
    const text = `${cause}, and no fault explains ${unexplained === lost.length ? "that" : `${formatCount(unexplained)} of them`}.`;
    if (unexplained > 0) findings.unknown.push({ text, fix: fixes.lost, property: "inclusion" });
    findings.tolerated.inclusion = `${cause} before the last fault ended, which fails a run only with an objective on lost_transactions`;
  } else if (acknowledged === 0) {
    findings.unknown.push({
      text: `no ${terms.transaction} was acknowledged.`,
      fix: fixes.logs,
      property: "inclusion",
    });
  } else if (undecided.length === 0) {
    const waiting =
      idle.length === 0
        ? ""
        : `; ${formatCount(idle.length)} are in the last blocks of an idle chain, and not final yet`;
    findings.held.inclusion = `of ${all}, none was lost${waiting}`;
  }
}

function lostTable(run: ChainRun, lost: readonly OutstandingTransaction[]) {
  const { terms } = run;
  const rows = lost.slice(0, maxExamples).map(({ id, operation, member, dueMs, replacedAt }) => {
    const seenIn = replacedAt === undefined ? `no ${terms.block}` : `${terms.block} ${replacedAt}, which is gone`;
    return [id, operation, podNameOf(run, member), formatRunTime(run, dueMs), seenIn];
  });
  return {
    caption: `Acknowledged ${terms.transactions} that are not in ${terms.finalChain}${lost.length > maxExamples ? ", the first ten" : ""}`,
    heads: [terms.transaction, "operation", "sent to", "at:", "seen in"],
    rows,
  };
}

function judgeUniqueness(run: ChainRun, { duplicates, final }: TransactionLookup, findings: ChainFindings): void {
  const { terms } = run;
  findings.metrics.duplicate_transactions = duplicates.length;
  const [first] = duplicates;
  if (first === undefined) {
    if (final > 0)
      findings.held.uniqueness = `${formatTransactionCount(run, final)} ${final === 1 ? "was" : "were"} found, each once`;
    else {
      const text = `no ${terms.transaction} of the load is in ${terms.finalChain}.`;
      findings.unknown.push({ text, fix: fixes.slow, property: "uniqueness" });
    }
    return;
  }
  const cause = `${terms.finalChain} contains ${formatTransactionCount(run, duplicates.length)} more than once`;
  findings.violations.push({
    kind: "duplicate-transaction",
    cause,
    text: `${cause}, such as ${first.id} at ${terms.height}s ${first.heights.join(", ")}`,
    atMs: Math.round(duplicates.reduce((earliest, { atMs }) => Math.min(earliest, atMs), never) - run.measureFromMs),
    proof: {
      caption: `Duplicate ${terms.transactions}`,
      heads: [terms.transaction, `${terms.height}s`],
      rows: duplicates.slice(0, maxExamples).map(({ id, heights }) => [id, heights.join(", ")]),
    },
  });
}

/**
 * Adds a table of the transactions whose final blocks were replaced or lost. Those that were not included again are
 * listed first.
 *
 * @returns a clause that states their number
 */
export function reportReversals(run: ChainRun, lookup: TransactionLookup, findings: ChainFindings): string[] {
  const { reversals } = lookup;
  if (reversals.length === 0 || run.settings.isLog) return [];
  const isIncludedAgain = ({ newHeight, isIncluded }: (typeof reversals)[number]) =>
    newHeight !== undefined || isIncluded;
  const includedAgain = reversals.filter(isIncludedAgain).length;
  const undecided = new Set(lookup.outstanding.filter(({ state }) => state === "undecided").map(({ id }) => id));
  const unknown = reversals.filter((one) => !isIncludedAgain(one) && undecided.has(one.id)).length;
  const rows = reversals
    .toSorted(
      (one, other) => Number(isIncludedAgain(one)) - Number(isIncludedAgain(other)) || one.height - other.height,
    )
    .slice(0, maxExamples)
    .map(({ id, height, newHeight, isIncluded }) => {
      const pending = isIncluded ? "in a block that is not final yet" : undecided.has(id) ? "unknown" : "no";
      return [id, String(height), newHeight === undefined ? pending : `at height ${newHeight}`];
    });
  const text = `${formatTransactionCount(run, reversals.length, "confirmed ")} ${reversals.length === 1 ? "was" : "were"} reversed`;
  const fate = includedAgain === reversals.length ? "all" : includedAgain === 0 ? "none" : formatCount(includedAgain);
  findings.tables.unshift({
    caption: `${upperFirst(text)}${reversals.length > maxExamples ? "; the first ten" : ""}`,
    heads: ["reversed transaction", "was final at height:", "included again"],
    rows,
  });
  const verb = includedAgain === 1 && fate !== "all" ? "was" : "were";
  return [
    `${text}, and ${fate} of them ${verb} ${unknown > 0 ? "found again in the blocks that were read" : "included again"}`,
  ];
}
