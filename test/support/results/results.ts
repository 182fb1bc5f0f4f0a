import { mkdir, readFile, truncate, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { stringify } from "yaml";
import type { Environment } from "../../../schema/results/environment.ts";
import { type ConductorResult, eventColumns, type WorkerResult } from "../../../schema/results/run-files.ts";
import { type RunSpec, runSpecVersion } from "../../../schema/run/spec.ts";
import { conductorOf } from "./conductor-results.ts";
import { endpointsOf, planLinkAgents, planLinkFaults, type SimulatedLinks } from "./link-results.ts";
import { defaultLoad, type LoadOptions, type SimulatedOperation, simulate } from "./operation-results.ts";
import { writeRows } from "./parquet.ts";
import { type SimulatedReplication, writeReplication } from "./replication-results.ts";
import { workerOf, writeEvents } from "./worker-results.ts";

/** Creates run folders for tests. Operations are simulated and then written with the libraries that drivers use. */

/** Overrides for a simulated run. The defaults produce a passing run. */
export interface RunOptions extends LoadOptions {
  readonly run?: string;
  readonly experiment?: string;
  readonly cooldownMs?: number;
  /** The times at which the leader is killed, relative to the start of the measure phase. Null means no kill. */
  readonly killAtMs?: number | readonly number[] | null;
  readonly objectives?: readonly Readonly<Record<string, string | number>>[];
  /** The replication of acknowledged writes. If absent, replication is not observed. */
  readonly replication?: SimulatedReplication;
  /** Changes to the links between members. If absent, the links are not modified. */
  readonly links?: SimulatedLinks;
  /** The `edit` hooks modify the files before they are written, to create corrupt, inconsistent or failing runs. */
  readonly editSpec?: (spec: RunSpec) => unknown;
  readonly editExperiment?: (experimentInput: KvExperimentInput) => unknown;
  readonly editWorker?: (worker: WorkerResult) => unknown;
  readonly editConductor?: (conductor: ConductorResult) => unknown;
  readonly editEvents?: (operations: SimulatedOperation[], worker: number) => SimulatedOperation[];
}

const defaults: Required<Pick<RunOptions, "run" | "experiment" | "cooldownMs" | "killAtMs" | "objectives">> = {
  run: "20260115-120000-ab12",
  experiment: "kv",
  cooldownMs: 2_000,
  killAtMs: 15_000,
  objectives: [
    { metric: "success_ratio", min: 0.99 },
    { metric: "lost_writes", max: 0 },
    { metric: "get.latency.p99", max: "5s" },
  ],
};

/** The options of a run after the defaults have been applied. */
export type Settings = RunOptions & typeof defaults & typeof defaultLoad;

/** Writes a complete run folder and returns the simulated operations from which all of its numbers are derived. */
export async function makeRunFolder(folder: string, options: RunOptions = {}): Promise<SimulatedOperation[]> {
  const settings: Settings = { ...defaultLoad, ...defaults, ...options };
  const operations = simulate(options);
  const spec = specOf(settings);
  const experimentInput = experimentOf(settings);
  const conductor = conductorOf(settings, spec);
  await writeJson(join(folder, "spec.json"), options.editSpec?.(spec) ?? spec);
  await writeFile(
    join(folder, "experiment.yaml"),
    stringify(options.editExperiment?.(experimentInput) ?? experimentInput),
  );
  await writeJson(join(folder, "conductor.json"), options.editConductor?.(conductor) ?? conductor);
  await writeJson(join(folder, "environment.json"), environment);
  for (let index = 0; index < settings.workers; index += 1) {
    const workerOperations = operations.filter((operation) => operation.worker === index);
    const worker = workerOf(settings, index, workerOperations);
    await writeJson(join(folder, `workers/${index}/worker.json`), options.editWorker?.(worker) ?? worker);
    writeEvents(
      join(folder, `workers/${index}/events.parquet`),
      options.editEvents?.(workerOperations, index) ?? workerOperations,
    );
    if (settings.replication !== undefined) {
      const file = join(folder, `workers/${index}/replication.parquet`);
      writeReplication(file, settings.replication, workerOperations, settings.members);
    }
  }
  return operations;
}

async function writeJson(file: string, value: unknown): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, JSON.stringify(value));
}

/** Truncates a file in a run folder to a fraction of its length. */
export async function truncateFile(folder: string, file: string, share = 0.6): Promise<void> {
  const path = join(folder, file);
  await truncate(path, Math.floor((await readFile(path)).length * share));
}

/** Converts a worker's event log to the format of older releases, which did not record key accesses. */
export async function withoutAccesses(folder: string, worker = 0): Promise<void> {
  const filename = join(folder, `workers/${worker}/events.parquet`);
  const rows = await parquetReadObjects({ file: await asyncBufferFromFile(filename) });
  const legacyColumns = eventColumns.filter(({ nullable }) => !nullable);
  writeRows(filename, legacyColumns, rows);
}

/** Rewrites a JSON document of a run folder. */
export async function editJson(
  folder: string,
  file: string,
  edit: (document: Record<string, unknown>) => unknown,
): Promise<void> {
  const path = join(folder, file);
  await writeFile(path, JSON.stringify(edit(JSON.parse(await readFile(path, "utf8")))));
}

function specOf(settings: Settings): RunSpec {
  const endpoints = endpointsOf(settings.members);
  const { links, replication } = settings;
  const kills = [settings.killAtMs ?? []].flat();
  return {
    schema: runSpecVersion,
    run: settings.run,
    experiment: settings.experiment,
    system: "kv",
    seed: settings.seed,
    workers: settings.workers,
    operations: { ...settings.operations },
    arrival: { kind: "open", ratePerSecond: settings.ratePerSecond, process: "uniform" },
    phases: { warmupMs: settings.warmupMs, measureMs: settings.measureMs, cooldownMs: settings.cooldownMs },
    timeoutMs: settings.timeoutMs,
    parameters: { keys: 500, valueSize: 128, distribution: "uniform" },
    endpoints,
    pods: { namespace: "kv-local", selector: { "app.kubernetes.io/name": "kv" } },
    faults: [
      ...kills.map((atMs, index) => ({ index, kind: "kill" as const, atMs, target: { role: "leader", count: 1 } })),
      ...(links === undefined ? [] : planLinkFaults(links, kills.length)),
    ],
    ...(links && planLinkAgents(links, endpoints)),
    ...(replication && { replication: { deadlineMs: replication.deadlineMs } }),
    conductorUrl: "http://conductor.kv-local.svc.cluster.local:8070",
  };
}

type KvExperimentInput = ReturnType<typeof experimentOf>;

function experimentOf(settings: Settings) {
  const { killAtMs, links, replication } = settings;
  return {
    schema: "orrery/v1",
    name: settings.experiment,
    seed: settings.seed,
    network: {
      system: "kv",
      replicas: 3,
      ...(links?.profile && { links: { profile: links.profile } }),
    },
    workload: {
      operations: settings.operations,
      arrival: { rate: `${settings.ratePerSecond}/s` },
      phases: {
        warmup: `${settings.warmupMs}ms`,
        measure: `${settings.measureMs}ms`,
        cooldown: `${settings.cooldownMs}ms`,
      },
      workers: settings.workers,
      timeout: `${settings.timeoutMs}ms`,
    },
    faults: [
      ...[killAtMs ?? []].flat().map((atMs) => ({ at: `${atMs}ms`, kind: "kill", target: { role: "leader" } })),
      ...(links?.faults ?? []),
    ],
    objectives: settings.objectives,
    ...(replication && { observe: { replication: { deadline: `${replication.deadlineMs}ms` } } }),
  };
}

/** The environment of a simulated run. */
export const environment: Environment = {
  target: "local",
  context: "orrery-local",
  kubernetes: "v1.34.2",
  nodes: [
    {
      name: "local",
      cpu: "2",
      memory: "24Gi",
      kernel: "6.1.0",
      os: "Debian GNU/Linux 12",
      runtime: "containerd://2.1.4",
    },
  ],
  images: [{ name: "kv", image: "orrery/kv:3f2a9c", digest: "sha256:3f2a9c" }],
  versions: { orrery: "0.1.0", node: "24.21.0" },
  kubernetesPlugin: "official",
  networkPolicyEnforced: false,
};
