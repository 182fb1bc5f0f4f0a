import type { Environment } from "../../schema/results/environment.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import type { ConductorResult } from "../../schema/results/run-files.ts";
import type { ObjectiveResult, PodChange } from "../../schema/results/summary.ts";
import { exemptPods } from "../../schema/run/spec.ts";
import type { MeasuredRun, RunExecution } from "../measured-run.ts";
import { plural } from "../report/format.ts";

type RunWithCrashes = RunExecution & Partial<Pick<MeasuredRun, "crashes">>;

/** Returns the changes to the pods. An exit during a restart is the program's own if its log shows a panic. */
export function explainedPodChanges(run: RunWithCrashes): PodChange[] {
  const isCounted = ({ pod, atMs }: PodChange) =>
    run.crashes?.some((crash) => crash.isCounted && crash.pod === pod && crash.atMs === atMs);
  return podChanges(run).map((change) =>
    change.by === "fault" && isCounted(change) ? { ...change, by: "itself" } : change,
  );
}

/** Returns the unexpected exits of all pods except those that are not judged. */
export const unexpectedExits = (run: RunWithCrashes): PodChange[] =>
  explainedPodChanges(run).filter(({ by, pod }) => by === "itself" && !exemptPods(run.spec).includes(pod));

/** Returns an implicit missed objective if a member crashed and the experiment has no objective on `restarts`. */
export function impliedRestartObjectives(run: RunWithCrashes & Pick<MeasuredRun, "objectives">): ObjectiveResult[] {
  const [first, ...others] = unexpectedExits(run);
  if (first === undefined || run.objectives.some(({ metric }) => metric === "restarts")) return [];
  const more = others.length === 0 ? "" : `, and ${plural(others.length, "other exit")}`;
  const reason = `${first.pod}: ${first.what}${more}; to allow that, add an objective on restarts`;
  return [{ metric: "restarts", kind: "count", max: 0, value: others.length + 1, met: false, implied: true, reason }];
}

/**
 * Returns the images of the environment, using the ones that the network's pods had during the run. The cluster is
 * queried afterward, when its images may have changed.
 */
export function imagesDuringRun({ images }: Environment, { members }: ConductorResult): Environment["images"] {
  const own = (members?.pods ?? []).flatMap(({ containers }) => containers);
  const seen = new Map(own.map(({ name, image, digest }) => [`${name} ${digest ?? image}`, { name, image, digest }]));
  const others = images.filter(({ name }) => own.every((container) => container.name !== name));
  return [...others, ...seen.values()].sort((one, other) => one.name.localeCompare(other.name));
}
