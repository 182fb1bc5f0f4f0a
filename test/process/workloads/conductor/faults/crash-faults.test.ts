import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeEach, expect, test } from "vitest";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import type { AgentFaultInjector } from "../../../../../workloads/conductor/faults/agent-faults.ts";
import type { FaultContext } from "../../../../../workloads/conductor/faults/context.ts";
import { executeFault } from "../../../../../workloads/conductor/faults/execute-fault.ts";
import { faultHandlers } from "../../../../../workloads/conductor/faults/handlers.ts";
import { Kubernetes } from "../../../../../workloads/conductor/kubernetes.ts";
import type { Pod } from "../../../../../workloads/conductor/pod.ts";
import { FakeKubernetes } from "../../../../support/stubs/fake-kubernetes.ts";

const endpoints: Endpoint[] = [0, 1, 2].map((ordinal) => ({
  group: "replica",
  ordinal,
  pod: `kv-${ordinal}`,
  url: `http://kv-${ordinal}:8080`,
}));
const fault: PlannedMemberFault = { index: 0, kind: "kill", atMs: 0, target: { ordinals: [0] } };

type FaultKubernetes = FaultContext["kubernetes"];

/** Simulates the kubelet of the leader's pod, which restarts an exited container unless the pod is being deleted. */
class Kubelet implements FaultKubernetes {
  uid = "first";
  state: "runs" | "stopped" | "killed" = "runs";
  deleting = false;
  /** The run ends after this time. */
  runDurationMs = 20_000;
  /** The time that it takes to run a command in the pod. */
  execDelayMs = 0;
  restarts = 0;
  /** The UID of the pod's PersistentVolumeClaim. */
  claim = "old";
  wiped = false;
  /** If true, claim deletions and requests to the fault agent take effect. */
  faultsTakeEffect = true;
  /** The reason that the kubelet reports for the container's last termination. */
  ended: string | undefined;
  /** If true, `exec` stops the process and kills it when the pod is deleted. If false, `exec` fails. */
  execSucceeds = true;

  pod: Kubernetes["pod"] = async (_, name): Promise<Pod> => {
    const { uid, restarts } = this;
    const ready = this.state === "runs";
    const killed = this.state === "killed";
    const other = {
      cpu: [],
      appliedCpu: new Map(),
      claims: ["data-kv-0"],
      revision: null,
      set: null,
      startFailure: null,
    };
    return {
      name,
      uid,
      ready,
      killed,
      ended: this.ended,
      exitCode: this.ended === undefined ? undefined : 137,
      restarts,
      ...other,
    };
  };

  lastState: Kubernetes["lastState"] = async (namespace, pod) => {
    let last: Pod | undefined;
    for (
      let now = await this.pod(namespace, pod.name);
      now?.uid === pod.uid;
      now = await this.pod(namespace, pod.name)
    ) {
      last = now;
      await sleep(5);
    }
    return last;
  };

  exec: Kubernetes["exec"] = async (_namespace, _pod, _command, { onOutput } = {}) => {
    if (!this.execSucceeds) return { output: "", failure: "there is no process" };
    await sleep(this.execDelayMs);
    this.state = "stopped";
    onOutput?.("stopped 1");
    await this.#killWhenDeleted();
    return { output: "stopped 1" };
  };

  async #killWhenDeleted(): Promise<void> {
    for (let pollsLeft = 50; pollsLeft > 0 && !this.deleting; pollsLeft -= 1) await sleep(10);
    this.state = "killed";
    if (!this.deleting) {
      this.restarts += 1;
      this.state = "runs";
    }
  }

  /** The termination reason and the kernel's OOM kill count that are reported after a memory fault. */
  reason = "OOMKilled";
  oomKills: number | null = null;

  /** Simulates the fault agent on the pod's node. */
  byAgent: AgentFaultInjector = async (_, fault) => {
    if (fault === "memory" && this.faultsTakeEffect) {
      Object.assign(this, { ended: this.reason, restarts: this.restarts + 1 });
    } else if (fault === "power") this.state = "stopped";
    const report = async () => {
      if (fault === "power") await this.#killWhenDeleted();
      return { killed: 1, oomKills: this.oomKills, volumes: [{ name: "pvc-1", isCut: this.faultsTakeEffect }] };
    };
    return {
      seen: async (schema) => schema.parse(await report()),
      release: async (schema) => schema.parse(await report()),
    };
  };

  delete: Kubernetes["delete"] = async () => {
    this.deleting = true;
    void this.#replace();
    return true;
  };

  claims: Kubernetes["claims"] = async (_, names) => new Map(names.map((name) => [name, this.claim]));

  /** Deletes the claim together with its pod. The replacement pod gets a new claim. */
  deleteClaim: Kubernetes["deleteClaim"] = async () => {
    this.wiped = this.faultsTakeEffect;
  };

  changeConfigMap: Kubernetes["changeConfigMap"] = async () => expect.fail("a fault without `for` must not hold a pod");

  resize: Kubernetes["resize"] = async () => expect.fail("a kill must not change CPU limits");
  setImage: Kubernetes["setImage"] = async () => expect.fail("a pod-level kill must not change an image");

  async #replace(): Promise<void> {
    await sleep(200);
    Object.assign(this, { uid: "second", state: "runs", deleting: false, claim: this.wiped ? "new" : this.claim });
  }
}

let kubelet: Kubelet;
beforeEach(() => {
  kubelet = new Kubelet();
});

/** @param misses One entry for each successive role query. If it is true, the leader does not respond in time. */
async function runFault(
  misses: boolean[] = [],
  kind: "kill" | "wipe" | "power" | "memory" = "kill",
): Promise<FaultEvidence | undefined> {
  const saved: FaultEvidence[] = [];
  const spec = { run: "r", seed: 1, endpoints, pods: { namespace: "n", selector: {} } };
  const context: FaultContext = {
    spec: spec as unknown as RunSpec,
    kubernetes: kubelet,
    hit: new Set(),
    byAgent: kubelet.byAgent,
    role: async ({ pod, ordinal }) => {
      const leader = kubelet.uid === "first" && kubelet.state === "runs" ? "kv-0" : "kv-1";
      if (pod === "kv-0" && (kubelet.state !== "runs" || misses.shift() === true)) return undefined;
      return { pod, ordinal, role: pod === leader ? "leader" : "follower", leader };
    },
    now: Date.now,
    save: async (evidence) => void saved.push(structuredClone(evidence)),
    over: AbortSignal.timeout(kubelet.runDurationMs),
  };
  await executeFault(
    faultHandlers[kind],
    { ...fault, kind },
    { plannedAtMs: Date.now(), latestAtMs: Date.now() + 10_000 },
    context,
    undefined,
  );
  return saved.at(-1);
}

test("a kill fault replaces the pod without restarting the container in the old pod", async () => {
  expect(await runFault()).toMatchObject({
    applied: true,
    members: [{ uid: "first", crashed: true, replacementUid: "second" }],
  });
  expect(kubelet.restarts).toBe(0);
});

test("does not report the killed leader as the new leader, even if some role queries to it time out before it dies", async () => {
  kubelet.execDelayMs = 300;
  const everyFourth = Array.from({ length: 40 }, (_, query) => query % 4 === 3);
  expect(await runFault(everyFourth)).toMatchObject({ applied: true, leaderBefore: "kv-0", leaderAfter: "kv-1" });
});

test("a kill fault is not applied if the processes could not be stopped, even though the pod is replaced", async () => {
  kubelet.execSucceeds = false;
  const evidence = await runFault();
  expect(evidence).toMatchObject({
    applied: false,
    reason: "kv-0 could not be made to crash: there is no process",
    members: [{ crashed: false, replacementUid: "second" }],
  });
});

test("a wipe fault counts as applied only if the replacement pod has a new volume claim", async () => {
  expect(await runFault([], "wipe")).toMatchObject({
    applied: true,
    members: [{ crashed: true, claims: [{ name: "data-kv-0", uid: "old", newUid: "new" }] }],
  });
  kubelet = new Kubelet();
  kubelet.faultsTakeEffect = false;
  expect(await runFault([], "wipe")).toMatchObject({
    applied: false,
    reason: "the pods were not seen replaced, with new volumes",
  });
});

test("a power fault counts as applied only if the volumes were shut down and mounted again", async () => {
  expect(await runFault([], "power")).toMatchObject({
    applied: true,
    members: [{ crashed: true, replacementUid: "second", volumes: [{ name: "pvc-1", isCut: true }] }],
  });
  expect(kubelet.restarts).toBe(0);
  kubelet = new Kubelet();
  kubelet.faultsTakeEffect = false;
  expect(await runFault([], "power")).toMatchObject({
    applied: false,
    reason: "the volumes were not seen shut down and remounted, and the pods replaced",
  });
});

test("does not delete the pod if the fault agent rejects a power fault", async () => {
  kubelet.byAgent = () => Promise.reject(new Error("volume pvc-1 is a folder"));
  expect(await runFault([], "power")).toMatchObject({ applied: false, reason: "volume pvc-1 is a folder" });
  expect(kubelet).toMatchObject({ deleting: false, uid: "first" });
});

test("a memory fault counts as applied if the container restarts in the same pod with the reason OOMKilled", async () => {
  expect(await runFault([], "memory")).toMatchObject({
    applied: true,
    members: [{ ended: "OOMKilled", restarts: 0, replacementUid: null }],
  });
  kubelet = new Kubelet();
  kubelet.faultsTakeEffect = false;
  kubelet.runDurationMs = 500;
  expect(await runFault([], "memory")).toMatchObject({
    applied: false,
    reason: "the pods' status did not say OOMKilled",
  });
});

test.each([
  [1, true],
  [0, false],
  [null, false],
])(
  "if a memory fault's exit reason is Error instead of OOMKilled, the kernel's OOM kill count decides (%s kills, applied: %s)",
  async (oomKills, applied) => {
    Object.assign(kubelet, { reason: "Error", oomKills, runDurationMs: 500 });
    expect(await runFault([], "memory")).toMatchObject({ applied, members: [{ ended: "Error", exitCode: 137 }] });
  },
);

test("lastState returns a deleted pod's final state even if a watch fails, and aborting it afterward raises no error", async () => {
  const server = new FakeKubernetes();
  await server.start();
  server.create("kv-0", true);
  server.exitCode = 137;
  const folder = await mkdtemp(join(tmpdir(), "orrery-crash-"));
  const tokenFile = join(folder, "token");
  await writeFile(tokenFile, server.token);
  const kubernetes = new Kubernetes({ url: server.url, tokenFile });
  const controller = new AbortController();
  const pod = (await kubernetes.pod("test", "kv-0")) ?? expect.fail("there is no pod");
  const last = kubernetes.lastState("test", pod, controller.signal);
  const pollOptions = { timeout: 20_000 };
  await expect.poll(() => server.watching, pollOptions).toBe(1);
  server.failWatches();
  await expect.poll(() => server.watching, pollOptions).toBe(1);
  await kubernetes.delete("test", pod);
  expect(await last).toMatchObject({ uid: pod.uid, killed: true });
  controller.abort();
  await sleep(10); // An unhandled error, which would crash the conductor, fails the test during this wait.
  await kubernetes.close();
  await server.stop();
  await rm(folder, { recursive: true });
});
