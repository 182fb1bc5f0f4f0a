import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { powerFaultCheck } from "../../../targets/preflight/volume-file-systems.ts";
import { type StubCluster, stubCluster, writeKubeconfig } from "../../support/stubs/stub-cluster.ts";

const ownFileSystem = "orrery.dev/own-file-system";
const ours = "orrery.dev/volume-provisioner";

async function checked(items: NonNullable<StubCluster["items"]>) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-power-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const kubeconfig = await writeKubeconfig(join(folder, "config"), "it", await stubCluster({ items }));
  const config = kubeConfigOf({ name: "context", kubeconfig, context: "it" });
  return await powerFaultCheck(config, { namespace: "orrery-kv", storageClass: undefined });
}

const usualClass = (provisioner: string, annotations: object = {}) => ({
  storageclasses: [
    {
      metadata: { name: "a", annotations: { "storageclass.kubernetes.io/is-default-class": "true", ...annotations } },
      provisioner,
    },
  ],
});

test.each([
  ["a cloud's disks", usualClass("ebs.csi.aws.com"), "ok", "file systems"],
  ["disks of the embedded cluster", usualClass(ours, { [ownFileSystem]: "true" }), "ok", "file systems"],
  ["kind's folders", usualClass("rancher.io/local-path"), "fail", "rancher.io/local-path are folders"],
  ["minikube's folders", usualClass("k8s.io/minikube-hostpath"), "fail", "are folders"],
  ["a machine without mkfs.ext4", usualClass(ours, { [ownFileSystem]: "no mkfs.ext4" }), "fail", "no mkfs.ext4"],
  ["a cluster of an earlier version", usualClass(ours), "fail", "earlier version"],
])("a power failure on %s", async (_, items, status, found) => {
  expect(await checked(items)).toMatchObject({ status, found: expect.stringContaining(found) });
});

test("volumes that members have already keep their data, and have to be file systems", async () => {
  const volume = (annotations: object) => ({
    ...usualClass(ours, { [ownFileSystem]: "true" }),
    persistentvolumeclaims: [{ spec: { volumeName: "pvc-1" } }],
    persistentvolumes: [
      {
        metadata: { name: "pvc-1", annotations: { "pv.kubernetes.io/provisioned-by": ours, ...annotations } },
        spec: { local: { path: "/volumes/pvc-1" } },
      },
    ],
  });
  expect(await checked(volume({ [ownFileSystem]: "true" }))).toMatchObject({ status: "ok" });
  expect(await checked(volume({}))).toMatchObject({
    status: "fail",
    found: "1 existing member volumes are folders and cannot be converted",
    fix: expect.stringContaining("destroy it first"),
  });
});
