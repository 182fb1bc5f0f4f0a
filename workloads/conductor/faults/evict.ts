import { isReadyPod } from "../../../schema/network/member-pods.ts";
import { mapLimited } from "../../core/map-limited.ts";
import { addObservation, type MutableEvidence } from "./context.ts";
import { type PlannedContext, plannedRestart } from "./planned-restart.ts";

/** A disruption budget follows the state of its pods within a second or two, so a refusal after this time is final. */
const settledMs = 20_000;
const concurrentRequests = 8;

/** Requests the eviction of all members until the disruption budgets have allowed each, as `kubectl drain` does. */
export const evictFault = plannedRestart(async (context, evidence) => {
  const running = evidence.members.filter(({ goneAtMs }) => goneAtMs === null);
  const evict = async (member: (typeof running)[number]): Promise<boolean> => {
    const { pod: name, uid } = member;
    const refusal = await context.planned.kubernetes.evict(context.spec.pods.namespace, { name, uid });
    if (refusal === undefined) return true;
    if (member.refusal === undefined)
      addObservation(evidence, context, `the eviction of ${name} must wait: ${refusal}`);
    member.refusal = refusal;
    return false;
  };
  const accepted = await mapLimited(running, evict, concurrentRequests);
  if (accepted.every(Boolean)) return true;
  const sinceMs = readySinceMs(context, evidence);
  if (accepted.includes(true) || context.now() < sinceMs + settledMs) return false;
  evidence.blocked = { sinceMs };
  return true;
});

/** Returns the time since which every pod of the network has been ready, or infinity if one is not. */
function readySinceMs({ planned: { pods } }: PlannedContext, { actedAtMs }: MutableEvidence): number {
  const latest = [...new Map(pods.map((record) => [record.pod, record])).values()];
  const timesMs = latest.map((record) => {
    const { goneAtMs, shutdown, readyAtMs, unreadyPeriods } = record;
    if (goneAtMs !== null) return shutdown === undefined ? goneAtMs : (shutdown.endedAtMs ?? Infinity);
    return isReadyPod(record) ? (unreadyPeriods?.at(-1)?.toMs ?? readyAtMs ?? 0) : Infinity;
  });
  return Math.max(actedAtMs ?? 0, ...timesMs);
}
