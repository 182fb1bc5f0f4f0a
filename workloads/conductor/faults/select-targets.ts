import { setTimeout as sleep } from "node:timers/promises";
import { crashPointWaitMs } from "../../../schema/faults/crash-points.ts";
import { faultsOverlap } from "../../../schema/faults/overlaps.ts";
import { hasUnknownStart } from "../../../schema/faults/timing.ts";
import { isGroupPod, withoutGroupPods } from "../../../schema/network/groups.ts";
import { formatTopologySelector, isTopologySelector } from "../../../schema/placement/zones.ts";
import type { Endpoint, PlannedFault, PlannedMemberFault, PlannedRequest } from "../../../schema/run/spec.ts";
import { seededRandom, shuffled } from "../../core/random.ts";
import { rolesText } from "../network/choose-links.ts";
import { currentRoles, type FaultContext, type FaultTimes } from "./context.ts";
import type { RoleWatch } from "./role-watch.ts";

export interface TargetMember {
  readonly endpoint: Endpoint;
  readonly role: string;
}

const pollMs = 20;
/** The random stream ID that makes target selection independent of other seeded choices. */
const targetStream = 0x6b69;

/**
 * Selects the members that a fault targets, retrying until the measure phase ends. Returns a reason on failure. If
 * enough members have the requested role, members that another fault targets at the same time are avoided.
 */
export async function selectTargets(
  fault: PlannedMemberFault | PlannedRequest,
  { latestAtMs }: FaultTimes,
  context: FaultContext,
  watch: RoleWatch,
): Promise<TargetMember[] | string> {
  const { target } = fault;
  if (isTopologySelector(target)) return `the members in ${formatTopologySelector(target)} are not known`;
  const { endpoints, seed } = context.spec;
  let lastObserved = "no member answered";
  while (context.now() < latestAtMs && !context.over.aborted) {
    const members = watch.members();
    const roles = await currentRoles(target, context, watch);
    if ("ordinals" in target) {
      const missing = target.ordinals.filter((ordinal) => endpoints.every((endpoint) => endpoint.ordinal !== ordinal));
      if (missing.length > 0) {
        return `the network has no member with ordinal ${missing.join(", ")}`;
      }
      if (watch.complete) {
        const selected = endpoints.filter(({ ordinal }) => target.ordinals.includes(ordinal));
        for (const { pod } of selected) context.hit.add(pod);
        return selected.map((endpoint) => ({
          endpoint,
          role: isGroupPod(endpoint) ? endpoint.group : (roles.get(endpoint.pod) ?? "member"),
        }));
      }
    } else {
      const holders = withoutGroupPods(endpoints)
        .map((endpoint) => ({ endpoint, role: roles.get(endpoint.pod) ?? "" }))
        .filter(({ role }) => role === target.role);
      if (watch.complete && holders.length >= target.count) {
        const free = holders.filter(({ endpoint }) => !isTargetOfOtherFault(endpoint, fault, context));
        const from = free.length >= target.count ? free : holders;
        const chosen = shuffled(from, seededRandom(seed, fault.index, targetStream)).slice(0, target.count);
        for (const { endpoint } of chosen) context.hit.add(endpoint.pod);
        return chosen;
      }
      lastObserved = rolesText(members) || lastObserved;
    }
    await sleep(pollMs);
  }
  const wanted = "ordinals" in target ? `ordinal ${target.ordinals.join(", ")}` : `${target.count} ${target.role}`;
  return `${wanted} could not be found before the measure phase ended: ${lastObserved}`;
}

/** Returns whether another fault is active on the member, or targets it by ordinal and may overlap this fault. */
function isTargetOfOtherFault({ pod, ordinal }: Endpoint, fault: PlannedFault, { hit, spec }: FaultContext): boolean {
  const span = (one: PlannedFault) => ({ at: one.atMs, for: (one.forMs ?? 0) + crashPointWaitMs(one) });
  return (
    hit.has(pod) ||
    spec.faults.some(
      (other) =>
        other.index !== fault.index &&
        "target" in other &&
        "ordinals" in other.target &&
        other.target.ordinals.includes(ordinal) &&
        (hasUnknownStart(fault.when) || hasUnknownStart(other.when) || faultsOverlap(span(fault), span(other))),
    )
  );
}
