import { withoutGroupPods } from "../../schema/network/groups.ts";
import { sharedNodeText } from "../../schema/placement/zones.ts";
import { incidentText } from "../../schema/results/node-incidents.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import type { RunExecution } from "../measured-run.ts";
import { firstPods, placementOf } from "../metrics/placement.ts";
import { formatMs, plural } from "../report/format.ts";
import type { RunData } from "../results/read-run.ts";
import type { ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

/** A run with the description of its cluster. */
export type RunInCluster = RunExecution & Pick<RunData, "experiment" | "environment">;

const fixes = reasons.members;
/** The wait for a node above which a member is down noticeably longer than the experiment specifies. */
const maxSchedulingWaitMs = 15_000;

/** Checks that no member was removed by something outside the experiment, such as a node failure or an eviction. */
export const membersCheck: ValidityCheck<RunInCluster> = (run, found) => {
  const { members, startAtMs, endedInWarmUp } = run.conductor;
  if (members === undefined || startAtMs === null) return null;
  const { nodeIncidents = [], nodes = [], nodeWatchProblem } = run.environment ?? {};
  const timeOf = (atMs: number): string => timeText(atMs - startAtMs - run.spec.phases.warmupMs);
  for (const incident of nodeIncidents) {
    found.failure(
      `${incidentText(incident)}, about ${timeOf(1000 * Math.round((incident.fromAtMs - startAtMs) / 1000) + startAtMs)}.`,
      fixes.node,
    );
  }
  if (nodeWatchProblem !== undefined) {
    const text = `the nodes could not be watched for part of the run, so a short node failure may have gone undetected: ${nodeWatchProblem.replace(/\.$/, "")}.`;
    found.warning(text, fixes.nodeWatch);
  }
  const foreign = podChanges(run).filter(({ by }) => by === "others");
  const unscheduled = new Set(
    members.pods.filter(({ unschedulable }) => unschedulable?.untilMs === null).map(({ pod }) => pod),
  );
  for (const [what, [first, ...others]] of Map.groupBy(foreign, (change) => change.what)) {
    const who = others.length === 0 ? "" : ` and ${plural(others.length, "other pod")}`;
    const fix = unscheduled.has(first?.pod ?? "") ? fixes.schedule : fixes.alone;
    found.failure(`pod ${first?.pod}${who}: ${what}, ${timeOf(first?.atMs ?? 0)}.`, fix);
  }
  if (members.problem !== undefined) {
    found.failure(`the conductor could not watch the pods to the end: ${members.problem}.`, fixes.watch);
  }
  if (endedInWarmUp !== undefined) {
    const why = found.all.length === 0 ? `: ${endedInWarmUp}` : ", because it was already invalid";
    found.failure(`the run was ended during the warm-up${why}.`, fixes.again);
  }
  const [waited] = members.pods.filter(
    ({ seenAtMs, unschedulable }) => (unschedulable?.untilMs ?? 0) - seenAtMs > maxSchedulingWaitMs,
  );
  if (waited !== undefined) {
    const waitMs = (waited.unschedulable?.untilMs ?? 0) - waited.seenAtMs;
    found.warning(
      `pod ${waited.pod} waited ${formatMs(waitMs)} for a node (${waited.unschedulable?.reason}).`,
      fixes.schedule,
    );
  }
  const voters = new Set(withoutGroupPods(run.spec.endpoints).map(({ pod }) => pod));
  const shared = sharedNodeText(
    firstPods(placementOf(run)).filter(({ pod }) => voters.has(pod)),
    nodes.length,
  );
  if (shared !== undefined) found.warning(`${shared}.`, fixes.spread);
  const names = new Set(members.pods.map(({ pod }) => pod)); // A pod that a fault replaces is listed twice.
  return `${plural(names.size, "pod")} of the network; none was deleted or replaced from outside the experiment.`;
};

/** Formats a time relative to the start of the measure phase. */
const timeText = (ms: number): string =>
  ms < 0 ? `${formatMs(-ms)} before the measure phase` : `${formatMs(ms)} into the measure phase`;
