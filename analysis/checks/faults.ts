import { crashPointWaitMs } from "../../schema/faults/crash-points.ts";
import { containerDowntimeMs } from "../../schema/faults/evidence.ts";
import { faultTraits, kindNeeds, targetMemberCount } from "../../schema/faults/faults.ts";
import { runRolesIn } from "../../schema/faults/sequences.ts";
import { type BlockEvent, hasUnknownStart, isBlockEvent } from "../../schema/faults/timing.ts";
import { linksOf } from "../../schema/links/link-set.ts";
import { isTopologySelector } from "../../schema/placement/zones.ts";
import type { FaultEvidence, PlannedFault, PlannedLinkFault, PlannedMemberFault } from "../../schema/run/spec.ts";
import type { RunExecution } from "../measured-run.ts";
import { faultName, faultTargetText, formatMs, plural } from "../report/format.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { validityThresholds } from "./thresholds.ts";
import { checkUpgrade, checkVersionsCanStart } from "./upgrades.ts";

const fixes = reasons.faults;

/** Checks that every planned fault was applied to its target at the planned time. */
export const faultsCheck: ValidityCheck<RunExecution> = ({ spec, conductor }, found) => {
  checkVersionsCanStart({ spec, conductor }, found);
  if (spec.faults.length === 0) return found.all.length === 0 ? null : "";
  for (const planned of spec.faults) {
    const evidence = conductor.faults.find((fault) => fault.index === planned.index);
    if (evidence === undefined) found.failure(`${faultName(planned)}: there is no evidence of it.`, fixes.look);
    else checkFault(withActualDuration(planned, evidence), evidence, { spec, conductor }, found);
  }
  const delays = conductor.faults.flatMap((fault) =>
    fault.actedAtMs === null ? [] : fault.actedAtMs - fault.plannedAtMs,
  );
  return `${plural(spec.faults.length, "fault")} proved applied, at most ${formatMs(Math.max(0, ...delays))} after the planned time.`;
};

/** A fault that an event ended is checked like one that was planned with its actual duration. */
const withActualDuration = (planned: PlannedFault, { endedByEvent, forMs }: FaultEvidence): PlannedFault =>
  planned.until !== undefined && endedByEvent && forMs !== undefined ? { ...planned, forMs } : planned;

function checkFault(planned: PlannedFault, evidence: FaultEvidence, run: RunExecution, found: CheckFindings): void {
  const name = faultName(planned);
  const { actedAtMs } = evidence;
  const { warmupMs, measureMs } = run.spec.phases;
  const startAtMs = run.conductor.startAtMs ?? 0;
  const measureFromMs = startAtMs + warmupMs;
  if (!evidence.applied || actedAtMs === null) {
    const missedHeight = evidence.height === undefined ? fixes.heightAtStart : fixes.heightNotReached;
    const missed = isBlockEvent(planned.when) ? missedHeight : fixes.event;
    const ofFault =
      evidence.diskActivity !== undefined && crashPointWaitMs(evidence) > 0 ? fixes.crashPoint : fixes.look;
    const usual = evidence.answers === undefined ? ofFault : fixes.request;
    const hasWaited = hasUnknownStart(planned.when) && evidence.plannedAtMs >= measureFromMs + planned.atMs;
    const outcome = evidence.cutShort ? "took effect, but was not verified" : "was not applied";
    const text = `${name} ${outcome}: ${evidence.reason ?? "the conductor gives no reason"}.`;
    if (hasWaited && actedAtMs === null && !("switch" in planned)) found.missingEvent(text, missed);
    else if ("program" in planned) found.missingEvent(text, "switch" in planned ? fixes.upgradeHeight : fixes.rollout);
    else if (faultTraits[planned.kind].isGradual && actedAtMs !== null)
      found.missingEvent(`${name} did not restart all its members before the run ended.`, fixes.plannedRollout);
    else found.failure(text, usual);
    return;
  }
  if ("links" in planned) {
    checkLinks(planned, evidence, found);
  } else if ("program" in planned) {
    checkUpgrade(planned, evidence, run, found);
  } else if ("request" in planned) {
    const wanted = targetMemberCount(targetOf(planned, evidence));
    const ok = evidence.answers?.filter((one) => one.ok).length ?? 0;
    if (ok !== wanted) found.failure(`${name} targeted ${plural(wanted, "pod")}, but succeeded at ${ok}.`, fixes.look);
  } else if ("target" in planned) {
    checkTarget(planned, evidence, found);
    if (planned.forMs === undefined || faultTraits[planned.kind].isReplaced) checkRestart(planned, evidence, found);
    else checkDuration(planned, evidence, found);
    checkRestartDelay(planned, evidence, found);
    checkCrashPoints(planned, evidence, found);
  }
  if (planned.until !== undefined && !evidence.endedByEvent) {
    const event = `the event ${planned.until.event} of fault ${planned.until.after + 1}`;
    found.missingEvent(
      `${name} was to last until ${event}, which did not occur within ${formatMs(planned.forMs ?? 0)}.`,
      fixes.event,
    );
  }
  if (isBlockEvent(planned.when) && !("switch" in planned)) checkHeight(evidence, planned.when, found);
  if (isResolvedAtRunTime(planned)) checkCollisions(evidence, run, found);
  const delayMs = actedAtMs - evidence.plannedAtMs;
  const lastAtMs = Math.max(actedAtMs, ...evidence.members.map(({ secondCrash }) => secondCrash?.atMs ?? 0));
  if (lastAtMs >= measureFromMs + measureMs || actedAtMs < startAtMs) {
    found.failure(`${name} acted outside the measure phase, so its effect was not measured.`, fixes.look);
  } else if (delayMs > validityThresholds.faultDelayMs) {
    found.warning(`${name} acted ${formatMs(delayMs)} after the planned time.`, fixes.late);
  }
}

/** The members on a node, in a zone, or with a share of a chain's current weight are known only once a fault is injected. */
const isChosenAtRunTime = (target: PlannedMemberFault["target"]): boolean =>
  isTopologySelector(target) || "weight" in target;

/** A rollout replaces all pods of the StatefulSets that its target is in. */
const targetOf = ({ target }: Pick<PlannedMemberFault, "target">, evidence: FaultEvidence) =>
  isChosenAtRunTime(target) || kindNeeds(evidence.kind, "rollout") ? (evidence.target ?? target) : target;

/**
 * Returns true if a fault's start time, duration or members are determined at run time, so validation could not rule out an
 * overlap with another fault.
 */
const isResolvedAtRunTime = (fault: PlannedFault): boolean =>
  hasUnknownStart(fault.when) ||
  faultTraits[fault.kind].isGraceful === true ||
  crashPointWaitMs(fault) > 0 ||
  ("target" in fault && (isChosenAtRunTime(fault.target) || runRolesIn(fault.target).length > 0));

/** Checks that a fault started within one block of its height. */
function checkHeight(fault: FaultEvidence, { delay }: BlockEvent, found: CheckFindings): void {
  const name = faultName(fault);
  const { wanted = 0, seen = null } = fault.height ?? {};
  if (seen === null || seen < wanted) found.failure(`${name} has no evidence that its height was reached.`, fixes.look);
  else if (seen > wanted + 1 && !delay)
    found.warning(`${name} acted at height ${seen} instead of ${wanted}.`, fixes.heightLate);
}

function checkCollisions(fault: FaultEvidence, { spec, conductor }: RunExecution, found: CheckFindings): void {
  const name = faultName(fault);
  // These faults report the overlap when they are checked.
  const later = spec.faults.filter((other) => isResolvedAtRunTime(other) && other.index > fault.index);
  for (const other of conductor.faults) {
    if (other.index === fault.index || later.some(({ index }) => index === other.index)) continue;
    const pod = fault.members.find(
      ({ pod }) => isStillActiveAt(fault, other, pod) && isStillActiveAt(other, fault, pod),
    )?.pod;
    if (pod !== undefined)
      found.failure(`${name} and ${faultName(other)} hit ${pod} at the same time.`, fixes.collided);
  }
}

/**
 * Returns true if the first fault affected `pod` and had not ended there when the second fault started. A crash may end
 * a fault.
 */
const isStillActiveAt = (one: FaultEvidence, { actedAtMs }: FaultEvidence, pod: string): boolean =>
  actedAtMs !== null &&
  faultTraits[one.kind].changes === undefined && // Actions wait for faults, and may overlap them.
  one.members.some((hit) => hit.pod === pod && !hit.endedByCrash && (hit.readyAtMs ?? Infinity) > actedAtMs);

/** Checks that the fault affected links and ended on time. The `links` check verifies the effect on packets. */
function checkLinks(planned: PlannedLinkFault, evidence: FaultEvidence, found: CheckFindings): void {
  const { actedAtMs, healedAtMs } = evidence;
  const name = faultName(planned);
  const lastedMs = (healedAtMs ?? 0) - (actedAtMs ?? 0);
  if (!linksOf(evidence)?.size) {
    found.failure(`${name}: no link between two members matched the fault.`, fixes.noLinks);
  } else if (lastedMs - planned.forMs > validityThresholds.pauseOverrunMs) {
    const text = `${name} lasted ${formatMs(lastedMs)} instead of ${formatMs(planned.forMs)}.`;
    found.warning(text, fixes.overran);
  }
}

/** Checks the number, role and ordinals of the affected members. */
function checkTarget(planned: PlannedMemberFault, evidence: FaultEvidence, found: CheckFindings): void {
  const name = faultName(planned);
  const target = targetOf(planned, evidence);
  const { kind } = planned;
  const { members } = evidence;
  const wanted = targetMemberCount(target);
  const hit = members.filter((member) => member.goneAtMs !== null);
  if (hit.length !== wanted) {
    const text = `${name} targeted ${plural(wanted, "pod")}, but ${hit.length} were observed to be ${faultTraits[kind].state}.`;
    found.failure(text, fixes.look);
  }
  const expectedTarget = "role" in target ? `a ${target.role}` : faultTargetText({ target });
  for (const { pod, role, ordinal } of members) {
    const isTargeted =
      "ordinals" in target ? target.ordinals.includes(ordinal) : "role" in target && role === target.role;
    if (!isTargeted) found.failure(`${name} hit ${pod}, a ${role}, but the target was ${expectedTarget}.`, fixes.look);
  }
}

/** Checks that the affected members restarted after the requested downtime, and that deleted pods were replaced. */
function checkRestart(planned: PlannedMemberFault, { members }: FaultEvidence, found: CheckFindings): void {
  const name = faultName(planned);
  const { forMs } = planned;
  for (const { pod, uid, replacementUid, down } of members) {
    if (forMs !== undefined) {
      const downMs = down?.fromMs == null || down.untilMs === null ? 0 : down.untilMs - down.fromMs;
      const text = `${name}: ${pod} was kept down for ${formatMs(downMs)} instead of ${formatMs(forMs)}.`;
      if (downMs < forMs) found.failure(text, fixes.look);
      else if (downMs - forMs > validityThresholds.downtimeOverrunMs) found.warning(text, fixes.overran);
    }
    if (replacementUid === uid) found.failure(`${name}: ${pod} was not replaced.`, fixes.look);
  }
}

/** Checks that the evidence names the file of each crash point. */
function checkCrashPoints(planned: PlannedMemberFault, { members }: FaultEvidence, found: CheckFindings): void {
  const isMissed =
    (planned.crashPoint !== undefined && members.every(({ crashPath }) => crashPath === undefined)) ||
    (planned.crashAgain !== undefined && !members.every(({ secondCrash }) => secondCrash?.crashed));
  if (isMissed) found.failure(`${faultName(planned)} has no evidence that its crash point was reached.`, fixes.look);
}

/** Warns if Kubernetes restarted a single container much later than the fault allowed it to start. */
function checkRestartDelay(planned: PlannedMemberFault, evidence: FaultEvidence, found: CheckFindings): void {
  for (const member of evidence.members) {
    const downMs = containerDowntimeMs(evidence, member);
    if (downMs === undefined || member.restartedAtMs == null) continue;
    const delayMs = member.restartedAtMs - (member.down?.untilMs ?? member.goneAtMs ?? 0);
    if (delayMs <= validityThresholds.downtimeOverrunMs) continue;
    const text = `${faultName(planned)}: container ${planned.container} of ${member.pod} was down for ${formatMs(downMs)}, because Kubernetes delayed its restart by ${formatMs(delayMs)}.`;
    found.warning(text, fixes.backOff);
  }
}

/** Checks that the fault did not last much longer than requested. `applied` already covers the minimum duration. */
function checkDuration(planned: PlannedMemberFault, { members, actedAtMs }: FaultEvidence, found: CheckFindings): void {
  const wantedMs = planned.forMs ?? 0;
  for (const { pod, readyAtMs } of members) {
    const lastedMs = (readyAtMs ?? 0) - (actedAtMs ?? 0);
    if (readyAtMs !== null && lastedMs - wantedMs > validityThresholds.pauseOverrunMs) {
      const { state } = faultTraits[planned.kind];
      const text = `${faultName(planned)}: ${pod} was ${state} for ${formatMs(lastedMs)} instead of ${formatMs(wantedMs)}.`;
      found.warning(text, fixes.overran);
    }
  }
}
