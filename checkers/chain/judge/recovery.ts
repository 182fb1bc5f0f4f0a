import { median } from "../../../analysis/metrics/numbers.ts";
import { formatTenths, plural } from "../../../analysis/report/format.ts";
import { endOfFault } from "../../../schema/run/spec.ts";
import { endOfStart } from "../../shared/operation-history.ts";
import { haltIntervals, recurringHalts } from "../recurring-halts.ts";
import { heightTable } from "../report/height-table.ts";
import {
  describeRecurringHalts,
  describeShutOut,
  describeTrailingFinality,
  type LastingDamage,
} from "./lasting-damage.ts";
import { type ChainFindings, type ChainRun, fixes, formatRunTime, type RecoveryLimits, unknownForCpu } from "./run.ts";
import { faultReleaseTimes, never, settleMidpointMs } from "./settle-period.ts";
import { findShutOut, minPendingTransactions } from "./shut-out-transactions.ts";
import type { TransactionLookup } from "./transaction-lookup.ts";

/** The minimum length of a halt that counts as a violation if the experiment does not set `recover`. */
const minHaltMs = 10_000;

/** Evidence that the chain should have finalized another block after its last one. */
interface PendingWork {
  /** A description of the evidence, worded to follow "although" in a message. */
  readonly text: string;
  readonly untilMs: number;
  readonly isCertain: boolean;
}

/** The times at which the faults ended. Without faults, both are the start of the measure phase. */
interface FaultEndTimes {
  readonly hasFaults: boolean;
  /** The time at which the last fault stopped affecting a member. */
  readonly releasedMs: number;
  /** The time at which all members were ready again. */
  readonly readyMs: number;
}

/** A period in which the chain went too long without a new final block. */
interface Halt {
  readonly fromMs: number;
  readonly untilMs: number;
  /** A short description of the halt for the run's verdict. */
  readonly cause: string;
  /** A clause that explains why the halt was too long. */
  readonly detail: string;
}

/**
 * Checks that the chain finalized blocks after the last fault and was still doing so when the load ended.
 *
 * @returns the end time of the last gap between final blocks: infinity for a permanent halt, or undefined if no work
 * was pending
 */
export function judgeRecovery(
  run: ChainRun,
  transactions: TransactionLookup,
  limits: RecoveryLimits,
  findings: ChainFindings,
): number | undefined {
  const { terms, finals, measureFromMs } = run;
  const { recoverMs } = limits;
  const end = faultEndTimesOf(run);
  const timesMs = finals.steps.slice(1).map(({ atMs }) => atMs);
  const lastMs = finals.steps.findLast(({ isLive }) => isLive)?.atMs ?? finals.steps[0]?.atMs ?? measureFromMs;
  const pendingWork = findPendingWork(run, lastMs, transactions);
  const isTooLong = (fromMs: number, untilMs: number) => untilMs >= haltDeadlineMs(run, end, fromMs, recoverMs);

  if (pendingWork?.isCertain && isTooLong(lastMs, pendingWork.untilMs) && isProgressObservable(run)) {
    const cause = `the ${terms.chain} halted at ${terms.height} ${finals.at(lastMs)}`;
    const halt = { fromMs: lastMs, untilMs: pendingWork.untilMs, cause, detail: `although ${pendingWork.text}` };
    return reportHalt(run, end, halt, limits, findings) ? never : pendingWork.untilMs;
  }
  const haltedMs = timesMs.findLast((atMs) => atMs <= end.releasedMs) ?? measureFromMs;
  const resumedMs = timesMs.find((atMs) => atMs > end.releasedMs);
  const shutOut = findShutOut(
    run,
    transactions,
    end.readyMs,
    haltDeadlineMs(run, end, end.readyMs, recoverMs) - end.readyMs,
  );
  const loadEndMs = measureFromMs + run.spec.phases.measureMs;
  const steadyFromMs = Math.max(end.readyMs, endOfStart(measureFromMs - run.spec.phases.warmupMs, loadEndMs));
  const halts = recurringHalts(timesMs, run.settings.depth, steadyFromMs, run.all.endMs);
  // Older recorders did not wait to see whether such damage lasts.
  const damage = run.all.lags && (describeRecurringHalts(run, halts) ?? describeTrailingFinality(run));
  const isLeftToProbes = shutOut?.whyUnproved !== undefined && shutOut.haveFailed;
  const outlastsLoad = end.releasedMs >= loadEndMs;
  if (recoverMs !== undefined && end.hasFaults && resumedMs !== undefined && isTooLong(haltedMs, resumedMs)) {
    const cause = `the ${terms.chain} recovered too late`;
    const detail = `and \`recover\` allows ${formatTenths(recoverMs)}`;
    reportHalt(run, end, { fromMs: haltedMs, untilMs: resumedMs, cause, detail }, limits, findings);
  } else if (outlastsLoad && (pendingWork !== undefined || resumedMs === undefined)) {
    findings.notChecked.recovery = "a fault lasted until the end of the load";
  } else if (pendingWork !== undefined) {
    const silence = `${terms.noProgress} in the last ${formatTenths(pendingWork.untilMs - lastMs)}, although ${pendingWork.text}`;
    const why = isProgressObservable(run)
      ? "that is too little to prove a halt"
      : "the members that were ahead did not answer";
    findings.unknown.push({ text: `${silence}; ${why}.`, fix: fixes.halt, property: "recovery" });
  } else if (shutOut !== undefined && !isLeftToProbes) {
    reportDamage(run, describeShutOut(run, shutOut), limits, findings);
  } else if (damage !== undefined) {
    reportDamage(run, damage, limits, findings);
  } else if (shutOut !== undefined) {
    findings.notChecked.recovery = `${shutOut.cause}, but ${shutOut.whyUnproved}`;
  } else if (resumedMs === undefined) {
    const sentAfter = transactions.includedDueMs.all.some((dueMs) => dueMs > end.releasedMs);
    findings.notChecked.recovery = sentAfter
      ? `the ${terms.transactions} after the last fault are in ${terms.blocks}, but the ${terms.finalHeight} did not exceed its earlier peak`
      : `the load sent no ${terms.transactions}${end.hasFaults ? " after the last fault" : ""}`;
  } else {
    const first = `${terms.progress} ${formatTenths(resumedMs - end.releasedMs)} after the last fault; `;
    const growth = `${terms.finalHeight} ${finals.at(never)} at ${formatRunTime(run, timesMs.at(-1) ?? lastMs)}`;
    findings.held.recovery = `${end.hasFaults ? first : ""}the ${terms.chain} reached ${growth}`;
  }
  return pendingWork?.untilMs;
}

export function faultEndTimesOf({ faults, measureFromMs }: ChainRun): FaultEndTimes {
  const releases = faultReleaseTimes(faults);
  const releasedMs = Math.max(measureFromMs, ...releases);
  const readyMs = Math.max(releasedMs, ...faults.flatMap((fault) => endOfFault(fault) ?? []));
  return { hasFaults: releases.length > 0, releasedMs, readyMs };
}

/**
 * Returns the time at which a halt becomes a violation. Consensus protocols double their timeouts while they lack a
 * quorum, so recovery may take twice as long as the outage itself.
 */
function haltDeadlineMs(
  run: ChainRun,
  { readyMs }: FaultEndTimes,
  haltedMs: number,
  recoverMs: number | undefined,
): number {
  const { intervalsMs } = run.finals;
  const factor = run.settings.depth > 0 ? haltIntervals.byDepth : haltIntervals.usual;
  const usualMs = intervalsMs.length > 0 ? factor * median(intervalsMs) : recoverMs === undefined ? never : 0;
  return Math.max(haltedMs, readyMs) + Math.max(recoverMs ?? minHaltMs, usualMs, 2 * (readyMs - haltedMs));
}

/**
 * Reports a halt: as an unknown result if a CPU shortage may have caused it, and otherwise as a violation.
 *
 * @returns true if the halt is a violation
 */
function reportHalt(
  run: ChainRun,
  end: FaultEndTimes,
  halt: Halt,
  limits: RecoveryLimits,
  findings: ChainFindings,
): boolean {
  const { untilMs, cause } = halt;
  const fromMs = Math.max(halt.fromMs, end.readyMs);
  const after = end.hasFaults && halt.fromMs <= end.readyMs ? " after the last fault" : "";
  const text = `${run.terms.noProgress} for ${formatTenths(untilMs - fromMs)}${after}, ${halt.detail}`;
  if (limits.wasShortOfCpu(fromMs, untilMs)) {
    findings.unknown.push(unknownForCpu("recovery", text));
    return false;
  }
  const members = run.timelines.map((timeline, memberIndex) => ({
    pod: run.spec.endpoints[memberIndex]?.pod ?? "",
    timeline,
    measure: "final" as const,
  }));
  findings.violations.push({
    kind: "stalled-chain",
    cause,
    text: `${cause}: ${text}`,
    atMs: Math.round(halt.fromMs - run.measureFromMs),
    proof: heightTable(run, "The members during the halt", members, untilMs - 1),
  });
  return true;
}

/** Reports damage as a violation, unless the evidence is too weak or a CPU shortage may have caused it. */
function reportDamage(run: ChainRun, damage: LastingDamage, limits: RecoveryLimits, findings: ChainFindings): void {
  const { cause, fromMs, text = cause, doubt } = damage;
  const property = "recovery";
  if (limits.wasShortOfCpu(fromMs, run.all.endMs)) findings.unknown.push(unknownForCpu(property, cause));
  else if (doubt !== undefined) findings.unknown.push({ text: `${cause}, ${doubt.text}.`, fix: doubt.fix, property });
  else findings.violations.push({ kind: "stalled-chain", cause, text, atMs: Math.round(fromMs - run.measureFromMs) });
}

/**
 * Returns evidence that work was pending after `lastMs`. A chain without empty blocks stops growing when it is idle, so
 * only pending work distinguishes a halt from idleness.
 */
function findPendingWork(run: ChainRun, lastMs: number, transactions: TransactionLookup): PendingWork | undefined {
  const { terms, heads, all } = run;
  const { intervalsMs } = run.finals;
  const endMs = Math.max(...run.workers.map((worker) => worker.endMs));
  if (transactions.sent === 0) {
    const mayBeIdle = run.settings.operations.length > 0 && intervalsMs.length === 0;
    if (mayBeIdle || lastMs >= (all.lastDueMs ?? 0)) return undefined;
    return { text: "the load continued", untilMs: endMs, isCertain: intervalsMs.length >= 2 };
  }
  const waiting = transactions.outstanding.filter(({ dueMs }) => dueMs > lastMs);
  if (waiting.length === 0) return undefined;
  const text = `${plural(waiting.length, terms.transaction, terms.transactions)} ${waiting.length === 1 ? "was" : "were"} sent since`;
  const isCertain = waiting.length >= minPendingTransactions;
  const headRoseMs = heads.steps.at(-1)?.atMs ?? lastMs;
  if (headRoseMs > settleMidpointMs(all) || waiting.some(({ isIncluded }) => !isIncluded))
    return { text, untilMs: endMs, isCertain };
  // All transactions are in blocks and the chain is idle. That is normal unless its last blocks have waited much longer
  // for finality than earlier blocks did.
  const longestMs = intervalsMs.reduce((most, ms) => Math.max(most, ms), 0);
  return headRoseMs - lastMs <= 1.5 * longestMs ? undefined : { text, untilMs: headRoseMs, isCertain };
}

/** Returns true if the members that responded at the end would have revealed a new final block, had there been one. */
function isProgressObservable({ timelines, finals }: ChainRun): boolean {
  const responsive = timelines.map((timeline) => timeline.at()).filter(({ state }) => state === "ok");
  return responsive.length === timelines.length || responsive.some(({ final }) => final >= finals.at(never));
}
