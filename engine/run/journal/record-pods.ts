import { setTimeout as delay } from "node:timers/promises";
import type { CoreV1Api, V1ContainerStatus, V1Pod } from "@kubernetes/client-node";
import { isOfNetwork } from "../../../schema/network/member-pods.ts";
import type { MemberPod } from "../../../schema/results/journal.ts";
import { isMemberContainer, longRunningStatuses } from "../../../workloads/conductor/pod.ts";
import { isReady } from "../../network/cluster/pods.ts";
import type { RunJournal } from "./journal.ts";

/** The minimum delay between polls. Slow responses lengthen the delay, so that polling uses at most 2% of the time. */
const minPollIntervalMs = 3_000;
const tailLines = 12;

type Api = Pick<CoreV1Api, "listNamespacedPod" | "readNamespacedPodLog">;

/**
 * Records a network's pods in a run's journal until `stop` is aborted, including the last log lines of containers that
 * exit.
 */
export async function recordPods(api: Api, namespace: string, journal: Pick<RunJournal, "note">, stop: AbortSignal) {
  const poll = createPodRecorder(api, namespace, journal);
  while (!stop.aborted) {
    const startedMs = performance.now();
    await poll().catch(() => undefined); // An unreachable cluster is reported by the stages that depend on it.
    await delay(Math.max(minPollIntervalMs, 50 * (performance.now() - startedMs)), undefined, { signal: stop }).catch(
      () => undefined, // An abort ends the loop.
    );
  }
}

/** Returns a function that polls the pods once and records any changes in the journal. */
export function createPodRecorder(
  api: Api,
  namespace: string,
  { note }: Pick<RunJournal, "note">,
  sinceMs = Date.now(),
) {
  const reported = new Set<string>();
  let known = "";
  return async (): Promise<void> => {
    // `resourceVersion: "0"` reads from the API server's cache. Slightly stale data is acceptable here.
    const items = (await api.listNamespacedPod({ namespace, resourceVersion: "0" })).items.filter(isOfNetwork);
    const pods = items.map(memberPod);
    const now = JSON.stringify(pods);
    if (now !== known) note({ pods });
    known = now;
    for (const pod of items) {
      for (const status of longRunningStatuses(pod).filter(isMemberContainer)) {
        const end = status.state?.terminated ?? status.lastState?.terminated;
        const key = `${pod.metadata?.uid} ${status.name} ${end?.containerID}`;
        if (end === undefined || !(Number(end.finishedAt) >= sinceMs) || reported.has(key)) continue;
        reported.add(key);
        const how = `${end.reason ?? "ended"}, exit code ${end.exitCode}`;
        note({ ended: { pod: pod.metadata?.name ?? "", how, lines: await lastLines(api, pod, status) } });
      }
    }
  };
}

function memberPod({ metadata, spec, status }: V1Pod): MemberPod {
  const containers = longRunningStatuses({ spec, status }).filter(isMemberContainer);
  return {
    pod: metadata?.name ?? "",
    image: spec?.containers.find(isMemberContainer)?.image ?? "",
    isReady: isReady({ status } as V1Pod) && metadata?.deletionTimestamp === undefined,
    phase: metadata?.deletionTimestamp === undefined ? (status?.phase ?? "Unknown") : "Terminating",
    restarts: containers.reduce((sum, { restartCount }) => sum + restartCount, 0),
  };
}

/** Returns the last log lines of a terminated container, or an empty string if its log is no longer available. */
async function lastLines(
  api: Api,
  { metadata }: V1Pod,
  { name: container, state }: V1ContainerStatus,
): Promise<string> {
  const { name = "", namespace = "" } = metadata ?? {};
  const previous = state?.terminated === undefined;
  const log = await api.readNamespacedPodLog({ name, namespace, container, previous, tailLines }).catch(() => "");
  return log.trimEnd();
}
