import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CoreV1Api, type KubeConfig } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { buildImages } from "../../images/build.ts";
import { importImages } from "../../local/cluster/index.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { imageTools, resolveTools } from "../../toolchain/toolchain.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { describeExtended } from "../support/extended.ts";
import { requestPod } from "../support/pod-proxy.ts";
import { type Run, runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** The tests upgrade to this tag, an alias of the current image. A broken upgrade uses an image without the store. */
const next = "orrery.dev/kv:next";
const name = `e2e-upgrade-${process.pid}`;
const namespace = `orrery-${name}`;
const experiment = (actions: readonly object[], measure: string, faults: readonly object[] = []): string =>
  JSON.stringify({
    schema: "orrery/v1",
    name,
    seed: 5,
    actions,
    faults,
    network: { system: "kv", replicas: 3, storage: "64Mi", memory: "64Mi" },
    workload: {
      operations: { put: 1 },
      arrival: { rate: "200/s" },
      phases: { warmup: "3s", measure },
      timeout: "30s",
      parameters: { keys: 2_000 },
    },
    objectives: [{ metric: "lost_writes", max: 0 }],
  });

describe.skipIf(!cluster.available)("rolling upgrade of a key-value store under load", () => {
  let folder: string;
  let file: string;
  let env: NodeJS.ProcessEnv;
  let config: KubeConfig;
  let images: readonly { readonly reference: string; readonly archive: string }[];

  const runOf = async (text: string): Promise<Run> => {
    await writeFile(file, text);
    return await runExperiment([file, "--results", join(folder, "results")], env);
  };
  const versions = async () => {
    const labelSelector = "app.kubernetes.io/name=kv";
    const { items } = await config.makeApiClient(CoreV1Api).listNamespacedPod({ namespace, labelSelector });
    return new Set(items.map(({ spec }) => spec?.containers[0]?.image));
  };

  beforeAll(async () => {
    env = cluster.environment();
    config = cluster.config();
    folder = await mkdtemp(join(tmpdir(), "orrery-e2e-"));
    file = join(folder, "experiment.yaml");
    const home = new OrreryHome({ root: env.ORRERY_HOME ?? "", cache: env.ORRERY_CACHE });
    images = await buildImages(home, await resolveTools(home, imageTools), ["kv", "shell"]);
    const [kv] = images;
    await importImages(home, [{ reference: next, archive: kv?.archive ?? "", archived: kv?.reference ?? "" }]);
    await importImages(home, images); // The import above removed the archive's original tag from the cluster.
  });

  afterAll(async () => {
    if (file !== undefined) {
      await removeStack(file, env);
      await rm(folder, { recursive: true, force: true });
    }
  });

  test("an upgrade in two stages loses no write when the leader is killed, and `up` then restores the original version", async () => {
    const actions = [
      { at: "4s", upgrade: { image: next, members: 1 } },
      { at: "16s", upgrade: { image: next } },
    ];
    const run = await runOf(experiment(actions, "42s", [{ at: "12s", kind: "kill", target: { role: "leader" } }]));
    expectVerdict(run, "pass");
    const { summary } = run;
    expect(summary.faults.map(({ kind }) => kind)).toEqual(["kill", "upgrade", "upgrade"]);
    expect(summary.faults[1]?.members).toHaveLength(1);
    // A killed member may restart with the old version, and is then upgraded again.
    expect(summary.faults[2]?.members.length).toBeGreaterThanOrEqual(2);
    expect(await versions()).toEqual(new Set([next]));
    // The upgrade is rolling: each member serves again before the next one stops.
    const replaced = summary.faults.slice(1).flatMap(({ members }) => members);
    for (const [index, { pod, goneAtMs }] of replaced.slice(1).entries()) {
      expect(goneAtMs, pod).toBeGreaterThanOrEqual(replaced[index]?.readyAtMs ?? Number.NaN);
    }

    const preview = await orrery(["preview", file], env);
    expect(preview.stdout, preview.stderr).toContain(next);
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    expect(await versions()).toEqual(new Set([images[0]?.reference]));
    expect(JSON.parse((await orrery(["preview", file, "--json"], env)).stdout)).toMatchObject({ changes: 0 });
  });

  describeExtended("with a version that does not start", () => {
    test("the upgrade stops after one member and makes the run invalid; the store stays available, and `up` repairs it", async () => {
      const broken = images[1]?.reference ?? "";
      const run = await runOf(experiment([{ at: "2s", upgrade: { image: broken } }], "20s"));
      const text = expect.stringContaining(`kv-2 does not serve with ${broken}: container kv does not start`);
      expectVerdict(run, "invalid");
      expect(run.summary.reasons).toContainEqual(expect.objectContaining({ text }));
      const write = { method: "PUT", body: "value" } as const;
      expect(await requestPod(config, { namespace, pod: "kv-0", port: 8080 }, "kv/kept", write)).toMatchObject({
        status: 200,
      });
      const up = await orrery(["up", file], env);
      expect(up.code, up.stderr).toBe(0);
      expect(await versions()).toEqual(new Set([images[0]?.reference]));
      expect(await requestPod(config, { namespace, pod: "kv-2", port: 8080 }, "kv/kept")).toMatchObject({
        status: 200,
      });
    });
  });
});
