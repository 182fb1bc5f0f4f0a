/** Compares what a verdict says about planned restarts with what really happened. */
import type { JudgedCase } from "./cases.ts";
import type { RestartDefectKind } from "./planned-restarts.ts";
import { defectiveStepOf, isGradual, type Timeline, timelineOf } from "./timeline.ts";

/** The words that state the cause of each defect. POD stands for a member that has the defect. */
const causes: Readonly<Record<RestartDefectKind, string>> = {
  "ignored SIGTERM": "POD.* did not stop on SIGTERM, and had to be killed",
  "unhandled SIGTERM": "POD.* did not shut down on SIGTERM.* has no handler",
  "lossy shutdown": "after the clean shutdown",
  "premature readiness": "was ready before it had rejoined",
  "endless rollout": "waited .* for POD to become ready",
  "forbidden eviction": "was never allowed, although every pod was ready",
  "liveness restart": "POD was restarted by its liveness probe \\(GET /live\\).* failed with",
};

/** These defects are caveats unless an objective forbids them. */
const toleratedKinds: readonly RestartDefectKind[] = ["ignored SIGTERM", "unhandled SIGTERM", "premature readiness"];

/** Returns true if the first sentence of the verdict states the cause of the scenario's restart defect. */
export function statesCause({ scenario, headline }: JudgedCase): boolean {
  const timeline = timelineOf(scenario);
  const kind = scenario.plannedRestarts.defect?.kind;
  const members = timeline.defect === null ? (defectiveStepOf(timeline)?.members ?? []) : [timeline.defect.member];
  return kind !== undefined && members.some(({ pod }) => new RegExp(causes[kind].replace("POD", pod)).test(headline));
}

/** Returns true if a network with a restart defect passes, except with a caveat that the defect allows. */
export function passesWrongly({ scenario, verdict, caveats }: JudgedCase): boolean {
  const isTolerated = toleratedKinds.some((kind) => kind === scenario.plannedRestarts.defect?.kind);
  return verdict === "pass" && !(isTolerated && caveats.length > 0);
}

/** Returns true if Kubernetes stopped another member while this one was ready but did not take part yet. */
function wasReadyTooEarly({ outages }: Timeline, pod: string): boolean {
  const own = outages.filter((step) => isGradual(step) && step.members.some((member) => member.pod === pod));
  return own.some(({ operation, readyAtMs, syncedAtMs }) =>
    outages.some((next) => next.operation === operation && next.fromMs >= readyAtMs && next.fromMs < syncedAtMs),
  );
}

/** Returns true if the verdict on a sound network has a finding about its planned restarts that is untrue. */
export function blamesSoundRestart({ scenario, truth, states, facts, caveats, reasons }: JudgedCase): boolean {
  if (truth !== "sound") return false;
  if (states.shutdown === "violated" || states.rollout === "violated") return true;
  if (states["rollout-progress"] === "violated" && !facts.stalledInRollout) return true;
  const pod = /(member-\d) was ready before it had rejoined/.exec([...caveats, ...reasons].join())?.[1];
  return pod !== undefined && !wasReadyTooEarly(timelineOf(scenario), pod);
}
