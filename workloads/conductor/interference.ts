import { formatNameList } from "../../schema/errors.ts";
import { kindNeeds } from "../../schema/faults/faults.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { RunState } from "./result-store.ts";

/** Groups pods with the same message into one line, because a failed node affects many pods at once. */
const groupByMessage = (all: readonly { readonly pod: string; readonly what: string }[]): string[] =>
  [...Map.groupBy(all, ({ what }) => what)].map(
    ([what, same]) => `pod ${formatNameList(same.map(({ pod }) => pod))}: ${what}`,
  );

/**
 * Returns a notice for each unplanned eviction so far and for each pod that cannot be scheduled, with the reason from Kubernetes.
 */
export function podNoticesOf({ pods, faults }: Pick<RunState, "pods" | "faults">): string[] {
  const evictions = faults.filter(({ kind }) => kindNeeds(kind, "eviction"));
  const planned = new Set(evictions.flatMap(({ members }) => members.map(({ uid }) => uid)));
  return groupByMessage(
    pods.flatMap(({ pod, uid, node, goneBecause, unschedulable }) => [
      ...(goneBecause === null || planned.has(uid)
        ? []
        : [{ pod, what: `removed from node ${node} (${goneBecause})` }]),
      ...(unschedulable?.untilMs === null ? [{ pod, what: `cannot be scheduled (${unschedulable.reason})` }] : []),
    ]),
  );
}

/**
 * Describes the first pod change from outside the experiment that makes the run invalid. The verdict applies the same
 * rules.
 */
export function findExternalChange(spec: RunSpec, { pods, ...state }: RunState): string | undefined {
  if (pods.length === 0) return undefined; // The pods have not been listed yet.
  const changes = podChanges({ spec, conductor: { ...state, members: { pods } } });
  return groupByMessage(changes.filter(({ by }) => by === "others"))[0];
}
