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
import { enduranceSeed, isFullLength } from "../support/level.ts";
import { podProcesses } from "../support/pod-processes.ts";
import { runExperiment } from "../support/run-experiment.ts";
import { expectVerdict } from "../support/verdict.ts";

/** Whatever is killed at whatever moment: no result is wrong, no data is lost, and the next command goes through. */
const moments = Number(process.env.CRASHES ?? (isFullLength ? 100 : 8));
const seed = Number(process.env.CRASH_SEED ?? enduranceSeed);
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

/** From the command to its verdict, as long as nobody disturbs it. */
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

  /** Has killed pods replaced: Kubernetes starts them again five minutes later, once that has happened often. */
  async function replaceKilled(): Promise<void> {
    for (const { metadata, status } of [...(await podsOf("conductor")).items, ...(await podsOf("fault-agent")).items]) {
      if (status?.containerStatuses?.every(({ restartCount }) => restartCount < 3)) continue;
      const place = { namespace: metadata?.namespace ?? "", name: metadata?.name ?? "" };
      await cluster.config().makeApiClient(CoreV1Api).deleteNamespacedPod(place);
    }
  }

  /** Ids of the processes that a crash ends. */
  async function processesOf(victim: Victim, command: number): Promise<number[]> {
    if (victim === "the command") return [command];
    if (victim === "pulumi") return await named("pulumi", await below(command));
    if (victim === "containerd" || victim === "etcd" || victim === "kube-apiserver") {
      return (await clusterProcesses(new OrreryHome({ root: cluster.home() }))).flatMap(({ pid, program }) =>
        program === victim ? pid : [],
      );
    }
    const { items } = await podsOf(victim);
    const folders = await Promise.all(items.map(({ metadata }) => podProcesses(metadata?.uid ?? "none")));
    return folders.flat().map((one) => Number(basename(one)));
  }

  /** Starts a run, and kills whom it is told when it is told, or as soon as there is somebody; answers with those it killed. */
  async function crash(planned: readonly { readonly victim: Victim; readonly afterMs: number }[]) {
    const args = [resolve("cli/orrery.js"), "run", file, "--results", results];
    const child = spawn(process.execPath, args, {
      env: { ...process.env, ...env },
      stdio: ["ignore", "ignore", "pipe"],
    });
    const beganMs = performance.now();
    let stderr = "";
    child.stderr.on("data", (text: Buffer) => {
      stderr += text.toString();
    });
    const ended = new Promise<number | null>((done) => child.on("exit", done));
    const hasEnded = () => child.exitCode !== null || child.signalCode !== null;
    const killed: Victim[] = [];
    for (const { victim, afterMs } of planned) {
      await Promise.race([delay(Math.max(0, beganMs + afterMs - performance.now())), ended]);
      for (let pids: number[] = []; pids.length === 0; await delay(100)) {
        pids = await processesOf(victim, child.pid ?? 0).catch(() => []);
        if (hasEnded() && (pids.length === 0 || victim === "the command")) break;
        for (const pid of pids) sendSignal(pid, "SIGKILL");
        if (pids.length > 0) killed.push(victim);
      }
    }
    return { code: await ended, stderr, killed };
  }

  test(`${moments} moments, drawn by seed ${seed}`, { timeout: 2 * hourMs }, async () => {
    const up = await orrery(["up", file], env);
    expect(up.code, up.stderr).toBe(0);
    expect((await orrery(["kv", name, "put", "kept", "yes"], env)).code).toBe(0);
    const random = seededRandom(seed, 0);
    const all: Victim[] = [];
    for (let run = 0; all.length < moments; run += 1) {
      const planned = Array.from({ length: crashesPerRun }, (_, index) => ({
        victim: victims[(run * crashesPerRun + index) % victims.length] ?? "the command",
        afterMs: Math.round(random.next() * runMs),
      })).sort((a, b) => a.afterMs - b.afterMs);
      const { code, stderr, killed } = await crash(planned);
      all.push(...killed);
      const told = planned.map(({ victim, afterMs }) => `${victim} after ${afterMs} ms`).join(", ");
      const text = `run ${run}: ${told}; killed ${killed.join(", ")}; exit code ${code}: ${stderr.trim().split("\n").slice(-3).join(" ")}`;
      process.stderr.write(`${text}\n`);
      expect.soft(killed.includes("the command") ? [null] : [0, 2, 3, 4], text).toContain(code);
      expect.soft(stderr, text).not.toMatch(/^ +at .+:\d+:\d+\)?$/m); // a stack trace is no clear state
      const next = code === 0 ? { code, stderr } : await orrery(["up", file], env);
      expect.soft(next.code, `${text}\n${next.stderr}`).toBe(0);
      const kept = await orrery(["kv", name, "get", "kept"], env);
      expect.soft(kept.stdout, `${text}\n${kept.stderr}`).toContain("yes");
      await replaceKilled();
    }
    console.table(Object.fromEntries(victims.map((victim) => [victim, all.filter((one) => one === victim).length])));

    const listed = await orrery(["results", name, "--results", results], env);
    for (const [, run] of listed.stdout.matchAll(/^(\S+) +in progress/gm)) {
      const collected = await orrery(["collect", run ?? "", "--results", results], env);
      expect([0, 2, 3], `${run}: ${collected.stderr}`).toContain(collected.code); // 3: the cluster has none of it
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
    // Every run so far may have been invalid, so an undisturbed run has to show that the network still works.
    const undisturbed = await runExperiment([file, "--results", results], env);
    await removeStack(file, env);
    expectVerdict(undisturbed, "pass");
  });

  test("a power failure of the whole cluster", { timeout: hourMs }, async () => {
    // Its data is on a file system of its own, which forgets what was not synced.
    const home = join(folder, "home");
    const disk = join(folder, "disk");
    const mounted = join(home, "clusters");
    const own = { ...env, ORRERY_HOME: home };
    const must = async (program: string, ...args: string[]) => {
      const { code, stderr } = await execute(program, args);
      expect(code, `${program}: ${stderr}`).toBe(0);
    };
    await mkdir(mounted, { recursive: true });
    await must("truncate", "--size", "12G", disk);
    await must("mkfs.ext4", "-q", disk);
    await must("mount", "-o", "loop", disk, mounted);
    try {
      const up = await orrery(["up", file], own);
      expect(up.code, up.stderr).toBe(0);
      expect((await orrery(["kv", name, "put", "kept", "yes"], own)).code).toBe(0);
      const processes = await clusterProcesses(new OrreryHome({ root: home })); // nobody can tell once the files are gone
      await must("perl", "-e", shutDown, mounted);
      for (const { pid } of processes) sendSignal(pid, "SIGKILL");
      const left = () => processes.filter(({ pid }) => existsSync(`/proc/${pid}`)); // they hold the file system
      await expect.poll(left, { timeout: 60_000, interval: 500 }).toEqual([]);
      await must("umount", mounted);
      await must("mount", "-o", "loop", disk, mounted);

      const again = await orrery(["up", file], own);
      expect(again.code, again.stderr).toBe(0);
      expect((await orrery(["kv", name, "get", "kept"], own)).stdout).toContain("yes");
      await removeStack(file, own);
      expect((await orrery(["local", "reset"], own)).code).toBe(0);
    } finally {
      await execute(process.execPath, [resolve("cli/orrery.js"), "local", "down"], { env: own });
      await execute("umount", [mounted]);
    }
  });
});

/** EXT4_IOC_SHUTDOWN without writing the journal first. */
const shutDown = 'open(F, "<", $ARGV[0]) or die $!; $how = pack("L", 2); ioctl(F, 0x8004587D, $how) or die $!';

/** All processes that a process has started, and those that they have. */
async function below(pid: number): Promise<number[]> {
  const text = await readFile(`/proc/${pid}/task/${pid}/children`, "utf8").catch(() => "");
  const children = text.split(" ").filter(Boolean).map(Number);
  return [...children, ...(await Promise.all(children.map(below))).flat()];
}

async function named(program: string, pids: readonly number[]): Promise<number[]> {
  const names = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/comm`, "utf8").catch(() => "")));
  return pids.filter((_, index) => names[index]?.trim() === program);
}
