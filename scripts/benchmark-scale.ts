/**
 * Measures how Orrery's own overhead grows with the number of members: `node scripts/benchmark-scale.ts [sizes]`. The
 * control plane, Pulumi, the conductor, the driver and the analysis are real. Nodes are simulated by kwok, and members
 * and fault agents are simulated too.
 */

import { mkdtemp, readFile, rm, stat, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { loadExperiment } from "../schema/load.ts";
import { freePorts } from "../test/support/ports.ts";
import { startFakeCluster } from "../test/support/stubs/fake-nodes.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { type ProcessUsage, spawnMeasured } from "./benchmark-scale/measure.ts";
import { simulatedRunId, simulateRun } from "./benchmark-scale/simulated-run.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

const experimentYaml = (name: string, members: number, port: number): string => `schema: orrery/v1
name: ${name}
network:
  system: custom
  image: registry.example/member:1
  replicas: ${members}
  args: ["--peers={members.map(m, m.host).join(',')}"]
  ports: {http: ${port}}
  operations: {put: {put: "/{key}", body: "{value}", writes: true}, get: {get: "/{key}", reads: body}}
workload: {operations: {put: 1, get: 1}, arrival: {rate: 100/s}, phases: {warmup: 5s, measure: 60s}}
faults:
  - {at: 10s, for: 15s, kind: partition, links: halves}
  - {at: 35s, kind: kill, target: {share: 0.1}}
objectives: [{metric: lost_writes, max: 0}]
`;

/** Measures a network of one size. Returns the resource usage of each step and the size of the report in bytes. */
async function measureSize(members: number, folder: string, results: string) {
  const name = `scale-${members}-${process.pid}`;
  const file = join(folder, "experiment.yaml");
  const runFolder = join(results, name, simulatedRunId);
  const [port = 0] = await freePorts(1);
  await writeFile(file, experimentYaml(name, members, port));
  const cluster = await startFakeCluster(OrreryHome.fromEnvironment(), folder, Math.max(2, Math.ceil(members / 50)));
  const orrery = (...args: string[]) => {
    console.error(`${members} members: orrery ${args[0]}`);
    return spawnMeasured(["cli/orrery.js", ...args], { KUBECONFIG: cluster.kubeconfig }).usage;
  };
  const target = [
    file,
    "--context",
    "bare",
    "--image",
    ...["driver", "fault-agent"].map((image) => `${image}=registry.example/${image}:1`),
  ];
  try {
    // This first preview installs the tools on a fresh machine, which must not count as deployment time.
    await orrery("preview", ...target);
    const up = await orrery("up", ...target);
    const preview = await orrery("preview", ...target);
    console.error(`${members} members: run`);
    const during = await simulateRun(await loadExperiment(file), cluster, { folder, runFolder, memberPort: port });
    await orrery("destroy", file, "--context", "bare", "--remove");
    const judge = 'await (await import("./analysis/summary.ts")).analyse(process.argv[1])';
    const judging = await spawnMeasured([
      "--import=./test/support/register-checkers.ts",
      "--input-type=module",
      "--eval",
      judge,
      runFolder,
    ]).usage;
    const report = await orrery("report", name, "--results", results);
    const { verdict } = JSON.parse(await readFile(join(runFolder, "summary.json"), "utf8"));
    if (verdict !== "pass")
      throw new Error(`the run in ${runFolder} has the verdict ${verdict}, so its figures do not count`);
    const steps: Record<string, ProcessUsage> = { preview, up, ...during, judging, report };
    return { steps, bytes: (await stat(join(runFolder, "report.html"))).size };
  } finally {
    await cluster.stop();
  }
}

const sizes = process.argv.length > 2 ? process.argv.slice(2).map(Number) : [10, 100, 1_000];
const results = await mkdtemp(join(tmpdir(), "orrery-scale-results-"));
const all = [];
for (const members of sizes) {
  const folder = await mkdtemp(join(tmpdir(), "orrery-scale-"));
  all.push(await measureSize(members, folder, results).finally(() => rm(folder, { recursive: true, force: true })));
}
const row = (...cells: readonly (string | number)[]) => console.log(`| ${cells.join(" | ")} |`);
row("seconds / CPU seconds / MiB", ...sizes.map((members) => `${members} members`));
row("---", ...sizes.map(() => "---:"));
for (const step of Object.keys(all[0]?.steps ?? {})) {
  const usages = all.flatMap(({ steps }) => steps[step] ?? []);
  row(
    step,
    ...usages.map((one) => `${one.seconds.toFixed(1)} / ${one.cpuSeconds.toFixed(1)} / ${one.mebibytes.toFixed(0)}`),
  );
}
row("cores of the conductor, busiest 2 s", ...all.map(({ steps }) => steps.conductor?.peakCores.toFixed(2) ?? ""));
row("report.html, MB", ...all.map(({ bytes }) => (bytes / 1e6).toFixed(2)));
console.error(`the runs are in ${results}`);
