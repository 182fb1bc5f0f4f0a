import { isReadyPod, type PodRecord } from "../../schema/network/member-pods.ts";
import { exemptPods, type RunSpec } from "../../schema/run/spec.ts";
import { type Episode, openRelapses } from "../shared/relapses.ts";

/** A pod that is not ready. */
export interface UnreadyPod {
  readonly pod: string;
  /** Empty if Kubernetes has not reported on the pod's containers. */
  readonly containers: readonly string[];
  /** The time from which neither the pod was ready nor a fault lasted. Infinity if a fault still lasts. */
  readonly sinceMs: number;
}

/** Returns the pods that exist and should be ready. */
export function judgedPods(spec: RunSpec, records: readonly PodRecord[]): PodRecord[] {
  const exempt = exemptPods(spec);
  return records.filter(({ pod, goneAtMs }) => goneAtMs === null && !exempt.includes(pod));
}

/** Returns the pods that exist and are not ready although they should be, the longest first. */
export function unreadyPodsOf(spec: RunSpec, records: readonly PodRecord[], faultsEndMs: number): UnreadyPod[] {
  return judgedPods(spec, records)
    .filter((record) => !isReadyPod(record))
    .map(({ pod, containers, seenAtMs }) => {
      const unready = containers.filter(({ unreadySinceMs }) => unreadySinceMs !== undefined);
      const timesMs = unready.flatMap(({ unreadySinceMs }) => unreadySinceMs ?? []);
      const sinceMs = Math.max(faultsEndMs, timesMs.length === 0 ? seenAtMs : Math.min(...timesMs));
      return { pod, containers: unready.map(({ name }) => name), sinceMs };
    })
    .sort((one, other) => one.sinceMs - other.sinceMs);
}

/** Returns the pods that became unready after the faults and ready again, but have not stayed ready for long since. */
export function flappingPodsOf(
  spec: RunSpec,
  records: readonly PodRecord[],
  faultsEndMs: number,
  untilMs: number,
): { readonly pod: string; readonly relapses: readonly Episode[] }[] {
  return judgedPods(spec, records)
    .map(({ pod, unreadyPeriods = [] }) => ({ pod, relapses: openRelapses(unreadyPeriods, faultsEndMs, untilMs) }))
    .filter(({ relapses }) => relapses.length > 0)
    .sort((one, other) => other.relapses.length - one.relapses.length);
}
