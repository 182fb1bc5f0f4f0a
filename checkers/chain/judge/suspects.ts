/** Finds the member that explains why a chain does not work, even if no violation of that member has been proved. */
import type { EvidenceGap, Violation } from "../../../analysis/checkers/judgement.ts";
import { cautiousShare, chanceAtShare } from "../../shared/liveness/chance.ts";
import { formatShare, soleSourceOfFailures } from "../../shared/liveness/findings.ts";
import { limits } from "../../shared/liveness/limits.ts";
import type { Judged } from "../../shared/liveness/subject.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import type { Duty } from "../subjects/duties.ts";
import { transactionsOf } from "../subjects/inclusion.ts";
import { shortHash } from "../terms.ts";
import { type ChainFindings, type ChainRun, formatRunTime } from "./run.ts";

type Duties = readonly Judged<Duty>[];

/** A new key is no violation, because a member may rotate its key or may not be a validator. */
export const identityWarnings = (run: ChainRun): EvidenceGap[] =>
  (run.all.identityChanges ?? []).map(({ member, from, to, atMs }) => ({
    text: `${podNameOf(run, member)} was the validator ${from}, and reported the address ${to} at ${formatRunTime(run, atMs)}.`,
    fix: "Unless that is intended, keep the member's key on its volume.",
  }));

/** Leads each violation with its suspect, and drops its advice, which would accept the suspect's damage as normal. */
export function withSuspects(run: ChainRun, { violations, outcomes }: ChainFindings): Violation[] {
  const duties = outcomes.filter((one): one is Judged<Duty> => "duty" in one.subject);
  const neglected = duties.filter(({ state }) => state === "violated");
  const suspectOf = ({ kind, atMs = 0, cause }: Violation): string | undefined => {
    if (kind === "silent-validator") return describeLostKey(run, neglected, duties);
    if (kind !== "stalled-chain" || neglected.length > 0 || cause?.includes(" sent to ")) return undefined;
    const sinceMs = run.measureFromMs + atMs;
    return describeLostKey(run, duties, duties) ?? describeSilence(duties, sinceMs) ?? describeFailures(run, sinceMs);
  };
  return violations.map((violation) => {
    const suspect = suspectOf(violation);
    if (suspect === undefined) return violation;
    const { advice, cause, text, ...rest } = violation;
    return { ...rest, cause: `${suspect}, and ${cause}`, text: `${suspect}, and ${text.replace(`; ${advice}`, "")}` };
  });
}

/** Describes a member that was the validator of one of the `suspected` duties, and whose new address has no duty. */
function describeLostKey(run: ChainRun, suspected: Duties, all: Duties): string | undefined {
  const has = (duties: Duties, name: string) => duties.some(({ subject }) => subject.validator === name);
  const change = run.all.identityChanges?.find(({ from, to }) => has(suspected, from) && !has(all, to));
  if (change === undefined) return undefined;
  return `${podNameOf(run, change.member)} changed its validator address from ${shortHash(change.from)} to ${shortHash(change.to)}`;
}

/**
 * Describes the only validator whose silence chance hardly explains. Halts leave few blocks, and the run ends as soon as
 * they are proved, so the silence is often still undecided.
 */
function describeSilence(duties: Duties, sinceMs: number): string | undefined {
  const silent = duties.flatMap(({ subject, ...outcome }) => {
    if (outcome.state === "held" || outcome.finding.kind !== "share" || outcome.finding.toMs < sinceMs) return [];
    const { start, end } = outcome.finding;
    const chance = chanceAtShare(end, subject.expectedShare ?? cautiousShare(start));
    return chance < limits.suspicionLevel ? { subject, end, chance } : [];
  });
  const [first] = silent.sort((one, other) => one.chance - other.chance);
  const isSole = silent.every(({ subject }) => subject.validator === first?.subject.validator);
  return first && isSole ? `${formatShare(first.end)} ${first.subject.goodEvents}` : undefined;
}

/** Describes the member to which most of the failed transactions were sent. */
function describeFailures(run: ChainRun, sinceMs: number): string | undefined {
  const transactions = run.lastChecks.flatMap(transactionsOf).filter(({ member }) => member >= 0);
  const byPod = Map.groupBy(transactions, ({ member }) => podNameOf(run, member));
  const found = soleSourceOfFailures(byPod, sinceMs);
  return found && `${formatShare(found.counts)} ${run.terms.transactions} sent to ${found.source} succeeded`;
}
