import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { processorCheck } from "../../../targets/preflight/processors.ts";
import { stubCluster, writeKubeconfig } from "../../support/stub-cluster.ts";

const node = (architecture: string, unschedulable = false) => ({
  metadata: { name: `n-${architecture}` },
  spec: { unschedulable },
  status: { nodeInfo: { architecture }, conditions: [{ type: "Ready", status: "True" }] },
});

test.each([
  ["ok", [node("amd64")]],
  ["ok", [node("arm64"), node("amd64")]],
  ["fail", [node("arm64")]],
  ["fail", [node("arm64"), node("amd64", true)]],
])("wrong clocks and bad disks: %s", async (status, nodes) => {
  const folder = await mkdtemp(join(tmpdir(), "orrery-processors-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const kubeconfig = await writeKubeconfig(join(folder, "config"), "it", await stubCluster({ items: { nodes } }));
  expect(await processorCheck(kubeConfigOf({ name: "context", kubeconfig, context: "it" }))).toMatchObject({ status });
});
