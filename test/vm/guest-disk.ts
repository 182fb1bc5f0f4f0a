/** Builds the disk of a virtual machine: Debian with its own kernel, this checkout, and the tools and images that it needs. */
import { hash } from "node:crypto";
import { existsSync } from "node:fs";
import { cp, mkdir, readFile, rename, rm, symlink, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { run } from "../../toolchain/exec.ts";
import type { OrreryHome } from "../../toolchain/home.ts";

const packages = [
  "linux-image-amd64",
  "systemd-sysv",
  "udev",
  "libatomic1",
  "dbus",
  "apparmor",
  "openssh-server",
  "procps",
  "git",
  "iproute2",
  "e2fsprogs",
  "libassuan0", // The cached buildah has only the libraries that the host lacked.
];

/** The location of the checkout in the guest. The cache keeps its path, because some tools have absolute links. */
export const guestCheckout = "/opt/orrery";

export interface GuestDisk {
  readonly disk: string;
  readonly kernel: string;
  readonly initrd: string;
  /** The private key with which root logs in. */
  readonly key: string;
}

/** Installs the host's release of Debian from the host's package sources. The result is cached. */
async function debianRoot(home: OrreryHome): Promise<string> {
  const [, suite = ""] = /^VERSION_CODENAME=(\w+)/m.exec(await readFile("/etc/os-release", "utf8")) ?? [];
  const root = join(home.cache, "vm", `${suite}-${hash("sha256", packages.join()).slice(0, 12)}`);
  if (existsSync(root)) return root;
  process.stderr.write(`installing Debian ${suite} for the virtual machine\n`);
  const partial = `${root}.partial`;
  await rm(partial, { recursive: true, force: true });
  await mkdir(dirname(root), { recursive: true });
  const sources = ["/etc/apt/sources.list", "/etc/apt/sources.list.d/debian.sources"].filter(existsSync);
  await run("mmdebstrap", ["--variant=apt", `--include=${packages.join()}`, suite, partial, ...sources]);
  await rename(partial, root);
  return root;
}

const guestFiles = (publicKey: string): Record<string, string> => ({
  "etc/fstab": "/dev/vda / ext4 defaults 0 1\n",
  "etc/hostname": "guest\n",
  "etc/hosts": "127.0.0.1 localhost guest\n",
  "etc/resolv.conf": "nameserver 127.0.0.1\n",
  // A missing rule for /tmp keeps systemd from emptying it, which matters if the cache is there.
  "etc/tmpfiles.d/tmp.conf": "",
  "etc/systemd/network/uplink.network": "[Match]\nName=en*\n[Network]\nAddress=10.0.2.15/24\nGateway=10.0.2.2\n",
  "root/.ssh/authorized_keys": publicKey,
});

/** Copies files with hard links, which takes no space, or else with their contents. */
async function link(from: string, to: string): Promise<void> {
  await mkdir(dirname(to), { recursive: true });
  await run("sh", ["-c", 'cp -al "$0" "$1" 2>/dev/null || { rm -rf "$1" && cp -a "$0" "$1"; }', from, to]);
}

/** @param cached The paths in the cache that the guest needs, because it can neither download nor compile anything */
export async function buildGuestDisk(home: OrreryHome, folder: string, cached: readonly string[]): Promise<GuestDisk> {
  const debian = await debianRoot(home);
  const root = join(folder, "root");
  await link(debian, root);
  const key = join(folder, "key");
  await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", key]);
  for (const [path, text] of Object.entries(guestFiles(await readFile(`${key}.pub`, "utf8")))) {
    await mkdir(dirname(join(root, path)), { recursive: true });
    await rm(join(root, path), { force: true }); // Writing to a hard link would change the cached file.
    await writeFile(join(root, path), text);
  }
  const unit = "systemd-networkd.service";
  await symlink(`/lib/systemd/system/${unit}`, join(root, "etc/systemd/system/multi-user.target.wants", unit));
  const tracked = (await run("git", ["ls-files", "--cached", "--others", "--exclude-standard"])).split("\n");
  for (const file of tracked.filter(existsSync)) await cp(file, join(root, guestCheckout, file));
  await link("node_modules", join(root, guestCheckout, "node_modules"));
  await link(process.execPath, join(root, "usr/local/bin/node"));
  for (const path of cached) await link(path, join(root, path));
  const disk = join(folder, "disk.img");
  await run("mke2fs", ["-q", "-t", "ext4", "-d", root, disk, "24G"]);
  await rm(root, { recursive: true });
  return { disk, key, kernel: join(debian, "vmlinuz"), initrd: join(debian, "initrd.img") };
}
