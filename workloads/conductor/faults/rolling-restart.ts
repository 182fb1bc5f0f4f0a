import { statefulSetOf } from "../../../schema/network/member-pods.ts";
import type { FaultHandler } from "./context.ts";
import { hasRolledOut, plannedRestart, recordRevision, rolledPodsOf } from "./planned-restart.ts";

/** Restarts one StatefulSet after the other, because a network may have one for each member. */
const restartSets = plannedRestart(async (context, evidence) => {
  const sets = new Set(evidence.members.map(({ pod }) => statefulSetOf(pod)));
  const next = [...sets].find((set) => !hasRolledOut(evidence, set));
  if (next === undefined) return true;
  // The annotation has the same value in every attempt, so a repetition starts no second rollout.
  await context.planned.kubernetes.restartStatefulSet(
    context.spec.pods.namespace,
    next,
    new Date(evidence.actedAtMs ?? 0),
  );
  await recordRevision(context, evidence, next);
  return next === [...sets].at(-1);
});

/** Changes the pod templates of StatefulSets, whose controller then replaces the pods with each set's own strategy. */
export const rollingRestartFault: FaultHandler = {
  ...restartSets,
  widen: async (context, targets) => {
    const sets = [...new Set(targets.map(statefulSetOf))];
    return (await Promise.all(sets.map((set) => rolledPodsOf(context, set, targets)))).flat();
  },
};
