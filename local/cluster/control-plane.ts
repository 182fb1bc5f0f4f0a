import { createPublicKey } from "node:crypto";
import { mkdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { run } from "../../toolchain/exec.ts";
import { exists } from "../../toolchain/files.ts";
import { type ControlPlaneInput, kubeadmConfig } from "./config.ts";
import { type ClusterPaths, inClusterPaths } from "./paths.ts";
import type { Service, ServicePrograms } from "./services.ts";
import { readIfExists } from "./state.ts";

/**
 * Returns the control plane services, with the command lines that kubeadm generates. For a new cluster, it first
 * creates the certificates and the admin kubeconfig.
 */
export async function prepareControlPlane(
  input: ControlPlaneInput,
  programs: Pick<ServicePrograms, "path" | "of">,
  signal?: AbortSignal,
): Promise<Service[]> {
  const { paths } = input;
  const manifests = join(paths.controlPlane, "manifests");
  await mkdir(manifests, { recursive: true });
  const config = join(paths.config, "kubeadm.yaml");
  await writeFile(config, kubeadmConfig(input));
  const env = { PATH: programs.path, KUBEADM_INIT_DRYRUN_DIR: manifests };
  const phase = (...args: string[]) =>
    run(programs.of("kubeadm"), ["init", "phase", ...args, "--config", config], { env, signal });

  if (!(await exists(paths.admin))) {
    await rm(paths.pki, { recursive: true, force: true }); // An interrupted start may have left certificates behind.
    await migrateKwokctlKeys(paths);
    await phase("certs", "all");
    await phase("kubeconfig", "super-admin", "--kubeconfig-dir", paths.controlPlane);
    await rename(join(paths.controlPlane, "super-admin.conf"), paths.admin);
  }
  await phase("control-plane", "all", "--dry-run");
  const components = ["kube-apiserver", "kube-controller-manager", "kube-scheduler"].map(async (name) => {
    const pod = parse(await readFile(join(manifests, `${name}.yaml`), "utf8"));
    const [, ...args]: string[] = pod.spec.containers[0].command;
    return { name, command: [programs.of(name), ...args] };
  });
  return [{ name: "etcd", command: [programs.of("etcd"), ...etcdArguments] }, ...(await Promise.all(components))];
}

/** The arguments for a single-member etcd that only the API server uses. */
const etcdArguments = [
  `--data-dir=${inClusterPaths.etcd}`,
  "--listen-client-urls=http://127.0.0.1:2379",
  "--advertise-client-urls=http://127.0.0.1:2379",
  "--listen-peer-urls=http://127.0.0.1:2380",
  `--quota-backend-bytes=${8 * 2 ** 30}`,
];

/**
 * Migrates the keys of a cluster that an earlier Orrery version set up with kwokctl. The certificate authority and the
 * ServiceAccount signing key are kept, so that existing kubeconfigs and tokens stay valid.
 */
async function migrateKwokctlKeys({ folder, name, pki }: ClusterPaths): Promise<void> {
  const earlier = join(folder, "kwok", "clusters", name, "pki");
  const key = await readIfExists(join(earlier, "admin.key")); // This is the last file that kwokctl writes.
  if (key === undefined) return;
  const files = {
    "ca.crt": await readFile(join(earlier, "ca.crt")),
    "ca.key": await readFile(join(earlier, "ca.key")),
    "sa.key": key,
    "sa.pub": createPublicKey(key).export({ type: "spki", format: "pem" }),
  };
  await mkdir(pki);
  for (const [name, content] of Object.entries(files)) await writeFile(join(pki, name), content, { mode: 0o600 });
}
