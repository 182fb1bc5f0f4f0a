import type { Protocol } from "../measured-run.ts";
import { podChanges } from "../metrics/pod-changes.ts";
import { formatMs, plural } from "../report/format.ts";
import type { Check } from "./check.ts";
import { reasons } from "./reasons.ts";

const fixes = reasons.workers;

/** Every worker joined in time, was there to the end, and delivered. */
export const workersCheck: Check<Protocol> = ({ spec, conductor }, found) => {
  const { startAtMs, workers } = conductor;
  if (startAtMs === null) {
    found.failure("the run never started: the workers did not all reach the barrier.", fixes.makeRoom);
  }
  for (let index = 0; index < spec.workers; index += 1) {
    const { joinedAtMs = null, doneAtMs = null } = workers.find((one) => one.index === index) ?? {};
    if (joinedAtMs === null) {
      found.failure(`worker ${index} never joined.`, fixes.again);
      continue;
    }
    if (startAtMs !== null && joinedAtMs > startAtMs) {
      found.failure(`worker ${index} joined ${formatMs(joinedAtMs - startAtMs)} after the start.`, fixes.again);
    }
    if (doneAtMs === null) found.failure(`worker ${index} was lost: it never delivered its results.`, fixes.again);
  }
  return `${plural(spec.workers, "worker")} joined in time and delivered results.`;
};

/** Nobody but the experiment took members from the network. */
export const membersCheck: Check<Protocol> = (run, found) => {
  const { members, startAtMs } = run.conductor;
  if (members === undefined || startAtMs === null) return null;
  const { alone, watch } = reasons.members;
  const measureAtMs = startAtMs + run.spec.phases.warmupMs;
  const foreign = podChanges(run).filter(({ by }) => by === "others");
  for (const [what, [first, ...others]] of Map.groupBy(foreign, (change) => change.what)) {
    const who = others.length === 0 ? "" : ` and ${plural(others.length, "other pod")}`;
    found.failure(`pod ${first?.pod}${who}: ${what}, ${timeText((first?.atMs ?? 0) - measureAtMs)}.`, alone);
  }
  if (members.problem !== undefined) {
    found.failure(`the conductor could not watch the pods to the end: ${members.problem}.`, watch);
  }
  return `${plural(members.pods.length, "pod")} of the network; none was deleted or replaced from outside the experiment.`;
};

/** Counted from the start of the measure phase. */
const timeText = (ms: number): string =>
  ms < 0 ? `${formatMs(-ms)} before the measure phase` : `${formatMs(ms)} into the measure phase`;
