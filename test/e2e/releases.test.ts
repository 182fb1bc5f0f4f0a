import { existsSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { afterEach, describe, expect, test } from "vitest";
import { buildImages } from "../../images/build.ts";
import { importImages } from "../../local/cluster/index.ts";
import { clusterPaths } from "../../local/cluster/paths.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { imageTools, resolveTools } from "../../toolchain/toolchain.ts";
import { eventually } from "../support/chains/quorum-nodes.ts";
import { orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { requestPod } from "../support/pod-proxy.ts";
import { deployReleased } from "../support/released-stack.ts";
import { recordedPath, releasesToOpen } from "../support/releases.ts";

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

const deployed = releasesToOpen.filter((release) => existsSync(recordedPath(release, "stacks", name)));

describe.skipIf(!cluster.available).each(deployed)("a key-value store deployed by release %s", (release) => {
  const file = recordedPath(release, `stacks/${name}/${name}.json`);

  afterEach(async () => await removeStack(file, cluster.environment()));

  test("`orrery up` upgrades the store, which keeps every key and accepts writes during the upgrade", async () => {
    const env = cluster.environment();
    const config = cluster.config();
    const volumes = clusterPaths(new OrreryHome({ root: cluster.home() })).volumes;
    const image = await loadCurrentImages();
    await deployReleased(release, name, { config, kubeconfig: cluster.kubeconfig(), volumes, env, image });
    const requestKey = async (key: string, member: number, request = {}) =>
      await requestPod(config, { namespace: `orrery-${name}`, pod: `kv-${member}`, port: 8080 }, `kv/${key}`, request);
    const read = async (key: string) =>
      (
        await eventually(
          key,
          () => requestKey(key, 0),
          ({ status }) => status === 200 || status === 404,
        )
      ).text;
    expect(await read("kept-0")).toBe("value-0");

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
    expect(written.length).toBeGreaterThan(0);
    expect(await Promise.all(keys.map((key) => read(`kept-${key}`)))).toEqual(keys.map((key) => `value-${key}`));
    expect(await Promise.all(written.map(read))).toEqual(written.map(() => "value"));
  });
});
