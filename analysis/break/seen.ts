import { violationKinds } from "../../checkers/index.ts";
import { faultTraits } from "../../schema/faults.ts";
import { endOfFault } from "../../schema/run.ts";
import { type Broken, defaultRecoverMs, type Seen } from "../../schema/study/break.ts";
import { stallOf } from "../../schema/study/fault-choices.ts";
import type { ObjectiveResult, Summary } from "../../schema/summary.ts";
import { wasShortOfCpu } from "../checks/machine.ts";
import type { WholeRun } from "../measured-run.ts";
import { isCountExceeded } from "../objectives.ts";
import { formatMs, meantText } from "../report/format.ts";
import { eachOperation } from "../results/events.ts";
import type { Analysis } from "../summary.ts";

/** Checks that doubt single faults: such a run still tells of all others. */
const ofFaults = ["faults", "links"];
/** A crash is the machine's when CPU was short for so long before it. */
const beforeCrashMs = 10_000;

/**
 * What broke in a run, and what its faults did.
 *
 * @param recoverMs Time in which the network has to serve again after the last fault
 */
export function seenIn({ summary, whole }: Pick<Analysis, "summary" | "whole">, recoverMs: number): Seen {
  const { verdict, reasons, faults } = summary;
  if (whole === null) return { tells: false, broken: [], faults: [] };
  const since = (atMs: number | null): number | null => (atMs === null ? null : Math.round(atMs - whole.measureFromMs));
  const isComplete = whole.workers.every(({ result }) => result.phases.some(({ name }) => name === "cooldown"));
  const serving = isComplete ? recovers(whole, recoverMs) : "unknown";
  const isDoubted = verdict === "invalid" && reasons.some(({ check }) => !ofFaults.includes(check));
  return {
    tells: !isDoubted && serving !== "unknown",
    broken: [
      ...violations(summary),
      ...crashes(summary, whole),
      ...(typeof serving === "object" ? [serving] : []),
      ...(isComplete ? missed(summary) : []),
    ],
    faults: faults.map((fault) => ({
      kind: fault.kind,
      whom: meantText(fault),
      ...(fault.members.length > 0 && { pods: fault.members.map(({ pod }) => pod) }),
      atMs: fault.applied ? since(fault.actedAtMs) : null,
      backMs: since(endOfFault(fault)),
      ...(faultTraits[fault.kind].isReplaced && fault.forMs !== undefined && { downMs: fault.forMs }),
      leaderMs: fault.leaderAfter === fault.leaderBefore ? null : since(fault.leaderAfterAtMs),
    })),
  };
}

/** Returns one finding for each kind of violation that a checker reported and that no objective allows. */
export function violations({ checkers = [] }: Summary): Broken[] {
  const all = checkers.flatMap((checker) => checker.violations).filter(({ allowed }) => !allowed);
  const firsts = all.filter(({ kind }, position) => all.findIndex((one) => one.kind === kind) === position);
  return firsts.map(({ kind, at_ms, text }) => ({ what: kind, atMs: at_ms, text }));
}

/** Members that ended by themselves, but for those that a machine without free CPU gave up. */
function crashes({ objectives, members }: Summary, whole: WholeRun): Broken[] {
  const isUnwanted = objectives.some(({ metric, met }) => metric === "restarts" && !met);
  const first = members?.changes.find(({ by }) => by === "itself");
  if (!isUnwanted || first === undefined || wasShortOfCpu(whole, first.atMs - beforeCrashMs, first.atMs)) return [];
  return [
    {
      what: "crash",
      atMs: Math.round(first.atMs - whole.measureFromMs),
      text: `${first.pod}: ${first.what}`,
    },
  ];
}

/** `unknown`: the network did not recover, but the run ended too early, or the machine was short of CPU. */
type Recovery = Broken | "yes" | "unknown";

/**
 * Checks that the network made progress after the last fault, if a checker observes progress, and then served again. Consensus
 * protocols double their timeouts while they lack a quorum, so a halt may take twice its length to end.
 */
function recovers(whole: WholeRun, recoverMs: number): Recovery {
  const { conductor, measureFromMs, checked, spec } = whole;
  const ends = conductor.faults.flatMap((fault) => endOfFault(fault) ?? replacedAt(fault, whole) ?? []);
  const lastMs = Math.max(measureFromMs, ...ends);
  const [progress] = checked.flatMap(({ judgement }) => judgement.progress ?? []);
  const what = stallOf(whole.experiment)?.finding;
  if (progress === undefined || what === undefined) return servesAgain(whole, lastMs, recoverMs);
  const { timesMs, untilMs, text } = progress;
  const haltedAtMs = timesMs.findLast((atMs) => atMs <= lastMs) ?? measureFromMs;
  const resumedAtMs = timesMs.find((atMs) => atMs > lastMs);
  const silentMs = (resumedAtMs ?? untilMs) - lastMs;
  if (silentMs < Math.max(recoverMs, 2 * (lastMs - haltedAtMs))) {
    const servingMs = Math.min(recoverMs, Math.max(defaultRecoverMs, spec.timeoutMs));
    return resumedAtMs === undefined ? "unknown" : servesAgain(whole, resumedAtMs, servingMs);
  }
  if (wasShortOfCpu(whole, lastMs, lastMs + silentMs)) return "unknown";
  const atMs = Math.round(haltedAtMs - measureFromMs);
  return { what, atMs, text: `${text} for ${formatMs(silentMs)} after the last fault was over` };
}

/** Checks that every operation succeeded again soon after `lastMs`. */
function servesAgain(whole: WholeRun, lastMs: number, recoverMs: number): Recovery {
  const { workers, measureFromMs, spec } = whole;
  const endMs = measureFromMs + spec.phases.measureMs;
  const answered = new Map<string, number>();
  eachOperation(workers, ({ name, ok, intendedMs, completedMs }) => {
    if (intendedMs < lastMs && completedMs < lastMs) return;
    const earliest = answered.get(name) ?? Number.POSITIVE_INFINITY;
    answered.set(name, ok ? Math.min(earliest, Math.max(lastMs, completedMs)) : earliest);
  });
  const [slowest] = [...answered].sort(([, a], [, b]) => b - a);
  if (slowest === undefined) return "yes";
  const [operation, atMs] = slowest;
  const silentMs = Math.min(atMs, endMs) - lastMs;
  if (silentMs < recoverMs) return atMs > endMs ? "unknown" : "yes";
  if (wasShortOfCpu(whole, lastMs, lastMs + silentMs)) return "unknown";
  const text = `no ${operation} succeeded for ${formatMs(silentMs)} after the last fault was over`;
  return { what: "no-recovery", atMs: Math.round(lastMs - measureFromMs), text };
}

/** When new pods had taken the place of all that a fault had ended, though they never got ready. */
function replacedAt({ members }: WholeRun["conductor"]["faults"][number], { conductor }: WholeRun): number | undefined {
  const seen = members.map(
    ({ replacementUid }) => conductor.members?.pods.find(({ uid }) => uid === replacementUid)?.seenAtMs,
  );
  return seen.length === 0 || seen.includes(undefined) ? undefined : Math.max(...seen.map((atMs) => atMs ?? 0));
}

/** Lists the written objectives that a valid run missed. On a busy machine, only counts above their limit are findings. */
function missed({ verdict, objectives, warnings }: Summary): Broken[] {
  if (verdict !== "fail") return [];
  const isBusy = warnings.some(({ machine }) => machine);
  const ownFindings = ["restarts", ...[...violationKinds().values()].map(({ metric }) => metric)];
  const isOwn = ({ metric, implied }: ObjectiveResult) => implied !== true && !ownFindings.includes(metric);
  return objectives
    .filter((objective) => !objective.met && objective.value !== null && isOwn(objective))
    .filter((objective) => !isBusy || isCountExceeded(objective))
    .map(({ metric, reason = "" }) => ({ what: fileName(metric), atMs: null, text: `${metric}: ${reason}` }));
}

/** `max(notes_to_copy)` becomes `max-notes-to-copy`. */
export const fileName = (metric: string): string =>
  metric
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-|-$/g, "")
    .slice(0, 40);
