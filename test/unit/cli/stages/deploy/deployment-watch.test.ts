import type { CoreV1Event, V1Pod, V1PodStatus } from "@kubernetes/client-node";
import { beforeEach, expect, test } from "vitest";
import { createDeploymentPoller } from "../../../../../cli/stages/deploy/deployment-watch.ts";

let nowMs: number;
let pods: V1Pod[];
let events: CoreV1Event[];
let said: string[];
let log: string;
let sockets: string;
let look: ReturnType<typeof createDeploymentPoller>;

beforeEach(() => {
  nowMs = Date.UTC(2026, 0, 1);
  pods = [];
  events = [];
  said = [];
  log = "";
  sockets = "";
  const api = {
    listNamespacedPod: async () => ({ items: pods }),
    listNamespacedEvent: async () => ({ items: events }),
  };
  const speaker = {
    terminal: false,
    info: (text: string) => void said.push(text),
    warn: (text: string) => void said.push(`warning: ${text}`),
    live: () => expect.fail("there is no terminal"),
  };
  const access = { log: async () => log, run: async () => sockets };
  look = createDeploymentPoller(api, "orrery-kv", speaker, access, () => nowMs);
});

const pod = (name: string, status: V1PodStatus): V1Pod => ({ metadata: { name, uid: `uid of ${name}` }, status });
const ready = (name: string) => pod(name, { conditions: [{ type: "Ready", status: "True" }] });
const creating = { waiting: { reason: "ContainerCreating" } };
const container = (state: object) => ({ name: "kv", image: "", imageID: "", ready: false, restartCount: 0, state });
const noNode = "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector.";
const unschedulable = (name: string) =>
  pod(name, { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message: noNode }] });
const event = (
  kind: string,
  name: string,
  reason: string,
  message: string,
  atMs = nowMs,
  lastedMs = 3_000,
): CoreV1Event => ({
  metadata: {},
  involvedObject: { kind, name, uid: `uid of ${name}` },
  reason,
  message,
  firstTimestamp: new Date(atMs - lastedMs),
  lastTimestamp: new Date(atMs),
});

/** Messages within ten seconds of the first look, one look every two. */
async function tenSeconds(): Promise<string[]> {
  for (const endMs = nowMs + 10_000; nowMs < endMs; nowMs += 2_000) await look();
  return said;
}

test("a cluster that cannot pull the shell of members' pods is told how to name one", async () => {
  const waiting = { reason: "ImagePullBackOff", message: 'Back-off pulling image "docker.io/library/busybox:1.37.0"' };
  pods = [pod("kv-2", { containerStatuses: [{ ...container({ waiting }), name: "shell" }] })];
  expect((await tenSeconds()).filter((text) => text.startsWith("warning"))).toEqual([
    expect.stringMatching(/kv-2 cannot start: ImagePullBackOff: .*busybox.* <registry> shell`, and pass .* --image$/),
  ]);
});

test("pods that no node takes are told once, together, with the scheduler's reason", async () => {
  pods = [unschedulable("kv-0"), unschedulable("kv-1"), ready("conductor")];
  expect(await tenSeconds()).toEqual([
    "1 of 3 pods ready",
    `warning: kv-0 and 1 other cannot start: Unschedulable: ${noNode}`,
  ]);
});

test("an image that cannot be pulled, a volume that cannot be mounted and a quota are told", async () => {
  const pulling = container({ waiting: { reason: "ImagePullBackOff", message: "no such image" } });
  const again = container({ waiting: { reason: "ErrImagePull", message: "no such image again" } });
  pods = [
    pod("kv-0", { containerStatuses: [pulling] }),
    pod("kv-1", { containerStatuses: [container(creating)] }),
    pod("done", { phase: "Succeeded" }),
  ];
  events = [
    event("Pod", "kv-1", "FailedMount", "no such disk"),
    event("StatefulSet", "web", "FailedCreate", "exceeded quota"),
    event("StatefulSet", "old", "FailedCreate", "of an earlier deployment", nowMs - 1),
    event("PersistentVolumeClaim", "data", "ProvisioningFailed", "the object has been modified", nowMs, 0),
  ];
  await tenSeconds();
  pods = [pod("kv-0", { containerStatuses: [again] }), ...pods.slice(1)];
  expect(await tenSeconds()).toEqual([
    "1 of 3 pods ready",
    "warning: kv-0 cannot start: ImagePullBackOff: no such image",
    "warning: kv-1 cannot start: FailedMount: no such disk",
    "warning: StatefulSet web cannot start: FailedCreate: exceeded quota",
  ]);
});

test("a program that runs for a minute and does not get ready is told with where it listens instead", async () => {
  const spec = { containers: [{ name: "kv", image: "kv:1", readinessProbe: { tcpSocket: { port: 8080 } } }] };
  const running = { containerStatuses: [container({ running: { startedAt: new Date(nowMs) } })] };
  pods = [{ ...pod("kv-0", running), spec }];
  const probed = event("Pod", "kv-0", "Unhealthy", "Readiness probe failed: connection refused", nowMs, 0);
  events = [{ ...probed, involvedObject: { ...probed.involvedObject, fieldPath: "spec.containers{kv}" } }];
  sockets = "   0: 0100007F:1F90 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0\n";
  log = "serving";
  expect(await tenSeconds()).toEqual(["0 of 1 pod ready"]);
  nowMs += 50_000;
  expect((await tenSeconds()).slice(1)).toEqual([
    expect.stringMatching(
      /^warning: kv-0 cannot start: its program \(kv:1\) runs, but has not become ready in a minute: .* refused\.?\n {2}\| serving\n.*port 8080 of 127\.0\.0\.1 only.*0\.0\.0\.0/,
    ),
  ]);
});

test("a program that ends is told at once and only once, with its exit code, last lines and remedy", async () => {
  const ended = { terminated: { exitCode: 3, finishedAt: new Date(nowMs) } };
  const crashed = { ...container({ waiting: { reason: "CrashLoopBackOff" } }), restartCount: 1, lastState: ended };
  const spec = { containers: [{ name: "kv", image: "kv:1" }] };
  const all = (status: object) =>
    ["kv-0", "kv-1"].map((name) => ({ ...pod(name, { containerStatuses: [{ ...crashed, ...status }] }), spec }));
  log = "open /etc/kv.conf: no such file or directory\n";
  pods = all({});
  await tenSeconds();
  pods = all({ state: { running: { startedAt: new Date(nowMs) } } });
  await tenSeconds();
  pods = all({});
  expect((await tenSeconds()).slice(1)).toEqual([
    expect.stringMatching(
      /^warning: kv-0 and 1 other cannot start: its program \(kv:1\) exited with exit code 3\.\n {2}\| open .*directory\n.*`files`/,
    ),
  ]);
});

test("what passes by itself is no warning", async () => {
  pods = [unschedulable("kv-0")];
  await look();
  nowMs += 2_000;
  pods = [pod("kv-0", { containerStatuses: [container(creating)] })];
  await tenSeconds();
  pods = [ready("kv-0")];
  expect(await tenSeconds()).toEqual(["0 of 1 pod ready", "1 of 1 pod ready"]);
});
