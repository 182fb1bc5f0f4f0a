import { setTimeout as sleep } from "node:timers/promises";
import { isGroupPod } from "../../../schema/network/groups.ts";
import type { Endpoint, FaultEvidence, PlannedMemberFault } from "../../../schema/run/spec.ts";
import { holdBackLimitMs } from "../../../schema/run/time-limits.ts";
import {
  addObservation,
  type BasicFaultContext,
  type FaultContext,
  type FaultHandler,
  type MutableEvidence,
} from "./context.ts";
import { holdExpiryMs, releaseHold, setHolds } from "./downtime.ts";
import { killFault } from "./kill.ts";
import { deleteClaims, findNewClaims, hasNewClaims } from "./wipe.ts";

const pollMs = 200;

/**
 * Starts members in the middle of a run. Before the load, each member gets an empty volume and a new pod that an init
 * container blocks. The fault is verified by the new volume, by the pod still being blocked at the planned time, and by
 * the member becoming ready.
 */
export const startFault: FaultHandler = {
  holdBack,
  act: async (context, evidence) => {
    await Promise.all(
      evidence.members.map(async (member) => {
        const untilMs = await releaseHold(context, member);
        if (member.down !== undefined) member.down.untilMs = untilMs;
        if (untilMs === null) evidence.reason = `${member.pod} was not observed to stay down until its start`;
      }),
    );
    await context.save(evidence);
  },
  follow: async (context, evidence, watch) => {
    await releaseUnstarted(context, [evidence]); // The conductor may have restarted while `act` was running.
    await killFault.follow(context, evidence, watch);
  },
  hit: ({ down, readyAtMs }) => down?.fromMs != null && down.untilMs !== null && readyAtMs !== null,
  unverifiedReason: "the members did not become ready after their start",
};

async function holdBack(
  context: BasicFaultContext & Pick<FaultContext, "save">,
  evidence: MutableEvidence,
  fault: PlannedMemberFault,
) {
  const { kubernetes, spec, now, over } = context;
  const { namespace } = spec.pods;
  const ordinals = "ordinals" in fault.target ? fault.target.ordinals : [];
  const limitMs = now() + holdBackLimitMs;
  evidence.members = [];
  const replace = async (endpoint: Endpoint) => {
    const { pod: name, ordinal } = endpoint;
    const pod = await kubernetes.pod(namespace, name);
    if (pod?.hold === undefined) throw new Error(`there is no pod ${name} with an init container to keep it down`);
    const member: MutableEvidence["members"][number] = {
      pod: name,
      ordinal,
      role: isGroupPod(endpoint) ? endpoint.group : "member",
      uid: pod.uid,
      down: { fromMs: null, untilMs: null },
      goneAtMs: null,
      replacementUid: null,
      readyAtMs: null,
    };
    evidence.members.push(member);
    await context.save(evidence);
    await setHolds(context, [name], limitMs + spec.phases.warmupMs + fault.atMs + holdExpiryMs);
    await deleteClaims(context, evidence, member, pod.claims);
    await kubernetes.delete(namespace, pod);
    while (member.goneAtMs === null) {
      if (over.aborted) throw new Error(`the run ended before ${name} was replaced`);
      if (now() > limitMs)
        throw new Error(
          `${name} was not replaced within ${holdBackLimitMs / 1000} s by a pod that waits for its start; \`orrery pods ${name}\` shows its state`,
        );
      await sleep(pollMs);
      const next = await kubernetes.pod(namespace, name);
      if (next === undefined || next.uid === pod.uid || next.hold !== "running") continue;
      Object.assign(member, { goneAtMs: now(), replacementUid: next.uid, down: { fromMs: now(), untilMs: null } });
    }
    addObservation(evidence, context, `${name} waits for its start`);
  };
  const results = await Promise.allSettled(
    spec.endpoints.filter(({ ordinal }) => ordinals.includes(ordinal)).map(replace),
  );
  for (const result of results) if (result.status === "rejected") throw result.reason;
  await findNewClaims(context, evidence);
  await context.save(evidence);
  const stale = evidence.members.find((member) => !hasNewClaims(member));
  if (stale !== undefined) throw new Error(`${stale.pod} did not get empty volumes`);
}

/** Releases the members that may still be held, for example because the run ended before their start. */
export async function releaseUnstarted(context: BasicFaultContext, faults: readonly FaultEvidence[]): Promise<void> {
  const held = faults.flatMap(({ members }) => members.filter(({ down }) => down?.untilMs === null));
  await Promise.all(held.map((member) => releaseHold(context, member)));
}
