/** Turns the outcomes of the rule into the violations and the evidence gaps of a verdict. Only the analysis loads it. */
import type { EvidenceGap, Violation } from "../../../analysis/checkers/judgement.ts";
import { undisturbedFix } from "../../../analysis/checkers/outside-disturbance.ts";
import { haltingStolenShare, wasShortOfCpu } from "../../../analysis/checks/cpu-starvation.ts";
import { hasCrashDuring } from "../../../analysis/damage/crashes.ts";
import type { MeasuredRun } from "../../../analysis/measured-run.ts";
import { formatCount, formatMs, formatNames, formatRatio, plural } from "../../../analysis/report/format.ts";
import { chanceOfDecline } from "./chance.ts";
import { limits, never } from "./limits.ts";
import { bySeverity } from "./rule.ts";
import { type Counts, type Finding, type Judged, type Subject, totalOf, type WorkEvent } from "./subject.ts";
import type { Timeline } from "./timeline.ts";

/** The result for one property. */
export interface PropertyFinding {
  readonly held?: string;
  readonly notChecked?: string;
  readonly violation?: Violation;
  readonly unknown?: EvidenceGap;
}

/** The parts of a run that show whether something other than the network caused damage. */
export type Surroundings = Pick<MeasuredRun, "workers" | "startAtMs" | "measureFromMs" | "spec"> &
  Partial<Pick<MeasuredRun, "conductor" | "certainCrashes">>;

export const quieterFix = "Run again on a machine with more free CPU, or with fewer members.";
export const longerFix =
  "Let the faults end earlier, measure longer, or raise the rate. If the network only needs more time, increase `recover`.";

/**
 * Reports damage as a violation, or as unknown if the machine or a link fault may have caused it. A violation would
 * override the validity checks that detect such causes. Crashing members use much CPU themselves, so a shortage does not
 * excuse the damage during a crash that fails the run anyway.
 */
export function reportDamage(run: Surroundings, violation: Violation, fromMs: number, toMs: number): PropertyFinding {
  const { cause = violation.text } = violation;
  // Older runs have no measurements of the machine after the load, so the end of the load is always included.
  const sinceMs = Math.min(fromMs, run.measureFromMs + run.spec.phases.measureMs - limits.windowMs);
  const followsCrash = hasCrashDuring(run.certainCrashes ?? [], fromMs, toMs);
  if (!followsCrash && wasShortOfCpu(run, sinceMs, toMs, haltingStolenShare)) {
    return { unknown: { text: `${cause}, but the machine was short of CPU.`, fix: quieterFix, machine: true } };
  }
  if (run.conductor?.network?.undisturbed === false)
    return { unknown: { text: `${cause}, but not all links were confirmed to be restored.`, fix: undisturbedFix } };
  return { violation: { atMs: Math.round(fromMs - run.measureFromMs), ...violation } };
}

/**
 * Reports the worst outcome among the subjects of one property. Returns undefined if all of them held.
 *
 * @param violation The kind of a violation, and optionally its proof and a headline
 * @param all The outcomes among which to look for a single member at fault, including those that need not be listed
 */
export function reportOutcomes(
  run: Surroundings,
  timeline: Timeline,
  outcomes: readonly Judged[],
  violation: Omit<Violation, "text">,
  all = outcomes,
): PropertyFinding | undefined {
  const [worst, ...rest] = outcomes.toSorted(bySeverity);
  if (worst === undefined || worst.state === "held") return undefined;
  if (timeline.faultsToMs > timeline.nowMs)
    return { unknown: { text: "the end of a fault was not observed.", fix: longerFix } };
  const { subject, finding, state } = worst;
  if (state === "pending") return { unknown: { text: describePending([worst, ...rest], timeline), fix: longerFix } };
  const member = soleMemberAtFault(worst, all);
  const [clause, comparison] = describeWithCodes(member ?? worst, timeline);
  const others = new Set(rest.flatMap((one) => (one.state === "violated" ? one.subject.name : [])));
  others.delete(subject.name);
  if (member !== undefined) others.delete(member.subject.name);
  const fallback = ["gap", "late"].includes(finding.kind) ? "increase `recover`" : `waive \`${subject.property}\``;
  const advice = `if that is normal, ${subject.settings?.[finding.kind] ?? fallback}`;
  const text = [
    `${violation.cause === undefined ? "" : `${violation.cause}: `}${clause}${comparison}`,
    ...(member === undefined ? [] : [`overall, ${describe(subject, finding, timeline)[0]}`]),
    ...(others.size === 0 || violation.cause !== undefined ? [] : [`also affected: ${formatNames([...others])}`]),
    advice,
  ].join("; ");
  const uncertaintyMs = "usualMs" in finding ? (finding.usualMs ?? 0) : 0;
  return reportDamage(run, { cause: clause, ...violation, text, advice, uncertaintyMs }, finding.fromMs, finding.toMs);
}

type Damaged = Exclude<Judged, { state: "held" }>;
const damagedAmong = (outcomes: readonly Judged[]): Damaged[] => outcomes.filter((one) => one.state !== "held");

/** Returns the outcome of the member that accounts for most failures of the whole network. */
function soleMemberAtFault({ subject, finding }: Damaged, outcomes: readonly Judged[]): Damaged | undefined {
  if (subject.member !== undefined || finding.kind !== "share") return undefined;
  const parts = outcomes.filter((one) => one.subject.member !== undefined);
  const byMember = Map.groupBy(parts, (one) => one.subject.member);
  const events = new Map([...byMember.values()].map((own) => [own, own.flatMap((one) => one.subject.events)]));
  return damagedAmong(soleSourceOfFailures(events, finding.fromMs)?.source ?? []).sort(bySeverity)[0];
}

/** Returns the source that has most of the failures since a time, and clearly fails more often than the others. */
export function soleSourceOfFailures<Source>(events: ReadonlyMap<Source, readonly WorkEvent[]>, sinceMs: number) {
  const [worst, ...rest] = [...events]
    .map(([source, own]) => ({ source, counts: totalOf(own.filter(({ dueMs }) => dueMs >= sinceMs)) }))
    .sort((one, other) => other.counts.bad - one.counts.bad);
  if (worst === undefined) return undefined;
  const others = totalOf(rest.map(({ counts }) => counts));
  const hasMost = worst.counts.bad >= limits.keptShare * (worst.counts.bad + others.bad);
  return hasMost && chanceOfDecline(others, worst.counts) < limits.proofLevel ? worst : undefined;
}

/** A finding that covers a shorter time says nothing about how long something lasted. */
const minDescribedMs = 1_000;
const isInstant = ({ kind, fromMs, toMs }: Finding): boolean => kind === "unseen" || toMs - fromMs < minDescribedMs;

/** Describes the first undecided subject. Right after a fault, a lack of observations is no sign of damage. */
function describePending(outcomes: readonly Judged[], timeline: Timeline): string {
  const isEarly = timeline.loadToMs < timeline.faultsToMs + limits.windowMs;
  const observed = damagedAmong(outcomes).find(
    (one) => !(isEarly && isInstant(one.finding) && one.state === "pending" && timeline.nowMs < one.untilMs),
  );
  if (observed === undefined) return "the load ended too soon after the fault to judge this.";
  return `${describeWithCodes(observed, timeline).join("")}; the run ended before that was decided.`;
}

function describeWithCodes({ subject, finding }: Damaged, timeline: Timeline): [string, string] {
  const [figures, comparison] = describe(subject, finding, timeline);
  return [subject.codes?.length ? `${figures} (${subject.codes.slice(0, 3).join(", ")})` : figures, comparison];
}

export const formatShare = ({ good, bad }: Counts): string =>
  `${formatCount(Math.round(good))} of ${formatCount(Math.round(good + bad))}`;

/** Returns a clause about the end of the run, and its continuation with the figure at the start. */
function describe(subject: Subject, finding: Finding, timeline: Timeline): [string, string] {
  const { name, absence, goodEvents = "were good", expectedShare, recoverMs = never } = subject;
  const lasted = formatMs(finding.toMs - finding.fromMs);
  const afterFaults = finding.fromMs <= timeline.faultsToMs + limits.minInterruptionMs ? " after the last fault" : "";
  const usualGap = (ms: number | undefined) => (ms ? `, against ${formatMs(ms)} at the start` : "");
  switch (finding.kind) {
    case "unseen":
      return [`${absence} at the end of the run`, ""];
    case "gap":
      if (isInstant(finding)) return [`${absence} at the end of the run`, ""];
      return [`${absence} for ${lasted}${afterFaults}`, usualGap(finding.usualMs)];
    case "late":
      return [`${absence} for ${lasted} after the last fault`, `, and \`recover\` allows ${formatMs(recoverMs)}`];
    case "interruptions":
      return [
        `${name} stopped ${plural(finding.count, "time")} in ${lasted}${afterFaults}`,
        `, for up to ${formatMs(finding.longestMs)}${usualGap(finding.usualMs)}`,
      ];
    case "lag":
      return [
        `${name} fell ${formatMs(finding.lagMs)} behind${isInstant(finding) ? "" : `, and the lag did not settle in ${lasted}`}`,
        `, against a usual lag of ${formatMs(finding.usualMs)} at the start`,
      ];
    case "share":
      return [
        `${formatShare(finding.end)} ${goodEvents} ${isInstant(finding) ? "at the end of the run" : `in the last ${lasted}`}`,
        expectedShare === undefined
          ? `, against ${formatShare(finding.start)} ${finding.isFromPeers ? "for its peers" : "at the start"}`
          : `, against an expected share of ${formatRatio(expectedShare)}`,
      ];
  }
}
