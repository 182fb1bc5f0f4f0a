import type { RunExecution } from "../measured-run.ts";
import { formatMs, plural } from "../report/format.ts";
import type { ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

const fixes = reasons.workers;

/** Checks that every worker joined before the start and delivered its results. */
export const workersCheck: ValidityCheck<RunExecution> = ({ spec, conductor }, found) => {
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
