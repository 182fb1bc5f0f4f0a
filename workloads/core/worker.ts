import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { log } from "../../nodes/shared/log.ts";
import { isTwin } from "../../schema/network/validators.ts";
import { connectorLogFile } from "../../schema/results/connector-program.ts";
import { deliveryLimitMs, joinLimitMs } from "../../schema/run/time-limits.ts";
import { systemClock, wallClockOffsetMs } from "./clock.ts";
import { ConductorClient } from "./conductor-client.ts";
import { loadConnector } from "./connector.ts";
import { readSecretValues } from "./failures.ts";
import { hostMachine } from "./machine.ts";
import { connectorSecrets, startConnector } from "./program/connector-host.ts";
import { loadCheckers } from "./recorders.ts";
import { loadTelemetry } from "./telemetry/load.ts";
import { recordUserExceptions } from "./uncaught-exceptions.ts";
import { resultFiles, runPhases, type WorkerIdentity, type WorkerOutput } from "./worker-phases.ts";

/** The time before the load that is reserved for starting the recorders and measuring the idle machine. */
const preparationMs = 600;

/** The input of one worker. */
export interface WorkerTask extends WorkerIdentity {
  readonly token: string;
  /** The folder that holds the run specification. */
  readonly specFolder: string;
  /** The folder that holds the network's credentials. */
  readonly credentials?: string | undefined;
}

/**
 * Runs one worker, from joining the start barrier to uploading its results.
 *
 * @param stopped Ends the load early. The results measured so far are still uploaded.
 * @throws ConductorError if the worker cannot join the run or upload its results
 */
export async function runWorker(task: WorkerTask, stopped: AbortSignal): Promise<void> {
  const { spec, worker } = task;
  const userExceptions = recordUserExceptions();
  const program = startConnector({ worker, workers: spec.workers, conductor: false });
  const loaded = { ...spec, endpoints: spec.endpoints.filter((endpoint) => !isTwin(endpoint)) };
  const system = await loadConnector(spec.system);
  const checkers = await loadCheckers(spec, task.specFolder);
  await program?.started;
  // A worker whose program has failed still joins the run, so that it can deliver the program's log.
  const connectorFailed = program?.failed ?? new AbortController().signal;
  for (const checker of checkers)
    await checker.beforeJoin?.({ spec, system, clock: systemClock, stop: AbortSignal.any([stopped, connectorFailed]) });
  const connector = await system.connect(loaded, { worker, credentials: task.credentials, connectorFailed });
  const secrets = [...(connector.secrets ?? []), ...connectorSecrets(), ...(await readSecretValues(task.credentials))];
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
    const offset = await conductor.clockOffset(stop, startAtMs - preparationMs);
    log("info", "every worker is there", { worker, startAtMs, ...offset });
    const stopLoad = AbortSignal.any([stop, connectorFailed]);
    const measured = await runPhases(task, {
      system,
      connector,
      checkers,
      conductor,
      startAtMs,
      machine: hostMachine({ conductor, offset, wallLead, stop: stopLoad }),
      stop: stopLoad,
      connectorFailed,
      runEnded: unwanted,
      beginTelemetry,
      over: over.signal,
      before,
      secrets,
    });
    const connectorExceptions = userExceptions();
    const result = {
      ...measured.result,
      ...(connectorExceptions.length > 0 && { connectorExceptions }),
      ...(program && { connector: program.report(startAtMs + spec.phases.warmupMs - offset.offsetMs) }),
    };
    const logs = program?.log ? { [connectorLogFile]: (path: string) => writeFile(path, program.log) } : {};
    await uploadResults(conductor, folder, { ...measured, result, files: { ...measured.files, ...logs } });
    const cpu = process.cpuUsage();
    log("info", "results are delivered", { worker, cpuSeconds: (cpu.user + cpu.system) / 1e6 });
  } finally {
    over.abort();
    await connector.close();
    program?.close();
    await conductor.close();
    await rm(folder, { recursive: true, force: true });
  }
}

async function uploadResults(conductor: ConductorClient, folder: string, output: WorkerOutput): Promise<void> {
  for (const [name, write] of Object.entries(resultFiles(output))) {
    await write(join(folder, name));
    await conductor.deliver(name, join(folder, name), deliveryLimitMs);
  }
  await conductor.done(deliveryLimitMs);
}
