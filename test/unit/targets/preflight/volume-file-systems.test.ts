import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { kubeConfigOf } from "../../../../targets/kube-client.ts";
import { deployedVolumesCheck, powerFaultCheck } from "../../../../targets/preflight/volume-file-systems.ts";
import { type StubCluster, stubCluster, writeKubeconfig } from "../../../support/stubs/stub-cluster.ts";

const ownFileSystem = "orrery.dev/own-file-system";
const orreryProvisioner = "orrery.dev/volume-provisioner";

async function connect(items: NonNullable<StubCluster["items"]>) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-power-"));
  onTestFinished(() => rm(folder, { recursive: true }));
  const kubeconfig = await writeKubeconfig(join(folder, "config"), "it", await stubCluster({ items }));
  return kubeConfigOf({ name: "context", kubeconfig, context: "it" });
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
  expect(await powerFaultCheck(await connect(items), undefined)).toMatchObject({
    status,
    found: expect.stringContaining(found),
  });
});

test("the preflight check for power faults rejects existing member volumes that are plain folders, not separate file systems", async () => {
  const volume = (annotations: object, component = "network") => ({
    // A StatefulSet gives its claims only the labels of its selector.
    persistentvolumeclaims: [{ metadata: { name: "data-kv-0" }, spec: { volumeName: "pvc-1" } }],
    pods: [
      {
        metadata: { labels: { "app.kubernetes.io/component": component } },
        spec: { containers: [], volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data-kv-0" } }] },
      },
    ],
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
  const check = async (items: ReturnType<typeof volume>) => deployedVolumesCheck(await connect(items), "orrery-kv");
  expect(await check(volume({ [ownFileSystem]: "true" }))).toMatchObject({ status: "ok" });
  expect(await check(volume({}, "conductor"))).toMatchObject({ status: "ok" });
  expect(await check(volume({}))).toMatchObject({
    status: "fail",
    found: "the deployed network has folders as volumes, which cannot be converted",
    fix: expect.stringContaining("--fresh"),
  });
});
