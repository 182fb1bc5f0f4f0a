import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AppsV1Api, CoreV1Api, type KubeConfig } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { eventually, QuorumNodes } from "../support/chains/quorum-nodes.ts";
import { removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Networks that cover the non-default options. Each network is deployed, loaded and evaluated. */
const networks = [
  {
    name: "raft",
    network:
      "consensus: raft, privacy: tessera, layout: set-per-node, addresses: {nodes: 198.19.0.99, bootnode: 198.19.0.100}",
    operations: "{transfer: 2, contract_read: 1, private_transfer: 1}",
    podOf: (ordinal: number) => `node-set-${ordinal + 1}-0`,
  },
  {
    name: "clique",
    network: "client: geth, consensus: clique",
    operations: "{transfer: 2, contract_call: 1}",
    podOf: (ordinal: number) => `quorum-${ordinal}`,
  },
  {
    name: "ibft",
    network: "consensus: ibft",
    operations: "{transfer: 2, contract_call: 1}",
    podOf: (ordinal: number) => `quorum-${ordinal}`,
  },
] as const;
const nodes = [0, 1, 2];

/**
 * Creates volume folders in the Kubernetes node's /tmp, which is stored under the local cluster's data directory.
 * Returns the `volumes` setting that refers to them.
 */
async function volumesOf(config: KubeConfig, name: string): Promise<string> {
  const { items } = await config.makeApiClient(CoreV1Api).listNode();
  const volumeFolder = join(cluster.home(), "clusters", "local", "data", "tmp", name);
  await Promise.all(nodes.map((ordinal) => mkdir(join(volumeFolder, `qdata_${ordinal + 1}`), { recursive: true })));
  return `volumes: {path: /tmp/${name}, hosts: [${items[0]?.metadata?.labels?.["kubernetes.io/hostname"]}]}`;
}

describe.skipIf(!cluster.available).each(networks)("a quorum network with $network", (kind) => {
  const name = `e2e-${kind.name}-${process.pid}`;
  const namespace = `orrery-${name}`;
  let folder: string;
  let file: string;
  let config: KubeConfig;
  let chain: QuorumNodes;
  let run: Run;

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    config = cluster.config();
    const network = kind.name === "raft" ? `${kind.network}, ${await volumesOf(config, name)}` : kind.network;
    await writeFile(
      file,
      `schema: orrery/v1
name: ${name}
seed: 13
network: {system: quorum, nodes: ${nodes.length}, ${network}, accounts: 8, cpu: 50m, memory: 256Mi, storage: 256Mi}
workload:
  operations: ${kind.operations}
  arrival: {rate: 5/s}
  phases: {warmup: 2s, measure: 5s, cooldown: 10s}
  timeout: 60s
`,
    );
    chain = new QuorumNodes(config, namespace, kind.podOf);
    run = await runExperiment([file, "--results", join(folder, "results")], cluster.environment());
  });

  afterAll(async () => {
    if (file !== undefined) {
      await removeStack(file, cluster.environment());
      await rm(folder, { recursive: true, force: true });
    }
  });

  test("the run passes, and every operation reached the chain", () => {
    expectVerdict(run, "pass");
    expect(run.summary.metrics).toMatchObject({ forked_heights: 0, lost_transactions: 0 });
    const operations = Object.entries(run.summary.operations);
    expect(operations.length).toBeGreaterThan(1);
    for (const [operation, { count, errors }] of operations) {
      expect(count, operation).toBeGreaterThan(0);
      expect(errors, operation).toBe(0);
    }
  });

  test("every node has all other nodes as peers and has the same blocks", async () => {
    for (const ordinal of nodes) {
      await eventually(
        `peers of node ${ordinal}`,
        () => chain.peers(ordinal),
        (count) => count === nodes.length - 1,
      );
    }
    const height = await eventually(
      "blocks at every node",
      async () => Math.min(...(await Promise.all(nodes.map((ordinal) => chain.height(ordinal))))),
      (minHeight) => minHeight > 0,
    );
    const hashes = await Promise.all(nodes.map(async (ordinal) => (await chain.block(ordinal, height)).hash));
    expect(new Set(hashes).size).toBe(1);
  });

  if (kind.name === "raft") {
    test("the Raft cluster has one leader and two followers, and each node has a separate StatefulSet and volume", async () => {
      const members = (await chain.call(0, "raft_cluster")) as readonly { readonly role: string }[];
      expect(members.map(({ role }) => role).sort()).toEqual(["minter", "verifier", "verifier"]);
      const sets = await config.makeApiClient(AppsV1Api).listNamespacedStatefulSet({ namespace });
      const setNames = nodes.map((ordinal) => `node-set-${ordinal + 1}`);
      expect(sets.items.map(({ metadata }) => metadata?.name)).toEqual(expect.arrayContaining(setNames));
      const claims = await config.makeApiClient(CoreV1Api).listNamespacedPersistentVolumeClaim({ namespace });
      const bound = claims.items.filter(({ status }) => status?.phase === "Bound");
      const volumes = setNames.map(
        (_, index) => bound.find(({ metadata }) => metadata?.name === `node-${index + 1}-pv-claim`)?.spec?.volumeName,
      );
      expect(new Set(volumes).size).toBe(nodes.length);
      expect(volumes).not.toContain(undefined);
    });

    test("nodes accept the stub transaction managers as Tessera, and the stubs identify themselves as stubs in their logs", async () => {
      const pods = config.makeApiClient(CoreV1Api);
      const pod = { name: kind.podOf(0), namespace };
      expect(await pods.readNamespacedPodLog({ ...pod, container: "node" })).toMatch(/name=Tessera/);
      expect(await pods.readNamespacedPodLog({ ...pod, container: "ptm" })).toMatch(/stand-in/);
    });

    test("the Services have the configured IP addresses", async () => {
      const services = config.makeApiClient(CoreV1Api);
      const addresses = ["node-service", "bootnode-service"].map(
        async (service) => (await services.readNamespacedService({ name: service, namespace })).spec?.clusterIP,
      );
      expect(await Promise.all(addresses)).toEqual(["198.19.0.99", "198.19.0.100"]);
    });
  } else {
    test("every node is an authorized sealer, and more than one node seals blocks", async () => {
      const clique = kind.name === "clique";
      const signers = await chain.call(0, clique ? "clique_getSigners" : "istanbul_getValidators", null);
      expect(signers).toHaveLength(nodes.length);
      const author = (block: number): Promise<unknown> =>
        clique ? chain.call(0, "clique_getSigner", `0x${block.toString(16)}`) : chain.author(0, block);
      await eventually(
        "blocks of two sealers",
        async () => {
          const height = await chain.height(0);
          const blocks = Array.from({ length: Math.min(height, 8) }, (_, back) => height - back);
          return new Set(await Promise.all(blocks.map(author)));
        },
        ({ size }) => size > 1,
      );
    });
  }
});
