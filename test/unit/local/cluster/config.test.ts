import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parseAllDocuments } from "yaml";
import { linkOf } from "../../../../local/cluster/addresses.ts";
import { bootScript } from "../../../../local/cluster/boot-script.ts";
import { parseCgroupLayout } from "../../../../local/cluster/cgroups.ts";
import {
  type ConfigInput,
  containerdConfig,
  kubeadmConfig,
  kubeletConfig,
  linkFirewallRules,
} from "../../../../local/cluster/config.ts";
import { hasCapSysResource } from "../../../../local/cluster/machine-traits.ts";
import { clusterPaths } from "../../../../local/cluster/paths.ts";
import { quote, runScript } from "../../../../local/cluster/services.ts";
import { readState, writeState } from "../../../../local/cluster/state.ts";

const paths = clusterPaths({ clusters: "/srv/it's here/clusters", locks: "/srv/locks" });
const input: ConfigInput = {
  paths,
  link: linkOf(5),
  nodeName: "orrery-local",
  pauseImage: "orrery.dev/pause:0123456789ab",
  cniPlugins: "/opt/plugins",
  runtime: "/opt/runc",
  traits: { canLowerOomScore: false, snapshotter: "overlayfs" },
};

describe("configuration of a cluster", () => {
  test("containerd sets restrict_oom_score_adj only if the host does not allow lowering OOM scores", () => {
    expect(containerdConfig(input)).toContain("restrict_oom_score_adj = true");
    const withCapability = { ...input, traits: { ...input.traits, canLowerOomScore: true } };
    expect(containerdConfig(withCapability)).toContain("restrict_oom_score_adj = false");
    expect(containerdConfig(input)).toContain(`sandbox_image = "${input.pauseImage}"`);
  });

  test("the kubelet never garbage-collects images and uses only absolute eviction thresholds", () => {
    const config = JSON.parse(kubeletConfig(input));
    expect(config.imageGCHighThresholdPercent).toBe(100);
    expect(Object.values(config.evictionHard).filter((value) => String(value).includes("%"))).toEqual([]);
    expect(config.cgroupRoot).toBe(`/orrery-${paths.id}`);
  });

  test("the control plane has certificates that are valid for 100 years, and reaches etcd on loopback", () => {
    const [init, cluster] = parseAllDocuments(kubeadmConfig(input)).map((document) => document.toJS());
    expect(init.localAPIEndpoint).toEqual({ advertiseAddress: input.link.nodeAddress, bindPort: 6443 });
    expect(cluster).toMatchObject({ certificateValidityPeriod: "876000h", caCertificateValidityPeriod: "876000h" });
    expect(cluster.etcd.external.endpoints).toEqual(["http://127.0.0.1:2379"]);
  });

  test("the firewall lets the host reach only the API server and blocks new outbound connections", () => {
    const rules = linkFirewallRules(input.link).split("\n");
    const inbound = rules.filter((rule) => rule.startsWith("-A PREROUTING"));
    expect(inbound[0]).toContain(`-d ${input.link.nodeAddress} -p tcp --dport 6443 -j ACCEPT`);
    expect(inbound.at(-1)).toBe("-A PREROUTING -i eth0 -j DROP");
    expect(rules).toContain("-A POSTROUTING -o eth0 -m conntrack ! --ctstate ESTABLISHED,RELATED -j DROP");
  });

  test("the boot script quotes paths that contain spaces and quotes", () => {
    const programs = {
      path: "/usr/bin",
      svscan: "/usr/bin/s6-svscan",
      supervisorFolder: "/usr/bin",
      of: (n: string) => n,
    };
    const script = bootScript({ ...input, keep: ["/tmp/a b", "/opt/c"], programs });
    expect(script).toContain(`'/srv/it'\\''s here/clusters/local/services'`);
    expect(script).toContain("mount --rbind '/tmp/a b'");
    // The boot script mounts nothing over /opt, so this path stays visible without a bind mount.
    expect(script).not.toContain("/opt/c");
  });

  test.each([
    ["plain-word_1.2:/x", "plain-word_1.2:/x"],
    ["two words", "'two words'"],
    ["it's", `'it'\\''s'`],
    ["$(reboot)", "'$(reboot)'"],
  ])("shell-quotes %s correctly", (word, quoted) => {
    expect(quote(word)).toBe(quoted);
    expect(runScript({ name: "x", command: ["/bin/x", word] })).toBe(`#!/bin/sh\nexec /bin/x ${quoted} 2>&1\n`);
  });
});

describe("detection of host capabilities", () => {
  const v1 = "33 25 0:28 / /sys/fs/cgroup/cpu rw - cgroup cgroup rw,cpu";
  const v2 = "34 25 0:29 / /sys/fs/cgroup/unified rw - cgroup2 cgroup2 rw";
  test("detects cgroup v1, v2, hybrid and missing cgroup mounts", () => {
    expect(parseCgroupLayout(v1)).toEqual({ version: 1, roots: ["/sys/fs/cgroup/cpu"], all: ["/sys/fs/cgroup/cpu"] });
    expect(parseCgroupLayout(v2)).toEqual({
      version: 2,
      roots: ["/sys/fs/cgroup/unified"],
      all: ["/sys/fs/cgroup/unified"],
    });
    expect(parseCgroupLayout(`${v1}\n${v2}`)).toMatchObject({
      version: 1,
      roots: ["/sys/fs/cgroup/cpu"],
      all: ["/sys/fs/cgroup/cpu", "/sys/fs/cgroup/unified"],
    });
    const only = v2.replace("/sys/fs/cgroup/unified", "/sys/fs/cgroup");
    expect(parseCgroupLayout(`${v1}\n${only}`)).toMatchObject({ version: 2, roots: ["/sys/fs/cgroup"] });
    expect(parseCgroupLayout("1 1 0:1 / / rw - ext4 /dev/x rw")).toBeUndefined();
  });

  test("CAP_SYS_RESOURCE is read from the effective mask", () => {
    expect(hasCapSysResource("Name:\tx\nCapEff:\t000001ffffffffff\n")).toBe(true);
    expect(hasCapSysResource("Name:\tx\nCapEff:\t000001fffeffffff\n")).toBe(false);
  });
});

describe("a cluster's state file", () => {
  const state = { version: 1, linkIndex: 7, snapshotter: "overlayfs", created: "2026-01-01T00:00:00Z" } as const;

  async function inFolder(body: (statePaths: typeof paths) => Promise<void>): Promise<void> {
    const root = await mkdtemp(join(tmpdir(), "orrery-state-"));
    try {
      const statePaths = clusterPaths({ clusters: root, locks: root });
      await mkdir(statePaths.folder);
      await body(statePaths);
    } finally {
      await rm(root, { recursive: true });
    }
  }

  test("round-trips its content, and reads as undefined if it is missing", () =>
    inFolder(async (statePaths) => {
      expect(await readState(statePaths)).toBeUndefined();
      const complete = { ...state, folder: statePaths.folder };
      await writeState(statePaths, complete);
      expect(await readState(statePaths)).toEqual(complete);
    }));

  test.each([
    ["is truncated", '{"version": 1, "lin', "is not JSON"],
    ["has the wrong schema", '{"version": 2}', "is damaged"],
    ["belongs to another folder", JSON.stringify({ ...state, folder: "/elsewhere" }), "was created in /elsewhere"],
  ])("causes an error that suggests `orrery local reset` if it %s", (_, text, message) =>
    inFolder(async (statePaths) => {
      await writeFile(statePaths.state, text);
      await expect(readState(statePaths)).rejects.toThrow(message);
      await expect(readState(statePaths)).rejects.toThrow("orrery local reset");
    }),
  );
});
