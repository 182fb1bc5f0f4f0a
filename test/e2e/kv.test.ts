import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { Summary } from "../../schema/results/summary.ts";
import { execute, orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Tests the full workflow on a real cluster: deploy, load, kill the leader, evaluate, preview and destroy. */
const name = `e2e-${process.pid}`;
const experiment = `schema: orrery/v1
name: ${name}
seed: 11
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 100m, memory: 128Mi}
workload:
  operations: {put: 3, get: 6, delete: 1}
  arrival: {rate: 100/s}
  phases: {warmup: 2s, measure: 16s, cooldown: 2s}
  workers: 2
  parameters: {keys: 50, valueSize: 64B}
faults:
  - {at: 5s, kind: kill, target: {role: leader}}
observe: {replication: {deadline: 120s}}
objectives:
  - {metric: lost_writes, max: 0}
  - {metric: persisted_ratio, min: 1}
  - {metric: replicated_ratio, min: 1}
  - {metric: success_ratio, min: 0.95}
  - {metric: failover, max: 15s}
`;

describe.skipIf(!cluster.available)("kv on the local cluster", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let run: Run;
  let summary: Summary;
  let runFolder: string;
  /** A fake secret that represents unrelated credentials in the user's environment. */
  const fakeSecret = `planted-${"5e".repeat(16)}`;
  const api = () => {
    const config = cluster.config();
    return config.makeApiClient(CoreV1Api);
  };

  beforeAll(async () => {
    env = { ...cluster.environment(), AWS_SECRET_ACCESS_KEY: fakeSecret, GITHUB_TOKEN: fakeSecret };
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    await writeFile(file, experiment);
    const results = join(folder, "results");
    run = await runExperiment([file, "--results", results], env);
    summary = run.summary;
    runFolder = join(results, name, summary.run);
  });

  afterAll(async () => {
    if (file !== undefined) {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    }
  });

  test("the run is valid and passes", () => {
    expectVerdict(run, "pass");
  });

  // A busy machine can justify this warning, so the test requires the evidence for it instead of its absence.
  test("a warning about late reports names a member whose replication times are long enough to include the delay", () => {
    const slow = (summary.nodes ?? []).filter(({ replication_ms: { p99 } }) => p99 === null || p99 >= 20);
    const warnings = summary.warnings.filter(({ text }) => text.includes("in the feed or the driver"));
    expect(warnings.filter(({ text }) => !slow.some(({ pod }) => text.includes(pod)))).toEqual([]);
  });

  test("no acknowledged write is lost, and every key was read back", () => {
    expect(summary.durability).toMatchObject({ lost: 0, keys_unread: 0 });
    expect(summary.durability?.acknowledged).toBeGreaterThan(100);
    expect(summary.durability?.keys_checked).toBeGreaterThan(50);
  });

  test("every acknowledged write reaches every member, including the killed member, and replication times are recorded", () => {
    const { replication, nodes = [], operations } = summary;
    const successes = (name: string): number => (operations[name]?.count ?? 0) - (operations[name]?.errors ?? 0);
    expect(replication).toMatchObject({ persisted_ratio: 1, replicated_ratio: 1, unknown: 0, majority: 2 });
    expect(replication?.events).toBe(successes("put") + successes("delete"));
    expect(nodes.map((node) => node.ordinal)).toEqual([0, 1, 2]);
    for (const { replication_ms: times, accepted } of nodes) {
      expect(accepted).toBeGreaterThan(0);
      expect(times.max).toBeGreaterThanOrEqual(times.p50 ?? Number.NaN);
    }
    // The killed member receives the writes that it missed only after it restarts.
    const [fault] = summary.faults;
    const killed = nodes.find((node) => node.pod === fault?.members[0]?.pod);
    expect(killed?.replication_ms.max).toBeGreaterThan(0);
  });

  test("the evidence shows that the leader was killed and a new leader was elected", () => {
    const [fault] = summary.faults;
    expect(fault).toMatchObject({ kind: "kill", applied: true });
    expect(fault?.leaderBefore).toBe(fault?.members[0]?.pod);
    expect(fault?.members[0]?.crashed).toBe(true);
    expect(fault?.members[0]?.replacementUid).not.toBe(fault?.members[0]?.uid);
    expect(fault?.leaderAfter).not.toBeNull();
    expect(fault?.failover_ms ?? Number.NaN).toBeGreaterThan(0);
  });

  test("the pod that replaces the killed member can use the member's volume and starts without a container restart", async () => {
    const { stdout } = await orrery(["status", file, "--json"], env);
    const { members } = JSON.parse(stdout) as { readonly members: readonly { readonly restarts: number }[] };
    expect(members.map(({ restarts }) => restarts)).toEqual([0, 0, 0]);
  });

  test("the results record the target and the images, and contain the expected files", async () => {
    expect(summary.environment).toMatchObject({ target: "local", kubernetesPlugin: "official" });
    const images = summary.environment?.images.map((image) => image.name);
    expect(images?.sort()).toEqual(["conductor", "driver", "kv", "shell"]);
    const files = (await readdir(runFolder, { recursive: true })).sort();
    expect(files).toEqual(
      expect.arrayContaining([
        "conductor.json",
        "diagnostics.json",
        "environment.json",
        "experiment.yaml",
        "logs.jsonl",
        "report.html",
        "spec.json",
        "summary.json",
        "tables.sha256",
        "workers/0/events.parquet",
        "workers/0/replication.parquet",
        "workers/1/worker.json",
      ]),
    );
    expect(await readFile(join(runFolder, "report.html"), "utf8")).toContain(name);
  });

  test("a SQL query of the event logs returns the same operation counts as the summary", async () => {
    const query = "SELECT operation, count(*) AS answered FROM events WHERE phase = 'measure' GROUP BY ALL";
    const folders = ["--results", join(folder, "results")];
    const outcome = await orrery(["sql", `${name}/${basename(runFolder)}`, query, ...folders, "--json"], env);
    expect(outcome.code, outcome.stderr).toBe(0);
    const rows = JSON.parse(outcome.stdout) as { readonly operation: string; readonly answered: number }[];
    const counts = Object.entries(summary.operations).map(([operation, { count }]) => [operation, count]);
    expect(Object.fromEntries(rows.map(({ operation, answered }) => [operation, Number(answered)]))).toEqual(
      Object.fromEntries(counts),
    );
  });

  test("no secret appears in Pulumi's state, the results, command output or a pod's environment", async () => {
    const variables = JSON.parse((await orrery(["env", "--json"], env)).stdout) as NodeJS.ProcessEnv;
    const args = ["config", "get", "orrery:rootSecret", "--stack", `${name}-local`];
    const { stdout: rootSecret } = await execute("pulumi", args, { env: { ...env, ...variables } });
    const { items } = await api().listNamespacedSecret({ namespace: `orrery-${name}` });
    const encoded = items.flatMap((secret) => Object.values(secret.data ?? {}));
    expect(encoded.length).toBeGreaterThanOrEqual(3);
    const keys = encoded.map((value) => Buffer.from(value, "base64").toString());
    const secrets = [fakeSecret, rootSecret.trim(), ...encoded, ...keys];
    expect(Math.min(...secrets.map(({ length }) => length))).toBeGreaterThan(15);

    const pods = await api().listNamespacedPod({ namespace: `orrery-${name}` });
    const preview = await orrery(["preview", file, "--set", "network.replicas=4"], env);
    const rendered = await orrery(["render", file], env);
    const texts = new Map([
      ["pods", JSON.stringify(pods.items)],
      ...Object.entries({
        run: run.stdout + run.stderr,
        preview: preview.stdout + preview.stderr,
        render: rendered.stdout,
      }),
    ]);
    for (const location of [join(env.ORRERY_HOME ?? "", "state"), folder]) {
      for (const entry of await readdir(location, { recursive: true, withFileTypes: true })) {
        const path = join(entry.parentPath, entry.name);
        if (entry.isFile()) texts.set(path, await readFile(path, "latin1"));
      }
    }
    expect(texts.size).toBeGreaterThan(15);
    const found = [...texts].filter(([, text]) => secrets.some((secret) => text.includes(secret)));
    expect(found.map(([location]) => location)).toEqual([]);
  });

  test("changing the number of members succeeds, and later previews by orrery and pulumi show no change", async () => {
    await writeFile(file, experiment.replace("replicas: 3", "replicas: 2"));
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    const status = await orrery(["status", file, "--json"], env);
    expect(JSON.parse(status.stdout)).toMatchObject({ ready: 2, members: [{ ordinal: 0 }, { ordinal: 1 }] });
    const preview = await orrery(["preview", file, "--json"], env);
    expect(JSON.parse(preview.stdout)).toMatchObject({ cluster: true, changes: 0 });
    const variables = await orrery(["env", "--json"], env);
    const plain = await execute(
      "pulumi",
      ["preview", "--stack", `${name}-local`, "--expect-no-changes", "--non-interactive"],
      {
        env: { ...env, ...(JSON.parse(variables.stdout) as NodeJS.ProcessEnv) },
      },
    );
    expect(plain.code, plain.stdout + plain.stderr).toBe(0);
  });

  test("destroy removes the namespace and the volumes", async () => {
    const outcome = await orrery(["destroy", file], env);
    expect(outcome.code, outcome.stderr).toBe(0);
    const namespaces = await api().listNamespace();
    expect(namespaces.items.map((item) => item.metadata?.name)).not.toContain(`orrery-${name}`);
    const volumes = await api().listPersistentVolume();
    expect(volumes.items.filter((volume) => volume.spec?.claimRef?.namespace === `orrery-${name}`)).toEqual([]);
  });
});
