import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import { countOfTarget } from "../../../schema/faults/faults.ts";
import type { FaultEvidence, PlannedFault, PlannedMemberFault } from "../../../schema/run/spec.ts";
import type { Pod } from "../pod.ts";
import { type Evidence, type FaultContext, type FaultProgram, type FaultTimes, observe } from "./context.ts";
import { RoleWatch, sweepMs } from "./role-watch.ts";
import { findVictims } from "./select-targets.ts";

/** Roles are watched from a little before the act, so that they are known when it comes. */
const leadMs = 1_000;

/** Waits for the time of a fault, does it with the roles of members in view, and keeps what was seen. */
export async function withEvidence(
  fault: PlannedFault,
  { plannedAtMs, event }: FaultTimes,
  context: FaultContext,
  earlier: FaultEvidence | undefined,
  carryOutNow: (evidence: Evidence, watch: RoleWatch) => Promise<void>,
): Promise<void> {
  const evidence: Evidence = earlier === undefined ? noEvidence(fault, plannedAtMs) : structuredClone(earlier);
  if (evidence.actedAtMs === null) evidence.plannedAtMs = plannedAtMs;
  await waitUntil((event?.fromMs ?? plannedAtMs) - leadMs - sweepMs(context.spec.endpoints.length), context);
  await event?.near?.(); // polling the roles is a load on the members
  const watch = new RoleWatch(context.spec.endpoints, context.role, context.now);
  try {
    if (event === undefined) await waitUntil(plannedAtMs, context);
    else {
      const missing = await event.come();
      if (missing !== undefined) throw new Error(missing);
      evidence.plannedAtMs = context.now();
    }
    if (evidence.actedAtMs === null) Object.assign(evidence, await context.locate?.(evidence));
    await carryOutNow(evidence, watch);
  } catch (error) {
    evidence.reason = messageOf(error);
    observe(evidence, context, `the fault was given up: ${evidence.reason}`);
    log("error", "a fault failed", { run: context.spec.run, fault: fault.index, error: evidence.reason });
  } finally {
    await watch.end();
  }
  if (evidence.applied) delete evidence.reason;
  await context.save(evidence);
}

/**
 * Carries out a fault on members and watches what follows until everything is as it was, or the run is over.
 *
 * @param earlier Evidence kept by a conductor that was stopped in the middle; what it did is not done again.
 */
export async function carryOut(
  kind: FaultProgram,
  fault: PlannedMemberFault,
  times: FaultTimes,
  context: FaultContext,
  earlier: FaultEvidence | undefined,
): Promise<void> {
  for (const { pod } of earlier?.members ?? []) context.hit.add(pod);
  await withEvidence(fault, times, context, earlier, async (evidence, watch) => {
    try {
      if (evidence.actedAtMs === null) await act(kind, fault, times, context, evidence, watch);
      else observe(evidence, context, "the conductor was started again and goes on watching");
      if (evidence.members.length > 0) await kind.follow(context, evidence, watch);
    } finally {
      for (const { pod } of evidence.members) context.hit.delete(pod);
      evidence.applied = evidence.members.filter(kind.hit).length === countOfTarget(evidence.target ?? fault.target);
    }
  });
}

/** The part of a planned fault that its evidence repeats. */
function requestOf({ atMs: _atMs, when: _when, ...fault }: PlannedFault) {
  if ("program" in fault) return { index: fault.index, kind: fault.kind, image: fault.program.image };
  if ("request" in fault) return { index: fault.index, kind: fault.kind, target: fault.target }; // headers may hold secrets
  if (!("links" in fault)) return fault;
  const { links: choice, ...rest } = fault;
  return { ...rest, choice };
}

export function noEvidence(fault: PlannedFault, plannedAtMs: number): FaultEvidence {
  return {
    ...requestOf(fault),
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

/** Finds the members that are meant and their pods, and does it to them. */
async function act(
  kind: FaultProgram,
  fault: PlannedMemberFault,
  times: FaultTimes,
  context: FaultContext,
  evidence: Evidence,
  watch: RoleWatch,
): Promise<void> {
  const { target = fault.target } = evidence;
  const victims = kind.holdBack ? [] : await findVictims({ ...fault, target }, times, context, watch);
  if (typeof victims === "string") {
    evidence.reason = victims;
    return;
  }
  const { namespace } = context.spec.pods;
  const pods: Pod[] = [];
  const found = await Promise.all(victims.map(({ endpoint }) => context.kubernetes.pod(namespace, endpoint.pod)));
  for (const [index, { endpoint, role }] of victims.entries()) {
    const pod = found[index];
    if (pod === undefined) {
      evidence.reason = `there is no pod ${endpoint.pod} in ${namespace}`;
      return;
    }
    pods.push(pod);
    evidence.members.push({
      pod: pod.name,
      ordinal: endpoint.ordinal,
      role,
      uid: pod.uid,
      goneAtMs: null,
      replacementUid: null,
      readyAtMs: null,
    });
  }
  watch.focus(victims.map(({ endpoint }) => endpoint));
  evidence.leaderBefore = watch.leader() ?? null;
  evidence.actedAtMs = context.now();
  await context.save(evidence); // before the act: a conductor that dies now must not do it twice
  evidence.reason = kind.unproved;
  await kind.act(context, evidence, pods, watch);
}

async function waitUntil(atMs: number, { now, over }: FaultContext): Promise<void> {
  const leftMs = atMs - now();
  if (leftMs > 0 && !over.aborted) {
    await sleep(leftMs, undefined, { signal: over }).catch(() => undefined); // only the end of the run rejects it
  }
}
