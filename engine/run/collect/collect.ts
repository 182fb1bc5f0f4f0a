import { join } from "node:path";
import { ApiException } from "@kubernetes/client-node";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import { messageOf } from "../../../schema/errors.ts";
import { logFile, needsLogs } from "../../../schema/logs/log-format.ts";
import type { NodeObservations } from "../../../schema/results/node-incidents.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import { retryClusterRequest } from "../../network/cluster/retry.ts";
import type { Redacted } from "../../redaction/redacted-session.ts";
import { type FileFilter, isRawOutput, RunFolderRedactor } from "../../redaction/run-folder.ts";
import { resultsName } from "../../studies/slots/slot-names.ts";
import type { RunDescription } from "../journal/description.ts";
import type { ConductorClient } from "../load/conductor-client.ts";
import type { RunContext } from "../request.ts";
import { placeOf, retryOptions } from "../request.ts";
import { locateConnectorExceptions } from "./connector-locations.ts";
import { describeEnvironment } from "./environment.ts";
import { collectTelemetryFiles, createTelemetryClient } from "./telemetry.ts";

export interface EndedRun {
  readonly completed: RunStatus;
  readonly nodes: NodeObservations;
  readonly description: RunDescription;
}

export interface CollectedRun {
  readonly folder: string;
  /** The filter that later downloads of the run must also pass. */
  readonly filter: FileFilter;
}

/** Downloads the results, metrics and traces of a completed run. */
export async function collect(
  request: RunContext & Redacted,
  conductor: ConductorClient,
  { completed, nodes, description }: EndedRun,
): Promise<CollectedRun> {
  const { loaded, run, reporter } = request;
  const { config: kubeconfig, namespace } = placeOf(request);
  const folder = join(request.results, resultsName(loaded), run);
  const retry = retryOptions(request);
  // Use the workers' finish times rather than the current time, because a run can be collected long after it ended.
  const endMs = Math.max(...completed.workers.map(({ doneAtMs }) => doneAtMs ?? completed.nowMs));
  const window = { fromMs: completed.startAtMs ?? completed.nowMs, toMs: endMs };
  const cluster = await retryClusterRequest(
    () => describeEnvironment(kubeconfig, namespace, description.environment, { ...window, ...nodes }),
    retry,
  );
  const environment = {
    ...cluster,
    deployedAs: loaded.slot && loaded.experiment.name,
    networksBeside: request.networksBeside?.() || undefined,
  };
  const observed = await collectTelemetryFiles(
    createTelemetryClient(kubeconfig, namespace),
    loaded.experiment,
    { run, window },
    reporter.warn,
  );
  const described = { "environment.json": jsonText(environment) };
  const filter = await createFileFilter(request);
  await conductor.collect(folder, { "experiment.yaml": loaded.source, ...described, ...observed }, retry, filter);
  const connectorLocations = await locateConnectorExceptions(folder, loaded.experiment).catch((error: unknown) => {
    reporter.warn(`cannot find the source lines of the connector's exceptions: ${messageOf(error)}`);
  });
  if (connectorLocations !== undefined) {
    const located = Buffer.from(jsonText({ ...environment, connectorLocations }));
    const stored = await filter.file("environment.json", located);
    if (stored !== undefined) await writeAtomically(join(folder, "environment.json"), stored.toString());
  }
  return { folder, filter };
}

/** Returns the filter that keeps secret values out of the run folder. */
async function createFileFilter(request: RunContext & Redacted): Promise<FileFilter> {
  const { loaded, redaction, secretImages } = request;
  const patterns = loaded.experiment.objectives.flatMap(({ log }) => log ?? []);
  const filter = new RunFolderRedactor(redaction.redactor, { patterns, secretImages });
  try {
    await retryClusterRequest(() => redaction.readSecrets(), retryOptions(request));
    return filter;
  } catch (error) {
    if (!(error instanceof ApiException && error.code === 403)) throw error;
    const keepsLogs = needsLogs(loaded.experiment);
    const result = keepsLogs
      ? "The logs are saved unchanged, and captures are not saved"
      : "Logs and captures are not saved";
    request.reporter.warn(
      `you may not list the namespace's Secrets, so their keys cannot be removed from the members' output. ${result}`,
    );
    const isDropped = (path: string) => isRawOutput(path) || (path === logFile && !keepsLogs);
    return {
      file: async (path, content) => (isDropped(path) ? undefined : await filter.file(path, content)),
      complete: (folder) => filter.complete(folder),
    };
  }
}

const jsonText = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
