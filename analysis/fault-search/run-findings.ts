import { allCheckers, violationKinds } from "../../schema/checkers/registry.ts";
import { crashPointsText } from "../../schema/faults/crash-points.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { hasAffectedLinks } from "../../schema/links/link-set.ts";
import type { PropertyResult, Summary } from "../../schema/results/summary.ts";
import { endOfFault, type FaultEvidence } from "../../schema/run/spec.ts";
import type { ObservedFailure, RunFindings } from "../../schema/study/fault-search.ts";
import { CheckFindings } from "../checks/check.ts";
import { outagesExplaining } from "../checks/cluster-outage.ts";
import { wasShortOfCpu } from "../checks/cpu-starvation.ts";
import { faultsCheck } from "../checks/faults.ts";
import { findUnusableVersion } from "../checks/upgrades.ts";
import { beforeCrashMs } from "../damage/certain-crashes.ts";
import type { CompleteRun } from "../measured-run.ts";
import { unexpectedExits } from "../metrics/pod-changes.ts";
import { isCountExceeded } from "../objectives.ts";
import { faultTargetText } from "../report/format.ts";
import type { Analysis } from "../summary.ts";

/** These checks invalidate individual faults, not the entire run. */
const faultChecks = ["faults", "links"];

export const isValidApartFromFaults = ({ reasons }: Summary): boolean =>
  reasons.every(({ check }) => faultChecks.includes(check));

/** Derives the findings of a run from the results that decided its verdict, and lists what its faults did. */
export function runFindingsOf({ summary, completeRun }: Pick<Analysis, "summary" | "completeRun">): RunFindings {
  if (completeRun === null || findUnusableVersion(completeRun) !== undefined)
    return { conclusive: false, broken: [], faults: [] };
  const since = (atMs: number | null): number | null =>
    atMs === null ? null : Math.round(atMs - completeRun.measureFromMs);
  const isComplete = completeRun.workers.every(({ result }) => result.phases.some(({ name }) => name === "cooldown"));
  const broken = [
    ...violationFindings(summary),
    ...crashFindings(summary, completeRun),
    ...(isComplete ? missedObjectiveFindings(summary) : []),
  ];
  // A missed objective that is not a finding, such as a crash on a busy machine, does not show that the network
  // survived either.
  const isUnexplained = broken.length === 0 && summary.objectives.some(({ met }) => !met);
  const isValid = isValidApartFromFaults(summary);
  const notChecked = summary.properties?.filter(({ state }) => state === "not-checked").map(({ name }) => name) ?? [];
  return {
    conclusive: isComplete && isValid && !isUnexplained && summary.properties?.every(isDecided) === true,
    broken,
    ...(notChecked.length > 0 && { notChecked }),
    faults: summary.faults.map((fault) => ({
      kind: fault.kind,
      whom: `${faultTargetText(fault)}${crashPointsText(fault)}`,
      ...(fault.members.length > 0 && { pods: fault.members.map(({ pod }) => pod) }),
      atMs: fault.applied ? since(fault.actedAtMs) : null,
      ...(fault.applied && isUnverified(fault, summary, completeRun) && { isUnproved: true }),
      ...(isPartial(fault) && { isPartial: true }),
      backMs: since(endOfFault(fault)),
      ...(faultTraits[fault.kind].isReplaced && fault.forMs !== undefined && { downMs: fault.forMs }),
      ...(fault.crashAgain && { crashesAgain: true }),
      ...(fault.diskActivity && { diskActivity: fault.diskActivity }),
      leaderMs: fault.leaderAfter === fault.leaderBefore ? null : since(fault.leaderAfterAtMs),
    })),
  };
}

/** Returns false if the run lacks the evidence for a property that a run of the search could have had. */
function isDecided({ state, waived, checker }: PropertyResult): boolean {
  if (state !== "not-checked") return state !== "unknown";
  return (
    waived === true || !allCheckers().some(({ name, isRequiredBySearch }) => name === checker && isRequiredBySearch)
  );
}

/**
 * Returns true if a validity check could not verify a fault. Link measurements are evaluated for all link faults
 * together.
 */
function isUnverified(fault: FaultEvidence, { checks }: Summary, { spec, conductor }: CompleteRun): boolean {
  if (hasAffectedLinks(fault) && checks.some(({ check, outcome }) => check === "links" && outcome === "failed"))
    return true;
  const found = new CheckFindings();
  const planned = spec.faults
    .filter(({ index }) => index === fault.index)
    .map((one) => ("program" in one && isPartial(fault) ? { ...one, crashes: undefined } : one));
  faultsCheck({ spec: { ...spec, faults: planned }, conductor }, found);
  return found.all.some(({ severity }) => severity === "failure");
}

/** Returns true if some members crashed during an upgrade, and others did not reach their crash points. */
function isPartial({ kind, members }: FaultEvidence): boolean {
  const crashes = members.flatMap(({ secondCrash }) =>
    secondCrash === undefined ? [] : secondCrash?.crashed === true,
  );
  return faultTraits[kind].changes === "version" && crashes.includes(true) && crashes.includes(false);
}

/** Returns one finding for each kind of violation that a checker reported and that no objective or waiver allows. */
export function violationFindings({ checkers = [] }: Summary): ObservedFailure[] {
  const all = checkers.flatMap((checker) => checker.violations).filter(({ allowed }) => !allowed);
  const firsts = all.filter(({ kind }, position) => all.findIndex((one) => one.kind === kind) === position);
  return firsts.map(({ kind, at_ms, text }) => ({ what: kind, atMs: at_ms, text }));
}

/**
 * Returns a finding if there were more crashes than the experiment allows. Crashes during a CPU shortage or an
 * outage of the cluster count only if they show a defect, such as a panic.
 */
function crashFindings({ objectives }: Summary, whole: CompleteRun): ObservedFailure[] {
  const exits = unexpectedExits(whole).filter(
    ({ pod, atMs }) =>
      whole.certainCrashes.some((crash) => crash.pod === pod && crash.atMs === atMs) ||
      (!wasShortOfCpu(whole, atMs - beforeCrashMs, atMs) && outagesExplaining(whole, atMs, atMs).length === 0),
  );
  const isExceeded = objectives.some(({ metric, max = Infinity }) => metric === "restarts" && exits.length > max);
  const [first] = exits;
  if (!isExceeded || first === undefined) return [];
  return [{ what: "crash", atMs: Math.round(first.atMs - whole.measureFromMs), text: `${first.pod}: ${first.what}` }];
}

/**
 * Returns a finding for each user-defined objective that a run missed. A fault that was not applied can explain a
 * value that is too low, but not one that is too high. On a busy machine, only counts above their limit are findings.
 */
function missedObjectiveFindings(summary: Summary): ObservedFailure[] {
  const { verdict, objectives, warnings, reasons } = summary;
  if (reasons.some(({ check }) => check !== "faults")) return [];
  const isBusy = warnings.some(({ machine }) => machine);
  const reported = ["restarts", ...violationFindings(summary).map(({ what }) => violationKinds().get(what)?.metric)];
  return objectives
    .filter(({ met, value, implied, metric }) => !met && value !== null && !implied && !reported.includes(metric))
    .filter(({ value, max = Infinity }) => verdict === "fail" || Number(value) > max)
    .filter((objective) => !isBusy || isCountExceeded(objective))
    .map(({ metric, reason = "" }) => ({ what: metricSlug(metric), atMs: null, text: `${metric}: ${reason}` }));
}

/** Converts a metric into a file name. For example, `max(notes_to_copy)` becomes `max-notes-to-copy`. */
export const metricSlug = (metric: string): string =>
  metric
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-|-$/g, "")
    .slice(0, 40);
