import type { ToolSpec } from "../tool-spec.ts";

/**
 * Returns the common fields of a tool that comes from a distribution package. The Fedora name is used only in error
 * messages.
 */
const packaged = (debian: string, fedora: string = debian) =>
  ({ version: "distribution", packages: { debian, fedora } }) as const;

/**
 * The tools that come from the distribution, with no pinned version. An accepted copy on PATH is preferred over
 * unpacking the packages.
 */
export const distributionTools = {
  containerd: {
    ...packaged("containerd"),
    programs: ["containerd", "containerd-shim-runc-v2", "ctr"],
    probe: { command: ["containerd", "--version"], pattern: /\s[v~]?(\d+\.\d+\.\d+)/, min: "1.6.0", below: "3.0.0" },
  },
  runc: {
    ...packaged("runc"),
    programs: ["runc"],
    probe: { command: ["runc", "--version"], pattern: /runc version (\d+\.\d+\.\d+)/, min: "1.1.0" },
  },
  "cni-plugins": {
    ...packaged("containernetworking-plugins"),
    programs: ["host-local", "loopback", "portmap", "ptp"],
    // The distribution's plugins do not report their version, so the probe checks the supported CNI specification
    // version.
    probe: { command: ["host-local", "--version"], pattern: /supported:.*\b(1\.\d+\.\d+)/, min: "1.0.0" },
    programFolder: "usr/lib/cni",
    folders: ["/usr/lib/cni", "/opt/cni/bin", "/usr/libexec/cni"],
  },
  etcd: {
    ...packaged("etcd-server", "etcd"),
    programs: ["etcd"],
    probe: { command: ["etcd", "--version"], pattern: /etcd Version: (\d+\.\d+\.\d+)/, min: "3.4.0", below: "4.0.0" },
  },
  iptables: {
    ...packaged("iptables", "iptables-nft"),
    programs: ["iptables", "iptables-save", "iptables-restore", "ip6tables", "ip6tables-save", "ip6tables-restore"],
    probe: { command: ["iptables", "--version"], pattern: /v(\d+\.\d+\.\d+)/, min: "1.8.0" },
  },
  ipset: {
    ...packaged("ipset"),
    programs: ["ipset"],
    probe: { command: ["ipset", "--version"], pattern: /v(\d+\.\d+)/, min: "6.30" },
  },
  conntrack: {
    ...packaged("conntrack", "conntrack-tools"),
    programs: ["conntrack"],
    probe: { command: ["conntrack", "--version"], pattern: /v(\d+\.\d+\.\d+)/, min: "1.4.0" },
  },
  buildah: {
    ...packaged("buildah"),
    programs: ["buildah"],
    probe: { command: ["buildah", "--version"], pattern: /version (\d+\.\d+\.\d+)/, min: "1.23.0", below: "2.0.0" },
  },
  s6: {
    ...packaged("s6"),
    programs: [
      "s6-svscan",
      "s6-supervise",
      "s6-svscanctl",
      "s6-svc",
      "s6-svstat",
      "s6-svok",
      "s6-log",
      "s6-svlisten1",
      "s6-ftrigrd", // s6-svc starts these two helpers to wait for a service.
    ],
  },
  busybox: {
    ...packaged("busybox-static", "busybox"),
    programs: ["busybox"],
    probe: { command: ["busybox", "--help"], pattern: /BusyBox v(\d+\.\d+\.\d+)/, min: "1.30.0" },
    // BusyBox is copied into images, so it must be statically linked. A copy on PATH seldom is.
    neverFromPath: true,
  },
  iproute2: {
    ...packaged("iproute2", "iproute"),
    programs: ["ip"],
    probe: { command: ["ip", "-V"], pattern: /iproute2-(?:ss)?(\d+(?:\.\d+)*)/, min: "4.0.0" },
  },
  "util-linux": {
    ...packaged("util-linux"),
    programs: ["unshare", "nsenter"],
    probe: { command: ["unshare", "--version"], pattern: /(\d+\.\d+(?:\.\d+)?)/, min: "2.30" },
  },
  chromium: {
    ...packaged("chromium"),
    programs: ["chromium"],
    // This is the first version that supports light-dark() in CSS.
    probe: { command: ["chromium", "--version"], pattern: /Chromium (\d+\.\d+\.\d+)/, min: "123.0.0" },
  },
  /** A registry that tests push images to. */
  "docker-registry": { ...packaged("docker-registry", "docker-distribution"), programs: ["docker-registry"] },
  /** Docker Engine, for tests on machines that do not have it installed. */
  "docker-engine": { ...packaged("docker.io", "moby-engine"), programs: ["docker", "dockerd", "docker-proxy"] },
} as const satisfies Record<string, ToolSpec>;
