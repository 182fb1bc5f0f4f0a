import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api, type KubeConfig } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { memberKey } from "../../components/kubernetes/identity.ts";
import { keyPurposeOf } from "../../components/quorum/keys.ts";
import { type Block, eventually, QuorumNodes } from "../support/chains/quorum-nodes.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** A chain of four validators on a real cluster. Two of them are paused, so the chain halts and has to recover. */
const name = `e2e-quorum-${process.pid}`;
const namespace = `orrery-${name}`;
const nodes = [0, 1, 2, 3];
const candidate = `0x${"0a".repeat(20)}`;
const experiment = `schema: orrery/v1
name: ${name}
seed: 12
network: {system: quorum, consensus: qbft, nodes: 4, accounts: 8, cpu: 50m, memory: 256Mi, storage: 256Mi}
workload:
  operations: {transfer: 1, contract_call: 1}
  arrival: {rate: 10/s}
  phases: {warmup: 2s, measure: 40s, cooldown: 10s}
  timeout: 60s
faults: [{at: {blocks: 5}, for: 10s, kind: pause, target: {role: validator, count: 2}}]
actions:
  - at: {blocks: 3} # one vote of four changes nothing
    request:
      target: {role: validator}
      post: /
      json: {jsonrpc: "2.0", id: 1, method: istanbul_propose, params: ["${candidate}", true]}
      timeout: 30s
objectives:
  - {metric: lost_writes, max: 0}
  - {metric: success_ratio, min: 0.99}
`;

/** Returns the private keys of nodes, bootnodes and accounts that can be derived from a group's master key. */
function derivedFrom(groupKey: string): string[] {
  const ordinals = Array.from({ length: 8 }, (_, ordinal) => ordinal);
  return ["node", "bootnode", "account"].flatMap((group) =>
    ordinals.map((ordinal) => memberKey(groupKey, group, ordinal, keyPurposeOf(groupKey, group, ordinal))),
  );
}

describe.skipIf(!cluster.available)("quorum on the local cluster", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let config: KubeConfig;
  let chain: QuorumNodes;
  let run: Run;
  /** A block from before the halt. */
  let early: Block;

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    config = cluster.config();
    chain = new QuorumNodes(config, namespace);
    await writeFile(file, experiment);
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    await chain.waitForGrowth(0, 0, 1);
    early = await chain.block(0);
    run = await runExperiment([file, "--results", join(folder, "results")], env);
  });

  afterAll(async () => {
    if (file !== undefined) {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    }
  });

  test("the chain halts while two validators are paused, and the run passes when they have resumed", () => {
    expectVerdict(run, "pass");
    const { metrics, properties = [], faults } = run.summary;
    // Each round without a quorum doubles its timeout, so the writes may resume only in the recovery phase.
    expect(faults, JSON.stringify(faults)).toMatchObject([
      { kind: "pause", applied: true, failover: { state: expect.stringMatching(/^(not-)?recovered$/) } },
      { kind: "request", applied: true, answers: [{ ok: true, text: expect.stringContaining('"result":null') }] },
    ]);
    const { wanted = 0, seen } = faults[0]?.height ?? {};
    expect(wanted).toBeGreaterThanOrEqual(early.number + 5);
    expect(seen).toBeGreaterThanOrEqual(wanted);
    expect(metrics.halt).toBeGreaterThan(8_000);
    expect(properties.find(({ name }) => name === "participation")).toMatchObject({
      state: "held",
      text: expect.stringContaining("4 validators"),
    });
  });

  test("the chain checker compares the blocks of all nodes, and finds the acknowledged transfers and contract calls in them", () => {
    const { metrics, checks, properties = [] } = run.summary;
    expect(checks.find(({ check }) => check === "chain")?.text).toMatch(/final heights were compared at 4 members/);
    expect(properties.find(({ name }) => name === "inclusion")).toMatchObject({
      state: "held",
      text: expect.stringMatching(/of \d{3} acknowledged transactions, none/),
    });
    expect(metrics).toMatchObject({ forked_heights: 0, stuck_members: 0, duplicate_transactions: 0, reorgs: 0 });
    expect(metrics.finality_gap).toBeGreaterThan(8_000);
    for (const operation of ["transfer", "contract_call"])
      expect(metrics[`${operation}.finality.p50`]).toBeGreaterThan(0);
  });

  test("after the run, each node has all other nodes as peers, and all nodes extend the same chain", async () => {
    const height = await chain.height(0);
    for (const ordinal of nodes) {
      await eventually(
        `peers of node ${ordinal}`,
        () => chain.peers(ordinal),
        (count) => count === nodes.length - 1,
      );
      await chain.waitForGrowth(ordinal, height, 2);
      expect(await chain.block(ordinal, early.number)).toEqual(early);
    }
    const hashes = await Promise.all(nodes.map(async (ordinal) => (await chain.block(ordinal, height + 2)).hash));
    expect(new Set(hashes).size).toBe(1);
  });

  test("no private key or master key appears in Pulumi's state, a ConfigMap, a pod spec or a log", async () => {
    const stateFolder = join(env.ORRERY_HOME ?? "", "state", ".pulumi", "stacks", "orrery");
    const state = await readFile(join(stateFolder, `${name}-local.json`), "utf8");
    const api = config.makeApiClient(CoreV1Api);
    const { items: pods } = await api.listNamespacedPod({ namespace });
    const { items: configMaps } = await api.listNamespacedConfigMap({ namespace });
    const containers = pods.flatMap(({ metadata, spec }) =>
      (spec?.containers ?? []).map((container) => ({ name: metadata?.name ?? "", container: container.name })),
    );
    const logs = await Promise.all(
      containers.map(async (container) => await api.readNamespacedPodLog({ ...container, namespace })),
    );
    expect(logs.join()).toContain("Successfully sealed new block");
    const { items: secrets } = await api.listNamespacedSecret({ namespace });
    const groupKeys = secrets
      .flatMap(({ data = {} }) => Object.values(data).map((value) => Buffer.from(value, "base64").toString().trim()))
      .filter((value) => /^[0-9a-f]{64}$/.test(value));
    expect(groupKeys.length).toBeGreaterThanOrEqual(3); // Nodes, bootnodes and accounts each have one master key.
    const exposedText = [state, JSON.stringify(pods), JSON.stringify(configMaps), ...logs].join().toLowerCase();
    for (const key of groupKeys.flatMap((groupKey) => [groupKey, ...derivedFrom(groupKey)])) {
      expect(exposedText.includes(key)).toBe(false); // Compares a boolean, so that a failure does not print the key.
    }
  });
});
