import { statefulSetOf } from "../upgrades/pod-versions.ts";
import type { FaultHandler } from "./context.ts";
import { plannedContext, plannedRestart } from "./planned-restart.ts";

const restartSets = plannedRestart(async ({ planned: { kubernetes }, spec }, evidence) => {
  const { namespace } = spec.pods;
  const names = new Set(evidence.members.map(({ pod }) => statefulSetOf(pod)));
  // The annotation has the same value in every attempt, so a repetition starts no second rollout.
  const restartedAt = new Date(evidence.actedAtMs ?? 0);
  await Promise.all([...names].map((name) => kubernetes.restartStatefulSet(namespace, name, restartedAt)));
  const sets = await Promise.all([...names].map((name) => kubernetes.statefulSet(namespace, name)));
  if (sets.some(({ metadata, status }) => status.observedGeneration < metadata.generation)) return false;
  evidence.revisions = sets.flatMap(({ status }) => status.updateRevision ?? []);
  return true;
});

/** Changes the pod templates of StatefulSets, whose controller then replaces the pods with each set's own strategy. */
export const rollingRestartFault: FaultHandler = {
  ...restartSets,
  widen: async (context, targets) => {
    const { kubernetes, pods } = plannedContext(context).planned;
    const existing = pods.filter(({ goneAtMs }) => goneAtMs === null).map(({ pod }) => pod);
    const rolledPodsOf = async (name: string): Promise<string[]> => {
      const { updateStrategy } = (await kubernetes.statefulSet(context.spec.pods.namespace, name)).spec;
      if (updateStrategy?.type === "OnDelete")
        throw new Error(
          `StatefulSet ${name} has the strategy OnDelete, so Kubernetes replaces no pod; use evict instead`,
        );
      const firstOrdinal = updateStrategy?.rollingUpdate?.partition ?? 0;
      const rolled = [...existing, ...targets].filter(
        (pod) => statefulSetOf(pod) === name && Number(pod.slice(name.length + 1)) >= firstOrdinal,
      );
      if (rolled.length === 0) throw new Error(`the partition of StatefulSet ${name} excludes all its pods`);
      return rolled;
    };
    return (await Promise.all([...new Set(targets.map(statefulSetOf))].map(rolledPodsOf))).flat();
  },
};
