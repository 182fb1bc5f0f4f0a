import { setTimeout as sleep } from "node:timers/promises";
import type { LinkSet } from "../../../schema/links/link-set.ts";
import type { FaultEvidence, PlannedLinkFault } from "../../../schema/run/spec.ts";
import { seededRandom } from "../../core/random.ts";
import { chooseLinks, relaysAround } from "../network/choose-links.ts";
import type { LinkControl } from "../network/control.ts";
import {
  addObservation,
  createLeaderTracker,
  currentRoles,
  type FaultContext,
  type FaultTimes,
  type MutableEvidence,
} from "./context.ts";
import { endAtEvent } from "./early-end.ts";
import { runAndRecordEvidence } from "./execute-fault.ts";
import type { RoleWatch } from "./role-watch.ts";

const pollMs = 20;
/** The random stream ID that makes link selection independent of other seeded choices. */
const linkStream = 0x6c6b;

/**
 * Applies a fault to links for its duration, and tracks leader changes during that time. The run's link probes verify
 * separately that packets were affected as requested.
 *
 * @param earlier The evidence saved before a conductor restart. The links were restored when that conductor stopped.
 */
export async function executeLinkFault(
  fault: PlannedLinkFault,
  times: FaultTimes,
  context: LinkContext,
  earlier: FaultEvidence | undefined,
): Promise<void> {
  if (earlier !== undefined) {
    await context.save(
      earlier.healedAtMs == null ? { ...earlier, applied: false, reason: interruptedReason } : earlier,
    );
    return;
  }
  await runAndRecordEvidence(fault, times, context, undefined, async (evidence, watch) => {
    evidence.healedAtMs = null;
    const links = await findLinks({ ...fault, links: evidence.choice ?? fault.links }, times, context, watch);
    if (typeof links === "string") evidence.reason = links;
    else if (context.links !== undefined)
      await holdLinkFault(fault, links, context.links, { context, evidence, watch });
  });
}

interface LinkContext extends FaultContext {
  readonly links: LinkControl | undefined;
}

const interruptedReason = "the conductor was started again while it lasted, and its links were left alone from then on";

interface ObservedFault {
  readonly context: FaultContext;
  readonly evidence: MutableEvidence;
  readonly watch: RoleWatch;
}

async function holdLinkFault(
  { index, shape, forMs }: PlannedLinkFault,
  links: LinkSet,
  control: LinkControl,
  { context, evidence, watch }: ObservedFault,
): Promise<void> {
  evidence.linkGroups = links.groups;
  const relayGroups = shape.cut ? relaysAround(links, context.spec) : [];
  if (relayGroups.length > 0) evidence.relayGroups = relayGroups;
  evidence.leaderBefore = watch.leader() ?? null;
  evidence.actedAtMs = context.now();
  await context.save(evidence);
  const { atMs, problems } = await control.put(index, links, shape);
  evidence.actedAtMs = atMs;
  addObservation(evidence, context, `${links.size} links changed`);
  await context.save(evidence); // Other faults may wait for this one to start.
  const endsAtMs = () => atMs + (evidence.forMs ?? forMs);
  await Promise.all([watchLeader(endsAtMs, { context, evidence, watch }), endAtEvent(context, evidence, () => atMs)]);
  const healed = await control.lift(index);
  evidence.healedAtMs = healed.atMs;
  addObservation(evidence, context, "the links are as before");
  const failures = [...new Set([...problems, ...healed.problems])];
  evidence.applied = failures.length === 0 && healed.atMs >= endsAtMs();
  if (!evidence.applied) evidence.reason = failures.join("; ") || "the run ended before the fault did";
  if (!evidence.applied && failures.length === 0) evidence.cutShort = true;
}

async function watchLeader(untilMs: () => number, { context, evidence, watch }: ObservedFault): Promise<void> {
  const noteLeader = createLeaderTracker(evidence, context, watch);
  while (context.now() < untilMs() && !context.over.aborted) {
    await noteLeader();
    await sleep(pollMs);
  }
}

/**
 * Selects the links based on the members' current roles, retrying until the measure phase ends. Returns a reason on
 * failure.
 */
async function findLinks(
  fault: PlannedLinkFault,
  { latestAtMs }: FaultTimes,
  context: FaultContext,
  watch: RoleWatch,
): Promise<LinkSet | string> {
  const { spec, now, over } = context;
  let links: LinkSet | string = "no member answered";
  while (now() < latestAtMs && !over.aborted) {
    if (watch.complete) {
      const roles = await currentRoles(fault.links, context, watch);
      const members = spec.endpoints.map((endpoint) => ({ ...endpoint, role: roles.get(endpoint.pod) ?? "unknown" }));
      links = chooseLinks(fault.links, members, seededRandom(spec.seed, fault.index, linkStream));
      if (typeof links !== "string") return links;
    }
    await sleep(pollMs);
  }
  return links;
}
