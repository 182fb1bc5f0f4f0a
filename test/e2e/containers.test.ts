import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isReady } from "../../engine/network/cluster/pods.ts";
import { sendProxiedRequest } from "../../engine/network/cluster/proxied-request.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

const file = "test/e2e/containers.yaml";
const name = `containers-${process.pid}`;
const namespace = `orrery-${name}`;
const settings = ["--set", `name=${name}`, "--set", `network.pullSecret=default/${name}`];
const ports = { execution: 8080, consensus: 8081 };

const api = () => coreApi(cluster.config());
const podOf = (ordinal: number) => api().readNamespacedPod({ namespace, name: `member-${ordinal}` });

async function get(ordinal: number, port: number, path: string): Promise<string> {
  const pod = { namespace, kind: "pods", name: `member-${ordinal}`, port } as const;
  return (await sendProxiedRequest(cluster.config(), pod, { path })).body.toString();
}

const stateOf = async (ordinal: number, port: number) => JSON.parse(await get(ordinal, port, "/state"));

/** Returns the versions of the execution and the consensus container of each member. */
const versions = () =>
  Promise.all(
    [0, 1].flatMap((ordinal) => Object.values(ports).map(async (port) => (await stateOf(ordinal, port)).version)),
  );

describe.skipIf(!cluster.available)("a custom network with several containers in each member", () => {
  let results: string;
  let env: NodeJS.ProcessEnv;
  const up = () => orrery(["up", file, ...settings], env);
  beforeAll(async () => {
    env = cluster.environment();
    results = await mkdtemp(join(tmpdir(), "orrery-containers-"));
    const body = { metadata: { name }, stringData: { token: "no registry credentials" } };
    await api().createNamespacedSecret({ namespace: "default", body });
  });
  afterAll(async () => {
    await removeStack(file, env, ...settings);
    await api().deleteNamespacedSecret({ namespace: "default", name });
    await rm(results, { recursive: true, force: true });
  });

  test("a pull secret without registry credentials is rejected before deployment", async () => {
    const { code, stderr } = await up();
    expect(stderr).toContain("kubectl create secret docker-registry");
    expect(code).toBe(3);
  });

  test("the containers share the IP address, /tmp, the setup output and the volume that init containers prepared", async () => {
    const body = { metadata: { name }, stringData: { ".dockerconfigjson": '{"auths": {}}' } };
    await api().replaceNamespacedSecret({ namespace: "default", name, body });
    const { code, stderr } = await up();
    expect(code, stderr).toBe(0);
    const { spec, status } = await podOf(1);
    const shared = { "/setup/shared/genesis": "genesis", "/tmp/signer": "signed\n" };
    const common = { ip: status?.podIP, version: "one" };
    expect(await stateOf(1, ports.consensus)).toEqual({
      ...common,
      files: { ...shared, "/data/consensus": "written" },
    });
    expect(await stateOf(1, ports.execution)).toEqual({
      ...common,
      files: {
        ...shared,
        "/data/init": "genesis one\nmember-1\n",
        "/data/execution": "written",
        "/data/beacon/consensus": "written",
      },
    });
    const copy = await api().readNamespacedSecret({ namespace, name: spec?.imagePullSecrets?.[0]?.name ?? "" });
    expect(copy.type).toBe("kubernetes.io/dockerconfigjson");
  });

  test("a member is ready only while all its containers are ready", async () => {
    for (const expected of [false, true]) {
      await get(0, ports.consensus, "/toggle");
      await expect.poll(async () => isReady(await podOf(0)), { timeout: 60_000, interval: 500 }).toBe(expected);
    }
  });

  test("load, metrics and logs work for each container of a member, and an upgrade changes only the targeted container", async () => {
    const outcome = await runExperiment([file, "--results", results, ...settings], env);
    expectVerdict(outcome, "pass");
    expect(outcome.summary.faults).toMatchObject([{ applied: true }, { applied: true }]);
    expect(await versions()).toEqual(["one", "two", "three", "two"]);
    expect((await podOf(1)).spec?.containers.map((container) => container.name)).toEqual([
      "execution",
      "consensus",
      "signer",
      "shell",
    ]);
    expect((await stateOf(1, ports.execution)).files["/data/init"].match(/genesis \w+/g).at(-1)).toBe("genesis three");
    const { stdout } = await orrery(["logs", name, "--results", results], env);
    expect(stdout).toMatch(/member-0\/consensus +consensus runs version two/);
    expect(stdout).toMatch(/member-1\/execution +execution runs version three/);
  });

  test("deploying again after the upgrade restores the container versions that the experiment file specifies", async () => {
    const { code, stderr } = await up();
    expect(code, stderr).toBe(0);
    expect(await versions()).toEqual(["one", "one", "one", "one"]);
  });
});
