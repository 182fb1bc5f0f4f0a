import { median } from "../../analysis/metrics/numbers.ts";
import { formatTenths, plural } from "../../analysis/report/format.ts";
import { endOfFault } from "../../schema/run.ts";
import { type ChainRun, type Findings, fixes, timeOf } from "./run.ts";
import type { TransactionLookup } from "./transaction-lookup.ts";
import { middleOfWait, never, releasesOf } from "./wait.ts";

/** Without `recover`, a shorter halt is never a violation. */
const shortestHaltMs = 10_000;
/** A halt lasts at least this many usual intervals between final blocks. With proof of work, long intervals occur by chance. */
const haltIntervals = { usual: 5, byDepth: 15 };
/** Fewer transactions without a block may all have been rejected or dropped. */
const fewestWaiting = 3;

export interface RecoveryLimits {
  /** The experiment's limit for the first final block after the last fault. */
  readonly recoverMs: number | undefined;
  wasShortOfCpu(fromMs: number, toMs: number): boolean;
}

/** Evidence that the chain should have finalized another block after its last one. */
interface Demand {
  /** A clause that completes "although". */
  readonly text: string;
  readonly untilMs: number;
  readonly isCertain: boolean;
}

/**
 * Judges whether the chain finalized blocks after the last fault, and still did when the load ended. Consensus protocols double their
 * timeouts while they lack a quorum, so a halt may take twice its length to end.
 *
 * @returns when the last gap between final blocks ended: infinity for a permanent halt, and undefined if nothing was waiting
 */
export function judgeRecovery(
  run: ChainRun,
  transactions: TransactionLookup,
  { recoverMs, wasShortOfCpu }: RecoveryLimits,
  found: Findings,
): number | undefined {
  const { terms, finals, measureFromMs } = run;
  const releases = releasesOf(run.faults);
  const releasedMs = Math.max(measureFromMs, ...releases);
  const backMs = Math.max(releasedMs, ...run.faults.flatMap((fault) => endOfFault(fault) ?? []));
  const timesMs = finals.steps.slice(1).map(({ atMs }) => atMs);
  const { intervalsMs } = finals;
  const lastMs = finals.steps.findLast(({ isLive }) => isLive)?.atMs ?? finals.steps[0]?.atMs ?? measureFromMs;
  const resumedMs = timesMs.find((atMs) => atMs > releasedMs);
  const demand = demandAfter(run, lastMs, transactions);

  const factor = run.settings.depth > 0 ? haltIntervals.byDepth : haltIntervals.usual;
  const usualMs = intervalsMs.length > 0 ? factor * median(intervalsMs) : recoverMs === undefined ? never : 0;
  const isTooLong = (haltedAtMs: number, untilMs: number): boolean =>
    untilMs - Math.max(haltedAtMs, backMs) >= Math.max(recoverMs ?? shortestHaltMs, usualMs, 2 * (backMs - haltedAtMs));
  const addHalt = (haltedAtMs: number, untilMs: number, detail: string): boolean => {
    const fromMs = Math.max(haltedAtMs, backMs);
    const after = releases.length > 0 && haltedAtMs <= backMs ? " after the last fault" : "";
    const text = `${terms.noProgress} for ${formatTenths(untilMs - fromMs)}${after}, ${detail}`;
    if (wasShortOfCpu(fromMs, untilMs)) {
      found.unknown.push({
        text: `${text}, but CPU was short.`,
        fix: fixes.again,
        property: "recovery",
        machine: true,
      });
      return false;
    }
    const cause = `the ${terms.chain} halted at ${terms.height} ${finals.at(haltedAtMs)}`;
    const atMs = Math.round(haltedAtMs - measureFromMs);
    found.violations.push({
      kind: "stalled-chain",
      cause,
      text: `${cause}: ${text}`,
      atMs,
      proof: lastHeights(run, untilMs),
    });
    return true;
  };

  if (demand?.isCertain && isTooLong(lastMs, demand.untilMs) && isAnswering(run))
    return addHalt(lastMs, demand.untilMs, `although ${demand.text}`) ? never : demand.untilMs;
  const haltedAtMs = timesMs.findLast((atMs) => atMs <= releasedMs) ?? measureFromMs;
  const outlastsLoad = releasedMs >= measureFromMs + run.spec.phases.measureMs;
  if (recoverMs !== undefined && releases.length > 0 && resumedMs !== undefined && isTooLong(haltedAtMs, resumedMs))
    addHalt(haltedAtMs, resumedMs, `and \`recover\` allows ${formatTenths(recoverMs)}`);
  else if (outlastsLoad && (demand !== undefined || resumedMs === undefined))
    found.notChecked.recovery = "a fault lasted until the end of the load";
  else if (demand !== undefined) {
    const silence = `${terms.noProgress} in the last ${formatTenths(demand.untilMs - lastMs)}, although ${demand.text}`;
    const why = isAnswering(run) ? "that is too little to prove a halt" : "the members that were ahead did not answer";
    found.unknown.push({ text: `${silence}; ${why}.`, fix: fixes.halt, property: "recovery" });
  } else if (resumedMs === undefined)
    found.notChecked.recovery = `the load sent no ${terms.transactions}${releases.length > 0 ? " after the last fault" : ""}`;
  else {
    const first =
      releases.length > 0 ? `${terms.progress} ${formatTenths(resumedMs - releasedMs)} after the last fault; ` : "";
    const growth = `${terms.finalHeight} ${finals.at(never)} at ${timeOf(run, timesMs.at(-1) ?? lastMs)}`;
    found.held.recovery = `${first}the ${terms.chain} reached ${growth}`;
  }
  return demand?.untilMs;
}

/** A chain without empty blocks stands still when it is idle, so a halt shows only in what was waiting. */
function demandAfter(run: ChainRun, lastMs: number, transactions: TransactionLookup): Demand | undefined {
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
  const isCertain = waiting.length >= fewestWaiting;
  const headRoseMs = heads.steps.at(-1)?.atMs ?? lastMs;
  if (headRoseMs > middleOfWait(all) || waiting.some(({ isIncluded }) => !isIncluded))
    return { text, untilMs: endMs, isCertain };
  // All transactions are in blocks, and the chain is idle. Its last blocks wait for finality no longer than earlier ones did.
  const longestMs = intervalsMs.reduce((most, ms) => Math.max(most, ms), 0);
  return headRoseMs - lastMs <= 1.5 * longestMs ? undefined : { text, untilMs: headRoseMs, isCertain };
}

/** Returns true if the members that answered at the end would have shown a new final block. */
function isAnswering({ timelines, finals }: ChainRun): boolean {
  const answering = timelines.map((timeline) => timeline.at()).filter(({ state }) => state === "ok");
  return answering.length === timelines.length || answering.some(({ final }) => final >= finals.at(never));
}

function lastHeights(run: ChainRun, untilMs: number) {
  const rows = run.spec.endpoints.slice(0, 10).map(({ pod }, place) => {
    const { head = -1, final = -1, atMs = 0, problem = "" } = run.timelines[place]?.at(untilMs - 1) ?? {};
    return [
      pod,
      ...[head, final].map((height) => (height < 0 ? "–" : String(height))),
      timeOf(run, atMs),
      problem || "–",
    ];
  });
  return { caption: "The members during the halt", heads: ["member", "head:", "final:", "since:", "error"], rows };
}
