import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AppsV1Api, CoreV1Api, type KubeConfig } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually, QuorumNodes } from "../support/chains/quorum-nodes.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";

/**
 * Tests a chain of three validators on a real cluster: a pod restart, adding a validator and an observer, removing the
 * observer, and one validator going down.
 */
const name = `e2e-grow-${process.pid}`;
const namespace = `orrery-${name}`;
const experiment = (nodes: number, validators: number): string => `schema: orrery/v1
name: ${name}
seed: 12
network: {system: quorum, consensus: qbft, nodes: ${nodes}, validators: ${validators}, accounts: 8, cpu: 50m, memory: 256Mi, storage: 256Mi}
workload:
  operations: {transfer: 1}
  arrival: {rate: 5/s}
  phases: {warmup: 2s, measure: 10s, cooldown: 10s}
`;

describe.skipIf(!cluster.available)("changes to a deployed quorum network", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let config: KubeConfig;
  let chain: QuorumNodes;
  const up = async (nodes: number, validators = nodes): Promise<void> => {
    await writeFile(file, experiment(nodes, validators));
    const outcome = await orrery(["up", file], env);
    expect(outcome.code, outcome.stderr).toBe(0);
  };
  const scale = async (replicas: number): Promise<void> => {
    const api = config.makeApiClient(AppsV1Api);
    const statefulSet = { name: "quorum", namespace };
    const body = await api.readNamespacedStatefulSetScale(statefulSet);
    body.spec = { ...body.spec, replicas };
    await api.replaceNamespacedStatefulSetScale({ ...statefulSet, body });
    const pods = config.makeApiClient(CoreV1Api);
    await eventually(
      `${replicas} nodes`,
      async () => (await pods.listNamespacedPod({ namespace, labelSelector: "app.kubernetes.io/name=quorum" })).items,
      ({ length }) => length === replicas,
    );
  };

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    config = cluster.config();
    chain = new QuorumNodes(config, namespace);
    await up(3);
  });

  afterAll(async () => {
    if (file !== undefined) {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    }
  });

  test("a second preview shows no change", async () => {
    const preview = await orrery(["preview", file, "--json"], env);
    expect(JSON.parse(preview.stdout)).toMatchObject({ cluster: true, changes: 0 });
  });

  test("a deleted pod restarts as the same node and keeps its blocks", async () => {
    const pods = config.makeApiClient(CoreV1Api);
    const pod = { name: "quorum-1", namespace };
    const uid = async () => (await pods.readNamespacedPod(pod)).metadata?.uid;
    const before = await uid();
    const address = await chain.call(1, "istanbul_nodeAddress");
    const { number, hash } = await chain.block(1);
    await pods.deleteNamespacedPod(pod);
    await eventually("another pod", uid, (now) => now !== before);
    await eventually(
      "the same node",
      () => chain.call(1, "istanbul_nodeAddress"),
      (now) => now === address,
    );
    expect(await chain.block(1, number)).toMatchObject({ hash });
    await chain.waitForGrowth(1, number, 3);
  });

  test("a fourth node joins the chain, is voted in as a validator and produces blocks; a fifth joins as an observer", async () => {
    const first = await chain.block(0, 0);
    const before = await chain.block(0);
    await up(5, 4);
    for (const ordinal of [0, 3, 4]) expect(await chain.block(ordinal, 0)).toEqual(first);
    await chain.waitForGrowth(0, before.number, 1);
    const fourthAddress = String(await chain.call(3, "istanbul_nodeAddress")).toLowerCase();
    await eventually(
      "four validators",
      () => chain.call(0, "istanbul_getValidators", null),
      (validators) => JSON.stringify(validators).toLowerCase().includes(fourthAddress),
    );
    await eventually(
      "a block of the fourth node",
      () => chain.author(0),
      (author) => author === fourthAddress,
    );
    await chain.waitForGrowth(4, before.number, 1);
    expect(await chain.block(4, before.number)).toEqual(before);
    const observer = String(await chain.call(4, "istanbul_nodeAddress")).toLowerCase();
    expect(await chain.call(4, "eth_mining")).toBe(false);
    const validators = await eventually(
      "four validators as the observer sees them",
      async () => (await chain.call(4, "istanbul_getValidators", null)) as readonly string[],
      ({ length }) => length === 4,
    );
    expect(validators.map((address) => address.toLowerCase())).not.toContain(observer);
  });

  test("removing too many validators is rejected, and removing the observer keeps the chain running", async () => {
    const before = await chain.block(0);
    await writeFile(file, experiment(2, 2));
    const refused = await orrery(["up", file], env);
    expect(refused.code, refused.stderr).toBe(3);
    expect(refused.stderr).toMatch(/4 validators are deployed, and with only 2 of them .* Write nodes: 3 first/);
    await up(4);
    expect(await chain.block(0, before.number)).toEqual(before);
    expect(await chain.call(0, "istanbul_getValidators", null)).toHaveLength(4);
    await chain.waitForGrowth(0, before.number, 3);
  });

  test("enlarging the volumes preserves the chain, and changing the chain ID is rejected", async () => {
    const { number, hash } = await chain.block(0);
    const larger = experiment(4, 4).replace("storage: 256Mi", "storage: 512Mi");
    await writeFile(file, larger.replace("accounts: 8", "accounts: 8, chainId: 4242"));
    const refused = await orrery(["up", file], env);
    expect(refused.code, refused.stderr).toBe(3);
    expect(refused.stderr).toMatch(/network\.chainId: .* created with 1337 and cannot be used with 4242/);
    await writeFile(file, larger);
    const grown = await orrery(["up", file], env);
    expect(grown.code, grown.stderr).toBe(0);
    for (const ordinal of [0, 1, 2, 3]) expect(await chain.block(ordinal, number)).toEqual({ number, hash });
    await chain.waitForGrowth(0, number, 3);
  });

  test("the chain continues with one of four validators down, and the validator catches up after it restarts", async () => {
    await scale(3);
    await chain.waitForGrowth(0, await chain.height(0), 3);
    const { number } = await chain.block(0);
    await scale(4);
    await chain.waitForGrowth(3, number, 2);
    expect(await chain.block(3, number)).toEqual(await chain.block(0, number));
  });
});
