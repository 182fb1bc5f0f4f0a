import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { AppsV1Api, BatchV1Api, CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, parseAllDocuments, stringify } from "yaml";
import { imagesOf } from "../../components/images.ts";
import { imageReferences } from "../../images/archives.ts";
import { isImageName } from "../../images/table.ts";
import { ClusterApi } from "../../local/cluster/api.ts";
import { loadExperiment } from "../../schema/load.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { execute, orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";

/**
 * Tests deployment to an existing cluster through a kubeconfig context. The tests use the local cluster under another
 * context name, so that Orrery treats it like any external cluster.
 */
const name = `context-${process.pid}`;
const context = "other-name";
const experiment = (cpu: string) => `schema: orrery/v1
name: ${name}
network: {system: kv, replicas: 3, storage: 64Mi, cpu: ${cpu}, memory: 128Mi}
workload:
  operations: {put: 1}
  arrival: {users: 2}
  phases: {warmup: 1s, measure: 2s}
`;

interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}

/** Returns the API path of the collection that holds objects of a manifest's kind. */
function collectionOf({ apiVersion, kind, metadata: { namespace } }: Manifest): string {
  const group = `${apiVersion.includes("/") ? "/apis" : "/api"}/${apiVersion}`;
  const namespacePath = namespace === undefined ? "" : `/namespaces/${namespace}`;
  return `${group}${namespacePath}/${kind.toLowerCase().replace(/y$/, "ie")}s`;
}

describe.skipIf(!cluster.available)("a kubeconfig context", () => {
  let folder: string;
  let env: NodeJS.ProcessEnv;
  let images: string[];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-context-"));
    const kubeconfig = await readFile(cluster.kubeconfig(), "utf8");
    const renamed = kubeconfig.replaceAll('"orrery-local"', `"${context}"`);
    expect(renamed).not.toBe(kubeconfig);
    const { contexts, ...others } = parse(renamed);
    await writeFile(join(folder, "contexts"), stringify({ contexts }));
    await writeFile(join(folder, "clusters"), stringify(others));
    env = { ...cluster.environment(), KUBECONFIG: `${join(folder, "contexts")}:${join(folder, "clusters")}` };
    // Deploys to the local target first, which loads the images. A real external cluster would pull them instead.
    const file = await writeExperiment("100m");
    const local = await orrery(["up", file], env);
    expect(local.code, local.stderr).toBe(0);
    await removeStack(file, env);
    const home = new OrreryHome({ root: cluster.home(), cache: env.ORRERY_CACHE ?? "" });
    const references = await imageReferences(
      home,
      imagesOf((await loadExperiment(file)).experiment, false).filter(isImageName),
    );
    images = [...references].flatMap(([image, reference]) => ["--image", `${image}=${reference}`]);
  });

  afterAll(async () => {
    if (folder === undefined) return;
    await removeStack(join(folder, "experiment.yaml"), env, "--context", context);
    await rm(folder, { recursive: true, force: true });
  });

  const writeExperiment = async (cpu: string) => {
    const file = join(folder, "experiment.yaml");
    await writeFile(file, experiment(cpu));
    return file;
  };
  /** Runs `ci preview --engine` for an experiment in a new Git repository. */
  const pullRequestPreview = async (file: string): Promise<unknown> => {
    const identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"];
    for (const args of [["init"], [...identity, "commit", "--allow-empty", "--message", "base"]]) {
      await execute("git", args, { cwd: folder });
    }
    const args = ["ci", "preview", file, "--base", "HEAD", "--engine", "--context", context, ...images, "--json"];
    const { stdout, stderr } = await execute(process.execPath, [resolve("cli/orrery.js"), ...args], {
      cwd: folder,
      env,
    });
    expect(stdout, stderr).not.toBe("");
    return JSON.parse(stdout).stacks;
  };
  const namespaces = async () => {
    const config = cluster.config();
    const { items } = await config.makeApiClient(CoreV1Api).listNamespace();
    return items.map((item) => item.metadata?.name);
  };

  const pods = async () => {
    const { items } = await cluster
      .config()
      .makeApiClient(CoreV1Api)
      .listNamespacedPod({ namespace: `orrery-${name}` });
    return items.map((item) => item.metadata?.uid).sort();
  };
  /** Returns an environment with a modified kubeconfig for the same cluster, which Pulumi sees as a new cluster. */
  const envWithChangedKubeconfig = async () => {
    const { clusters, ...others } = parse(await readFile(join(folder, "clusters"), "utf8"));
    clusters[0].cluster["disable-compression"] = true;
    await writeFile(join(folder, "other-clusters"), stringify({ clusters, ...others }));
    return { ...env, KUBECONFIG: `${join(folder, "contexts")}:${join(folder, "other-clusters")}` };
  };

  test("`up` rejects a network that exceeds the cluster's free capacity, explains why, and creates nothing", async () => {
    const outcome = await orrery(["up", await writeExperiment('"64"'), "--context", context, ...images], env);
    expect(outcome.stderr).toMatch(/failed the preflight checks for context "other-name".*room: .*StatefulSet kv/s);
    expect(outcome.code).toBe(3);
    expect(await namespaces()).not.toContain(`orrery-${name}`);
  });

  test("doctor passes its checks of the cluster, free capacity, storage, permissions and images", async () => {
    const outcome = await orrery(
      ["doctor", await writeExperiment("100m"), "--context", context, "--json", ...images],
      env,
    );
    const checks = JSON.parse(outcome.stdout) as { readonly name: string; readonly status: string }[];
    const failed = checks.filter((check) => check.status === "fail");
    expect(failed, outcome.stdout).toEqual([]);
    expect(checks.map((check) => check.name)).toEqual(
      expect.arrayContaining(["cluster", "room", "storage", "permissions"]),
    );
    expect(checks).toContainEqual(expect.objectContaining({ name: "images", status: "ok", found: "all on the nodes" }));
  });

  test("deploys, previews, redeploys without replacing pods, and destroys a network", async () => {
    const file = await writeExperiment("100m");
    const up = await orrery(["up", file, "--context", context, ...images], env);
    expect(up.code, up.stderr).toBe(0);
    expect(await namespaces()).toContain(`orrery-${name}`);
    const preview = await orrery(["preview", file, "--context", context, "--json"], env);
    const stack = `${name}-context-${context}`;
    expect(JSON.parse(preview.stdout)).toMatchObject({ cluster: true, stack, changes: 0 });
    expect(await pullRequestPreview(await writeExperiment("150m"))).toMatchObject([
      { stack, source: "engine", changes: [{ kind: "update", name: "kv" }] },
    ]);
    const before = await pods();
    const again = await orrery(
      ["up", await writeExperiment("100m"), "--context", context],
      await envWithChangedKubeconfig(),
    );
    expect(again.code, again.stderr).toBe(0);
    expect(await pods()).toEqual(before);
    await removeStack(file, env, "--context", context);
    expect(await namespaces()).not.toContain(`orrery-${name}`);
  });

  test("applying the rendered manifests unchanged produces a ready network and a completed run", async () => {
    const args = ["render", await writeExperiment("100m"), "--root-secret", join(folder, "root"), ...images];
    const rendered = await orrery(args, env);
    expect(rendered).toMatchObject({ code: 0, stderr: "" });
    const api = await ClusterApi.fromKubeconfig(cluster.kubeconfig());
    for (const document of parseAllDocuments(rendered.stdout)) {
      const object: Manifest = document.toJS();
      await api.ensure(collectionOf(object), object);
    }
    const namespace = `orrery-${name}`;
    const config = cluster.config();
    const job = async () =>
      (await config.makeApiClient(BatchV1Api).readNamespacedJob({ name: "run-sample", namespace })).status;
    await expect.poll(job, { timeout: 300_000, interval: 1_000 }).toMatchObject({ completionTime: expect.anything() });
    const members = async () =>
      (await config.makeApiClient(AppsV1Api).readNamespacedStatefulSet({ name: "kv", namespace })).status;
    await expect.poll(members, { timeout: 60_000, interval: 1_000 }).toMatchObject({ readyReplicas: 3 });
    await config.makeApiClient(CoreV1Api).deleteNamespace({ name: namespace });
    await expect.poll(namespaces, { timeout: 120_000, interval: 1_000 }).not.toContain(namespace);
  });

  test("reports a clear error for an unknown context", async () => {
    const outcome = await orrery(["up", await writeExperiment("100m"), "--context", "nowhere", ...images], env);
    expect(outcome.stderr).toMatch(/has no context "nowhere".*other-name/s);
    expect(outcome.code).toBe(3);
  });
});
