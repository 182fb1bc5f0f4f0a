/**
 * Measures how busy one command keeps many slots: `node scripts/benchmark-slots.ts [slots] [runs] [seconds of load]`. The
 * command, Pulumi, the control plane and the analysis are real. The nodes are kwok's, and the load of each run is simulated.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { sum } from "../targets/preflight/resource-requirements.ts";
import { makeRunFolder } from "../test/support/results/results.ts";
import { type FakeCluster, startFakeCluster } from "../test/support/stubs/fake-nodes.ts";
import { SimulatedConductors, type SimulatedLoad } from "../test/support/stubs/simulated-conductors.ts";
import { run } from "../toolchain/exec.ts";
import { OrreryHome } from "../toolchain/home.ts";

registerBuiltInCheckers();

/** Returns the memory of a process and its descendants in MiB. Pages that several of them share count once. */
async function treeMemory(root: number): Promise<number> {
  const rows = (await run("ps", ["-eo", "pid=,ppid="])).split("\n").map((row) => row.trim().split(/\s+/).map(Number));
  const tree = [root];
  for (const parent of tree) tree.push(...rows.flatMap(([pid = 0, ppid]) => (ppid === parent ? pid : [])));
  // A process may have exited since it was listed.
  const texts = await Promise.all(tree.map((pid) => readFile(`/proc/${pid}/smaps_rollup`, "utf8").catch(() => "")));
  return sum(texts.map((text) => Number(/^Pss:\s+(\d+)/m.exec(text)?.[1] ?? 0))) / 1_024;
}

/** Runs the command, and returns its peak memory with that of Pulumi. */
async function orrery(args: readonly string[], kubeconfig: string): Promise<number> {
  const env = { ...process.env, CI: "true", KUBECONFIG: kubeconfig };
  const child = spawn(process.execPath, ["cli/orrery.js", ...args, "--context", "bare"], {
    env,
    stdio: ["ignore", 2, 2],
  });
  const exited = once(child, "exit");
  let mebibytes = 0;
  while ((await Promise.race([exited, delay(2_000)])) === undefined)
    mebibytes = Math.max(mebibytes, await treeMemory(child.pid ?? 0));
  if (child.exitCode !== 0)
    throw new Error(`orrery ${args[0]} exited with ${child.exitCode}, so its figures do not count`);
  return mebibytes;
}

/** Prints the figures for the time in which every slot has a network and further runs are waiting. */
function printUtilization(loads: readonly SimulatedLoad[], slots: number, startMs: number): void {
  const bySlot = [...Map.groupBy(loads, ({ namespace }) => namespace).values()];
  const fromMs = Math.max(...bySlot.map(([first]) => first?.fromMs ?? 0));
  const toMs = Math.max(...loads.map((load) => load.fromMs));
  const loadedMs = sum(loads.map((load) => Math.max(0, Math.min(toMs, load.toMs) - Math.max(fromMs, load.fromMs))));
  const seconds = (ms: number) => `${Math.round(ms / 1_000)} s`;
  console.log(`${bySlot.length} slots had a network after ${seconds(fromMs - startMs)}`);
  console.log(
    `under load in the next ${seconds(toMs - fromMs)}: ${((100 * loadedMs) / slots / (toMs - fromMs)).toFixed(1)} %`,
  );
  console.log(`destroying took ${seconds(Date.now() - Math.max(...loads.map((load) => load.toMs)))}`);
  console.log(`${loads.length} runs in ${seconds(Date.now() - startMs)}`);
}

const [slots = 32, runs = 3 * slots, loadSeconds = 100] = process.argv.slice(2).map(Number);
const name = `slots-${process.pid}`;
const folder = await mkdtemp(join(tmpdir(), "orrery-slots-"));

async function measure({ server }: FakeCluster): Promise<void> {
  await makeRunFolder(folder, {
    experiment: name,
    workers: 1,
    ratePerSecond: 20,
    warmupMs: 5_000,
    measureMs: 1_000 * (loadSeconds - 5),
    objectives: [{ metric: "lost_writes", max: 0 }],
  });
  const study = join(folder, "study.yaml");
  await writeFile(study, `{schema: orrery/study/v1, experiment: experiment.yaml, repeat: ${runs}}`);
  const images = ["kv", "driver", "fault-agent"].flatMap((image) => [
    "--image",
    `${image}=registry.example/${image}:1`,
  ]);
  const options = ["--parallel", String(slots), "--destroy", "--results", join(folder, "results"), ...images];
  const conductors = await SimulatedConductors.start(server, folder);
  try {
    const kubeconfig = join(folder, "proxied-kubeconfig");
    await writeFile(kubeconfig, conductors.kubeconfig, { mode: 0o600 });
    const startMs = Date.now();
    const mebibytes = await orrery(["study", study, ...options], kubeconfig);
    printUtilization([...conductors.loads.values()], slots, startMs);
    console.log(`peak memory of the command and Pulumi: ${Math.round(mebibytes)} MiB`);
    await orrery(["destroy", name, "--remove"], kubeconfig);
  } finally {
    conductors.stop();
  }
}

try {
  // Each network has volumes for three members and a conductor.
  const cluster = await startFakeCluster(OrreryHome.fromEnvironment(), folder, Math.ceil(slots / 8), 4 * slots);
  await measure(cluster).finally(cluster.stop);
} finally {
  await rm(folder, { recursive: true, force: true });
}
