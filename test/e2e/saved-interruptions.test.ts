import { existsSync } from "node:fs";
import { mkdir, readdir, symlink, truncate, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { namespaceOf } from "../../components/names.ts";
import { isReady } from "../../engine/network/cluster/pods.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { execute, orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { runUntil } from "../support/run-until.ts";
import { succeed, testNetwork } from "../support/saved-runs.ts";
import { temporaryFolder } from "../support/toolchain.ts";

const aging = "test/e2e/aging-chain.yaml";
const longName = "é".repeat(90);
/** The copy of so many bytes lasts long enough to print its progress. */
const largeBytes = 1e9;

/** Writes a folder for `volume.from`, and returns the setting that names it. */
async function volumeFrom(bytes: number): Promise<string> {
  const folder = await temporaryFolder();
  await mkdir(join(folder, "state"));
  await writeFile(join(folder, "state", longName), "exported");
  await symlink(`state/${longName}`, join(folder, "current"));
  await writeFile(join(folder, "large"), "");
  await truncate(join(folder, "large"), bytes);
  return `network.volume={path: /data, storage: 2Gi, from: ${folder}}`;
}

async function memberOf(name: string) {
  const { items } = await coreApi(cluster.config()).listNamespacedPod({ namespace: namespaceOf(name) });
  return items.find(({ metadata }) => metadata?.name === "member-0");
}

describe.skipIf(!cluster.available)("the data of a network", { timeout: 1_200_000 }, () => {
  test("survives an interrupted restore and interrupted saves", async () => {
    const { name, args, shell, file, folder } = await testNetwork(aging, await volumeFrom(largeBytes));
    await (await runUntil(["up", ...args()], /filling the volumes of member: \d/, "SIGINT"))();
    expect(await memberOf(name)).toBeUndefined();
    await succeed("up", ...args());
    expect(await shell("cat /data/current; stat -c ' %s' /data/large")).toBe(`exported ${largeBytes}\n`);

    const interrupt = async (signal: NodeJS.Signals, ...flags: string[]) => {
      await (await runUntil(["save", name, file, ...flags], /copying the volumes: \d/, signal))();
      expect(existsSync(file)).toBe(false);
      await expect
        .poll(async () => isReady((await memberOf(name)) ?? {}), { timeout: 90_000, interval: 500 })
        .toBe(true);
      expect(await shell("timeout 40 wget -q -O - http://127.0.0.1:8080")).toContain("height");
    };
    await interrupt("SIGINT");
    expect(await readdir(folder)).toEqual([]);
    await interrupt("SIGKILL");
    await interrupt("SIGKILL", "--as-is");
  });

  test("is restored by plain pulumi, and is replaced only with --fresh", async () => {
    const env = cluster.environment();
    const original = await testNetwork(aging, await volumeFrom(1));
    await succeed("up", ...original.args());
    await original.shell("ln /data/state/* /data/hard && ln -s /data/hard /data/absolute");
    await succeed("save", original.name, original.file);
    const from = `network.from=${original.file}`;

    await original.shell("touch /data/later");
    const refused = await orrery(["up", ...original.args(from)], env);
    expect(refused).toMatchObject({ code: 3, stderr: expect.stringMatching(/would overwrite its data.*--fresh/s) });
    expect(await original.shell("ls /data")).toContain("later");
    await succeed("up", ...original.args(from), "--fresh");
    expect(await original.shell("ls /data")).not.toContain("later");

    const { name, args, shell } = await testNetwork(aging, from);
    await succeed("init", ...args());
    const variables = JSON.parse(await succeed("env", "--json"));
    for (const command of [
      ["up", "--yes"],
      ["preview", "--expect-no-changes"],
    ]) {
      const { code, stdout, stderr } = await execute("pulumi", [...command, "--stack", `${name}-local`], {
        env: { ...env, ...variables },
      });
      expect(code, stdout + stderr).toBe(0);
    }
    expect(await shell("cat /data/current /data/absolute")).toBe("exportedexported");
  });
});
