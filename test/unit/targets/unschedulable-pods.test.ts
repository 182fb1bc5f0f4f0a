import { ApiException, type CoreV1Event, type V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { StartupFailure } from "../../../engine/run/deploy/startup-failure.ts";
import { RunFailure } from "../../../schema/errors.ts";
import { addSchedulerReasons, createSchedulingCheck } from "../../../targets/unschedulable-pods.ts";

const startMs = Date.UTC(2026, 0, 1);
const noCpu = "0/2 nodes are available: 2 Insufficient cpu.";
const noVolume = "0/2 nodes are available: pod has unbound immediate PersistentVolumeClaims.";
const noLabel = "0/2 nodes are available: 2 node(s) didn't match Pod's node affinity/selector.";

const pending = (message: string, reason = "Unschedulable", name = "kv-0"): V1Pod => ({
  metadata: { name, namespace: "orrery-kv", uid: name },
  spec: { containers: [], volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-kv-0" } }] },
  status: { conditions: [{ type: "PodScheduled", status: "False", reason, message }] },
});
const event = (reason: string, name = "kv-0", atSeconds = 10): CoreV1Event => ({
  metadata: {},
  involvedObject: { name, uid: name },
  reason,
  lastTimestamp: new Date(startMs + 1000 * atSeconds),
});
const terminating = (untilSeconds: number): V1Pod => ({
  metadata: { name: "old", deletionTimestamp: new Date(startMs + 1000 * untilSeconds) },
});

interface Cluster {
  readonly pods: V1Pod[];
  readonly events?: CoreV1Event[];
  readonly otherEvents?: CoreV1Event[];
  readonly otherPods?: V1Pod[];
  readonly isRestricted?: boolean;
}

function apiOf({ pods, events = [], otherEvents = [], otherPods = [], isRestricted }: Cluster) {
  const everywhere = async <Item>(items: Item[]) => {
    if (isRestricted) throw new ApiException(403, "", {}, {});
    return { items };
  };
  return {
    listNamespacedPod: async () => ({ items: pods }),
    listNamespacedEvent: async () => ({ items: events }),
    listEventForAllNamespaces: () => everywhere([...events, ...otherEvents]),
    listPodForAllNamespaces: () => everywhere([...pods, ...otherPods]),
  };
}

/** Polls every second for 20 minutes, and returns the first failure with its time. */
async function watch(cluster: Cluster, podsAt = (_seconds: number) => cluster.pods) {
  let seconds = 0;
  const check = createSchedulingCheck(apiOf(cluster), "orrery-kv", () => startMs + 1000 * seconds);
  for (; seconds < 1_200; seconds += 1) {
    const failure = await check(podsAt(seconds));
    if (failure !== undefined) return { seconds, failure };
  }
  return undefined;
}

test("gives up after a minute with the scheduler's reason, in an error after which a study uses fewer slots", async () => {
  const result = await watch({ pods: [pending(noCpu), pending(noLabel, "Unschedulable", "run-1")] });
  expect(result?.seconds).toBe(60);
  expect(result?.failure.message).toContain(`kv-0 in orrery-kv cannot be scheduled: ${noCpu}`);
  expect(result?.failure.message).toContain(`run-1 in orrery-kv cannot be scheduled: ${noLabel}`);
  expect(result?.failure).toBeInstanceOf(RunFailure);
  expect(result?.failure).not.toBeInstanceOf(StartupFailure);
});

const full = [pending(noCpu)];
const preempting = { ...pending(noCpu), status: { ...pending(noCpu).status, nominatedNodeName: "node-1" } };

test.each<[string, Cluster, number | undefined]>([
  ["the Cluster Autoscaler adds a node", { pods: full, events: [event("TriggeredScaleUp")] }, 930],
  ["Karpenter adds a node", { pods: full, events: [event("Nominated")] }, 930],
  ["a node is added for another slot", { pods: full, otherEvents: [event("TriggeredScaleUp", "other")] }, 930],
  ["a node was added long ago", { pods: full, otherEvents: [event("TriggeredScaleUp", "other", -1_000)] }, 60],
  [
    "the autoscaler has given up",
    { pods: full, events: [event("NotTriggerScaleUp", "kv-0", 20), event("TriggeredScaleUp")] },
    60,
  ],
  ["its volume is being provisioned", { pods: [pending(noVolume)], events: [event("Provisioning", "data-kv-0")] }, 930],
  [
    "its StorageClass is missing",
    { pods: [pending(noVolume)], events: [event("ProvisioningFailed", "data-kv-0")] },
    60,
  ],
  ["it has a scheduling gate", { pods: [pending("blocked", "SchedulingGated")] }, undefined],
  ["the scheduler evicts pods for it", { pods: [preempting] }, undefined],
  ["a pod of another slot terminates", { pods: full, otherPods: [terminating(120)] }, 165],
  ["a terminating pod cannot help", { pods: [pending(noLabel)], otherPods: [terminating(120)] }, 60],
  ["the user may read only its namespace", { pods: [...full, terminating(120)], isRestricted: true }, 165],
])("the wait for a pod if %s", async (_, cluster, seconds) => {
  expect((await watch(cluster))?.seconds).toBe(seconds);
});

test("each pod gets its own minute", async () => {
  const podsAt = (seconds: number) => [pending(noCpu, "Unschedulable", `kv-${Math.floor(seconds / 55)}`)];
  expect(await watch({ pods: [] }, podsAt)).toBeUndefined();
});

test("a timeout gets the scheduler's reason once", async () => {
  const timeout = new RunFailure("the Job failed: DeadlineExceeded");
  await addSchedulerReasons(timeout, apiOf({ pods: full }), "orrery-kv");
  await addSchedulerReasons(timeout, apiOf({ pods: full }), "orrery-kv");
  expect(timeout.message.split("\n").slice(0, -1)).toEqual([
    "the Job failed: DeadlineExceeded",
    `  kv-0 in orrery-kv cannot be scheduled: ${noCpu}`,
  ]);
});
