/** The embedded cluster on an ordinary Linux machine: Debian's own kernel with systemd, cgroup v2 and AppArmor. */
import { mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { imageReferences } from "../../images/archives.ts";
import { clusterDown } from "../../local/cluster/index.ts";
import { memberFaultKinds } from "../../schema/faults/faults.ts";
import { linkFaultKinds } from "../../schema/faults/link-faults.ts";
import { parseExperiment } from "../../schema/load.ts";
import { raiseInotifyLimit } from "../../schema/logs/inotify.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { Check } from "../../toolchain/doctor.ts";
import { exec } from "../../toolchain/exec.ts";
import { lineProgress } from "../../toolchain/progress.ts";
import { kubernetesPlugin } from "../../toolchain/pulumi.ts";
import { pulumiTools, resolveTools } from "../../toolchain/toolchain.ts";
import { orrery } from "../support/cli.ts";
import { parseRun } from "../support/run-experiment.ts";
import { testHome } from "../support/runner/test-home.ts";
import { faultsInPlace, kv, replacingFaults } from "./experiments.ts";
import { bootGuest, type Guest } from "./guest.ts";
import { buildGuestDisk, guestCheckout } from "./guest-disk.ts";

const programs = ["qemu-system-x86_64", "mmdebstrap", "mke2fs", "ssh"];
const hasPrograms = (await exec("sh", ["-c", programs.map((name) => `command -v ${name}`).join(" && ")])).code === 0;
const isAvailable = hasPrograms && process.getuid?.() === 0 && process.arch === "x64";
const images = ["kv", "driver", "fault-agent", "shell"] as const;
const longRunMs = 3_600_000;

test("the experiments have every kind of fault that depends on the machine", () => {
  const kinds = [faultsInPlace(), replacingFaults(60)].flatMap((text) =>
    parseExperiment(text, "guest.yaml").experiment.faults.map(({ kind }) => kind),
  );
  expect(new Set([...kinds, "rewire", "chart-upgrade"])).toEqual(new Set([...memberFaultKinds, ...linkFaultKinds]));
});

describe.skipIf(!isAvailable)(`a virtual machine (needs root on x64, and ${programs.join(", ")})`, () => {
  let folder: string;
  let guest: Guest;
  let command: string;
  let leftoversBefore: string;
  let turnSeconds = 150;

  async function succeed(script: string, input?: string): Promise<string> {
    const { code, stdout, stderr } = await guest.run(script, input === undefined ? {} : { input });
    expect(code, `${script}\n${stdout}\n${stderr}`).toBe(0);
    return stdout;
  }

  /** Runs an experiment. The machine's slowness may make the run invalid, but nothing else may. */
  async function run(experiment: string): Promise<Summary> {
    await succeed("cat > guest.yaml", experiment);
    const onStderr = (text: string) => process.stderr.write(text);
    const { summary, stderr } = parseRun(await guest.run(`${command} run guest.yaml --json --fresh`, { onStderr }));
    expect(stderr).not.toMatch(/^warning: .*(packet queue|link faults|cgroup|AppArmor|kernel)/im);
    expect(summary.reasons.filter(({ machine }) => !machine)).toEqual([]);
    expect(summary.faults.filter(({ applied }) => !applied)).toEqual([]);
    return summary;
  }

  /** Lists the cgroups, mounts, loop devices, network links and processes that a cluster could leave behind. */
  const leftovers = () =>
    succeed(`find /sys/fs/cgroup -maxdepth 2 -type d | grep -Ei 'orrery|kube'
      grep -E 'orrery|kube|containerd' /proc/self/mounts
      losetup --list; ls /sys/class/net
      ps -eo comm= | grep -E 'kube|containerd|etcd|coredns|pause|orrery|s6-'; true`);

  beforeAll(async () => {
    const { home, end } = await testHome();
    const variables = { ORRERY_HOME: home.root, ORRERY_CACHE: home.cache };
    // Starting the cluster on the host installs its programs.
    for (const args of [
      ["local", "up"],
      ["images", "build", ...images],
    ])
      expect(await orrery(args, variables)).toMatchObject({ code: 0 });
    const progress = lineProgress((line) => process.stderr.write(`${line}\n`));
    await resolveTools(home, pulumiTools, { progress });
    await kubernetesPlugin(home, { progress });
    await clusterDown(home);
    await end();
    const tags = [...(await imageReferences(home, [...images, "pause"])).values()].map((one) => one.split(":")[1]);
    const archives = (await readdir(join(home.cache, "images"))).filter((file) =>
      tags.some((tag) => file.includes(`${tag}`)),
    );
    folder = await mkdtemp(join(tmpdir(), "orrery-vm-"));
    const cached = ["tools", ...archives.map((file) => join("images", file))].map((path) => join(home.cache, path));
    guest = await bootGuest(await buildGuestDisk(home, folder, cached));
    command = `CI=true ORRERY_CACHE=${home.cache} node ${guestCheckout}/cli/orrery.js`;
    leftoversBefore = await leftovers();
  }, longRunMs);

  afterAll(async () => {
    await guest?.stop();
    if (folder !== undefined) await rm(folder, { recursive: true, force: true });
  });

  test("has systemd, cgroup v2 and AppArmor", async () => {
    const found = await succeed(
      "ps -o comm= 1; stat -fc %T /sys/fs/cgroup; cat /sys/module/apparmor/parameters/enabled",
    );
    expect(found.trim().split("\n")).toEqual(["systemd", "cgroup2fs", "Y"]);
  });

  test("doctor finds every feature of the kernel, and its test of link faults succeeds", async () => {
    await succeed(`${command} local up`);
    await succeed(`${command} images load ${images.join(" ")} --target local`);
    await succeed("cat > guest.yaml", faultsInPlace());
    // Doctor advises a higher inotify limit for large networks. The runs below must work with Debian's default.
    await succeed(raiseInotifyLimit.replace("sudo ", ""));
    const checks: Check[] = JSON.parse(await succeed(`${command} doctor guest.yaml --json`));
    await succeed("sysctl -w fs.inotify.max_user_instances=128");
    const missingCompilers = ["go", "cargo", "cc"];
    expect(checks.filter(({ name, status }) => status !== "ok" && !missingCompilers.includes(name))).toEqual([]);
    expect(checks.map(({ name }) => name)).toContain("packet queue");
  });

  test("link faults, a pause, a slowdown, a clock fault, a disk fault and a crash are proved", {
    timeout: longRunMs,
  }, async () => {
    const { faults } = await run(faultsInPlace());
    const [{ goneAtMs, readyAtMs } = expect.fail("no member was killed")] = faults.at(-1)?.members ?? [];
    turnSeconds = Math.ceil(20 + (1.5 * (Number(readyAtMs) - Number(goneAtMs))) / 1000);
  });

  test("the faults that replace pods, and the planned restarts, are proved", { timeout: longRunMs }, async () => {
    const { properties } = await run(replacingFaults(turnSeconds));
    expect(properties?.find(({ name }) => name === "rollout")?.state).toBe("held");
  });

  test("a run reports that its driver was throttled", { timeout: longRunMs }, async () => {
    const groupOfDriver = "/sys/fs/cgroup$(cut -d: -f3 /proc/$(pgrep -nf 'node .*workloads/driver[.]ts')/cgroup)";
    const conductorLogs = "compgen -G ~/'.orrery/clusters/local/data/pod-logs/*_conductor-*/*/*.log'";
    const newLogs = `${conductorLogs} | grep -vxFf earlier-logs`;
    await succeed(`${conductorLogs} > earlier-logs || true`);
    // The command may report the start of the load too late, so the guest waits for it in the new conductor's log.
    // The driver loses 10 s of the measure phase. With a lasting limit, an emulated driver could not deliver its results.
    const throttle = `until grep -qs 'all workers have joined' /dev/null $(${newLogs}); do
        [ $SECONDS -lt 1800 ] || { echo "the load did not start"; exit 1; }
        sleep 2
      done
      file=${groupOfDriver}/cpu.max
      limit=$(cat $file)
      sleep 25 && echo 1000 1000000 > $file && sleep 10 && echo $limit > $file`;
    const [{ warnings, reasons }] = await Promise.all([run(kv(60, [])), succeed(throttle)]);
    expect([...warnings, ...reasons].map(({ text }) => text).join("\n")).toContain("Worker 0 was throttled");
  });

  test("`local down` leaves nothing", async () => {
    expect(await leftovers()).not.toBe(leftoversBefore);
    await succeed(`${command} local down`);
    expect(await leftovers()).toBe(leftoversBefore);
  });
});
