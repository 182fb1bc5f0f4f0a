import type { Violation } from "../../../analysis/checkers/judgement.ts";
import { formatNames } from "../../../analysis/report/format.ts";
import { shortHash } from "../terms.ts";
import type { Branch, FinalBlockResult, FinalBlocks } from "./final-blocks.ts";
import { type ChainFindings, type ChainRun, fixes, formatRunTime } from "./run.ts";

const maxShownHeights = 5;
/** A shorter time between the start of a fork and its finality is not mentioned. */
const minReportedLeadMs = 2_000;

/**
 * Adds a violation if members finalized different blocks at the same height, or returned different contents for one.
 *
 * @param context Clauses to append to the violation message
 */
export function judgeAgreement(
  run: ChainRun,
  blocks: FinalBlocks,
  context: readonly string[],
  findings: ChainFindings,
): void {
  const forked = blocks.heights.filter((height) => blocks.differ(height, "first") || blocks.differ(height, "last"));
  findings.metrics.forked_heights = forked.length;
  const { differentBodies, conflictingBodies, earlierConflict, orphans } = run.all;
  const cause = "members list different transactions for one hash";
  if (forked.length > 0) {
    const fork = describeFork(run, blocks, forked);
    findings.violations.push({ ...fork, text: [fork.text, ...context].join("; ") });
  } else if (conflictingBodies !== undefined) {
    findings.violations.push({ kind: "different-blocks", cause, text: `${cause}: ${conflictingBodies}` });
  } else if (earlierConflict !== undefined) {
    findings.violations.push({ kind: "different-blocks", cause: earlierConflict, text: earlierConflict });
  } else if (orphans !== undefined) {
    const text = `the last ${orphans.blocks} final blocks, from height ${orphans.height} on, name a parent that is not the block below them`;
    findings.violations.push({ kind: "different-blocks", cause: text, text });
  } else if (differentBodies !== null) {
    findings.unknown.push({ text: `${cause}: ${differentBodies}.`, fix: fixes.bodies, property: "agreement" });
  }
}

function describeFork(run: ChainRun, blocks: FinalBlocks, forked: readonly number[]): Violation {
  const { terms } = run;
  const lowest = forked[0] ?? 0;
  const highest = forked.at(-1) ?? 0;
  const which = blocks.differ(lowest, "first") ? "first" : "last";
  const answersAt = (height: number, { places }: Branch): FinalBlockResult[] =>
    places.flatMap((memberIndex) => blocks.resultOf(memberIndex, height, which) ?? []);
  const branches = blocks.branchesAt(lowest, which);
  const isReadByAll = (height: number) => branches.every((branch) => answersAt(height, branch).length > 0);
  const names = branches.map(({ places }) =>
    formatNames(places.map((memberIndex) => run.spec.endpoints[memberIndex]?.pod ?? "")),
  );
  const isExact = lowest === 1 || isReadByAll(lowest - 1);
  const cause = `the ${terms.chain} ${terms.forked} at ${isExact ? "" : "or before "}${terms.height} ${lowest}`;
  const sides = branches.slice(0, 3).map(({ hash }, index) => {
    const answer = hash === "" ? `had no ${terms.block} there` : `${terms.finalized} ${terms.block} ${shortHash(hash)}`;
    return `${names[index]} ${answer}`;
  });
  const [, seenAtMs = 0] = branches
    .map((branch) => Math.min(...answersAt(lowest, branch).map(({ atMs }) => atMs)))
    .sort((one, other) => one - other);
  const tips = branches.map((branch) => blocks.heights.findLast((height) => answersAt(height, branch).length > 0) ?? 0);
  const shown = new Set([
    lowest - 1,
    ...forked.slice(0, maxShownHeights),
    ...(which === "last" ? [] : [highest]),
    ...tips,
  ]);
  const isShared = (height: number) => (height < lowest ? isExact : height > highest && isReadByAll(height));
  const rows = [...shown]
    .sort((one, other) => one - other)
    .filter((height) => blocks.memberCountAt(height) > 0)
    .map((height) => [
      `${height}${isShared(height) ? " (shared)" : ""}`,
      ...branches.map(
        (branch) => [...new Set(answersAt(height, branch).map(({ hash }) => shortHash(hash)))].join(", ") || "–",
      ),
    ]);
  const range =
    forked.length > 1 ? `; ${terms.finalBlocks} differ at ${forked.length} ${terms.height}s, up to ${highest}` : "";
  const [fewer, more] = branches.toSorted((one, other) => one.places.length - other.places.length);
  const hasMinority = branches.length === 2 && fewer !== undefined && fewer.places.length < (more?.places.length ?? 0);
  return {
    kind: "forked-chain",
    cause: hasMinority ? `${cause}, with ${names[branches.indexOf(fewer)]} in the minority` : cause,
    text: `${cause}, seen at ${formatRunTime(run, seenAtMs)}: ${sides.join(", but ")}${range}${originClause(run, branches, seenAtMs)}`,
    atMs: Math.round(seenAtMs - run.measureFromMs),
    proof: { caption: `The ${terms.finalBlocks} of each branch`, heads: [terms.height, ...names], rows },
  };
}

/** A fork becomes a violation when it is final, but its cause is in the logs of the time at which it began. */
function originClause(run: ChainRun, branches: readonly Branch[], seenAtMs: number): string {
  const { data, texts } = run.all.chain_blocks;
  const firstReadUs = ({ hash }: Branch) => data.time_us[data.hash.indexOf(texts.hash.indexOf(hash))] ?? Infinity;
  const atMs = Math.min(...branches.map(firstReadUs)) / 1000;
  return seenAtMs - atMs > minReportedLeadMs ? `; the first branch had begun by ${formatRunTime(run, atMs)}` : "";
}
