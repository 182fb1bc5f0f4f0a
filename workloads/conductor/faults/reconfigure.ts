import { setTimeout as sleep } from "node:timers/promises";
import type { MembersState } from "../../../schema/actions/membership-api.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { FaultEvidence, PlannedResize } from "../../../schema/run/spec.ts";
import type { MembershipController } from "../membership.ts";
import { RequestError } from "../request-error.ts";
import {
  addObservation,
  createLeaderTracker,
  type FaultContext,
  type FaultTimes,
  type MutableEvidence,
} from "./context.ts";
import { runAndRecordEvidence } from "./execute-fault.ts";

const pollMs = 200;

interface MembersContext extends FaultContext {
  readonly members: MembershipController | undefined;
}

/**
 * Changes the number of members, like `POST /members`. The change is verified when the members report the new
 * membership.
 *
 * @param earlier The evidence saved before a conductor restart. The change has continued since then.
 */
export async function reconfigure(
  fault: PlannedResize,
  times: FaultTimes,
  context: MembersContext,
  earlier: FaultEvidence | undefined,
): Promise<void> {
  await runAndRecordEvidence(fault, times, context, earlier, async (evidence, watch) => {
    const { members, spec, over } = context;
    if (members === undefined) throw new Error(`the members of ${spec.system} cannot change while it serves`);
    evidence.leaderBefore ??= watch.leader() ?? null;
    const noteLeaders = createLeaderTracker(evidence, context, watch);
    await resizeTo(fault.replicas, members, over, async (state) => {
      await recordMembershipChange(fault, context, evidence, state);
      await noteLeaders();
    });
    evidence.applied = true;
  });
}

/**
 * Requests a number of members and waits until the network has that many.
 *
 * @param onState Called with each polled state. The first call happens before the resize is requested.
 * @throws Error if the size is not possible, or is not reached before the signal aborts
 */
export async function resizeTo(
  replicas: number,
  members: MembershipController,
  over: AbortSignal,
  onState: (state: MembersState) => Promise<void> = async () => undefined,
): Promise<void> {
  let reason = "the run ended before the members had changed";
  while (!over.aborted) {
    try {
      const state = await members.state();
      await onState(state);
      if (state.wished !== replicas) await members.resize(replicas);
      else if (state.change === null && state.members.length === replicas) return;
      reason = state.change?.waitsFor ?? state.problem ?? reason;
    } catch (error) {
      if (error instanceof RequestError && error.status === 400) throw error;
      reason = messageOf(error); // Another change or an election may be in progress, so retry.
    }
    await sleep(pollMs);
  }
  throw new Error(reason);
}

/** Records in the evidence which members join or leave, and when they have done so. */
async function recordMembershipChange(
  { replicas }: PlannedResize,
  context: MembersContext,
  evidence: MutableEvidence,
  { members, change }: MembersState,
): Promise<void> {
  const nowMs = context.now();
  if (evidence.actedAtMs === null) {
    evidence.actedAtMs = nowMs;
    evidence.members = context.spec.endpoints
      .filter(({ ordinal }) => ordinal < replicas !== members.includes(ordinal))
      .map(({ pod, ordinal }) => ({
        pod,
        ordinal,
        uid: "",
        role: ordinal < replicas ? "new member" : "member that leaves",
        goneAtMs: nowMs,
        replacementUid: null,
        readyAtMs: null,
      }));
  }
  if (change !== null && change.waitsFor !== null)
    addObservation(evidence, context, `the change waits: ${change.waitsFor}`);
  for (const member of evidence.members) {
    const isDone = change === null && member.ordinal < replicas === members.includes(member.ordinal);
    if (isDone) member.readyAtMs ??= nowMs;
  }
  if (change === null) addObservation(evidence, context, `the members are ${members.join(", ")}`);
  await context.save(evidence);
}
