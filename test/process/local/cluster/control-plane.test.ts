import { createPublicKey, generateKeyPairSync } from "node:crypto";
import { chmod, mkdir, mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { linkOf } from "../../../../local/cluster/addresses.ts";
import { prepareControlPlane } from "../../../../local/cluster/control-plane.ts";
import { type ClusterPaths, clusterPaths } from "../../../../local/cluster/paths.ts";
import { exists } from "../../../../toolchain/files.ts";

/** A stub of kubeadm that writes only the output that the code under test reads. */
const kubeadm = `#!/bin/sh
case "$3" in
  certs) mkdir -p "$PKI" && echo made >> "$PKI/made" ;;
  kubeconfig) echo made > "$6/super-admin.conf" ;;
  control-plane)
    for name in kube-apiserver kube-controller-manager kube-scheduler; do
      echo "spec: {containers: [{command: [$name, --of=$name]}]}" > "$KUBEADM_INIT_DRYRUN_DIR/$name.yaml"
    done ;;
esac
`;

let paths: ClusterPaths;
let start: () => ReturnType<typeof prepareControlPlane>;

beforeEach(async () => {
  const root = await mkdtemp(join(tmpdir(), "orrery-control-plane-"));
  onTestFinished(() => rm(root, { recursive: true }));
  paths = clusterPaths({ clusters: root, locks: root });
  await mkdir(paths.config, { recursive: true });
  const script = join(root, "kubeadm");
  await writeFile(script, kubeadm.replaceAll("$PKI", paths.pki));
  await chmod(script, 0o755);
  const programs = {
    path: process.env.PATH ?? "",
    of: (name: string) => (name === "kubeadm" ? script : `/bin/${name}`),
  };
  const input = { paths, link: linkOf(5), nodeName: "orrery-local" };
  start = () => prepareControlPlane(input, programs);
});

test("reuses the certificates on later starts, but regenerates them if an interrupted start left them incomplete", async () => {
  const services = await start();
  expect(services.map(({ name }) => name)).toEqual([
    "etcd",
    "kube-apiserver",
    "kube-controller-manager",
    "kube-scheduler",
  ]);
  expect(services[1]?.command).toEqual(["/bin/kube-apiserver", "--of=kube-apiserver"]);
  await start();
  expect(await readFile(join(paths.pki, "made"), "utf8")).toBe("made\n");
  await rm(paths.admin);
  await writeFile(join(paths.pki, "half"), "");
  await start();
  expect(await exists(join(paths.pki, "half"))).toBe(false);
});

test("keeps the CA and the service account key of a cluster that kwokctl created", async () => {
  const kwokPki = join(paths.folder, "kwok", "clusters", "local", "pki");
  await mkdir(kwokPki, { recursive: true });
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const key = privateKey.export({ type: "pkcs1", format: "pem" });
  for (const [name, text] of Object.entries({ "ca.crt": "its certificate", "ca.key": "its key", "admin.key": key })) {
    await writeFile(join(kwokPki, name), text);
  }
  await start();
  const readPki = (name: string) => readFile(join(paths.pki, name), "utf8");
  expect([await readPki("ca.crt"), await readPki("ca.key"), await readPki("sa.key")]).toEqual([
    "its certificate",
    "its key",
    key,
  ]);
  expect(createPublicKey(await readPki("sa.pub")).equals(createPublicKey(key))).toBe(true);
});
