import { join } from "node:path";
import { expect, test } from "vitest";
import { findSavedPods } from "../../../../engine/save/network-state.ts";
import { requireSafeRestart } from "../../../../engine/save/safe-restart.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { layoutOf } from "../../../../schema/saved/layout.ts";
import { kubeConfigOf } from "../../../../targets/kube-client.ts";
import { versionKey } from "../../../../workloads/conductor/pod.ts";
import { stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

test("a network of mixed versions is not restarted", async () => {
  const pod = (name: string, labels: object) => ({
    metadata: { name, labels },
    status: { conditions: [{ type: "Ready", status: "True" }] },
  });
  const upgraded = { [versionKey]: "new" };
  const statefulsets = [
    { metadata: { name: "member" }, spec: { replicas: 2, template: { metadata: { labels: upgraded } } } },
  ];
  const pods = [pod("member-0", { "controller-revision-hash": "old" }), pod("member-1", upgraded)];
  const server = await stubCluster({ items: { statefulsets, pods } });
  const kubeconfig = await writeKubeconfig(join(await temporaryFolder(), "kubeconfig"), "it", server);
  const { experiment } = await loadExperiment("test/e2e/aging-chain.yaml");
  const config = kubeConfigOf({ name: "context", kubeconfig, context: "it" });
  const saved = await findSavedPods({
    config,
    namespace: "a",
    experiment,
    layout: Object(layoutOf(experiment.network)),
  });
  await expect(requireSafeRestart("aging", saved, AbortSignal.abort())).rejects.toThrow(
    /version of member-0\..*--as-is/s,
  );
});
