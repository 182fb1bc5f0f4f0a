import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { AppsV1Api } from "@kubernetes/client-node";
import { afterEach, describe, expect, onTestFinished, test } from "vitest";
import { runFolders } from "../../analysis/results/run-folders.ts";
import { readSummary } from "../../analysis/stored-summary.ts";
import { buildImages } from "../../images/build.ts";
import { importImages } from "../../local/cluster/index.ts";
import { clusterPaths } from "../../local/cluster/paths.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { imageTools, resolveTools } from "../../toolchain/toolchain.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { requestPod } from "../support/pod-proxy.ts";
import type { PulumiCommand } from "../support/pulumi-command.ts";
import { deployReleased, deployReleasedProgram, type RedeployTarget } from "../support/released-stack.ts";
import { recordedPath, releasesToOpen } from "../support/releases.ts";
import { temporaryFolder } from "../support/toolchain.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

const name = "released-kv";
// These must be the same keys that scripts/release/record-deployments.ts writes.
const keys = Array.from({ length: 300 }, (_, index) => index);

/** Loads the current images into the test cluster, and returns a function that finds an image reference by name. */
async function loadCurrentImages(): Promise<(name: string) => string> {
  const { ORRERY_HOME: root = "", ORRERY_CACHE: cache } = cluster.environment();
  const home = new OrreryHome({ root, cache });
  const images = await buildImages(home, await resolveTools(home, imageTools), ["kv", "driver", "shell"]);
  await importImages(home, images);
  return (wanted) => images.find((image) => image.reference.includes(`/${wanted}:`))?.reference ?? wanted;
}

const redeployTarget = async (): Promise<RedeployTarget> => ({
  config: cluster.config(),
  kubeconfig: cluster.kubeconfig(),
  volumes: clusterPaths(new OrreryHome({ root: cluster.home() })).volumes,
  env: cluster.environment(),
  image: await loadCurrentImages(),
});

function clientOf(experiment: string) {
  const config = cluster.config();
  const namespace = `orrery-${experiment}`;
  const requestKey = (key: string, member: number, request = {}) =>
    requestPod(config, { namespace, pod: `kv-${member}`, port: 8080 }, `kv/${key}`, request);
  const isAnswered = ({ status }: { readonly status: number }) => status === 200 || status === 404;
  const read = async (key: string) => (await eventually(key, () => requestKey(key, 0), isAnswered)).text;
  return { requestKey, read };
}

/** A replaced StatefulSet has another UID. */
async function statefulSetUid(experiment: string): Promise<string | undefined> {
  const api = cluster.config().makeApiClient(AppsV1Api);
  return (await api.readNamespacedStatefulSet({ namespace: `orrery-${experiment}`, name: "kv" })).metadata?.uid;
}

/** Updates the gated program, and returns the summary of its last run. The update may fail only if that run is invalid. */
async function updateGatedProgram(pulumi: PulumiCommand, folder: string) {
  const [update] = await Promise.allSettled([pulumi("up", "--yes")]);
  const lastRun = (await runFolders(join(folder, "results"), "gated-program")).at(-1);
  const summary = lastRun === undefined ? undefined : await readSummary(lastRun);
  if (update.status === "rejected" && summary?.verdict !== "invalid") throw update.reason;
  return { summary: summary ?? expect.fail("the update has judged no run") };
}

const releasesWith = (stack: string): string[] =>
  releasesToOpen.filter((release) => existsSync(recordedPath(release, "stacks", stack)));

describe.skipIf(!cluster.available).each(releasesWith(name))("a key-value store deployed by release %s", (release) => {
  const file = recordedPath(release, `stacks/${name}/${name}.json`);

  afterEach(async () => await removeStack(file, cluster.environment()));

  test("`orrery up` upgrades the store, which keeps every key and accepts writes during the upgrade", async () => {
    const env = cluster.environment();
    await deployReleased(release, name, await redeployTarget());
    const { requestKey, read } = clientOf(name);
    expect(await read("kept-0")).toBe("value-0");
    const uid = await statefulSetUid(name);

    const written: string[] = [];
    let isUp = false;
    const writes = (async () => {
      for (let index = 0; !isUp; index += 1) {
        const put = requestKey(`meanwhile-${index}`, index % 3, { method: "PUT", body: "value" });
        const { status } = await put.catch(() => ({ status: 0 })); // Requests can fail during the rolling restart.
        if (status === 200) written.push(`meanwhile-${index}`);
        await delay(100);
      }
    })();
    const preview = await orrery(["preview", file, "--json"], env);
    const up = await orrery(["up", file], env);
    isUp = true;
    await writes;
    expect(JSON.parse(preview.stdout).data, preview.stderr).toMatchObject({ outcome: "kept" });
    expect(up.code, up.stderr).toBe(0);
    expect(await statefulSetUid(name)).toBe(uid);
    expect(written.length).toBeGreaterThan(0);
    expect(await Promise.all(keys.map((key) => read(`kept-${key}`)))).toEqual(keys.map((key) => `value-${key}`));
    expect(await Promise.all(written.map(read))).toEqual(written.map(() => "value"));
  });
});

describe.skipIf(!cluster.available).each(releasesWith("own-program"))("a user's program for release %s", (release) => {
  test("`pulumi up` with the current components keeps every key and the stack's outputs", async () => {
    const pulumi = await deployReleasedProgram(release, "own-program", await temporaryFolder(), await redeployTarget());
    onTestFinished(async () => void (await pulumi("destroy", "--yes", "--skip-preview", "--remove")), 600_000);
    const outputs = await pulumi("stack", "output", "--json");
    expect(JSON.parse(outputs).members).toHaveLength(3);
    const uid = await statefulSetUid("own-program");
    await pulumi("up", "--yes", "--skip-preview");
    expect(await statefulSetUid("own-program")).toBe(uid);
    expect(await pulumi("stack", "output", "--json")).toBe(outputs);
    const { read } = clientOf("own-program");
    expect(await Promise.all(keys.map((key) => read(`kept-${key}`)))).toEqual(keys.map((key) => `value-${key}`));
  });
});

describe.skipIf(!cluster.available).each(releasesWith("gated-program"))("a Network and its runs of %s", (release) => {
  test("`pulumi up` with the current components keeps every key, the root secret and both verdicts", async () => {
    const folder = await temporaryFolder();
    const pulumi = await deployReleasedProgram(release, "gated-program", folder, await redeployTarget());
    onTestFinished(async () => void (await pulumi("destroy", "--yes", "--skip-preview", "--remove")), 600_000);
    const rootSecret = () =>
      coreApi(cluster.config()).readNamespacedSecret({ namespace: "orrery-gated-program", name: "root-secret" });
    const before = [await statefulSetUid("gated-program"), (await rootSecret()).data];
    // The images have changed, so the update repeats both runs. A second update repeats only those without a verdict.
    const lastRun = await measure(() => updateGatedProgram(pulumi, folder));
    expect([await statefulSetUid("gated-program"), (await rootSecret()).data]).toEqual(before);
    const { read } = clientOf("gated-program");
    expect(await Promise.all(keys.map((key) => read(`kept-${key}`)))).toEqual(keys.map((key) => `value-${key}`));
    expectVerdict(lastRun, "fail");
    expect(JSON.parse(await pulumi("stack", "output", "--json")).verdicts).toEqual(["pass", "fail"]);
  });
});
