import { expect, test } from "vitest";
import { diffGraphs } from "../../../ci/graph-diff.ts";
import { withKubernetesPlugin } from "../../../pulumi-internals/force-new.ts";
import type { RenderedResource } from "../../../stacks/render.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { kubernetesPlugin } from "../../../toolchain/pulumi.ts";
import { loadExample } from "../../support/experiments.ts";

/** Returns the differences between two graphs as the real Kubernetes plugin computes them, without a cluster. */
async function changes(before: readonly RenderedResource[], after: readonly RenderedResource[]) {
  const { pluginPath } = await kubernetesPlugin(OrreryHome.fromEnvironment());
  return await withKubernetesPlugin(pluginPath, (replacingFields) => diffGraphs(before, after, replacingFields));
}

test("raising the memory updates a StatefulSet in place, but raising the volume size replaces the StatefulSet", async () => {
  const experiment = await loadExample("kv", "kv.yaml");
  const graph = (network: object) =>
    sampleGraph({ ...experiment, network: { ...experiment.network, ...network } }, { run: "sample" });
  const statefulSetChanges = async (network: object) =>
    (await changes(await graph({}), await graph(network))).filter(({ type }) => type.endsWith(":StatefulSet"));
  expect(await statefulSetChanges({ memory: 2 ** 30 })).toMatchObject([{ kind: "update", because: [] }]);
  const because = ["spec.volumeClaimTemplates[0].spec.resources.requests.storage"];
  expect(await statefulSetChanges({ storage: 2 ** 31 })).toMatchObject([{ kind: "replace", because }]);
});

test("a ConfigMap is updated in place unless it is immutable or renamed", async () => {
  const settings = (value: string, overrides: object = {}): RenderedResource => ({
    type: "kubernetes:core/v1:ConfigMap",
    name: "one",
    urn: "urn:pulumi:render::orrery::kubernetes:core/v1:ConfigMap::one",
    custom: true,
    inputs: { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "settings" }, data: { value }, ...overrides },
    secrets: [],
  });
  const immutable = { immutable: true };
  expect(await changes([settings("1")], [settings("2")])).toMatchObject([{ kind: "update" }]);
  expect(await changes([settings("1", immutable)], [settings("2", immutable)])).toMatchObject([{ kind: "replace" }]);
  const renamed = settings("1", { metadata: { name: "other" } });
  expect(await changes([settings("1")], [renamed])).toMatchObject([{ kind: "replace", because: ["metadata.name"] }]);
});
