import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api, type KubeConfig, PatchStrategy, StorageV1Api, setHeaderOptions } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { deployedDataRecord } from "../../components/kubernetes/stored-data.ts";
import { storedData } from "../../components/systems.ts";
import { loadExperiment } from "../../schema/load.ts";
import { dataChangesOnCluster, readDeployedObjects } from "../../targets/volumes.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { type CommandOutcome, execute, orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { requestPod } from "../support/pod-proxy.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/**
 * Applies a series of experiment changes to one deployed network. `up` must keep or discard the stored data exactly as
 * `preview` predicts. One key is written at the start and must exist until the data is discarded.
 */
const name = `e2e-data-${process.pid}`;
const namespace = `orrery-${name}`;
const kv = (changes: object = {}) => ({
  system: "kv",
  replicas: 2,
  storage: "128Mi",
  cpu: "50m",
  memory: "64Mi",
  ...changes,
});
const experiment = (network: object, operation = "put", seed = 1): string =>
  JSON.stringify({
    schema: "orrery/v1",
    name,
    seed,
    network,
    workload: { operations: { [operation]: 1 }, arrival: { rate: "1/s" }, phases: { measure: "1s" } },
  });

describe.skipIf(!cluster.available)("data of a deployed network", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let config: KubeConfig;
  const deploy = async (text: string, command = "up", ...options: string[]): Promise<CommandOutcome> => {
    await writeFile(file, text);
    return await orrery([command, file, ...options], env);
  };
  const requestKey = (request = {}) => requestPod(config, { namespace, pod: "kv-0", port: 8080 }, "kv/kept", request);
  const readValue = async () => (await requestKey()).text;
  const pods = async () => {
    const { items } = await config.makeApiClient(CoreV1Api).listNamespacedPod({ namespace });
    return items.filter(({ metadata }) => metadata?.name?.startsWith("kv-")).map(({ metadata }) => metadata?.uid);
  };
  const claims = async () => {
    const { items } = await config.makeApiClient(CoreV1Api).listNamespacedPersistentVolumeClaim({ namespace });
    return items.filter(({ metadata }) => metadata?.name?.startsWith("data-kv-"));
  };
  const capacities = async () => (await claims()).map(({ status }) => status?.capacity?.storage);
  const volumes = async () => (await claims()).map(({ spec }) => spec?.volumeName);
  const plainPulumi = async (...args: string[]): Promise<CommandOutcome> => {
    const variables = await orrery(["env", "--json"], env);
    const options = ["--stack", `${name}-local`, "--non-interactive"];
    return await execute("pulumi", [...args, ...options], { env: { ...env, ...JSON.parse(variables.stdout) } });
  };

  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    config = cluster.config();
    const outcome = await deploy(experiment(kv({ storage: "64Mi" })));
    expect(outcome.code, outcome.stderr).toBe(0);
    expect(await requestKey({ method: "PUT", body: "value" })).toMatchObject({ status: 200 });
  });

  afterAll(async () => {
    if (file !== undefined) {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    }
  });

  test("increasing the storage size expands the existing volumes and keeps the data", async () => {
    const before = await volumes();
    const preview = await deploy(experiment(kv()), "preview", "--json");
    expect(JSON.parse(preview.stdout).data).toMatchObject({
      outcome: "kept",
      changes: [{ field: "network.storage", outcome: "grows" }],
    });
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    expect(up.stderr).toContain("network.storage: volumes grow from 64Mi to 128Mi.");
    expect(await volumes()).toEqual(before);
    await eventually("grown volumes", capacities, (sizes) => sizes.every((size) => size === "128Mi"));
    expect(await readValue()).toBe("value");
    const again = await orrery(["preview", file, "--json"], env);
    expect(JSON.parse(again.stdout)).toMatchObject({ changes: 0, data: { outcome: "kept", changes: [] } });
  });

  test.each([
    ["changing settings and the seed", experiment(kv({ memory: "96Mi", snapshotEvery: 50 }), "put", 2)],
    ["adding a member", experiment(kv({ replicas: 3 }))],
  ])("%s keeps the data", async (_, text) => {
    const preview = await deploy(text, "preview", "--json");
    expect(JSON.parse(preview.stdout).data).toEqual({ outcome: "kept", changes: [] });
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    expect(await readValue()).toBe("value");
  });

  test.each([
    [
      "shrinking the volumes",
      ["preview", "up", "run"],
      kv({ storage: "64Mi" }),
      "put",
      /a volume of 128Mi cannot shrink to 64Mi/,
    ],
    [
      "changing the system to quorum",
      ["up"],
      { system: "quorum" },
      "transfer",
      /network\.system: .* created with kv .* used with quorum/,
    ],
    [
      "changing the system to ceramic",
      ["up"],
      { system: "ceramic" },
      "create",
      /network\.system: .* created with kv .* used with ceramic/,
    ],
  ])("%s is rejected and changes nothing", async (_, commands, network, operation, reason) => {
    const before = await pods();
    for (const command of commands) {
      const outcome = await deploy(experiment(network, operation), command);
      expect(outcome.code, outcome.stderr).toBe(3);
      expect(outcome.stderr).toMatch(reason);
      expect(outcome.stderr).toContain("--discard-data");
    }
    expect(await pods()).toEqual(before);
    expect(await readValue()).toBe("value");
  });

  test("a larger volume size is reported as a change that loses data if the StorageClass does not allow expansion", async () => {
    const api = config.makeApiClient(StorageV1Api);
    const allow = async (allowVolumeExpansion: boolean) =>
      await api.patchStorageClass(
        { name: "standard", body: { allowVolumeExpansion } },
        setHeaderOptions("Content-Type", PatchStrategy.MergePatch),
      );
    await writeFile(file, experiment(kv({ storage: "256Mi" })));
    const wanted = storedData((await loadExperiment(file)).experiment, { pullsImages: false });
    const location = { config, namespace };
    const deployed = deployedDataRecord(await readDeployedObjects(location), wanted);
    await allow(false);
    try {
      const reason = "volumes of StorageClass standard cannot grow from 128Mi to 256Mi here.";
      expect(await dataChangesOnCluster(location, deployed, wanted)).toMatchObject([{ outcome: "lost", reason }]);
    } finally {
      await allow(true);
    }
  });

  test("running `pulumi up` directly also rejects a changed system or experiment name, and expands volumes", async () => {
    for (const text of [experiment({ system: "quorum" }, "transfer"), experiment(kv()).replace(name, `${name}-2`)]) {
      await writeFile(file, text);
      const outcome = await plainPulumi("up", "--yes");
      expect(outcome.code).not.toBe(0);
      expect(outcome.stdout + outcome.stderr).toMatch(/cannot be used with .* orrery up --fresh/);
      expect(await readValue()).toBe("value");
    }
    const before = await volumes();
    await writeFile(file, experiment(kv({ storage: "256Mi" })));
    const outcome = await plainPulumi("up", "--yes");
    expect(outcome.code, outcome.stdout + outcome.stderr).toBe(0);
    expect(await volumes()).toEqual(before);
    await eventually("grown volumes", capacities, (sizes) => sizes.every((size) => size === "256Mi"));
    expect(await readValue()).toBe("value");
  });

  test("`run --destroy` keeps a network that was deployed before the run", async () => {
    await writeFile(file, experiment(kv({ storage: "256Mi" })));
    const run = await runExperiment(
      [file, "--destroy", "--results", folder, "--set", "workload.arrival.rate=20/s"],
      env,
    );
    expect(run.stderr).toMatch(/was already deployed and is kept with its data; `orrery destroy /);
    expect(await readValue()).toBe("value");
    expectVerdict(run, "pass");
  });

  test("with --discard-data, `preview` lists the change that loses data, and `up` redeploys with empty volumes", async () => {
    const text = experiment(kv({ storage: "64Mi", replicas: 3 }));
    const preview = await deploy(text, "preview", "--discard-data", "--json");
    const { data } = JSON.parse(preview.stdout);
    expect(data.outcome).toBe("discarded");
    expect(data.changes.map(({ field }: { readonly field: string }) => field)).toEqual(["network.storage"]);
    expect(await readValue()).toBe("value");
    const up = await deploy(text, "up", "--discard-data");
    expect(up.code, up.stderr).toBe(0);
    expect(await requestKey()).toMatchObject({ status: 404 });
    expect(await capacities()).toEqual(["64Mi", "64Mi", "64Mi"]);
  });
});
