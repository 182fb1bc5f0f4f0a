import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeEach, expect, test } from "vitest";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../schema/run/spec.ts";
import type { AgentFaultInjector } from "../../../workloads/conductor/faults/agent-faults.ts";
import type { FaultContext } from "../../../workloads/conductor/faults/context.ts";
import { executeFault } from "../../../workloads/conductor/faults/execute-fault.ts";
import { faultHandlers } from "../../../workloads/conductor/faults/handlers.ts";
import { Kubernetes } from "../../../workloads/conductor/kubernetes.ts";
import type { Pod } from "../../../workloads/conductor/pod.ts";
import { FakeKubernetes } from "./support/fake-kubernetes.ts";

const endpoints: Endpoint[] = [0, 1, 2].map((ordinal) => ({
  group: "replica",
  ordinal,
  pod: `kv-${ordinal}`,
  url: `http://kv-${ordinal}:8080`,
}));
const fault: PlannedMemberFault = { index: 0, kind: "kill", atMs: 0, target: { ordinals: [0] } };

type FaultKubernetes = FaultContext["kubernetes"];

/** The leader's pod as a kubelet treats it: what ends in it is started again, unless the pod is being deleted. */
class Kubelet implements FaultKubernetes {
  uid = "first";
  state: "runs" | "stopped" | "killed" = "runs";
  deleting = false;
  /** The run ends after this time. */
  overMs = 20_000;
  /** So long it takes to run a program in the pod. */
  busyMs = 0;
  restarts = 0;
  /** UID of the claim on its volume. */
  claim = "old";
  wiped = false;
  /** Claims that are deleted go, and the agent does what it is asked for. */
  obeys = true;
  /** The kubelet's reason for the last end of the container. */
  ended: string | undefined;
  /** Output of a program that stops the process, and kills it when the kubelet has come to end it. */
  stops = true;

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
    if (!this.stops) return { output: "", failure: "there is no process" };
    await sleep(this.busyMs);
    this.state = "stopped";
    onOutput?.("stopped 1");
    await this.#killWhenDeleted();
    return { output: "stopped 1" };
  };

  async #killWhenDeleted(): Promise<void> {
    for (let patience = 50; patience > 0 && !this.deleting; patience -= 1) await sleep(10);
    this.state = "killed";
    if (!this.deleting) {
      this.restarts += 1;
      this.state = "runs";
    }
  }

  /** What the runtime and the kernel report of a kill for memory. */
  reason = "OOMKilled";
  oomKills: number | null = null;

  /** The agent of its node. */
  byAgent: AgentFaultInjector = async (_, fault) => {
    if (fault === "memory" && this.obeys) {
      Object.assign(this, { ended: this.reason, restarts: this.restarts + 1 });
    } else if (fault === "power") this.state = "stopped";
    const tell = async () => {
      if (fault === "power") await this.#killWhenDeleted();
      return { killed: 1, oomKills: this.oomKills, volumes: [{ name: "pvc-1", isCut: this.obeys }] };
    };
    return {
      seen: async (schema) => schema.parse(await tell()),
      release: async (schema) => schema.parse(await tell()),
    };
  };

  delete: Kubernetes["delete"] = async () => {
    this.deleting = true;
    void this.#replace();
    return true;
  };

  claims: Kubernetes["claims"] = async (_, names) => new Map(names.map((name) => [name, this.claim]));

  /** It goes with the pod that uses it; the next pod gets another one. */
  deleteClaim: Kubernetes["deleteClaim"] = async () => {
    this.wiped = this.obeys;
  };

  changeConfigMap: Kubernetes["changeConfigMap"] = async () => expect.fail("a fault without `for` holds no pod");

  resize: Kubernetes["resize"] = async () => expect.fail("a kill changes no CPU");
  setImage: Kubernetes["setImage"] = async () => expect.fail("a kill of the whole pod changes no image");

  async #replace(): Promise<void> {
    await sleep(200);
    Object.assign(this, { uid: "second", state: "runs", deleting: false, claim: this.wiped ? "new" : this.claim });
  }
}

let kubelet: Kubelet;
beforeEach(() => {
  kubelet = new Kubelet();
});

/** @param misses Which of the first questions for its role the leader does not answer in time. */
async function killed(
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
    over: AbortSignal.timeout(kubelet.overMs),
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

test("a member that crashes is not started again in its old pod", async () => {
  expect(await killed()).toMatchObject({
    applied: true,
    members: [{ uid: "first", crashed: true, replacementUid: "second" }],
  });
  expect(kubelet.restarts).toBe(0);
});

test("a leader that only answers late before it dies is not taken for the next one", async () => {
  kubelet.busyMs = 300;
  const seldom = Array.from({ length: 40 }, (_, question) => question % 4 === 3);
  expect(await killed(seldom)).toMatchObject({ applied: true, leaderBefore: "kv-0", leaderAfter: "kv-1" });
});

test("a member whose processes could not be stopped has not crashed, though its pod is deleted", async () => {
  kubelet.stops = false;
  const evidence = await killed();
  expect(evidence).toMatchObject({
    applied: false,
    reason: "kv-0 could not be made to crash: there is no process",
    members: [{ crashed: false, replacementUid: "second" }],
  });
});

test("a member that is wiped is proved by the claim of the next pod", async () => {
  expect(await killed([], "wipe")).toMatchObject({
    applied: true,
    members: [{ crashed: true, claims: [{ name: "data-kv-0", uid: "old", newUid: "new" }] }],
  });
  kubelet = new Kubelet();
  kubelet.obeys = false;
  expect(await killed([], "wipe")).toMatchObject({
    applied: false,
    reason: "the pods were not seen replaced, with new volumes",
  });
});

test("a power failure is proved by the volumes that were shut down and mounted anew", async () => {
  expect(await killed([], "power")).toMatchObject({
    applied: true,
    members: [{ crashed: true, replacementUid: "second", volumes: [{ name: "pvc-1", isCut: true }] }],
  });
  expect(kubelet.restarts).toBe(0);
  kubelet = new Kubelet();
  kubelet.obeys = false;
  expect(await killed([], "power")).toMatchObject({
    applied: false,
    reason: "the volumes were not seen shut down and mounted anew, and the pods replaced",
  });
});

test("a pod that the agent refuses to hit is left alone", async () => {
  kubelet.byAgent = () => Promise.reject(new Error("volume pvc-1 is a folder"));
  expect(await killed([], "power")).toMatchObject({ applied: false, reason: "volume pvc-1 is a folder" });
  expect(kubelet).toMatchObject({ deleting: false, uid: "first" });
});

test("a member that was killed for memory comes back in its pod, which says so", async () => {
  expect(await killed([], "memory")).toMatchObject({
    applied: true,
    members: [{ ended: "OOMKilled", restarts: 0, replacementUid: null }],
  });
  kubelet = new Kubelet();
  kubelet.obeys = false;
  kubelet.overMs = 500;
  expect(await killed([], "memory")).toMatchObject({
    applied: false,
    reason: "the pods' status did not say OOMKilled",
  });
});

test.each([
  [1, true],
  [0, false],
  [null, false],
])("if systemd hides the reason and the kernel counts %s OOM kills, the proof is %s", async (oomKills, applied) => {
  Object.assign(kubelet, { reason: "Error", oomKills, overMs: 500 });
  expect(await killed([], "memory")).toMatchObject({ applied, members: [{ ended: "Error", exitCode: 137 }] });
});

test("the last state of a pod is told by a watch, and the end of the run does not disturb anybody later", async () => {
  const server = new FakeKubernetes();
  await server.start();
  server.create("kv-0", true);
  server.exitCode = 137;
  const folder = await mkdtemp(join(tmpdir(), "orrery-crash-"));
  const tokenFile = join(folder, "token");
  await writeFile(tokenFile, server.token);
  const kubernetes = new Kubernetes({ url: server.url, tokenFile });
  const over = new AbortController();
  const pod = (await kubernetes.pod("test", "kv-0")) ?? expect.fail("there is no pod");
  const last = kubernetes.lastState("test", pod, over.signal);
  const patience = { timeout: 20_000 };
  await expect.poll(() => server.watching, patience).toBe(1);
  server.failWatches();
  await expect.poll(() => server.watching, patience).toBe(1);
  await kubernetes.delete("test", pod);
  expect(await last).toMatchObject({ uid: pod.uid, killed: true });
  over.abort();
  await sleep(10); // an error that nobody handles would end the conductor, and fails this test
  await kubernetes.close();
  await server.stop();
  await rm(folder, { recursive: true });
});
