import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { messageOf } from "../../../schema/errors.ts";
import type { Pod } from "../pod.ts";
import type { ActiveAgentFault, AgentFault } from "./agent-faults.ts";
import {
  addObservation,
  createLeaderTracker,
  type FaultContext,
  type MutableEvidence,
  markEndedByCrash,
} from "./context.ts";
import type { RoleWatch } from "./role-watch.ts";

const pollMs = 20;

type Member = MutableEvidence["members"][number];

/** A fault that agents keep active for a duration, with the callbacks that observe it. */
export interface HeldFault {
  readonly fault: AgentFault;
  /** Queries the agent for the effects on a member until `endsAtMs`, or until `cut` aborts. */
  readonly during: (
    member: Member,
    seen: ActiveAgentFault["seen"],
    endsAtMs: number,
    cut: AbortSignal,
  ) => Promise<void>;
  /** Ends the fault through the agent and records the effects that the agent observed. */
  readonly end: (member: Member, release: ActiveAgentFault["release"]) => Promise<void>;
}

/** Keeps an agent fault active on members for its duration, and tracks leader changes during that time. */
export async function holdAgentFault(
  context: FaultContext,
  evidence: MutableEvidence,
  pods: readonly Pod[],
  watch: RoleWatch,
  held: HeldFault,
): Promise<void> {
  const noteLeader = createLeaderTracker(evidence, context, watch);
  const over = new AbortController();
  const watchLeader = async (): Promise<void> => {
    while (!over.signal.aborted) {
      await noteLeader();
      await sleep(pollMs);
    }
  };
  const members = Promise.all(pods.map((pod) => holdFaultOnPod(context, evidence, pod, held)));
  await Promise.all([members.finally(() => over.abort()), watchLeader()]);
}

async function holdFaultOnPod(
  context: FaultContext,
  evidence: MutableEvidence,
  pod: Pod,
  held: HeldFault,
): Promise<void> {
  const member = evidence.members.find(({ uid }) => uid === pod.uid);
  const endsAtMs = (evidence.actedAtMs ?? context.now()) + (evidence.forMs ?? 0);
  let hasFailed = false;
  const attempt = async (work: () => Promise<void>): Promise<void> => {
    try {
      await work();
    } catch (error) {
      const reason = `${pod.name}: ${messageOf(error)}`;
      if (!hasFailed) evidence.reason = reason; // Keep the first error, because later errors may be its consequences.
      hasFailed = true;
      addObservation(evidence, context, reason);
    }
    await context.save(evidence);
  };
  await attempt(async () => {
    if (member === undefined) throw new Error("it was not chosen");
    const hit = await context.byAgent(pod, held.fault);
    const crash = new AbortController();
    let dead: Promise<void> | undefined;
    let step = attempt(() => held.during(member, hit.seen, endsAtMs, AbortSignal.any([context.over, crash.signal])));
    context.lasting?.set(pod.uid, async (_, death) => {
      dead = death;
      crash.abort();
      await step;
    });
    await step;
    const hasLasted = !hasFailed;
    if (dead === undefined) step = attempt(() => held.end(member, hit.release));
    else {
      markEndedByCrash(evidence, context, member);
      // Release the fault only after the crash, so that a delayed sync cannot complete. The effects can then no longer
      // be examined.
      await dead;
      await hit.release(z.unknown()).catch((error: unknown) => addObservation(evidence, context, messageOf(error)));
    }
    await step;
    if (!hasLasted) member.goneAtMs = null;
  });
}
