import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { loadExperiment } from "../../../../schema/load.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { kubeConfigOf } from "../../../../targets/kube-client.ts";
import { nameCheck } from "../../../../targets/preflight/name-check.ts";
import { type StubCluster, stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";

/** Checks an example for name conflicts on a stub cluster in which other experiments own the objects in `items`. */
async function runNameCheck(file: string, changes: Readonly<Record<string, string>>, items: StubCluster["items"] = {}) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-names-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const kubeconfig = await writeKubeconfig(join(folder, "config"), "it", await stubCluster({ items }));
  const { experiment } = await loadExperiment(`examples/${file}`, changes);
  const graph = await sampleGraph(experiment, { run: "sample" });
  return await nameCheck(kubeConfigOf({ name: "context", kubeconfig, context: "it" }), graph, experiment.name);
}
const ownedBy = (instance: string, name: string) => ({
  metadata: { name, labels: { "app.kubernetes.io/instance": instance } },
});

test("passes if no other experiment uses the same resource names", async () => {
  const items = {
    namespaces: [ownedBy("kv-partition-2", "orrery-kv-partition-2")],
    clusterroles: [ownedBy("mesh", "mesh")],
  };
  expect(await runNameCheck("kv-partition.yaml", {}, items)).toMatchObject({ status: "ok", found: "free" });
});

test.each([
  ["kv-partition.yaml", "namespaces", "Namespace", "orrery-x-faults", "x-faults"],
  ["kv-observed.yaml", "clusterroles", "ClusterRole", "orrery-x-metrics-reader", "y"],
  ["kv-observed.yaml", "clusterrolebindings", "ClusterRoleBinding", "orrery-x-node-lister", "y"],
])(
  "rejects %s if one of the %s that it would create already belongs to another experiment",
  async (file, plural, kind, name, owner) => {
    expect(await runNameCheck(file, { name: "x" }, { [plural]: [ownedBy(owner, name)] })).toMatchObject({
      status: "fail",
      found: `${kind} ${name} belongs to experiment ${owner}`,
      fix: expect.stringContaining("another `name:`"),
    });
  },
);

test("rejects a peer group that has the same name as another component of the experiment", async () => {
  expect(await runNameCheck("ceramic.yaml", { "network.groups": "[{name: conductor}]" })).toMatchObject({
    status: "fail",
    found: "Service orrery-ceramic/conductor would be created twice",
  });
});
