import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import { targetMemberCount } from "../../../schema/faults/faults.ts";
import { runRolesIn } from "../../../schema/faults/sequences.ts";
import type { FaultEvidence, PlannedFault, PlannedMemberFault } from "../../../schema/run/spec.ts";
import { pause } from "../pause.ts";
import type { Pod } from "../pod.ts";
import {
  addObservation,
  type FaultContext,
  type FaultHandler,
  type FaultTimes,
  type MutableEvidence,
  readTargetPod,
} from "./context.ts";
import { crashAtPoint } from "./crash-point.ts";
import { RoleWatch, roleSweepMs } from "./role-watch.ts";
import { selectTargets, type TargetMember } from "./select-targets.ts";

/** How long before the injection role polling starts, so that the roles are known in time. */
const roleWatchLeadMs = 1_000;

/** Waits until a fault is due, runs it while the members' roles are polled, and saves the evidence. */
export async function runAndRecordEvidence(
  fault: PlannedFault,
  { plannedAtMs, event }: FaultTimes,
  context: FaultContext,
  earlier: FaultEvidence | undefined,
  execute: (evidence: MutableEvidence, watch: RoleWatch) => Promise<void>,
): Promise<void> {
  const evidence: MutableEvidence =
    earlier === undefined ? initialEvidence(fault, plannedAtMs) : structuredClone(earlier);
  if (evidence.actedAtMs === null) evidence.plannedAtMs = plannedAtMs;
  await waitUntil(
    (event?.fromMs ?? plannedAtMs) - roleWatchLeadMs - roleSweepMs(context.spec.endpoints.length),
    context,
  );
  await event?.near?.(); // Start polling roles as late as possible, because it adds load on the members.
  const watch = new RoleWatch(context.spec.endpoints, context.role, context.now);
  try {
    if (event === undefined) await waitUntil(plannedAtMs, context);
    else {
      const missing = await event.come();
      if (missing !== undefined) throw new Error(missing);
      evidence.plannedAtMs = context.now();
    }
    // Members that start late have been chosen before the load.
    if (evidence.actedAtMs === null && evidence.members.length === 0)
      Object.assign(evidence, await context.locate?.(evidence));
    await execute(evidence, watch);
  } catch (error) {
    evidence.reason = messageOf(error);
    addObservation(evidence, context, `the fault was given up: ${evidence.reason}`);
    log("error", "a fault failed", { run: context.spec.run, fault: fault.index, error: evidence.reason });
  } finally {
    await watch.end();
  }
  if (evidence.applied) delete evidence.reason;
  await context.save(evidence);
}

/**
 * Injects a member fault and observes its effects until the members have recovered or the run ends.
 *
 * @param earlier The evidence saved before a conductor restart. Steps that were already done are not repeated.
 */
export async function executeFault(
  handler: FaultHandler,
  fault: PlannedMemberFault,
  times: FaultTimes,
  context: FaultContext,
  earlier: FaultEvidence | undefined,
): Promise<void> {
  for (const { pod } of earlier?.members ?? []) context.hit.add(pod);
  await runAndRecordEvidence(fault, times, context, earlier, async (evidence, watch) => {
    try {
      if (evidence.actedAtMs === null) await injectFault(handler, fault, times, context, evidence, watch);
      else addObservation(evidence, context, "the conductor was started again and goes on watching");
      if (evidence.members.length > 0) await handler.follow(context, evidence, watch);
    } finally {
      for (const { pod } of evidence.members) context.hit.delete(pod);
      evidence.applied =
        evidence.members.filter(handler.hit).length === targetMemberCount(evidence.target ?? fault.target);
      const wasInEffect = evidence.members.some(({ goneAtMs, paused }) => paused ?? goneAtMs !== null);
      if (!evidence.applied && wasInEffect && context.over.aborted && evidence.reason === handler.unverifiedReason)
        evidence.cutShort = true;
    }
  });
}

/** Returns the fields of a planned fault that are copied into its evidence. */
function plannedFieldsOf({ atMs: _atMs, when: _when, ...fault }: PlannedFault) {
  if ("program" in fault) {
    const { index, kind, program, label = program.image } = fault;
    return { index, kind, image: program.image, ...(label !== program.image && { versionName: label }) };
  }
  // The request is omitted because its headers may contain secrets.
  if ("request" in fault) return { index: fault.index, kind: fault.kind, target: fault.target };
  if (!("links" in fault)) return fault;
  const { links: choice, ...rest } = fault;
  return { ...rest, choice };
}

export function initialEvidence(fault: PlannedFault, plannedAtMs: number): FaultEvidence {
  return {
    ...plannedFieldsOf(fault),
    plannedAtMs,
    actedAtMs: null,
    applied: false,
    reason: "it was not carried out",
    members: [],
    leaderBefore: null,
    leaderAfter: null,
    leaderAfterAtMs: null,
    observations: [],
  };
}

/** Selects the target members and injects the fault. */
async function injectFault(
  handler: FaultHandler,
  fault: PlannedMemberFault,
  times: FaultTimes,
  context: FaultContext,
  evidence: MutableEvidence,
  watch: RoleWatch,
): Promise<void> {
  const { target = fault.target } = evidence;
  let victims = handler.holdBack ? [] : await selectTargets({ ...fault, target }, times, context, watch);
  if (handler.widen !== undefined && typeof victims !== "string") {
    const targets = victims.map(({ endpoint }) => endpoint.pod);
    for (const pod of targets) context.hit.delete(pod);
    const pods = await handler.widen(context, targets, fault.index);
    evidence.target = {
      ordinals: context.spec.endpoints.flatMap(({ pod, ordinal }) => (pods.includes(pod) ? ordinal : [])),
    };
    victims = await selectTargets({ ...fault, target: evidence.target }, times, context, watch);
  }
  await injectInto(victims, handler, fault, context, evidence, watch);
}

async function injectInto(
  victims: readonly TargetMember[] | string,
  handler: FaultHandler,
  fault: PlannedMemberFault,
  context: FaultContext,
  evidence: MutableEvidence,
  watch: RoleWatch,
): Promise<void> {
  const { target = fault.target } = evidence;
  if (typeof victims === "string") {
    evidence.reason = victims;
    return;
  }
  try {
    const pods = await Promise.all(victims.map((victim) => runningPodOf(victim, context, evidence)));
    const inspected = await handler.inspect?.(context, evidence, pods);
    const act = async (crashPaths: readonly (string | null)[] = []): Promise<void> => {
      evidence.members.push(
        ...victims.map((victim, index) => ({
          ...memberEvidence(victim, pods[index] as Pod, crashPaths[index]),
          ...inspected?.[index],
        })),
      );
      watch.focus(victims.map(({ endpoint }) => endpoint));
      evidence.leaderBefore = watch.leader() ?? null;
      evidence.actedAtMs = context.now();
      if (fault.crashPoint !== undefined) {
        evidence.plannedAtMs = evidence.actedAtMs;
        if ("role" in target && runRolesIn(target).length === 0) updateRoles(evidence, watch);
      }
      await context.save(evidence); // Save first, so that a conductor that restarts now does not inject the fault twice.
      evidence.reason = handler.unverifiedReason;
      await handler.act(context, evidence, pods, watch);
    };
    if (fault.crashPoint === undefined) await act();
    else await crashAtPoint(context, evidence, { point: fault.crashPoint, pods, isRecovery: false }, act);
  } finally {
    if (evidence.actedAtMs === null) for (const { endpoint } of victims) context.hit.delete(endpoint.pod);
  }
}

/** Records the current roles, which may have changed during the wait for a crash point. */
function updateRoles({ members }: MutableEvidence, watch: RoleWatch): void {
  for (const member of members)
    member.role = watch.members().find(({ pod }) => pod === member.pod)?.role ?? member.role;
}

async function runningPodOf(
  { endpoint }: TargetMember,
  context: FaultContext,
  evidence: MutableEvidence,
): Promise<Pod> {
  const pod = await readTargetPod(context, evidence, endpoint.pod);
  if (pod === undefined) throw new Error(`there is no pod ${endpoint.pod} in ${context.spec.pods.namespace}`);
  if (pod.selected?.isRunning === false)
    throw new Error(`container ${pod.selected.name} of ${pod.name} was not running`);
  return pod;
}

const memberEvidence = ({ endpoint, role }: TargetMember, pod: Pod, crashPath: string | null | undefined) => ({
  pod: pod.name,
  ordinal: endpoint.ordinal,
  role,
  uid: pod.uid,
  ...(crashPath != null && { crashPath }),
  goneAtMs: null,
  replacementUid: null,
  readyAtMs: null,
});

async function waitUntil(atMs: number, { now, over }: FaultContext): Promise<void> {
  const leftMs = atMs - now();
  if (leftMs > 0 && !over.aborted) {
    await pause(leftMs, over);
  }
}
