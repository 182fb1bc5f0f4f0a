import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AppsV1Api, CoreV1Api, type KubeConfig, PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type MembersState, membersSchema } from "../../schema/actions/membership-api.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { requestPod } from "../support/pod-proxy.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Tests each way to change the membership of a live network. One key is written first and must survive all changes. */
const name = `e2e-members-${process.pid}`;
const namespace = `orrery-${name}`;
const experiment = (replicas: number): string => `schema: orrery/v1
name: ${name}
seed: 5
network: {system: kv, replicas: ${replicas}, storage: 64Mi, cpu: 50m, memory: 64Mi}
workload:
  operations: {put: 1, get: 2}
  arrival: {rate: 300/s}
  phases: {warmup: 3s, measure: 90s}
  timeout: 30s
  parameters: {keys: 100}
actions:
  - {at: 5s, reconfigure: {replicas: 5}}
  - {at: 60s, reconfigure: {replicas: ${replicas}}}
faults:
  - {at: 6s, kind: kill, target: {role: leader}}
objectives:
  - {metric: lost_writes, max: 0}
  - {metric: success_ratio, min: 1}
`;

describe.skipIf(!cluster.available)("members of a kv network", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let config: KubeConfig;
  let run: Run;

  const conductor = async (body?: object) => {
    const labelSelector = "app.kubernetes.io/name=conductor";
    const { items } = await config.makeApiClient(CoreV1Api).listNamespacedPod({ namespace, labelSelector });
    const conductorPod = { namespace, pod: items[0]?.metadata?.name ?? "", port: 8070 };
    return await requestPod(config, conductorPod, "members", {
      ...(body === undefined ? {} : { method: "POST", type: "application/json", body: JSON.stringify(body) }),
    });
  };
  const members = async (): Promise<MembersState> => membersSchema.parse(JSON.parse((await conductor()).text));
  const settled = async (count: number) => {
    const isSettled = (state: MembersState) => state.members.length === count && state.change === null;
    await eventually(`${count} members`, members, isSettled);
    // A majority completes the change. Each other member refuses requests, and is not ready, until it has learned of it.
    const status = async () => (await config.makeApiClient(AppsV1Api).readNamespacedStatefulSet(set)).status;
    await eventually(
      `${count} ready pods`,
      status,
      (found) => found?.replicas === count && found.readyReplicas === count,
    );
  };
  const set = { namespace, name: "kv" };
  /** Reads the key from a member. Retries on status 400, which the API server returns until it knows the pod's IP. */
  const readKey = async (pod: string) => {
    const request = async () => await requestPod(config, { namespace, pod, port: 8080 }, "kv/kept");
    return await eventually(`an address of ${pod}`, request, ({ status }) => status !== 400);
  };

  beforeAll(async () => {
    env = cluster.environment();
    config = cluster.config();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    await writeFile(file, experiment(3));
    run = await runExperiment([file, "--results", join(folder, "results")], env);
    const write = { method: "PUT", body: "value" } as const;
    expect(await requestPod(config, { namespace, pod: "kv-0", port: 8080 }, "kv/kept", write)).toMatchObject({
      status: 200,
    });
  });

  afterAll(async () => {
    if (file !== undefined) {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    }
  });

  test("scaling from 3 to 5 to 3 members under load, with a leader kill, fails no operation and loses no write", () => {
    expectVerdict(run, "pass");
    const { summary } = run;
    expect(summary.faults.map(({ kind, applied, members: affected }) => [kind, applied, affected.length])).toEqual([
      ["kill", true, 1],
      ["reconfigure", true, 2],
      ["reconfigure", true, 2],
    ]);
    expect(summary.metrics.gap).toBeGreaterThan(0);
  });

  test("scaling the StatefulSet, as `kubectl scale` does, changes the membership and keeps the data", async () => {
    const scale = async (replicas: number) =>
      await config
        .makeApiClient(AppsV1Api)
        .patchNamespacedStatefulSetScale(
          { ...set, body: { spec: { replicas } } },
          setHeaderOptions("Content-Type", PatchStrategy.MergePatch),
        );
    await scale(5);
    await settled(5);
    expect(await readKey("kv-4")).toMatchObject({ status: 200, text: "value" });
    // Scaling from 5 to 2 removes a majority, so the removed pods are brought back until the change is agreed on.
    await scale(2);
    await settled(2);
    expect(await readKey("kv-1")).toMatchObject({ status: 200, text: "value" });
    const record = await config.makeApiClient(CoreV1Api).readNamespacedConfigMap({ namespace, name: "kv-config" });
    expect(record.data).toMatchObject({ NODES: "[1, 2]", CONFIG_ID: expect.stringMatching(/^\d+$/) });
  });

  test("changing the replica count in the file keeps the data, and a later preview shows no change", async () => {
    await writeFile(file, experiment(4));
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    await settled(4);
    expect(await readKey("kv-3")).toMatchObject({ status: 200, text: "value" });
    const preview = await orrery(["preview", file, "--json"], env);
    expect(JSON.parse(preview.stdout)).toMatchObject({ changes: 0, data: { outcome: "kept", changes: [] } });
  });

  test.each([
    [0, 400, "there cannot be 0 members"],
    [4, 409, "there are 4 members already"],
  ])("a request for %d members is rejected and changes nothing", async (replicas, status, reason) => {
    expect(await conductor({ replicas })).toMatchObject({ status, text: expect.stringContaining(reason) });
    expect(await members()).toMatchObject({ members: [0, 1, 2, 3], change: null, problem: null });
  });
});
