import { cp, mkdir, realpath, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { run } from "../../toolchain/exec.ts";
import { resolveTools, type Tools } from "../../toolchain/toolchain.ts";
import type { ToolName } from "../../toolchain/versions.ts";
import { type BuildContext, createRoot, importRoot } from "./root-image.ts";

/**
 * The Kubernetes node image for Docker engines without registry access. docs/decisions/0011-kind-node-image.md lists
 * its differences from the official images.
 */
export const nodeImage = "orrery.dev/node:test";
const podsImage = "orrery.dev/node-pods:test";

const words = (text: string) => text.trim().split(/\s+/);

/** The packages to install: systemd, and the programs that containerd, the kubelet, kubeadm and minikube call. */
const nodePackages = words(`
  base-files bash ca-certificates conntrack containerd containernetworking-plugins coreutils debianutils ethtool findutils
  grep gzip hostname iproute2 iptables kmod libpam-modules mawk mount netbase openssh-server openssl procps runc sed socat
  sudo systemd tar util-linux util-linux-extra
`);
/** The systemd targets that a container does not need, because they set up mounts, terminals and kernel settings. */
const bootUnits = ["sysinit", "multi-user", "getty", "local-fs", "timers"];

/** The image must set PATH, because containerd sets none in a pod's sandbox container. */
const path = "ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin";
const podPackages = words("busybox-static caddy conntrack etcd-server iptables netbase");
const podPrograms = words(`
  kube-apiserver kube-controller-manager kube-scheduler kubectl coredns traefik
`);

/** The images that minikube's add-ons need, in addition to those of kubeadm. */
const addonImages = words(`
  gcr.io/k8s-minikube/storage-provisioner:v5
  docker.io/kindest/kindnetd:v20260213-ea8e5717
  registry.k8s.io/ingress-nginx/controller:v1.14.3@sha256:82917be97c0939f6ada1717bb39aa7e66c229d6cfb10dcfc8f1bd42f9efe0f81
  registry.k8s.io/ingress-nginx/kube-webhook-certgen:v1.6.7@sha256:7c74a715af2c94cb734785b4d3ea1357b4f02b88e1e123c622a9cb68b62f669c
`);

const nodeTools = ["kubernetes", "kubectl", "coredns", "pause", "traefik"] as const satisfies readonly ToolName[];

/**
 * The folder on the node that holds the executables of the system pods. containerd mounts it into each pod, which is
 * faster than unpacking the executables from an image.
 */
const podFolder = "usr/local/lib/pods";

/** Builds the node image. It embeds a single container image that replaces all kubeadm and minikube add-on images. */
export async function buildNodeImage(context: BuildContext): Promise<void> {
  const tools = await resolveTools(context.home, nodeTools);
  const pods = await createRoot(context, "pods", podPackages);
  for (const name of podPrograms) await symlink(`/${podFolder}/${name}`, join(pods, "usr/local/bin", name));
  // `pause` must be in the image itself, because `podFolder` is not mounted into a pod's sandbox container.
  await copyPrograms(tools, join(pods, "usr/local/bin"), ["pause"]);
  await importRoot(context, pods, podsImage, [path, 'ENTRYPOINT ["/usr/local/bin/part"]']);
  const node = await createRoot(context, "node", nodePackages);
  for (const target of bootUnits) await run("rm", ["-rf", join(node, `usr/lib/systemd/system/${target}.target.wants`)]);
  await copyPrograms(tools, join(node, podFolder), [...podPrograms, "kube-proxy"]);
  await copyPrograms(tools, join(node, "usr/bin"), ["kubelet", "kubeadm"]);
  await symlink(`/${podFolder}/kubectl`, join(node, "usr/bin/kubectl"));
  for (const name of ["home/docker/.ssh", "etc/kubernetes/manifests", "var/lib/dpkg/alternatives", "kind/images"]) {
    await mkdir(join(node, name), { recursive: true });
  }
  await writeFile(join(node, "var/lib/dpkg/alternatives/iptables"), ""); // minikube checks that this file exists.
  const kubeadm = async (...args: string[]) => (await run(tools.path("kubeadm"), args)).trim();
  const version = await kubeadm("version", "--output=short");
  const wanted = words(await kubeadm("config", "images", "list", `--kubernetes-version=${version}`));
  await writeFile(join(node, "kind/version"), version);
  await writeFile(join(node, "kind/images/names"), `${[...wanted, ...addonImages].join("\n")}\n`);
  await run("docker", ["save", "--output", join(node, "kind/images/pods.tar"), podsImage], context);
  await importRoot(context, node, nodeImage, [
    path,
    "ENV container=docker",
    "EXPOSE 22",
    'ENTRYPOINT ["/usr/local/bin/entrypoint", "/sbin/init"]',
  ]);
}

/** Copies each executable once, and creates symbolic links for its other names. */
async function copyPrograms(tools: Tools, folder: string, programs: readonly string[]): Promise<void> {
  await mkdir(folder, { recursive: true });
  const first = new Map<string, string>();
  for (const name of programs) {
    const path = await realpath(tools.path(name));
    const known = first.get(path);
    if (known === undefined) await cp(path, join(folder, name));
    else await symlink(known, join(folder, name));
    first.set(path, known ?? name);
  }
}
