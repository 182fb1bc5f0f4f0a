import { spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { CoreV1Api } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { analyseRun } from "../../analysis/summary.ts";
import { agentNamespaceOf } from "../../components/names.ts";
import { sendSignal } from "../../local/cluster/processes.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { seededRandom } from "../../workloads/core/random.ts";
import { execute, orrery, removeStack } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { clusterProcesses } from "../support/cluster-processes.ts";
import { isFullLength, testSeed } from "../support/level.ts";
import { podProcesses } from "../support/pod-processes.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Kills components at random times. No result may be wrong, no data may be lost, and the next command must succeed. */
const crashCount = Number(process.env.CRASHES ?? (isFullLength ? 100 : 8));
const seed = Number(process.env.CRASH_SEED ?? testSeed);
const victims = [
  "the command",
  "pulumi",
  "driver",
  "conductor",
  "fault-agent",
  "containerd",
  "etcd",
  "kube-apiserver",
] as const;
type Victim = (typeof victims)[number];

/** The duration of an undisturbed run, from the start of the command to the verdict. */
const runMs = 16_000;
const crashesPerRun = 3;
const hourMs = 3_600_000;
const name = `crashes-${process.pid}`;
const experiment = `schema: orrery/v1
name: ${name}
network: {system: kv, replicas: 3, storage: 64Mi, cpu: 50m, memory: 64Mi}
workload:
  operations: {put: 1}
  arrival: {rate: 50/s}
  phases: {warmup: 1s, measure: 5s}
faults:
  - {at: 1s, for: 1s, kind: partition, links: {isolate: {role: follower, count: 1}}}
objectives:
  - {metric: lost_writes, max: 0}
`;

describe.skipIf(!cluster.available)("crashes", () => {
  let folder = "";
  let file = "";
  let results = "";
  let env: NodeJS.ProcessEnv;
  beforeAll(async () => {
    env = cluster.environment();
    folder = await mkdtemp(join(tmpdir(), "orrery-crashes-"));
    [file, results] = [join(folder, "experiment.yaml"), join(folder, "results")];
    await writeFile(file, experiment);
  });
  afterAll(async () => {
    if (folder !== "") await rm(folder, { recursive: true, force: true });
  });

  const podsOf = async (victim: Victim) => {
    const namespace = victim === "fault-agent" ? agentNamespaceOf(`orrery-${name}`) : `orrery-${name}`;
    const labelSelector = `app.kubernetes.io/name=${victim}`;
    return await cluster.config().makeApiClient(CoreV1Api).listNamespacedPod({ namespace, labelSelector });
  };

  /** Deletes pods that were killed repeatedly, because Kubernetes would delay their restart by up to five minutes. */
  async function replaceKilled(): Promise<void> {
    for (const { metadata, status } of [...(await podsOf("conductor")).items, ...(await podsOf("fault-agent")).items]) {
      if (status?.containerStatuses?.every(({ restartCount }) => restartCount < 3)) continue;
      const podRef = { namespace: metadata?.namespace ?? "", name: metadata?.name ?? "" };
      await cluster.config().makeApiClient(CoreV1Api).deleteNamespacedPod(podRef);
    }
  }

  /** Returns the process IDs of the component that is to be killed. */
  async function processesOf(victim: Victim, command: number): Promise<number[]> {
    if (victim === "the command") return [command];
    if (victim === "pulumi") return await filterByName("pulumi", await descendantsOf(command));
    if (victim === "containerd" || victim === "etcd" || victim === "kube-apiserver") {
      return (await clusterProcesses(new OrreryHome({ root: cluster.home() }))).flatMap(({ pid, program }) =>
        program === victim ? pid : [],
      );
    }
    const { items } = await podsOf(victim);
    const folders = await Promise.all(items.map(({ metadata }) => podProcesses(metadata?.uid ?? "none")));
    return folders.flat().map((path) => Number(basename(path)));
  }

  /**
   * Starts a run and kills each component at its planned time, or as soon as it starts if that is later. Returns the
   * components that were killed.
   */
  async function crash(planned: readonly { readonly victim: Victim; readonly afterMs: number }[]) {
    const args = [resolve("cli/orrery.js"), "run", file, "--results", results];
    // Pulumi runs only if the network has changed.
    if (planned.some(({ victim }) => victim === "pulumi")) args.push("--set", "ttl=1h");
    const child = spawn(process.execPath, args, {
      env: { ...process.env, ...env },
      stdio: ["ignore", "ignore", "pipe"],
    });
    const startedMs = performance.now();
    let stderr = "";
    child.stderr.on("data", (text: Buffer) => {
      stderr += text.toString();
    });
    const exited = new Promise<number | null>((done) => child.on("exit", done));
    const hasExited = () => child.exitCode !== null || child.signalCode !== null;
    const killed: Victim[] = [];
    for (const { victim, afterMs } of planned) {
      await Promise.race([delay(Math.max(0, startedMs + afterMs - performance.now())), exited]);
      for (let pids: number[] = []; pids.length === 0; await delay(100)) {
        pids = await processesOf(victim, child.pid ?? 0).catch(() => []);
        if (hasExited() && (pids.length === 0 || victim === "the command")) break;
        for (const pid of pids) sendSignal(pid, "SIGKILL");
        if (pids.length > 0) killed.push(victim);
      }
    }
    return { code: await exited, stderr, killed };
  }

  test(`survives ${crashCount} kills at random times without a wrong verdict or data loss (seed ${seed})`, {
    timeout: 2 * hourMs,
  }, async () => {
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    expect((await orrery(["kv", name, "put", "kept", "yes"], env)).code).toBe(0);
    const random = seededRandom(seed, 0);
    const allKilled: Victim[] = [];
    for (let run = 0; allKilled.length < crashCount; run += 1) {
      const planned = Array.from({ length: crashesPerRun }, (_, index) => {
        const victim = victims[(run * crashesPerRun + index) % victims.length] ?? "the command";
        // Pulumi exits before the load starts.
        return { victim, afterMs: Math.round(random.next() * (victim === "pulumi" ? runMs / 3 : runMs)) };
      }).sort((a, b) => a.afterMs - b.afterMs);
      const { code, stderr, killed } = await crash(planned);
      allKilled.push(...killed);
      const plan = planned.map(({ victim, afterMs }) => `${victim} after ${afterMs} ms`).join(", ");
      const text = `run ${run}: ${plan}; killed ${killed.join(", ")}; exit code ${code}: ${stderr.trim().split("\n").slice(-3).join(" ")}`;
      process.stderr.write(`${text}\n`);
      expect.soft(killed.includes("the command") ? [null] : [0, 2, 3, 4], text).toContain(code);
      expect.soft(stderr, text).not.toMatch(/^ +at .+:\d+:\d+\)?$/m); // A stack trace is not a clear error message.
      const next = code === 0 ? { code, stderr } : await orrery(["up", file], env);
      expect.soft(next.code, `${text}\n${next.stderr}`).toBe(0);
      const kept = await orrery(["kv", name, "get", "kept"], env);
      expect.soft(kept.stdout, `${text}\n${kept.stderr}`).toContain("yes");
      await replaceKilled();
    }
    console.table(
      Object.fromEntries(victims.map((victim) => [victim, allKilled.filter((killed) => killed === victim).length])),
    );

    const listed = await orrery(["results", name, "--results", results], env);
    for (const [, run] of listed.stdout.matchAll(/^(\S+) +in progress/gm)) {
      const collected = await orrery(["collect", run ?? "", "--results", results], env);
      // Exit code 3 means that the cluster has no results for this run.
      expect([0, 2, 3], `${run}: ${collected.stderr}`).toContain(collected.code);
    }
    const verdicts = new Map<string, number>();
    for (const run of await readdir(join(results, name))) {
      if (!/^\d{8}-\d{6}$/.test(run)) continue;
      const { summary } = await analyseRun(join(results, name, run));
      const missed = summary.objectives.filter(({ met }) => !met);
      expect(summary.verdict, `${run}: ${JSON.stringify([summary.reasons, missed])}`).not.toBe("fail");
      verdicts.set(summary.verdict, (verdicts.get(summary.verdict) ?? 0) + 1);
    }
    console.table(Object.fromEntries(verdicts));
    // The kills may have made all previous runs invalid, so a final run without kills checks that the network works.
    const undisturbed = await runExperiment([file, "--results", results], env);
    await removeStack(file, env);
    expectVerdict(undisturbed, "pass");
  });

  test("keeps stored data after a power failure of the entire cluster", { timeout: hourMs }, async () => {
    // The cluster's data is on a separate file system, which loses unsynced writes when it is shut down.
    const home = join(folder, "home");
    const disk = join(folder, "disk");
    const mounted = join(home, "clusters");
    const isolatedEnv = { ...env, ORRERY_HOME: home };
    const mustSucceed = async (program: string, ...args: string[]) => {
      const { code, stderr } = await execute(program, args);
      expect(code, `${program}: ${stderr}`).toBe(0);
    };
    await mkdir(mounted, { recursive: true });
    await mustSucceed("truncate", "--size", "12G", disk);
    await mustSucceed("mkfs.ext4", "-q", disk);
    await mustSucceed("mount", "-o", "loop", disk, mounted);
    try {
      const up = await orrery(["up", file], isolatedEnv);
      expect(up.code, up.stderr).toBe(0);
      expect((await orrery(["kv", name, "put", "kept", "yes"], isolatedEnv)).code).toBe(0);
      // Lists the processes before the file system is shut down, because the lookup reads the cluster's files.
      const processes = await clusterProcesses(new OrreryHome({ root: home }));
      await mustSucceed("perl", "-e", shutDown, mounted);
      for (const { pid } of processes) sendSignal(pid, "SIGKILL");
      const remaining = () => processes.filter(({ pid }) => existsSync(`/proc/${pid}`)); // These processes block umount.
      await expect.poll(remaining, { timeout: 60_000, interval: 500 }).toEqual([]);
      await mustSucceed("umount", mounted);
      await mustSucceed("mount", "-o", "loop", disk, mounted);

      const again = await orrery(["up", file], isolatedEnv);
      expect(again.code, again.stderr).toBe(0);
      expect((await orrery(["kv", name, "get", "kept"], isolatedEnv)).stdout).toContain("yes");
      await removeStack(file, isolatedEnv);
      expect((await orrery(["local", "reset"], isolatedEnv)).code).toBe(0);
    } finally {
      await execute(process.execPath, [resolve("cli/orrery.js"), "local", "down"], { env: isolatedEnv });
      await execute("umount", [mounted]);
    }
  });
});

/** A Perl script that calls EXT4_IOC_SHUTDOWN without flushing the journal. */
const shutDown = 'open(F, "<", $ARGV[0]) or die $!; $how = pack("L", 2); ioctl(F, 0x8004587D, $how) or die $!';

/** Returns the IDs of all descendants of a process. */
async function descendantsOf(pid: number): Promise<number[]> {
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, "utf8").catch(() => "");
  const children = text.split(" ").filter(Boolean).map(Number);
  return [...children, ...(await Promise.all(children.map(descendantsOf))).flat()];
}

async function filterByName(program: string, pids: readonly number[]): Promise<number[]> {
  const names = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/comm`, "utf8").catch(() => "")));
  return pids.filter((_, index) => names[index]?.trim() === program);
}
