import { writeFile } from "node:fs/promises";
import {
  type Measurements,
  recoveryEventsFile,
  type WorkerResult,
  workerResultSchema,
  workerResultVersion,
} from "../../schema/results/run-files.ts";
import type { PhaseName, Progress } from "../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { deliveryLimitMs } from "../../schema/run/time-limits.ts";
import { type Clock, sleepUntil } from "./clock.ts";
import type { ConductorClient } from "./conductor-client.ts";
import type { Connector } from "./connector.ts";
import { coolDown } from "./cooldown.ts";
import { EventLog } from "./event-log.ts";
import { summaryMs } from "./histogram.ts";
import { type Completed, Load, type LoadObserver } from "./load.ts";
import type { Machine } from "./machine.ts";
import { combineObservers } from "./observers.ts";
import { OperationStats } from "./operation-stats.ts";
import type { BuiltInRecording, DriverWorker, RecordingChecker } from "./recorder.ts";
import { startRecorders } from "./recorders.ts";
import { RecoveryPhase } from "./recovery-phase.ts";
import { awaitSecondStart } from "./second-start.ts";
import type { StartTelemetry } from "./telemetry/load.ts";
import { type Tables, writeTable } from "./write-parquet.ts";

const statusTimeoutMs = 5_000;

/** A worker's run, its index in that run, and its place in the cluster. */
export interface WorkerIdentity {
  readonly spec: RunSpec;
  readonly worker: number;
  readonly pod: string;
  readonly node: string;
}

/** The surroundings of a worker that has joined its run. */
export interface WorkerSession {
  readonly system: DriverWorker["system"];
  readonly checkers: readonly RecordingChecker[];
  readonly connector: Connector;
  /** Values that are removed from failure messages. */
  readonly secrets: readonly string[];
  readonly conductor: {
    status(limitMs: number): ReturnType<DriverWorker["status"]>;
    progress: ConductorClient["progress"];
    reachSecondStart: ConductorClient["reachSecondStart"];
  };
  readonly startAtMs: number;
  readonly machine: Machine;
  readonly stop: AbortSignal;
  /** Aborted when the conductor reports that the run has ended. This also aborts `stop`. */
  readonly runEnded: AbortController;
  readonly beginTelemetry: StartTelemetry;
  /** Aborts when the worker has finished, whether it succeeded or failed. */
  readonly over: AbortSignal;
  readonly before: Measurements | undefined;
  /** Aborts when the worker's connector program has failed. */
  readonly connectorFailed?: AbortSignal;
}

export interface WorkerOutput {
  readonly result: WorkerResult;
  readonly events: EventLog;
  readonly files: NonNullable<BuiltInRecording["files"]>;
  readonly tables: Tables;
}

/** Sends the load of one worker, waits for its recorders, and returns the results. */
export async function runPhases(task: WorkerIdentity, session: WorkerSession): Promise<WorkerOutput> {
  const { spec, worker } = task;
  const { machine } = session;
  const { clock } = machine;
  const startUs = Math.round(session.startAtMs * 1000);
  const measureUs = startUs + Math.round(spec.phases.warmupMs * 1000);
  const endUs = measureUs + Math.round(spec.phases.measureMs * 1000);
  const events = new EventLog(worker, spec.run);
  const recorder = new OperationStats(Object.keys(spec.operations), startUs, measureUs, events, session.secrets);
  const { connector, stop, over } = session;
  const driver: DriverWorker = {
    spec,
    index: worker,
    system: session.system,
    connector,
    clock,
    startUs,
    stop,
    over,
    hung: (): number => load.hung + recoveryPhase.hung,
    status: () => session.conductor.status(statusTimeoutMs),
  };
  const recorders = await startRecorders(session.checkers, driver);
  const telemetry = session.beginTelemetry(measureUs);
  const observer: LoadObserver = {
    offered: recorder.offered.bind(recorder),
    sent: recorder.sent.bind(recorder),
    dropped: recorder.dropped.bind(recorder),
    completed: (done: Completed) => {
      recorder.completed(done);
      recorders.completed(done, done.intendedUs >= measureUs);
    },
  };
  const observers = telemetry === undefined ? observer : combineObservers(observer, telemetry.observer);
  const plan = { spec, worker, startUs, endUs };
  const load = new Load(plan, session.connector, clock, observers, telemetry?.beginSpan);
  const stopLoad = (): void => load.stop();
  session.stop.addEventListener("abort", stopLoad, { once: true });
  if (spec.stopOnViolation) session.runEnded.signal.addEventListener("abort", () => load.abandon(), { once: true });
  const cool = () =>
    coolDown({
      spec,
      clock,
      stop,
      limitUs: endUs + spec.phases.cooldownMs * 1000,
      hasOwnMeasurements: connector.measureAfter !== undefined,
      faults: async () => (await driver.status()).faults,
    });
  let connectorResults: ReturnType<typeof measureAfterLoad> | undefined;
  const measureOnce = () => (connectorResults ??= measureAfterLoad(session));
  const recoveryEvents = new EventLog(worker, spec.run, "recovery");
  const recoveryPhase = new RecoveryPhase(driver, {
    plan,
    watchSupply: machine.watchSupply,
    check: recorders.checkRecovery,
    completed: (done) => {
      recoveryEvents.add(done, false, done.outcome.ok ? "ok" : (done.outcome.code ?? "error"));
      recorders.completed({ ...done, isRecovery: true }, false);
    },
    beforeLoad: (connector.measureAfter ?? connector.tables) && (() => cool().then(measureOnce)),
  });

  const ended = new AbortController();
  session.over.addEventListener("abort", () => ended.abort(), { once: true });
  const reports = reportProgress(
    clock,
    recorder,
    () => ({ ...recorders.progress(), ...(recoveryPhase.progress && { recovery: recoveryPhase.progress }) }),
    session,
    { startUs, measureUs, endUs },
    ended.signal,
  );
  const health = machine.watchHealth({ startUs, fromUs: measureUs, toUs: endUs });
  const during = session.connector.measureDuring?.({
    fromMs: measureUs / 1000,
    toMs: endUs / 1000,
    begun: sleepUntil(clock, measureUs, session.stop),
    ended: sleepUntil(clock, endUs, session.stop),
  });
  const idle = await machine.measureIdleNoise(startUs);
  await sleepUntil(clock, startUs, session.stop);
  if (session.stop.aborted) {
    load.stop();
  }
  await load.run();
  const ownHealth = await health;
  const own = { ...session.before, ...(await during) };
  const loadEndedUs = clock.nowUs();
  const clockReading = await machine.compareClocks();
  const recovery = await recoveryPhase.run();
  const unusedMs = await cool();
  await awaitSecondStart(spec, session.conductor, clock, stop);
  await recorders.afterLoad(unusedMs);
  const { measurements, tables } = await measureOnce();
  Object.assign(own, measurements);
  const { result: recorded, files } = await recorders.finish();
  ended.abort();
  await reports;
  const sent = await telemetry?.finish();
  const result = workerResultSchema.parse({
    schema: workerResultVersion,
    run: spec.run,
    worker,
    pod: task.pod,
    node: task.node,
    startAtMs: session.startAtMs,
    phases: phasesOf(spec, unusedMs, session.stop.aborted ? (loadEndedUs - startUs) / 1000 : Number.POSITIVE_INFINITY),
    clock: clockReading,
    operations: recorder.finish(loadEndedUs),
    health: {
      ...ownHealth,
      latenessMs: summaryMs(recorder.lateness),
      maxInFlight: recorder.peakInFlight,
      inFlightLimit: load.maxInFlight,
      ...(idle === undefined ? {} : { idle }),
    },
    recovery,
    ...recorded,
    ...(Object.keys(own).length === 0 ? {} : { own }),
    ...(sent === undefined ? {} : { telemetry: sent }),
  });
  const recoveryFile = recovery.hasLoad && { [recoveryEventsFile]: (path: string) => recoveryEvents.write(path) };
  return { result, events, files: { ...files, ...recoveryFile }, tables };
}

async function measureAfterLoad({ connector, conductor, stop }: WorkerSession) {
  const measurements = await connector.measureAfter?.(
    stop,
    async () => (await conductor.status(deliveryLimitMs)).faults,
  );
  return { measurements, tables: (await connector.tables?.()) ?? {} };
}

/** Returns the planned phases, truncated at the time the worker was stopped. */
function phasesOf(spec: RunSpec, unusedCooldownMs: number, stoppedMs: number): WorkerResult["phases"] {
  const { warmupMs, measureMs, cooldownMs } = spec.phases;
  const bounds: [PhaseName, number, number][] = [
    ["warmup", 0, warmupMs],
    ["measure", warmupMs, warmupMs + measureMs],
    ["cooldown", warmupMs + measureMs, warmupMs + measureMs + Math.max(0, Math.round(cooldownMs - unusedCooldownMs))],
  ];
  return bounds
    .filter(([, startMs]) => startMs <= stoppedMs)
    .map(([name, startMs, endMs]) => ({ name, startMs, endMs: Math.min(endMs, stoppedMs) }));
}

async function reportProgress(
  clock: Clock,
  recorder: OperationStats,
  checkerProgress: () => Partial<Progress>,
  { conductor, runEnded, connectorFailed }: WorkerSession,
  bounds: { readonly startUs: number; readonly measureUs: number; readonly endUs: number },
  ended: AbortSignal,
): Promise<void> {
  for (let atUs = bounds.startUs + 1_000_000; !ended.aborted; atUs += 1_000_000) {
    await sleepUntil(clock, atUs, ended);
    const nowUs = clock.nowUs();
    recorder.roll(nowUs);
    const phase = nowUs < bounds.measureUs ? "warmup" : nowUs < bounds.endUs ? "measure" : "cooldown";
    const failed = connectorFailed?.aborted && { connectorFailed: true as const };
    if (!(await conductor.progress({ phase, ...recorder.progress(), ...checkerProgress(), ...failed })))
      runEnded.abort();
  }
}

/** Returns the writers of a worker's files by file name, in the order of their delivery. */
export const resultFiles = ({ result, events, files, tables }: WorkerOutput): WorkerOutput["files"] => ({
  "events.parquet": (path) => events.write(path),
  ...files,
  ...Object.fromEntries(
    Object.entries(tables).map(([name, table]) => [`${name}.parquet`, (path: string) => writeTable(path, table)]),
  ),
  "worker.json": (path) => writeFile(path, `${JSON.stringify(result)}\n`),
});
