import { nameSome } from "../../schema/errors.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { RunState } from "./store.ts";

/** Joins pods with the same text, because a failed node affects many at once. */
const grouped = (all: readonly { readonly pod: string; readonly what: string }[]): string[] =>
  [...Map.groupBy(all, ({ what }) => what)].map(
    ([what, same]) => `pod ${nameSome(same.map(({ pod }) => pod))}: ${what}`,
  );

/** Returns the evictions and the pods without a node so far, with Kubernetes' reasons. */
export const noticesOf = ({ pods }: Pick<RunState, "pods">): string[] =>
  grouped(
    pods.flatMap(({ pod, node, goneBecause, unschedulable }) => [
      ...(goneBecause === null ? [] : [{ pod, what: `removed from node ${node} (${goneBecause})` }]),
      ...(unschedulable?.untilMs === null ? [{ pod, what: `cannot be scheduled (${unschedulable.reason})` }] : []),
    ]),
  );

/** Returns an outside change of the network that makes the run invalid, by the rules of the verdict. */
export function outsideChange(spec: RunSpec, { pods, faults, startAtMs }: RunState): string | undefined {
  if (pods.length === 0) return undefined; // the pods have not been listed yet
  const changes = podChanges({ spec, conductor: { members: { pods }, faults, startAtMs } });
  return grouped(changes.filter(({ by }) => by === "others"))[0];
}
