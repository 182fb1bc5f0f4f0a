import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { kubeConfigOf } from "../../../../targets/kube-client.ts";
import { powerFaultCheck } from "../../../../targets/preflight/volume-file-systems.ts";
import { type StubCluster, stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";

const ownFileSystem = "orrery.dev/own-file-system";
const orreryProvisioner = "orrery.dev/volume-provisioner";

async function runPowerFaultCheck(items: NonNullable<StubCluster["items"]>) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-power-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const kubeconfig = await writeKubeconfig(join(folder, "config"), "it", await stubCluster({ items }));
  const config = kubeConfigOf({ name: "context", kubeconfig, context: "it" });
  return await powerFaultCheck(config, { namespace: "orrery-kv", storageClass: undefined });
}

const defaultClass = (provisioner: string, annotations: object = {}) => ({
  storageclasses: [
    {
      metadata: { name: "a", annotations: { "storageclass.kubernetes.io/is-default-class": "true", ...annotations } },
      provisioner,
    },
  ],
});

test.each([
  ["accepts cloud disks", defaultClass("ebs.csi.aws.com"), "ok", "file systems"],
  [
    "accepts the disks of the embedded cluster",
    defaultClass(orreryProvisioner, { [ownFileSystem]: "true" }),
    "ok",
    "file systems",
  ],
  [
    "rejects kind's folder-backed volumes",
    defaultClass("rancher.io/local-path"),
    "fail",
    "rancher.io/local-path are folders",
  ],
  ["rejects minikube's folder-backed volumes", defaultClass("k8s.io/minikube-hostpath"), "fail", "are folders"],
  [
    "rejects a machine without mkfs.ext4",
    defaultClass(orreryProvisioner, { [ownFileSystem]: "no mkfs.ext4" }),
    "fail",
    "no mkfs.ext4",
  ],
  ["rejects an embedded cluster from an earlier release", defaultClass(orreryProvisioner), "fail", "earlier version"],
])("the preflight check for power faults %s", async (_, items, status, found) => {
  expect(await runPowerFaultCheck(items)).toMatchObject({ status, found: expect.stringContaining(found) });
});

test("the preflight check for power faults rejects existing member volumes that are plain folders, not separate file systems", async () => {
  const volume = (annotations: object) => ({
    ...defaultClass(orreryProvisioner, { [ownFileSystem]: "true" }),
    persistentvolumeclaims: [{ spec: { volumeName: "pvc-1" } }],
    persistentvolumes: [
      {
        metadata: {
          name: "pvc-1",
          annotations: { "pv.kubernetes.io/provisioned-by": orreryProvisioner, ...annotations },
        },
        spec: { local: { path: "/volumes/pvc-1" } },
      },
    ],
  });
  expect(await runPowerFaultCheck(volume({ [ownFileSystem]: "true" }))).toMatchObject({ status: "ok" });
  expect(await runPowerFaultCheck(volume({}))).toMatchObject({
    status: "fail",
    found: "1 existing member volumes are folders and cannot be converted",
    fix: expect.stringContaining("destroy it first"),
  });
});
