import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { measureLocalUsage } from "../../../../../engine/studies/slots/local-usage.ts";
import { temporaryFolder } from "../../../../support/toolchain.ts";

const items = [
  {
    metadata: { uid: "aa-1", labels: { "app.kubernetes.io/component": "network" } },
    spec: { containers: [{ name: "member", resources: { requests: { cpu: "300m" } } }] },
  },
  { metadata: { uid: "bb-2", labels: { "app.kubernetes.io/component": "workload" } } },
];
const api = { listNamespacedPod: async () => ({ items }) };

const layouts = {
  v1: {
    group: (uid: string) => `cpuacct/orrery/kubepods/burstable/pod${uid}`,
    file: "cpuacct.usage",
    text: (seconds: number) => `${seconds * 1e9}\n`,
  },
  v2: {
    group: (uid: string) => `kubepods.slice/kubepods-burstable-pod${uid.replace("-", "_")}.slice`,
    file: "cpu.stat",
    text: (seconds: number) => `usage_usec ${seconds * 1e6}\nuser_usec 1\n`,
  },
};

/** Measures pods whose CPU times are `before` at the start of the sample, and `after` at its end. */
async function measure({ group, file, text }: typeof layouts.v1, before: number[], after: number[]) {
  const cgroups = await temporaryFolder();
  const states = [before, after];
  const wait = async (): Promise<void> => {
    const seconds = states.shift() ?? [];
    for (const [index, { metadata }] of items.entries()) {
      const folder = join(cgroups, group(metadata.uid));
      await mkdir(join(folder, "cri-pod-container"), { recursive: true });
      const used = seconds[index];
      await (used === undefined ? rm(folder, { recursive: true }) : writeFile(join(folder, file), text(used)));
    }
  };
  return await measureLocalUsage(api, "own", { cgroups, wait });
}

test.for(["v1", "v2"] as const)("reads the use of each pod from cgroup %s", async (version) => {
  expect(await measure(layouts[version], [10, 20], [11.5, 23])).toMatchObject({ total: 0.75, busiestPod: 0.25 });
});

test("tells whether the network's pods request the CPU that they use", async () => {
  expect(await measure(layouts.v2, [0, 0], [1.5, 6])).toMatchObject({ isReserved: true });
  expect(await measure(layouts.v2, [0, 0], [2, 0])).toMatchObject({ isReserved: false });
});

test("a pod that is on another machine, or that ends, leaves the use unknown", async () => {
  expect(await measure(layouts.v2, [10], [11])).toBeUndefined();
  expect(await measure(layouts.v2, [10, 20], [11])).toBeUndefined();
});
