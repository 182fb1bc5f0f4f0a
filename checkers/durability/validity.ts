import type { BuiltInJudgement, EvidenceGap } from "../../analysis/checkers/judgement.ts";
import type { MeasuredRun } from "../../analysis/measured-run.ts";
import { formatCount, plural } from "../../analysis/report/format.ts";
import { effectOf } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import { detectableLoss } from "../../schema/workload/key-sample.ts";
import { comparedText, unsettledGaps } from "./judge-comparison.ts";
import { countRevealingKeys } from "./revealing-keys.ts";
import { findSilentMembers } from "./silent-members.ts";
import { convergenceEvidenceText, detectableLossText, durabilityEvidenceText, membersText } from "./text.ts";
import { type durabilityOf, minDetectableLoss, samplesByKind } from "./totals.ts";

export const fixes = {
  serve:
    "Check that the network serves requests at the end of the run, or lengthen workload.phases.cooldown; then run again.",
  faster: "Check the members' logs for why they did not return these keys at the end of the run.",
  more: "Write more: measure longer (workload.phases.measure), raise the rate, or give writes more weight (workload.operations). A custom client can write a larger share of its keys only once.",
  hung: "Read the worker's log. Writes are not read back if an operation of the connector ignores its time limit.",
  report: "The driver lost writes from its records: report it with the run folder, and do not use this run.",
  moreKeys:
    "Start the fault later or raise the write rate, so that more is written before it; or add reads that must return the latest value.",
} as const;

/** The minimum number of keys that must keep their pre-fault value. With fewer, a loss may go undetected. */
const minRevealingKeys = 10;

type Totals = NonNullable<ReturnType<typeof durabilityOf>>;

/** The result of the read-back for one property. */
interface Evidence {
  readonly held?: string;
  readonly notChecked?: string;
  readonly unknown?: readonly EvidenceGap[];
  readonly warnings?: readonly EvidenceGap[];
}

type Assessment = Pick<BuiltInJudgement, "held" | "notChecked" | "notApplicable" | "unknown" | "warnings">;

/** Evaluates the read-back results for each applicable property. */
export function assessReadBack(run: MeasuredRun, totals: Totals | null, properties: readonly string[]): Assessment {
  const gaps = [...run.workers.flatMap(workerGaps), ...(totals === null ? [] : unreadGaps(totals))];
  const evidenceFor = (property: string): Evidence => {
    if (totals === null || gaps.length > 0) return { unknown: gaps };
    if (totals.acknowledged === 0) return { notChecked: "no write was acknowledged" };
    return property === "durability" ? lossEvidence(run, totals) : convergenceEvidence(run, totals);
  };
  const all = properties.map((property) => ({ property, ...evidenceFor(property) }));
  return {
    held: Object.fromEntries(all.flatMap(({ property, held }) => (held ? [[property, held]] : []))),
    notChecked: Object.fromEntries(
      all.flatMap(({ property, notChecked }) => (notChecked ? [[property, notChecked]] : [])),
    ),
    unknown: all.flatMap(({ property, unknown = [] }) => unknown.map((doubt) => ({ ...doubt, property }))),
    warnings: [...all.flatMap(({ warnings = [] }) => warnings), ...overruledWarnings(run)],
  };
}

/** Checks that a worker read its writes back, and that it tracked every acknowledged write in its event log. */
function workerGaps({ index, result: { durability }, events }: WorkerData): EvidenceGap[] {
  if (durability === null) return [{ text: `worker ${index} did not read its writes back.`, fix: fixes.hung }];
  const { accesses, outcomes, outcome } = events;
  let logged = 0;
  for (let row = 0; accesses !== null && row < events.rows; row += 1) {
    if (effectOf(accesses, row) !== undefined && outcomes[outcome[row] ?? -1] === "ok") logged += 1;
  }
  if (durability.acknowledged < logged) {
    const text = `worker ${index} tracked ${plural(durability.acknowledged, "write")} for the read-back, but ${formatCount(logged)} were acknowledged.`;
    return [{ text, fix: fixes.report }];
  }
  const isEmpty = durability.acknowledged > 0 && durability.keysChecked + durability.keysUnread === 0;
  return isEmpty ? [{ text: `worker ${index} read none of its acknowledged writes back.`, fix: fixes.serve }] : [];
}

function unreadGaps({ keys_unread: unread, keys_checked: checked }: Totals): EvidenceGap[] {
  const text = `${plural(unread, "key")} could not be read back; the affected writes may be lost.`;
  return unread === 0 ? [] : [{ text, fix: checked > 0 ? fixes.faster : fixes.serve }];
}

const hasObjective = ({ objectives }: MeasuredRun, name: string): boolean =>
  objectives.some(({ metric }) => metric === name);

/**
 * Checks that the sample is large enough, which is required only if there is an objective. Without one, the evidence
 * just states the sample size. Fewer updates than inserts can be sampled, and the requirement does not cover them.
 */
function sampleSizeGaps({ workers }: MeasuredRun, totals: Totals): EvidenceGap[] {
  const { acknowledged, shown_loss: shown } = totals;
  const { inserts, updates, deletes } = samplesByKind(workers);
  const required = minDetectableLoss([inserts, { ...updates, readBack: updates.acknowledged }, deletes]);
  const hidesLosses =
    shown !== undefined && Math.round(required * acknowledged) > Math.ceil(acknowledged * detectableLoss.share);
  return hidesLosses ? [{ text: `${detectableLossText(totals)}.`, fix: fixes.more }] : [];
}

function lossEvidence(run: MeasuredRun, totals: Totals): Evidence {
  const isRequired = hasObjective(run, "lost_writes");
  const unknown = isRequired ? sampleSizeGaps(run, totals) : [];
  const revealing = countRevealingKeys(run, minRevealingKeys) ?? minRevealingKeys;
  const which = revealing === 0 ? "every key" : `all but ${plural(revealing, "key")}`;
  const overwritten = {
    check: "nothing-judged",
    text: `${which} written before the fault had been overwritten before being read, so lost writes could go undetected.`,
    fix: fixes.moreKeys,
  };
  if (revealing === 0) return isRequired ? { unknown: [...unknown, overwritten] } : { notChecked: overwritten.text };
  const warnings = isRequired && revealing < minRevealingKeys ? [overwritten] : [];
  return { held: durabilityEvidenceText(totals), unknown, warnings };
}

function convergenceEvidence(run: MeasuredRun, totals: Totals): Evidence {
  if (totals.missing === undefined) return { notChecked: "writes were not read back from each member" };
  const unsettled = unsettledGaps(run, totals);
  if (unsettled.length > 0) return { unknown: unsettled };
  const isRequired = hasObjective(run, "missing_writes");
  const unknown = isRequired ? sampleSizeGaps(run, totals) : [];
  const { silent, unexplained } = findSilentMembers(run, totals);
  if (silent.length === 0 && (totals.members ?? []).filter(({ keys }) => keys > 0).length < 2)
    return { notChecked: "only one pod could be read" };
  if (silent.length === 0) return { held: convergenceEvidenceText(totals) + comparedText(totals), unknown };
  const text = `${membersText(silent, totals.members)} answered for few or no keys, so missing writes cannot be detected there.`;
  if (isRequired) return { unknown: [...unknown, { text, fix: fixes.serve }] };
  if (unexplained.length === 0) return { notChecked: text };
  const stopped = `${membersText(unexplained, totals.members)} returned few or no keys after the load, and may have stopped serving.`;
  const fix = `${fixes.serve} If a member serves no reads by design, as a witness does, waive \`convergence\`.`;
  return { unknown: [{ text: stopped, fix }] };
}

function overruledWarnings({ workers }: MeasuredRun): EvidenceGap[] {
  const overruled = workers.reduce((sum, { result }) => sum + (result.durability?.overruled ?? 0), 0);
  const text = `${overruled} acknowledged writes were discarded by the system's conflict resolution; they do not count as lost.`;
  const fix = "The system's page in docs/reference explains when that happens.";
  return overruled === 0 ? [] : [{ check: "overruled-writes", text, fix }];
}
