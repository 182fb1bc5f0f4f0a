import { formatNameList } from "../../schema/errors.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { RunState } from "./result-store.ts";

/** Groups pods with the same message into one line, because a failed node affects many pods at once. */
const groupByMessage = (all: readonly { readonly pod: string; readonly what: string }[]): string[] =>
  [...Map.groupBy(all, ({ what }) => what)].map(
    ([what, same]) => `pod ${formatNameList(same.map(({ pod }) => pod))}: ${what}`,
  );

/**
 * Returns a notice for each eviction so far and for each pod that cannot be scheduled, with the reason from Kubernetes.
 */
export const podNoticesOf = ({ pods }: Pick<RunState, "pods">): string[] =>
  groupByMessage(
    pods.flatMap(({ pod, node, goneBecause, unschedulable }) => [
      ...(goneBecause === null ? [] : [{ pod, what: `removed from node ${node} (${goneBecause})` }]),
      ...(unschedulable?.untilMs === null ? [{ pod, what: `cannot be scheduled (${unschedulable.reason})` }] : []),
    ]),
  );

/**
 * Describes the first pod change from outside the experiment that makes the run invalid. The verdict applies the same
 * rules.
 */
export function findExternalChange(spec: RunSpec, { pods, ...state }: RunState): string | undefined {
  if (pods.length === 0) return undefined; // The pods have not been listed yet.
  const changes = podChanges({ spec, conductor: { ...state, members: { pods } } });
  return groupByMessage(changes.filter(({ by }) => by === "others"))[0];
}
