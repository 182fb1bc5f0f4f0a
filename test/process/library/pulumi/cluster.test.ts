/** Docker, the cluster and Pulumi's engine are stubs. */
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, test, vi } from "vitest";
import { describeImage } from "../../../../images/archives.ts";
import { kindKubeconfig } from "../../../../kind/paths.ts";
import { Network } from "../../../../library/components.ts";
import type { StateResources } from "../../../../pulumi-internals/stack-state.ts";
import { assembledImage } from "../../../../schema/images/assembled-image.ts";
import { sampleSecret } from "../../../../stacks/sample.ts";
import { stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";
import { stubDocker } from "../../../support/stubs/stub-docker.ts";
import { runOnStubEngine } from "../../../support/stubs/stub-engine.ts";

test("the preview of a deployed network shows the next image, and neither builds nor loads it", async () => {
  const { folder, home, read } = await stubDocker();
  vi.stubEnv("ORRERY_OFFLINE", "1");
  const kubeconfig = kindKubeconfig(home, "orrery");
  await mkdir(dirname(kubeconfig), { recursive: true });
  await writeKubeconfig(kubeconfig, "kind-orrery", await stubCluster({}));
  const image = { files: { "/node": join(folder, "node") } };
  const experiment = {
    schema: "orrery/v1",
    name: "store",
    network: { system: "custom", image, replicas: 1, ports: { http: 80 }, operations: { read: { get: "/" } } },
    workload: { operations: { read: 1 }, arrival: { users: 1 }, phases: { measure: "10s" } },
  } as const;
  const preview = (state: StateResources) =>
    runOnStubEngine(() => new Network("store", { experiment, rootSecret: sampleSecret }), {
      state,
      isPreview: true,
      config: { "orrery:target": "kind" },
    });
  await writeFile(image.files["/node"], "first build");
  const deployed = await preview([]);

  await writeFile(image.files["/node"], "second build");
  const members = (await preview(deployed)).find(({ type }) => type.endsWith(":StatefulSet"));
  const { reference } = await describeImage(home, assembledImage(image));
  expect(Object(members?.outputs).spec.template.spec.containers[0].image).toBe(reference);
  expect((await read("calls")).filter((call) => !/^(info|ps) /.test(call))).toEqual([]);
});
