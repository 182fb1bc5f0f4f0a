import { mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { writtenFault } from "../../analysis/fault-search/schedule.ts";
import { median } from "../../analysis/metrics/numbers.ts";
import { enterCommand, findInit, readClusterPathVariable } from "../../local/cluster/init.ts";
import { leftoversOf } from "../../local/cluster/leftovers.ts";
import { clusterPaths } from "../../local/cluster/paths.ts";
import { loadExperiment } from "../../schema/load.ts";
import { faultChoices, isValidWithFaults } from "../../schema/study/fault-choices.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { execute, orrery } from "../support/cli.ts";
import { cluster } from "../support/cluster.ts";
import { isFullLength, testSeed } from "../support/level.ts";
import { parseRun } from "../support/run-experiment.ts";
import { expectVerdict, measure } from "../support/verdict.ts";

/**
 * Runs a network under load with every supported kind of fault. The network must use no more resources at the end than
 * at the start, and must leave nothing behind on the machine. Unless the suite runs at full length, it tests only one
 * of the networks. The seed selects which kind of fault comes first.
 */
const minutes = Number(process.env.LONG_MINUTES ?? (isFullLength ? 30 : 4));
const networks: readonly { readonly system: string; readonly settings: Readonly<Record<string, string>> }[] = [
  {
    system: "kv",
    settings: {
      "network.cpu": "100m",
      "workload.arrival.rate": "100/s",
      objectives: "[{metric: lost_writes, max: 0}]",
    },
  },
  { system: "mesh", settings: { "network.peers": "6" } },
];
const selected = networks.filter((_, index) => isFullLength || index === testSeed % networks.length);
/** Gives about 30 samples per run. The extra 500 ms keeps the samples out of step with the periodic faults. */
const betweenSamplesMs = minutes * 2_000 + 500;
const betweenFaultsMs = 20_000;
const hourMs = 3_600_000;

describe.skipIf(!cluster.available)(`${minutes} minutes of load and faults`, () => {
  let folder: string;
  let hasFailed = false;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-long-"));
  });
  afterAll(async () => {
    if (folder !== undefined && !hasFailed) await rm(folder, { recursive: true, force: true });
  });

  /** Writes a copy of an example with consecutive faults for the entire run, and returns its path. */
  async function writeExperiment(example: string, settings: Readonly<Record<string, string>>): Promise<string> {
    const common = { actions: "[]", observe: "{}", objectives: "[]", seed: String(testSeed), ...settings };
    const { experiment } = await loadExperiment(example, { ...common, faults: "[]" });
    const power = systemOf(experiment.network).faults.includes("power") ? faultChoices(experiment, ["power"]) : [];
    const kinds = [...Map.groupBy([...faultChoices(experiment), ...power], ({ fault }) => fault.kind).values()];
    const faults: object[] = [];
    for (let turn = 0; (turn + 2) * betweenFaultsMs < minutes * 60_000; turn += 1) {
      const choices = kinds[(testSeed + turn) % kinds.length] ?? [];
      const choice = choices[(testSeed + Math.floor(turn / kinds.length)) % choices.length];
      if (choice === undefined) break;
      const atMs = (turn + 1) * betweenFaultsMs;
      const fault = writtenFault({ choice, gap: "later", atMs, ...(choice.lasts && { forMs: 5_000 }) });
      if (isValidWithFaults(experiment, [...faults, fault] as Parameters<typeof isValidWithFaults>[1]))
        faults.push(fault);
    }
    const phases = { warmup: "5s", measure: `${minutes}m`, cooldown: "2s" };
    const { source } = await loadExperiment(example, {
      ...common,
      "workload.phases": JSON.stringify(phases),
      faults: JSON.stringify(faults),
    });
    const file = join(folder, `${experiment.name}.yaml`);
    await writeFile(file, source);
    return file;
  }

  async function run(file: string, ...settings: string[]) {
    const args = ["run", file, "--destroy", "--json", "--results", join(folder, "results"), ...settings];
    return parseRun(await orrery(args, cluster.environment()));
  }

  test.for(selected)(
    "$system leaks no resources during or after the run",
    { timeout: 2 * hourMs },
    async ({ system, settings }, { onTestFailed }) => {
      onTestFailed(() => {
        hasFailed = true;
        console.log(`experiments and results are kept in ${folder}`);
      });
      const file = await writeExperiment(`examples/${system}.yaml`, {
        name: `long-${system}-${process.pid}`,
        ...settings,
      });
      // A short first run loads the images and fills the caches before the baseline is measured.
      await run(file, "--set", "workload.phases.measure=2s", "--set", "faults=[]");
      const before = await footprint();
      const measured = await measure(async () => {
        const running = run(file);
        const [outcome, samples] = await Promise.all([running, sampleUntil(running)]);
        return { ...outcome, samples };
      });
      const after = await footprint();
      const { summary, samples } = measured;
      const startMs = Date.parse(summary.started ?? "");
      const early = medianBetween(samples, startMs, 0.1, 0.3);
      const late = medianBetween(samples, startMs, 0.75, 0.95);
      console.table({ before, early, late, after });
      console.log(`${system}: ${summary.verdict}; faults: ${summary.faults.map(({ kind }) => kind).join(", ")}`);
      expectVerdict(measured, "pass");
      expect(summary.faults.filter(({ applied }) => applied).length).toBeGreaterThan(0.9 * summary.faults.length);
      if (system === "kv") expect(summary.durability).toMatchObject({ lost: 0, missing: 0 });
      expectNoGrowth(before, after, 1);
      expectNoGrowth(early, late, 1.1);
    },
  );
});

type Footprint = Readonly<Record<string, number>>;

/** @param factor The allowed growth factor for counts such as processes, namespaces and iptables rules. */
function expectNoGrowth(first: Footprint, last: Footprint, factor: number): void {
  const factors: Footprint = { memoryMiB: 1.5, descriptors: 1.2 };
  for (const [name, value] of Object.entries(last)) {
    const limit = name === "diskMiB" ? (first[name] ?? 0) + 500 : (first[name] ?? 0) * (factors[name] ?? factor);
    expect(value, name).toBeLessThanOrEqual(limit);
  }
}

/** Samples the resource usage until the promise `end` settles, and returns the samples keyed by timestamp. */
async function sampleUntil(end: Promise<unknown>): Promise<Map<number, Footprint>> {
  const samples = new Map<number, Footprint>();
  const settled = Promise.allSettled([end]).then(() => true);
  while (!(await Promise.race([settled, delay(betweenSamplesMs, false)]))) samples.set(Date.now(), await footprint());
  return samples;
}

/**
 * Returns the median usage of each resource in a part of the run, where `from` and `to` are fractions of the run's
 * duration. The median keeps samples that were taken during a fault from skewing the result.
 */
function medianBetween(samples: ReadonlyMap<number, Footprint>, startMs: number, from: number, to: number): Footprint {
  const fractionOf = (atMs: number): number => (atMs - startMs) / (minutes * 60_000);
  const within = [...samples].flatMap(([atMs, sample]) =>
    fractionOf(atMs) >= from && fractionOf(atMs) < to ? [sample] : [],
  );
  expect(within).not.toEqual([]);
  const names = new Set(within.flatMap((sample) => Object.keys(sample)));
  return Object.fromEntries([...names].map((name) => [name, median(within.map((sample) => sample[name] ?? 0))]));
}

/** Returns the machine resources that the cluster and its pods use. */
async function footprint(): Promise<Footprint> {
  const home = new OrreryHome({ root: cluster.home() });
  const paths = clusterPaths(home);
  const found = await leftoversOf(paths);
  const { init } = await findInit(paths);
  if (init === undefined) throw new Error("the cluster is not running");
  const [enter = "", ...args] = enterCommand("nsenter", init);
  const rules = await execute(enter, [...args, "iptables-save"], {
    env: { PATH: await readClusterPathVariable(init) },
  });
  expect(rules.code, rules.stderr).toBe(0);
  const pids = found.flatMap(({ kind, what }) => (kind === "process" ? Number.parseInt(what, 10) : []));
  const [memory, descriptors] = await Promise.all([
    Promise.all(pids.map(residentMiB)),
    Promise.all(pids.map(openFiles)),
  ]);
  const counts = Object.fromEntries(
    [...Map.groupBy(found, ({ kind }) => kind)].map(([kind, all]) => [kind, all.length] as const),
  );
  return {
    ...counts,
    mounts: (await readFile(`/proc/${init.pid}/mountinfo`, "utf8")).trim().split("\n").length,
    rules: rules.stdout.split("\n").filter((line) => line.startsWith("-A")).length,
    memoryMiB: Math.round(sum(memory)),
    descriptors: sum(descriptors),
    diskMiB: Number.parseInt((await execute("du", ["-sm", paths.folder])).stdout, 10),
  };
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
const openFiles = async (pid: number): Promise<number> => (await readdir(`/proc/${pid}/fd`).catch(() => [])).length;
const residentMiB = async (pid: number): Promise<number> =>
  Number(/^VmRSS:\s+(\d+)/m.exec(await readFile(`/proc/${pid}/status`, "utf8").catch(() => ""))?.[1] ?? 0) / 1024;
