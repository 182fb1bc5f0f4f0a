import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { isTwin } from "../../schema/network/validators.ts";
import {
  type Measurements,
  type WorkerResult,
  workerResultSchema,
  workerResultVersion,
} from "../../schema/results/run-files.ts";
import type { PhaseName, Progress } from "../../schema/run/conductor-api.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { deliveryLimitMs, joinLimitMs } from "../../schema/run/time-limits.ts";
import { type Clock, shiftedClock, sleepUntil, systemClock, wallClockOffsetMs } from "./clock.ts";
import { type ClockOffset, ConductorClient } from "./conductor-client.ts";
import { type Connector, loadConnector } from "./connector.ts";
import { coolDown } from "./cooldown.ts";
import { watchCpuSupply } from "./cpu-supply.ts";
import { cpuBetween, EventLoopWatch, readCpu } from "./driver-overload.ts";
import { EventLog } from "./event-log.ts";
import { readSecretValues } from "./failures.ts";
import { summaryMs } from "./histogram.ts";
import { measureIdleNoise } from "./idle-noise.ts";
import { type Completed, Load, type LoadObserver } from "./load.ts";
import { combineObservers } from "./observers.ts";
import { OperationStats } from "./operation-stats.ts";
import type { BuiltInRecording, RecordingChecker } from "./recorder.ts";
import { loadCheckers, startRecorders } from "./recorders.ts";
import { loadTelemetry, type StartTelemetry } from "./telemetry/load.ts";
import { recordUserExceptions } from "./uncaught-exceptions.ts";
import { type Tables, writeTable } from "./write-parquet.ts";

/** The input of one worker. */
export interface WorkerTask {
  readonly spec: RunSpec;
  readonly worker: number;
  readonly token: string;
  readonly pod: string;
  readonly node: string;
  /** The folder that holds the run specification. */
  readonly specFolder: string;
  /** The folder that holds the network's credentials. */
  readonly credentials?: string | undefined;
}

const clockTimeoutMs = 5_000;

/**
 * Runs one worker, from joining the start barrier to uploading its results.
 *
 * @param stopped Ends the load early. The results measured so far are still uploaded.
 * @throws ConductorError if the worker cannot join the run or upload its results
 */
export async function runWorker(task: WorkerTask, stopped: AbortSignal): Promise<void> {
  const { spec, worker } = task;
  const userExceptions = recordUserExceptions();
  const loaded = { ...spec, endpoints: spec.endpoints.filter((endpoint) => !isTwin(endpoint)) };
  const connector = await (await loadConnector(spec.system)).connect(loaded, { worker, credentials: task.credentials });
  const secrets = [...(connector.secrets ?? []), ...(await readSecretValues(task.credentials))];
  const checkers = await loadCheckers(spec, task.specFolder);
  const conductor = new ConductorClient({ url: spec.conductorUrl, run: spec.run, token: task.token, worker });
  const beginTelemetry = await loadTelemetry(spec, task, connector);
  const folder = await mkdtemp(join(tmpdir(), "orrery-driver-"));
  const over = new AbortController();
  const unwanted = new AbortController();
  const stop = AbortSignal.any([stopped, unwanted.signal]);
  try {
    const before = await connector.measureBefore?.(stop);
    const wallLead = wallClockOffsetMs();
    const startAtMs = await conductor.join({ pod: task.pod, node: task.node }, joinLimitMs, stop);
    const offset = await conductor.clockOffset(stop);
    log("info", "every worker is there", { worker, startAtMs, ...offset });
    const measured = await measure(task, {
      connector,
      checkers,
      conductor,
      startAtMs,
      offset,
      wallLead,
      stop,
      runEnded: unwanted,
      beginTelemetry,
      over: over.signal,
      before,
      secrets,
    });
    const connectorExceptions = userExceptions();
    const result = { ...measured.result, ...(connectorExceptions.length > 0 && { connectorExceptions }) };
    await uploadResults(conductor, folder, { ...measured, result });
    const { user, system } = process.cpuUsage();
    log("info", "results are delivered", { worker, cpuSeconds: (user + system) / 1e6 });
  } finally {
    over.abort();
    await connector.close();
    await conductor.close();
    await rm(folder, { recursive: true, force: true });
  }
}

interface WorkerSession {
  readonly checkers: readonly RecordingChecker[];
  readonly connector: Connector;
  /** Values that are removed from failure messages. */
  readonly secrets: readonly string[];
  readonly conductor: ConductorClient;
  readonly startAtMs: number;
  readonly offset: ClockOffset;
  /** The value of {@link wallClockOffsetMs} before the start. */
  readonly wallLead: number;
  readonly stop: AbortSignal;
  /** Aborted when the conductor reports that the run has ended. This also aborts `stop`. */
  readonly runEnded: AbortController;
  readonly beginTelemetry: StartTelemetry;
  /** Aborts when the worker has finished, whether it succeeded or failed. */
  readonly over: AbortSignal;
  readonly before: Measurements | undefined;
}

interface WorkerOutput {
  readonly result: WorkerResult;
  readonly events: EventLog;
  readonly files: NonNullable<BuiltInRecording["files"]>;
  readonly tables: Tables;
}

async function measure(task: WorkerTask, session: WorkerSession): Promise<WorkerOutput> {
  const { spec, worker } = task;
  const clock = shiftedClock(systemClock, session.offset.offsetMs * 1000);
  const startUs = Math.round(session.startAtMs * 1000);
  const measureUs = startUs + Math.round(spec.phases.warmupMs * 1000);
  const endUs = measureUs + Math.round(spec.phases.measureMs * 1000);
  const events = new EventLog(worker, spec.run);
  const recorder = new OperationStats(Object.keys(spec.operations), startUs, measureUs, events, session.secrets);
  const { connector, stop, over } = session;
  const recorders = await startRecorders(session.checkers, {
    spec,
    index: worker,
    connector,
    clock,
    startUs,
    stop,
    over,
    hung: (): number => load.hung,
    status: () => session.conductor.status(clockTimeoutMs),
  });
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

  const ended = new AbortController();
  session.over.addEventListener("abort", () => ended.abort(), { once: true });
  const reports = reportProgress(
    clock,
    recorder,
    recorders.progress,
    session,
    { startUs, measureUs, endUs },
    ended.signal,
  );
  const health = watchHealth(clock, { startUs, fromUs: measureUs, toUs: endUs }, session.stop);
  const during = session.connector.measureDuring?.({
    fromMs: measureUs / 1000,
    toMs: endUs / 1000,
    begun: sleepUntil(clock, measureUs, session.stop),
    ended: sleepUntil(clock, endUs, session.stop),
  });
  const idle = await measureIdleNoise(clock, startUs, session.conductor, session.stop);
  await sleepUntil(clock, startUs, session.stop);
  if (session.stop.aborted) {
    load.stop();
  }
  await load.run();
  const ownHealth = await health;
  const own = { ...session.before, ...(await during) };
  const loadEndedUs = clock.nowUs();
  const clockReading = await readClockAgain(session);
  const unusedMs = await coolDown({
    spec,
    clock,
    stop,
    limitUs: endUs + spec.phases.cooldownMs * 1000,
    hasOwnMeasurements: connector.measureAfter !== undefined,
    faults: async () => (await session.conductor.status(clockTimeoutMs)).faults,
  });
  await recorders.afterLoad(unusedMs);
  const faults = async () => (await session.conductor.status(deliveryLimitMs)).faults;
  Object.assign(own, await session.connector.measureAfter?.(session.stop, faults));
  const tables = (await session.connector.tables?.()) ?? {};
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
    ...recorded,
    ...(Object.keys(own).length === 0 ? {} : { own }),
    ...(sent === undefined ? {} : { telemetry: sent }),
  });
  return { result, events, files, tables };
}

/** Measures the clock offset again after the load. If the conductor is unreachable, only this reading is lost. */
async function readClockAgain({ conductor, offset, wallLead, stop }: WorkerSession): Promise<WorkerResult["clock"]> {
  const limit = AbortSignal.any([stop, AbortSignal.timeout(clockTimeoutMs)]);
  const end = await conductor.clockOffset(limit).catch((error: unknown) => {
    log("warn", "the clocks could not be compared again", { error: messageOf(error) });
    return null;
  });
  return { ...offset, end, wallStepMs: wallClockOffsetMs() - wallLead };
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

/** Monitors the driver's event loop delay and CPU usage during the measure phase. */
async function watchHealth(clock: Clock, span: Parameters<typeof watchCpuSupply>[1], stop: AbortSignal) {
  const eventLoop = new EventLoopWatch();
  await sleepUntil(clock, span.fromUs, stop);
  const before = readCpu();
  eventLoop.start();
  const supply = await watchCpuSupply(clock, span, stop);
  return { eventLoopDelayMs: eventLoop.stop(), cpu: cpuBetween(before, readCpu()), supply };
}

async function reportProgress(
  clock: Clock,
  recorder: OperationStats,
  checkerProgress: () => Partial<Progress>,
  { conductor, runEnded }: WorkerSession,
  bounds: { readonly startUs: number; readonly measureUs: number; readonly endUs: number },
  ended: AbortSignal,
): Promise<void> {
  for (let atUs = bounds.startUs + 1_000_000; !ended.aborted; atUs += 1_000_000) {
    await sleepUntil(clock, atUs, ended);
    const nowUs = clock.nowUs();
    recorder.roll(nowUs);
    const phase = nowUs < bounds.measureUs ? "warmup" : nowUs < bounds.endUs ? "measure" : "cooldown";
    if (!(await conductor.progress({ phase, ...recorder.progress(), ...checkerProgress() }))) runEnded.abort();
  }
}

async function uploadResults(
  conductor: ConductorClient,
  folder: string,
  { result, events, files, tables }: WorkerOutput,
): Promise<void> {
  const writers: WorkerOutput["files"] = {
    "events.parquet": (path) => events.write(path),
    ...files,
    ...Object.fromEntries(
      Object.entries(tables).map(([name, table]) => [`${name}.parquet`, (path: string) => writeTable(path, table)]),
    ),
    "worker.json": (path) => writeFile(path, `${JSON.stringify(result)}\n`),
  };
  for (const [name, write] of Object.entries(writers)) {
    await write(join(folder, name));
    await conductor.deliver(name, join(folder, name), deliveryLimitMs);
  }
  await conductor.done(deliveryLimitMs);
}
