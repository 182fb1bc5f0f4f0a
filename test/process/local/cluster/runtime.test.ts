import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runtimeScript } from "../../../../local/cluster/runtime.ts";
import { execute } from "../../../support/cli.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

/** Creates a runc stub that echoes its arguments and stdin, and a cgroup with the given CPU quota per 50 ms. */
async function runtime(quota: string) {
  const folder = await temporaryFolder();
  const root = join(folder, "cpu");
  await mkdir(join(root, "orrery-ab"), { recursive: true });
  await writeFile(join(root, "orrery-ab/cpu.cfs_quota_us"), `${quota}\n`);
  await writeFile(join(root, "orrery-ab/cpu.cfs_period_us"), "50000\n");
  await writeFile(join(folder, "runc"), '#!/bin/sh\necho "$@"\ncat\n', { mode: 0o755 });
  const layout = { version: 1, roots: [root], all: [root] } as const;
  await writeFile(join(folder, "script"), runtimeScript(join(folder, "runc"), layout, "ab") ?? "", { mode: 0o755 });
  return folder;
}

const limits = (quota: number) => `{"linux":{"resources":{"cpu":{"shares":2,"quota":${quota},"period":100000}}}}`;

test.each([
  ["75000", 200_000, 150_000],
  ["75000", 120_000, 120_000],
  ["-1", 200_000, 200_000],
])(
  "if the cluster's CPU quota is %s µs per 50 ms, a container that requests %i µs per 100 ms is granted %i µs",
  async (quota, requested, granted) => {
    const folder = await runtime(quota);
    await writeFile(join(folder, "config.json"), limits(requested));
    const created = await execute(join(folder, "script"), ["--root", "/run", "create", "--bundle", folder, "id"]);
    expect(created).toMatchObject({ code: 0, stdout: `--root /run create --bundle ${folder} id\n` });
    expect(await readFile(join(folder, "config.json"), "utf8")).toBe(limits(granted));
    const command = `printf '%s' '${limits(requested)}' | ${join(folder, "script")} update --resources=- id`;
    const updated = await execute("/bin/sh", ["-c", command]);
    expect(updated.stdout).toBe(`update --resources=- id\n${limits(granted)}`);
  },
);
