import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { analyseRun } from "../../../analysis/summary.ts";
import { checkDurability, createKeyReader } from "../../../checkers/durability/read-back.ts";
import { WriteLog } from "../../../checkers/durability/write-log.ts";
import type { WorkerResult } from "../../../schema/results/run-files.ts";
import type { Summary } from "../../../schema/results/summary.ts";
import type { RunSpec } from "../../../schema/run/spec.ts";
import { sleepUntil } from "../../../workloads/core/clock.ts";
import type { Connector } from "../../../workloads/core/connector.ts";
import { EventLog } from "../../../workloads/core/event-log.ts";
import { Load } from "../../../workloads/core/load.ts";
import { OperationStats } from "../../../workloads/core/operation-stats.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { connect } from "../../../workloads/custom/connector.ts";
import { endpointsOf } from "../results/link-results.ts";
import { startAtMs } from "../results/operation-results.ts";
import { editJson, makeRunFolder, type RunOptions } from "../results/results.ts";
import { VirtualClock } from "../virtual-clock.ts";

/** A write that a store has received. */
export interface ReceivedWrite {
  readonly member: number;
  readonly key: string;
  /** Null for a delete. */
  readonly value: string | null;
  /** The elapsed fraction of the run. */
  readonly at: number;
}

/** An in-memory store in which each member has a separate copy of the data. */
export interface Store {
  readonly members: readonly Map<string, string>[];
  /** Receives a write. The write is then acknowledged, whether or not the store keeps it. */
  write(write: ReceivedWrite): void;
  /** Returns true if the member is down at the given fraction of the run. */
  isDown?(member: number, at: number): boolean;
}

export interface StoreRun {
  readonly seed: number;
  readonly keys: number;
  readonly workers: number;
  readonly arrival: { readonly ratePerSecond: number } | { readonly users: number };
  readonly operations: Readonly<Record<string, number>>;
  readonly measureMs: number;
  /** The time of a kill fault, relative to the start of the measure phase. Null means no fault. */
  readonly killAtMs?: number | null;
  /** If true, reads may return stale values. */
  readonly mayBeStale?: boolean;
  /** If true, the keys of earlier runs are read back too. */
  readonly earlierWrites?: boolean;
  readonly run?: string;
  readonly objectives?: RunOptions["objectives"];
}

const warmupMs = 1_000;
const timeoutMs = 5_000;

/** The connector module for a custom network whose members run in this process. */
const module = `export const connect = ({ ordinal }) => globalThis.simulatedStore.connect(ordinal);`;

/**
 * Runs a load against an in-memory store on a virtual clock and returns the summary. It uses the real load generator,
 * connector, read-back and analysis.
 */
export async function runAgainstStore(store: Store, settings: StoreRun): Promise<Summary> {
  const { seed, workers, operations, measureMs, arrival, mayBeStale, killAtMs = null } = settings;
  const clock = new VirtualClock(startAtMs * 1000);
  const endMs = startAtMs + warmupMs + measureMs;
  const random = seededRandom(seed, 99);
  const at = (): number => (clock.nowUs() / 1000 - startAtMs) / (endMs - startAtMs);
  let isConnected = false;
  const respond = async <Result>(member: number, work: () => Result): Promise<Result> => {
    if (isConnected && at() < 1) await sleepUntil(clock, clock.nowUs() + 1_000 + random.below(8_000));
    if (store.isDown?.(member, at())) throw new Error("member unavailable");
    return work();
  };
  const client = (member: number) => {
    if (store.isDown?.(member, at())) throw new Error("refused");
    const copy = store.members[member] as Map<string, string>;
    return {
      put: ({ key, value }: { key: string; value: string }) =>
        respond(member, () => store.write({ member, key, value, at: at() })),
      remove: ({ key }: { key: string }) => respond(member, () => store.write({ member, key, value: null, at: at() })),
      get: ({ key }: { key: string }) => respond(member, () => copy.get(key) ?? null),
    };
  };
  Object.assign(globalThis, { simulatedStore: { connect: client } });

  const network = {
    system: "custom",
    image: "store",
    replicas: store.members.length,
    ports: { any: 1 },
    connector: module,
    role: { call: "role", leader: "body == 'yes'" },
    operations: {
      put: { call: "put", writes: true },
      delete: { call: "remove", deletes: true },
      get: { call: "get", reads: "body", ...(mayBeStale && { mayBeStale: true }) },
    },
  };
  const { connector, ports, role, operations: described } = network;
  const spec = (generated: RunSpec): RunSpec => ({
    ...generated,
    system: "custom",
    ...(settings.earlierWrites && { earlierWrites: true }),
    arrival:
      "users" in arrival
        ? { kind: "closed", users: arrival.users, thinkTimeMs: 20 }
        : { kind: "open", ratePerSecond: arrival.ratePerSecond, process: "uniform" },
    parameters: { keys: settings.keys, valueSize: 32, connector, ports, role, operations: described },
  });
  const folder = await mkdtemp(join(tmpdir(), "orrery-store-"));
  try {
    let planned: RunSpec | undefined;
    const options: RunOptions = {
      seed,
      workers,
      operations,
      warmupMs,
      measureMs,
      timeoutMs,
      killAtMs,
      members: store.members.length,
      ratePerSecond: 20,
      run: settings.run ?? "20260115-120000-ab12",
      objectives: settings.objectives ?? [{ metric: "lost_writes", max: 0 }],
      editSpec: (generated) => {
        planned = spec(generated);
        return planned;
      },
      editExperiment: (written) => ({
        ...written,
        network,
        workload: {
          ...written.workload,
          arrival: "users" in arrival ? { users: arrival.users } : { rate: `${arrival.ratePerSecond}/s` },
          parameters: { keys: settings.keys },
        },
      }),
    };
    await makeRunFolder(folder, options); // The generated worker results are replaced below.
    if (planned === undefined) throw new Error("there is no plan");
    const plan = planned;
    const connectors = await Promise.all(Array.from({ length: workers }, (_, worker) => connect(plan, { worker })));
    isConnected = true;
    const outputs = Promise.all(connectors.map((connector, worker) => drive(plan, connector, worker, clock, endMs)));
    await clock.runUntil(outputs);
    for (const [worker, { events, result }] of (await outputs).entries()) {
      await editJson(folder, `workers/${worker}/worker.json`, (generated) => ({ ...generated, ...result }));
      await events.write(join(folder, `workers/${worker}/events.parquet`));
    }
    return (await analyseRun(folder)).summary;
  } finally {
    await rm(folder, { recursive: true });
  }
}

interface WorkerOutput {
  readonly result: Pick<WorkerResult, "operations" | "durability">;
  readonly events: EventLog;
}

async function drive(
  spec: RunSpec,
  connector: Connector,
  worker: number,
  clock: VirtualClock,
  endMs: number,
): Promise<WorkerOutput> {
  const events = new EventLog(worker, spec.run);
  const startUs = startAtMs * 1000;
  const recorder = new OperationStats(Object.keys(spec.operations), startUs, startUs + warmupMs * 1000, events);
  const writes = new WriteLog();
  const observer = {
    offered: recorder.offered.bind(recorder),
    sent: recorder.sent.bind(recorder),
    dropped: recorder.dropped.bind(recorder),
    completed: (done: Parameters<OperationStats["completed"]>[0]) => {
      recorder.completed(done);
      writes.completed(done);
    },
  };
  await new Load({ spec, worker, startUs, endUs: endMs * 1000 }, connector, clock, observer).run();
  const reader = createKeyReader(connector, endpointsOf(spec.endpoints.length));
  if (reader === undefined) throw new Error("the connector does not support read-back");
  const readBackStartUs = clock.nowUs();
  const { result } = await checkDurability(writes, reader, {
    run: spec.run,
    earlierWrites: connector.earlierWrites,
    random: seededRandom(spec.seed, worker),
    timePassed: () => (clock.nowUs() - readBackStartUs) / 30e6,
    pause: () => sleepUntil(clock, clock.nowUs() + 10e6),
  });
  await connector.close();
  return { result: { operations: recorder.finish(clock.nowUs()), durability: result }, events };
}
