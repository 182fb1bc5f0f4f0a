import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { z } from "zod";
import type { Summary } from "../../schema/results/summary.ts";
import { ceramicScenarios } from "../../schema/systems/ceramic-workload.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { queryPod } from "../support/pod-proxy.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Tests a real Ceramic network on a real cluster: a run, a peer restart, and scaling up and down. */
const name = `e2e-c-${process.pid}`;
const defaultWorkload = {
  operations: { create: 1, update: 1, read: 1 },
  arrival: { users: 2, thinkTime: "300ms" },
  phases: { warmup: "2s", measure: "10s", cooldown: "5s" },
  timeout: "30s",
  parameters: { authors: 2 },
};
const experiment = (replicas: number, rest = "", workload: object = defaultWorkload): string => `schema: orrery/v1
name: ${name}
seed: 11
network:
  system: ceramic
  replicas: ${replicas}
  bootstrap: {method: ring, n: 1}
  groups: [{storage: 256Mi, ipfs: {kind: go, storage: 256Mi}}]
workload: ${JSON.stringify(workload)}
${rest}`;
/** The timeout is long, because a replacement pod has to attach its volumes, get its image and start. */
const pollOptions = { timeout: 300_000, interval: 3_000 };
/** The maximum number of streams to query, because each query is a request through the API server. */
const maxStreams = 12;
const replicated = `observe: {replication: {deadline: 60s}}
objectives:
  - {metric: persisted_ratio, min: 1}
  - {metric: replicated_ratio, min: 1}
`;
/** The scenarios that write documents and need neither anchors nor ceramic-one. */
const scenarios = [
  "ceramic-simple",
  "ceramic-write-only",
  "ceramic-model-reuse",
  "ceramic-query",
  "ceramic-new-streams",
  "ceramic-new-streams-benchmark",
] as const;
/** Returns a short workload with the operations and parameters of a scenario from Keramik, Ceramic's test tool. */
const shortWorkloadOf = (scenario: (typeof scenarios)[number] | "ipfs-rpc"): object => {
  const { operations, parameters } = ceramicScenarios[scenario];
  const workers = "lead" in ceramicScenarios[scenario] ? 1 : 2;
  return {
    ...defaultWorkload,
    operations,
    workers,
    arrival: { ...defaultWorkload.arrival, users: workers },
    parameters: { ...parameters, authors: 1 },
  };
};
/** Each writer stays with one peer, so about half of the operations fail while one of the two peers is down. */
const killed = `faults:
  - {at: 2s, kind: kill, target: {ordinals: [1]}}
objectives:
  - {metric: success_ratio, min: 0.2}
`;
const slowed = `faults:
  - {at: 0s, for: 20s, kind: slow, cpu: 100m, target: {ordinals: [1]}}
`;
const statusSchema = z.object({
  ready: z.number(),
  members: z.array(
    z.object({
      pod: z.string(),
      ready: z.boolean(),
      connections: z.number().nullable(),
      attributes: z.record(z.string(), z.string()),
    }),
  ),
});

const peersSchema = z.object({ Peers: z.array(z.object({ Peer: z.string() })).nullable() });
const streamSchema = z.object({
  state: z.object({ content: z.unknown(), next: z.object({ content: z.unknown() }).optional() }),
});

describe.skipIf(!cluster.available)("ceramic on the local cluster", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let first: Run;
  /** The IDs of acknowledged commits. Querying a peer for such an ID returns the stream's content as of that commit. */
  let commits: readonly string[];
  const namespace = `orrery-${name}`;
  const group = "ceramic-0";
  const api = () => {
    const config = cluster.config();
    return config.makeApiClient(CoreV1Api);
  };
  const runOf = async (text: string): Promise<Run> => {
    await writeFile(file, text);
    return await runExperiment([file, "--results", join(folder, "results")], env);
  };
  /** Runs an experiment, asserts that it passes, and returns its summary. */
  const runPassing = async (text: string): Promise<Summary> => {
    const run = await runOf(text);
    expectVerdict(run, "pass");
    return run.summary;
  };
  const up = async (replicas: number) => {
    await writeFile(file, experiment(replicas));
    const outcome = await orrery(["up", file, "--json"], env);
    expect(outcome.code, outcome.stderr).toBe(0);
    expect(JSON.parse(outcome.stdout)).toMatchObject({ readyReplicas: replicas });
  };
  const status = async () => {
    const outcome = await orrery(["status", file, "--json"], env);
    expect(outcome.code, outcome.stderr).toBe(0);
    return statusSchema.parse(JSON.parse(outcome.stdout));
  };
  /** Returns the UIDs and restart counts of the peers' pods. The UIDs change if the network is recreated. */
  const podIds = async (): Promise<unknown[]> => {
    const { items } = await api().listNamespacedPod({ namespace, labelSelector: `orrery.dev/group=${group}` });
    return items.map(({ metadata, status }) => [
      metadata?.uid,
      status?.containerStatuses?.map((container) => container.restartCount),
    ]);
  };
  /** Queries a peer's js-ceramic through the API server. */
  const get = (ordinal: number, path: string): Promise<unknown> =>
    queryPod(cluster.config(), { namespace, pod: `${group}-${ordinal}`, port: 7007 }, path);
  /** Returns the content of each stream at its commit, as one peer reports it. */
  const contents = async (ordinal: number): Promise<unknown[]> => {
    const found: unknown[] = [];
    for (const commit of commits) {
      const reply = streamSchema.parse(await get(ordinal, `api/v0/streams/${commit}`));
      found.push({ commit, content: reply.state.next?.content ?? reply.state.content });
    }
    return found;
  };

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    first = await runOf(experiment(2, replicated));
    const query = "SELECT DISTINCT event FROM replication ORDER BY event";
    const rows = await orrery(
      ["sql", `${name}/${first.summary.run}`, query, "--results", join(folder, "results"), "--json"],
      env,
    );
    commits = z
      .array(z.object({ event: z.string() }))
      .parse(JSON.parse(rows.stdout))
      .map(({ event }) => event);
    commits = commits.slice(0, maxStreams);
  });

  afterAll(async () => {
    if (file === undefined) return;
    await removeStack(file, env);
    await rm(folder, { recursive: true, force: true });
  });

  test("the first run passes: every write is persisted by its peer and replicated to the other peer", () => {
    expectVerdict(first, "pass");
    const { summary } = first;
    expect(summary.replication).toMatchObject({ persisted_ratio: 1, replicated_ratio: 1, unknown: 0 });
    expect(summary.replication?.events).toBeGreaterThan(0);
  });

  test("both peers are ready, are connected to each other and use the in-memory chain", async () => {
    const { ready, members } = await status();
    expect(ready).toBe(2);
    expect(members.map(({ pod, connections }) => [pod, connections])).toEqual([
      [`${group}-0`, 1],
      [`${group}-1`, 1],
    ]);
    const chains = await get(1, "api/v0/node/chains");
    expect(chains).toMatchObject({ supportedChains: [expect.stringContaining("inmemory")] });
  });

  describeExtended("scenarios and faults on the deployed network", () => {
    test("a `slow` fault lowers a peer's CPU limit without a restart, and then restores the limit", async () => {
      const limits = async () => {
        const { status: pod } = await api().readNamespacedPod({ name: `${group}-1`, namespace });
        return pod?.containerStatuses?.map(({ resources, restartCount }) => [resources?.limits, restartCount]);
      };
      const before = await limits();
      const workload = { ...defaultWorkload, phases: { ...defaultWorkload.phases, measure: "25s" } };
      const { faults } = await runPassing(experiment(2, slowed, workload));
      expect(faults).toMatchObject([
        { kind: "slow", applied: true, cpu: 0.1, members: [{ pod: `${group}-1`, cpu: [{ container: "ceramic" }] }] },
      ]);
      expect(faults[0]?.observations[0]?.what).toBe(`${group}-1 has these CPU limits: ceramic 0.1`);
      expect(await limits()).toEqual(before);
    });

    test.each(scenarios)("scenario %s passes on the deployed network without restarting a peer", async (scenario) => {
      const before = await podIds();
      const summary = await runPassing(experiment(2, replicated, shortWorkloadOf(scenario)));
      expect(summary.replication).toMatchObject({ persisted_ratio: 1, replicated_ratio: 1, unknown: 0 });
      expect(summary.replication?.events).toBeGreaterThan(0);
      expect(Object.keys(summary.operations)).toEqual(Object.keys(ceramicScenarios[scenario].operations));
      expect(Object.values(summary.operations).map(({ errors }) => errors)).toEqual(
        Object.keys(summary.operations).map(() => 0),
      );
      if (scenario === "ceramic-new-streams-benchmark") {
        // The first peer creates all streams, so the second peer gets them only through replication.
        expect(summary.metrics.member_rate).toBeGreaterThan(0);
        expect(summary.nodes?.map(({ accepted }) => accepted > 0)).toEqual([true, false]);
      }
      expect(await podIds()).toEqual(before);
    });

    test("scenario ipfs-rpc passes without errors and loses no stored block", async () => {
      const summary = await runPassing(experiment(2, "", shortWorkloadOf("ipfs-rpc")));
      expect(Object.values(summary.operations).map(({ errors }) => errors)).toEqual([0, 0]);
      expect(summary.durability).toMatchObject({ lost: 0, keys_unread: 0 });
    });

    test("a peer that loses all its connections reconnects automatically", async () => {
      const config = cluster.config();
      const kubo = (path: string) =>
        queryPod(config, { namespace, pod: `${group}-1`, port: 5101 }, `api/v0/${path}`, {});
      const peers = async (): Promise<string[]> => {
        const { Peers } = peersSchema.parse(await kubo("swarm/peers"));
        return [...new Set((Peers ?? []).map(({ Peer }) => Peer))];
      };
      const before = await peers();
      expect(before).toHaveLength(1);
      const response = await kubo(`swarm/disconnect?arg=${encodeURIComponent(`/p2p/${before[0]}`)}`);
      expect(JSON.stringify(response)).toContain("success");
      await expect.poll(peers, pollOptions).toEqual(before);
    });

    test("a peer that crashes during a run restarts with the same identity and data, and reconnects", async () => {
      const before = await status();
      expect(commits.length).toBeGreaterThan(3);
      const written = await contents(1);
      expect(new Set(written.map((entry) => JSON.stringify(entry))).size).toBe(commits.length);
      const { faults } = await runPassing(experiment(2, killed));
      expect(faults).toMatchObject([{ kind: "kill", applied: true, members: [{ pod: `${group}-1`, crashed: true }] }]);
      await expect
        .poll(async () => {
          const member = (await status()).members[1];
          return member?.ready === true && member.connections === 1;
        }, pollOptions)
        .toBe(true);
      expect((await status()).members[1]?.attributes).toEqual(before.members[1]?.attributes);
      expect(await contents(1)).toEqual(written);
    });

    test("a peer added to a network of two gets the existing streams, and the original peers keep them after it is removed", async () => {
      await up(3);
      const { ready, members } = await status();
      expect(ready).toBe(3);
      expect(members.every(({ connections }) => (connections ?? 0) >= 1)).toBe(true);
      const written = await contents(0);
      expect(await contents(2)).toEqual(written);
      await up(2);
      expect((await status()).members.map(({ pod, ready: isReady }) => [pod, isReady])).toEqual([
        [`${group}-0`, true],
        [`${group}-1`, true],
      ]);
      for (const ordinal of [0, 1]) expect(await contents(ordinal)).toEqual(written);
    });

    test("a second preview shows no change, and destroy removes the namespace", async () => {
      const preview = await orrery(["preview", file, "--json"], env);
      expect(JSON.parse(preview.stdout)).toMatchObject({ cluster: true, changes: 0 });
      const outcome = await orrery(["destroy", file], env);
      expect(outcome.code, outcome.stderr).toBe(0);
      const namespaces = await api().listNamespace();
      expect(namespaces.items.map((item) => item.metadata?.name)).not.toContain(namespace);
    });
  });
});
