import type { CoreV1Event, V1Pod, V1PodStatus } from "@kubernetes/client-node";
import { beforeEach, expect, test } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { createDeploymentPoller } from "../../../../../engine/run/deploy/deployment-watch.ts";

let nowMs: number;
let pods: V1Pod[];
let events: CoreV1Event[];
let messages: string[];
let log: string;
let sockets: string;
let poll: ReturnType<typeof createDeploymentPoller>;

beforeEach(() => {
  nowMs = Date.UTC(2026, 0, 1);
  pods = [];
  events = [];
  messages = [];
  log = "";
  sockets = "";
  const api = {
    listNamespacedPod: async () => ({ items: pods }),
    listNamespacedEvent: async () => ({ items: events }),
  };
  const reporter = createReporter((event) => {
    if ("text" in event) messages.push(event.type === "warning" ? `warning: ${event.text}` : event.text);
  });
  const access = { log: async () => log, run: async () => sockets };
  poll = createDeploymentPoller(api, "orrery-kv", reporter, access, () => nowMs);
});

const pod = (name: string, status: V1PodStatus): V1Pod => ({ metadata: { name, uid: `uid of ${name}` }, status });
const ready = (name: string) => pod(name, { conditions: [{ type: "Ready", status: "True" }] });
const creating = { waiting: { reason: "ContainerCreating" } };
const container = (state: object) => ({ name: "kv", image: "", imageID: "", ready: false, restartCount: 0, state });
const schedulerMessage = "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.";
const unschedulable = (name: string) =>
  pod(name, {
    conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message: schedulerMessage }],
  });
const event = (
  kind: string,
  name: string,
  reason: string,
  message: string,
  atMs = nowMs,
  durationMs = 3_000,
): CoreV1Event => ({
  metadata: {},
  involvedObject: { kind, name, uid: `uid of ${name}` },
  reason,
  message,
  firstTimestamp: new Date(atMs - durationMs),
  lastTimestamp: new Date(atMs),
});

/** Polls every two seconds for ten seconds, and returns all messages printed so far. */
async function pollForTenSeconds(): Promise<string[]> {
  for (const endMs = nowMs + 10_000; nowMs < endMs; nowMs += 2_000) await poll();
  return messages;
}

test("explains how to specify another shell image if the cluster cannot pull the default image", async () => {
  const waiting = { reason: "ImagePullBackOff", message: 'Back-off pulling image "docker.io/library/busybox:1.37.0"' };
  pods = [pod("kv-2", { containerStatuses: [{ ...container({ waiting }), name: "shell" }] })];
  expect((await pollForTenSeconds()).filter((text) => text.startsWith("warning"))).toEqual([
    expect.stringMatching(/kv-2 cannot start: ImagePullBackOff: .*busybox.* <registry> shell`, and pass .* --image$/),
  ]);
});

test("reports unschedulable pods in a single warning with the scheduler's reason", async () => {
  pods = [unschedulable("kv-0"), unschedulable("kv-1"), ready("conductor")];
  expect(await pollForTenSeconds()).toEqual([
    "1 of 3 pods ready",
    `warning: kv-0 and 1 other cannot start: Unschedulable: ${schedulerMessage}`,
  ]);
});

test("reports an image pull failure, a volume mount failure and an exceeded quota once each", async () => {
  const pullBackOff = container({ waiting: { reason: "ImagePullBackOff", message: "no such image" } });
  const pullError = container({ waiting: { reason: "ErrImagePull", message: "no such image again" } });
  pods = [
    pod("kv-0", { containerStatuses: [pullBackOff] }),
    pod("kv-1", { containerStatuses: [container(creating)] }),
    pod("done", { phase: "Succeeded" }),
  ];
  events = [
    event("Pod", "kv-1", "FailedMount", "no such disk"),
    event("StatefulSet", "web", "FailedCreate", "exceeded quota"),
    event("StatefulSet", "old", "FailedCreate", "of an earlier deployment", nowMs - 1),
    event("PersistentVolumeClaim", "data", "ProvisioningFailed", "the object has been modified", nowMs, 0),
  ];
  await pollForTenSeconds();
  pods = [pod("kv-0", { containerStatuses: [pullError] }), ...pods.slice(1)];
  expect(await pollForTenSeconds()).toEqual([
    "1 of 3 pods ready",
    "warning: kv-0 cannot start: ImagePullBackOff: no such image",
    "warning: kv-1 cannot start: FailedMount: no such disk",
    "warning: StatefulSet web cannot start: FailedCreate: exceeded quota",
  ]);
});

test("reports the listening address of a program that is still not ready after a minute", async () => {
  const spec = { containers: [{ name: "kv", image: "kv:1", readinessProbe: { tcpSocket: { port: 8080 } } }] };
  const running = { containerStatuses: [container({ running: { startedAt: new Date(nowMs) } })] };
  pods = [{ ...pod("kv-0", running), spec }];
  const probeFailure = event("Pod", "kv-0", "Unhealthy", "Readiness probe failed: connection refused", nowMs, 0);
  events = [{ ...probeFailure, involvedObject: { ...probeFailure.involvedObject, fieldPath: "spec.containers{kv}" } }];
  sockets = "   0: 0100007F:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0\n";
  log = "serving";
  expect(await pollForTenSeconds()).toEqual(["0 of 1 pod ready"]);
  nowMs += 50_000;
  expect((await pollForTenSeconds()).slice(1)).toEqual([
    expect.stringMatching(
      /^warning: kv-0 cannot start: its program \(kv:1\) runs, but has not become ready in a minute \(the limit is 8 minutes.*\): .* refused\.?\n {2}\| serving\n.*port 8080 of 127\.0\.0\.1 only.*0\.0\.0\.0/,
    ),
  ]);
});

test("reports a crashed program promptly and only once, with its exit code, last log lines and a suggested fix", async () => {
  const terminatedState = { terminated: { exitCode: 3, finishedAt: new Date(nowMs) } };
  const crashed = {
    ...container({ waiting: { reason: "CrashLoopBackOff" } }),
    restartCount: 1,
    lastState: terminatedState,
  };
  const spec = { containers: [{ name: "kv", image: "kv:1" }] };
  const crashedPods = (status: object) =>
    ["kv-0", "kv-1"].map((name) => ({ ...pod(name, { containerStatuses: [{ ...crashed, ...status }] }), spec }));
  log = "open /etc/kv.conf: no such file or directory\n";
  pods = crashedPods({});
  await pollForTenSeconds();
  pods = crashedPods({ state: { running: { startedAt: new Date(nowMs) } } });
  await pollForTenSeconds();
  pods = crashedPods({});
  expect((await pollForTenSeconds()).slice(1)).toEqual([
    expect.stringMatching(
      /^warning: kv-0 and 1 other cannot start: its program \(kv:1\) exited with exit code 3\.\n {2}\| open .*directory\n.*`files`/,
    ),
  ]);
});

test("does not warn about a pod that is only briefly unschedulable", async () => {
  pods = [unschedulable("kv-0")];
  await poll();
  nowMs += 2_000;
  pods = [pod("kv-0", { containerStatuses: [container(creating)] })];
  await pollForTenSeconds();
  pods = [ready("kv-0")];
  expect(await pollForTenSeconds()).toEqual(["0 of 1 pod ready", "1 of 1 pod ready"]);
});
