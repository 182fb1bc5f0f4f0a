import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { expiryAfter } from "../../../../../engine/network/pulumi/expiry.ts";
import { RunDeployment } from "../../../../../engine/run/deploy/run-deployment.ts";
import { StackHost } from "../../../../../engine/run/deploy/stack-host.ts";
import { type Changes, type LoadedExperiment, loadExperiment } from "../../../../../schema/load.ts";
import { type RecordedStack, replayProgram } from "../../../../../stacks/replay.ts";
import { environment } from "../../../../support/results/results.ts";
import { fakeHome } from "../../../../support/stubs/fake-pulumi.ts";
import { ObjectStore } from "../../../../support/stubs/object-store.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

vi.setConfig({ testTimeout: 60_000 });
const lock = "configmaps/orrery-run-lock";
const imagesWith = (kv: string) => JSON.stringify({ kv, driver: "a.test/driver:1", shell: "a.test/shell:1" });

/** Returns a stack on a stub cluster. Its updates record the resources of the real program. */
async function stubStack() {
  const store = new ObjectStore();
  const cluster = { jobCondition: "Complete", onRequest: (_path: string) => {} };
  const onRequest = (path: string) => {
    const job = store.get(path.split("/").slice(-2).join("/"));
    const condition = { type: cluster.jobCondition, status: "True", reason: "BackoffLimitExceeded" };
    if (job?.kind === "Job") job.status = { conditions: [condition] };
    cluster.onRequest(path);
  };
  const server = await stubCluster({ store, onRequest });
  const kubeconfig = await writeKubeconfig(join(await fakeHome(), "kubeconfig"), "it", server);
  vi.stubEnv("KUBECONFIG", kubeconfig);
  const config = {
    "orrery:target": "context",
    "orrery:context": "it",
    "orrery:images": imagesWith("a.test/kv:1"),
    "orrery:rootSecret": "5a".repeat(32),
  };
  let state: RecordedStack = { name: "kv", config, resources: [] };
  const up = vi.fn(async (_cluster: unknown, loaded: LoadedExperiment) => {
    const { network } = await replayProgram(loaded, { ...state, resources: [] });
    state = { ...state, resources: network.map((one) => ({ ...one, outputs: one.inputs, isExternal: false })) };
    store.delete(lock);
  });
  const configure = vi.fn();
  const run = async (id: string, changes: Changes = {}) => {
    const { signal } = new AbortController();
    const inputs = {
      run: id,
      loaded: await loadExperiment("examples/kv.yaml", changes),
      description: { source: id, slot: 1, deadlineSeconds: 60, environment },
      stack: {
        up,
        configure,
        drift: async () => [],
        rootSecret: vi.fn(),
        recorded: async () => state,
        isSettled: async () => state.resources.length > 0,
      },
      connection: { name: "context", kubeconfig, context: "it" },
      reporter: { info: vi.fn(), warn: vi.fn() } as never,
      signals: { command: signal, children: signal },
    };
    const deployment = new RunDeployment({ ...inputs, host: new StackHost(inputs) });
    const failure = await deployment.execute(AbortSignal.abort()).catch(String);
    await deployment.close(failure === undefined);
    return failure;
  };
  return { store, cluster, config, configure, up, run };
}

test("another workload needs no update, and replaces the objects of the previous run", async () => {
  const { store, up, run } = await stubStack();
  expect(await run("a")).toBeUndefined();
  expect(await run("b", { "workload.phases.measure": "77s" })).toBeUndefined();
  expect(up).toHaveBeenCalledTimes(1);
  const keys = ["configmaps/run-b", "jobs/run-b", "networkpolicies/run-b", "secrets/run-b-token"];
  expect([...store.keys()].sort()).toEqual(["configmaps/description-a", "configmaps/description-b", ...keys]);
  const spec = JSON.parse(store.get("configmaps/run-b")?.data?.["spec.json"] ?? "");
  expect(spec).toMatchObject({ run: "b", phases: { measureMs: 77_000 } });
});

test("another image, another setting and a new ttl each cause an update", async () => {
  const { config, up, run } = await stubStack();
  await run("a");
  config["orrery:images"] = imagesWith("a.test/kv:2");
  await run("b");
  await run("c", { "network.memory": "300Mi" });
  expect(await run("d", { "network.memory": "300Mi", ttl: "1h" })).toBeUndefined();
  expect(up).toHaveBeenCalledTimes(4);
});

test("a run that renews the ttl also stores the new time for plain Pulumi", async () => {
  const { config, configure, up, run } = await stubStack();
  Object.assign(config, { "orrery:expires": expiryAfter(600_000) });
  await run("a", { ttl: "1h" });
  expect(await run("b", { ttl: "1h" })).toBeUndefined();
  expect(up).toHaveBeenCalledTimes(1);
  expect(Date.parse(configure.mock.lastCall?.[0].expires)).toBeGreaterThan(Date.now() + 3_000_000);
});

test("a failed Job fails the run, and the next run updates the network", async () => {
  const { cluster, up, run } = await stubStack();
  cluster.jobCondition = "Failed";
  expect(await run("a")).toMatch(/Job run-a in orrery-kv failed: BackoffLimitExceeded/);
  cluster.jobCondition = "Complete";
  expect(await run("b")).toBeUndefined();
  expect(up).toHaveBeenCalledTimes(2);
});

test("the run of another command is left alone until its lock expires", async () => {
  const { store, run } = await stubStack();
  await run("a");
  const data = { run: "a", host: "elsewhere", pid: "7", expires: new Date(Date.now() + 3_600_000).toISOString() };
  store.set(lock, { metadata: { name: "orrery-run-lock", uid: "1" }, data });
  const before = structuredClone([...store]);
  expect(await run("b")).toMatch(/locked by process 7 on elsewhere for run a/);
  expect([...store]).toEqual(before);
  data.expires = new Date(0).toISOString();
  expect(await run("b")).toBeUndefined();
});

test("drivers start only after those of an earlier run have stopped", async () => {
  const { store, cluster, run } = await stubStack();
  store.set("pods/old", { metadata: { name: "old", labels: { "orrery.dev/run-id": "old" } } });
  const hadJob: boolean[] = [];
  cluster.onRequest = (path) => {
    if (path.endsWith("/pods")) hadJob.push(store.has("jobs/run-a"));
    if (hadJob.length === 3) store.delete("pods/old");
  };
  expect(await run("a")).toBeUndefined();
  expect(hadJob).toEqual([false, false, false]);
});
