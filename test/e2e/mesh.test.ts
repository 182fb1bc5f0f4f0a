import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { AppsV1Api, CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { namespaceOf } from "../../components/names.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { type PodRequest, requestPod } from "../support/pod-proxy.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/**
 * Ten peers form a star, so there is one path between any two. For most of the run, packets between peer 0 and peers 1,
 * 2 and 3 are delayed by 50 ms, peer 8 loses 20 % of its packets, and peer 9 has limited bandwidth. Peer 6 is isolated
 * for ten seconds, and peer 7 is killed. Finally, a rewire fault moves peer 5 to the center of the star.
 */
const name = `e2e-mesh-${process.pid}`;
const addedMs = 50;
const bitsPerSecond = 2e6;
const experiment = `schema: orrery/v1
name: ${name}
seed: 3
network: {system: mesh, peers: 4, graph: star}
workload:
  operations: {read: 1, write: 1}
  arrival: {rate: 16/s}
  phases: {warmup: 3s, measure: 50s}
faults:
  - {at: 0s, for: 45s, kind: delay, delay: ${addedMs}ms, links: {between: [{ordinals: [0]}, {ordinals: [1, 2, 3]}]}}
  - {at: 0s, for: 45s, kind: loss, share: 0.2, links: {isolate: {ordinals: [8]}}}
  - {at: 0s, for: 45s, kind: bandwidth, rate: 2Mbit/s, links: {isolate: {ordinals: [9]}}}
  - {at: 5s, for: 10s, kind: partition, links: {isolate: {ordinals: [6]}}}
  - {at: 32s, kind: kill, target: {ordinals: [7]}}
  - {at: 46s, kind: rewire, target: {ordinals: [5]}}
objectives:
  - {metric: delivered_ratio, min: 1}
`;

const pollOptions = { timeout: 120_000, interval: 500 };

/** A peer's log line about writes that the peer missed and received later. */
interface CatchUpLogLine {
  readonly from_ms: number;
  readonly until_ms: number;
}

describe.skipIf(!cluster.available)("a mesh", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;
  let run: Run;
  let summary: Summary;
  const file = () => join(folder, "experiment.yaml");
  const rows = async (query: string): Promise<Record<string, unknown>[]> => {
    const outcome = await orrery(["sql", name, query, "--results", join(folder, "results"), "--json"], env);
    expect(outcome.code, outcome.stderr).toBe(0);
    return JSON.parse(outcome.stdout);
  };
  const scalar = async (query: string): Promise<number> => {
    const [row] = await rows(`SELECT (${query})::DOUBLE AS value`);
    return Number(row?.value);
  };

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    await writeFile(file(), experiment);
    const results = join(folder, "results");
    const args = [file(), "--set", "network.peers=10", "--results", results];
    run = await runExperiment(args, env, () => removeStack(file(), env));
    summary = run.summary;
  });

  afterAll(async () => {
    await removeStack(file(), env);
    await rm(folder, { recursive: true, force: true });
  });

  test("the run passes", () => {
    expectVerdict(run, "pass");
  });

  test("every fault is recorded as applied", () => {
    expect(summary.faults.map(({ kind, applied }) => [kind, applied])).toEqual([
      ["delay", true],
      ["loss", true],
      ["bandwidth", true],
      ["partition", true],
      ["kill", true],
      ["rewire", true],
    ]);
  });

  test("the latency between two peers grows by the configured delay for each delayed link on the path between them", async () => {
    const median = (pairs: string) => scalar(`SELECT median(p50_ms) FROM pairs WHERE ${pairs}`);
    const near = await median("(writer, reader) IN ((0, 4), (4, 0))");
    const far = await median("(writer, reader) IN ((4, 6), (6, 4))");
    const overOne = await median("(writer = 0 AND reader IN (1, 2, 3)) OR (reader = 0 AND writer IN (1, 2, 3))");
    const overTwo = await median("writer IN (1, 2, 3) AND reader IN (1, 2, 3)");
    const tolerance = addedMs / 10 + Math.min(far, addedMs / 2); // A busy machine also slows the undelayed paths.
    expect(Math.abs(overOne - near - addedMs)).toBeLessThan(tolerance);
    expect(Math.abs(overTwo - far - 2 * addedMs)).toBeLessThan(2 * tolerance);
  });

  test("packet loss raises tail latency, and a bandwidth limit caps throughput without raising median latency", async () => {
    const [clean, lossy, narrow] = await Promise.all(
      [4, 8, 9].map((peer) =>
        rows(
          `SELECT median(p50_ms) AS half, max(p99_ms) AS late FROM pairs WHERE (writer, reader) IN ((0, ${peer}), (${peer}, 0))`,
        ),
      ),
    ).then((found) => found.map(([row]) => row as { half: number; late: number }));
    if (clean === undefined || lossy === undefined || narrow === undefined) expect.fail();
    const tolerance = addedMs / 10 + clean.half;
    expect(lossy.half - clean.half).toBeLessThan(tolerance);
    expect(lossy.late - clean.late).toBeGreaterThan(2 * addedMs); // TCP retransmits after about 200 ms.
    expect(narrow.half - clean.half).toBeLessThan(tolerance);
    const measured = await scalar(
      "SELECT median(measured_bits_per_second) FROM links WHERE 'mesh-9' IN (sender, receiver) AND bits_per_second IS NOT NULL",
    );
    expect(Math.abs(measured - bitsPerSecond)).toBeLessThan(bitsPerSecond / 5);
  });

  test("every write reaches every peer, including the partitioned peer", async () => {
    expect(summary.metrics.delivered_ratio).toBe(1);
    expect(await rows("SELECT count(*)::INT AS pairs FROM pairs WHERE received = written AND written > 0")).toEqual([
      { pairs: 9 * 9 }, // The killed peer lost its record of received writes.
    ]);
  });

  test("the latencies over time cover the same arrivals as the pairs, and show the partition", async () => {
    const arrivals = (table: string) => scalar(`SELECT sum(received) FROM ${table}`);
    expect(await arrivals("message_latencies")).toBe(await arrivals("pairs"));
    expect(await scalar("SELECT max(p99_ms) FROM message_latencies")).toBeGreaterThan(1_000);
  });

  test("operations fail only on the killed peer", async () => {
    expect(await scalar("SELECT count(*) FROM events WHERE outcome <> 'ok' AND endpoint <> 7")).toBe(0);
  });

  test("after the partition, peers exchange changes instead of their full state, and the reported catch-up time matches their logs", async () => {
    const [resync] = await rows("SELECT peers, last_ms, sent, whole FROM resyncs WHERE fault = 4");
    const { last_ms: lastMs, sent, whole: fullSize } = resync as { last_ms: number; sent: number; whole: number };
    // All peers had writes to catch up on, because peer 6's writes had not reached the others. Only 9 of the 10 are
    // counted, because peer 7 lost its record of the catch-up when it was killed.
    expect(resync?.peers).toBe(9);
    expect(sent).toBeGreaterThan(0);
    expect(sent).toBeLessThan(fullSize / 2);
    const endMs = summary.faults[3]?.healedAtMs ?? expect.fail();
    const core = cluster.config().makeApiClient(CoreV1Api);
    const logs = [0, 1, 2, 3, 4, 5, 6, 8, 9].map((ordinal) =>
      core.readNamespacedPodLog({ name: `mesh-${ordinal}`, namespace: namespaceOf(name), container: "peer" }),
    );
    const catchUps = (await Promise.all(logs)).flatMap((log) =>
      log
        .split("\n")
        .filter((line) => line.includes("the peer had missed writes"))
        .map((line) => JSON.parse(line) as CatchUpLogLine)
        .filter(({ from_ms, until_ms }) => from_ms < endMs && until_ms > endMs),
    );
    const loggedMs = Math.max(endMs, ...catchUps.map(({ until_ms }) => until_ms)) - endMs;
    expect(Math.abs(lastMs - loggedMs)).toBeLessThanOrEqual(loggedMs / 10);
  });

  test("traffic measured between peers is less than the network interfaces' total, which includes probes and client requests", async () => {
    const sum = (condition: string) => scalar(`SELECT sum(sent) FROM link_use WHERE neighbour IS ${condition}`);
    const links = await sum("NOT NULL");
    const interfaces = await sum("NULL");
    expect(links).toBeLessThan(interfaces);
    expect(links).toBeGreaterThan(0);
    expect(await scalar("SELECT count(DISTINCT neighbour) FROM link_use WHERE peer = 5 AND sent > 0")).toBe(9);
  });

  describeExtended("after the run", () => {
    test("the user's Secret is mounted with unchanged content into pods that run a custom image", async () => {
      const config = cluster.config();
      const core = config.makeApiClient(CoreV1Api);
      const apps = config.makeApiClient(AppsV1Api);
      const data = { licence: Buffer.from([0, 0xff, 0xfe, 0x80, 10]).toString("base64") };
      await core.createNamespacedSecret({ namespace: "default", body: { metadata: { name }, data } });
      try {
        const peers = { name: "mesh", namespace: namespaceOf(name) };
        const { spec } = await apps.readNamespacedStatefulSet(peers);
        const image = spec?.template.spec?.containers.find((container) => container.name === "peer")?.image;
        const settings = ["network.peers=10", `network.image=${image}`, `network.secret=default/${name}`];
        const outcome = await orrery(["up", file(), ...settings.flatMap((setting) => ["--set", setting])], env);
        expect(outcome.code, outcome.stderr).toBe(0); // The pods started, so the volume was mounted.
        const pod = await core.readNamespacedPod({ ...peers, name: "mesh-1" });
        const volume =
          pod.spec?.volumes?.find(({ secret }) => secret !== undefined)?.secret?.secretName ?? expect.fail();
        expect((await core.readNamespacedSecret({ ...peers, name: volume })).data).toEqual(data);
      } finally {
        await core.deleteNamespacedSecret({ namespace: "default", name });
      }
    });

    test("running peers keep working without the coordinator, and restarted peers report that it is unreachable", async () => {
      const namespace = namespaceOf(name);
      const config = cluster.config();
      const scale = { name: "mesh-coordinator", namespace };
      await config
        .makeApiClient(AppsV1Api)
        .replaceNamespacedDeploymentScale({ ...scale, body: { metadata: scale, spec: { replicas: 0 } } });
      const core = config.makeApiClient(CoreV1Api);
      const coordinators = { namespace, labelSelector: "app.kubernetes.io/name=mesh-coordinator" };
      await expect.poll(async () => (await core.listNamespacedPod(coordinators)).items.length, pollOptions).toBe(0);

      const requestPeer = (ordinal: number, path: string, request?: PodRequest) =>
        requestPod(config, { namespace, pod: `mesh-${ordinal}`, port: 8080 }, path, request);
      await requestPeer(1, "entries/greeting", { method: "PUT", body: "still here" });
      await expect.poll(async () => (await requestPeer(4, "entries/greeting")).text, pollOptions).toBe("still here");

      await core.deleteCollectionNamespacedPod({ namespace, labelSelector: "app.kubernetes.io/name=mesh" });
      await expect
        .poll(async () => (await requestPeer(1, "readyz")).text, pollOptions)
        .toMatch(/the coordinator at .* cannot be reached/);
    });
  });
});
