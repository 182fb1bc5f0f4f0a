import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api, type KubeConfig } from "@kubernetes/client-node";
import { CID } from "multiformats/cid";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import { streamId } from "../../workloads/ceramic/streams.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { queryPod } from "../support/pod-proxy.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** A Ceramic network with a local chain and anchor service. Written documents become anchored and stay anchored. */
const name = `e2e-ca-${process.pid}`;
const namespace = `orrery-${name}`;
const experiment = `schema: orrery/v1
name: ${name}
seed: 3
network:
  system: ceramic
  replicas: 2
  networkType: local
  bootstrap: {method: ring, n: 1}
  groups: [{storage: 256Mi, ipfs: {kind: go, storage: 256Mi}}]
workload:
  operations: {create: 1}
  arrival: {users: 1, thinkTime: 300ms}
  phases: {warmup: 1s, measure: 5s, cooldown: 1s}
  timeout: 30s
  parameters: {authors: 2, documents: 0, shapes: [small], peers: spread, anchors: {wait: 240}}
observe: {replication: {deadline: 30s}}
objectives:
  - {metric: bad_anchors, max: 0}
  - {metric: anchored_ratio, min: 1}
`;
/** A peer polls for its anchors about once a minute, and the machine may be busy. */
const pollOptions = { timeout: 300_000, interval: 3_000 };
const eventsSchema = z.array(z.object({ event: z.string() })).min(1);
const streamSchema = z.object({
  state: z.object({
    type: z.number(),
    anchorStatus: z.string(),
    log: z.array(z.object({ cid: z.string() })).min(1),
  }),
});
const requestSchema = z.object({ status: z.string(), anchorCommit: z.object({ cid: z.string() }) });

describe.skipIf(!cluster.available)("anchors on the local cluster", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let config: KubeConfig;
  let run: Run;
  /** A document and its genesis commit. */
  let document: { readonly id: string; readonly genesis: string };

  const peer = async (ordinal: number, path: string) =>
    streamSchema.parse(await queryPod(config, { namespace, pod: `ceramic-0-${ordinal}`, port: 7007 }, path));
  const request = async () => {
    const path = `api/v0/requests/${document.genesis}`;
    return requestSchema.parse(await queryPod(config, { namespace, pod: "cas-0", port: 8081 }, path));
  };
  const blocks = async (): Promise<number> => {
    const call = { jsonrpc: "2.0", id: 1, method: "eth_blockNumber", params: [] };
    const response = await queryPod(config, { namespace, pod: "ganache-0", port: 8545 }, "", call);
    return Number(z.object({ result: z.string() }).parse(response).result);
  };
  const uidOf = async (pod: string): Promise<string | undefined> => {
    const found = await config.makeApiClient(CoreV1Api).readNamespacedPod({ name: pod, namespace });
    const ready = found.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "True") === true;
    return ready ? found.metadata?.uid : undefined;
  };

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    const results = join(folder, "results");
    await writeFile(file, experiment);
    config = cluster.config();
    run = await runExperiment([file, "--results", results], env);
    const query = "SELECT DISTINCT event FROM replication ORDER BY event LIMIT 1";
    const rows = await orrery(["sql", `${name}/${run.summary.run}`, query, "--results", results, "--json"], env);
    const [first] = eventsSchema.parse(JSON.parse(rows.stdout));
    const { state } = await peer(0, `api/v0/streams/${first?.event}`);
    const genesis = state.log[0]?.cid ?? "";
    document = { id: streamId(state.type, CID.parse(genesis)), genesis };
  });

  afterAll(async () => {
    if (file === undefined) return;
    await removeStack(file, env);
    await rm(folder, { recursive: true, force: true });
  });

  test("every document of a run is anchored on the peer that created it", () => {
    expectVerdict(run, "pass");
    expect(run.summary.metrics).toMatchObject({ bad_anchors: 0, anchored_ratio: 1 });
  });

  test("the peer that did not create a document also verifies its anchor", async () => {
    const path = `api/v0/streams/${document.id}`;
    const statuses = async () => [await peer(0, path), await peer(1, path)].map(({ state }) => state.anchorStatus);
    await expect.poll(statuses, pollOptions).toEqual(["ANCHORED", "ANCHORED"]);
  });

  test("the key of the account that pays for anchors is not in the chain's log", async () => {
    const text = await config.makeApiClient(CoreV1Api).readNamespacedPodLog({ name: "ganache-0", namespace });
    expect(text).toContain("(0) 0x(hidden)");
  });

  test("the chain and the anchor service keep their data when their pods are replaced", async () => {
    const before = { blocks: await blocks(), request: await request() };
    expect(before.blocks).toBeGreaterThan(0);
    expect(before.request.status).toBe("COMPLETED");
    for (const pod of ["ganache-0", "cas-0"]) {
      const uid = await uidOf(pod);
      await config.makeApiClient(CoreV1Api).deleteNamespacedPod({ name: pod, namespace });
      const replaced = async () => {
        const now = await uidOf(pod).catch(() => undefined); // The lookup fails until the pod is recreated.
        return now !== undefined && now !== uid;
      };
      await expect.poll(replaced, pollOptions).toBe(true);
    }
    expect(await blocks()).toBeGreaterThanOrEqual(before.blocks);
    expect(await request()).toEqual(before.request);
  });
});
