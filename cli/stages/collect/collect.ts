import { join } from "node:path";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import { namespaceOf } from "../../../components/names.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { NodeObservations } from "../../../schema/results/node-incidents.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { retryClusterRequest } from "../../cluster/retry.ts";
import { savedProjectCommit } from "../../journal/project-commit.ts";
import type { ConductorClient } from "../load/conductor-client.ts";
import { type RunRequest, retryOptions } from "../request.ts";
import { locateConnectorExceptions } from "./connector-locations.ts";
import { describeEnvironment } from "./environment.ts";
import { collectTelemetryFiles, createTelemetryClient } from "./telemetry.ts";

/** Downloads the results, metrics and traces of a completed run, and returns the run folder. */
export async function collect(
  request: RunRequest,
  conductor: ConductorClient,
  completed: RunStatus,
  nodes: NodeObservations,
): Promise<string> {
  const { loaded, run, console } = request;
  const kubeconfig = kubeConfigOf(request.target.connection);
  const namespace = namespaceOf(loaded.experiment.name);
  const folder = join(request.results, loaded.experiment.name, run);
  const retry = retryOptions(request);
  // Use the workers' finish times rather than the current time, because a run can be collected long after it ended.
  const endMs = Math.max(...completed.workers.map(({ doneAtMs }) => doneAtMs ?? completed.nowMs));
  const window = { fromMs: completed.startAtMs ?? completed.nowMs, toMs: endMs };
  const cluster = await retryClusterRequest(
    () => describeEnvironment(kubeconfig, namespace, request.target, { ...window, ...nodes }),
    retry,
  );
  const environment = { ...cluster, commit: await savedProjectCommit(request) };
  const observed = await collectTelemetryFiles(
    createTelemetryClient(kubeconfig, namespace),
    loaded.experiment,
    { run, window },
    console.warn,
  );
  const described = { "environment.json": jsonText(environment) };
  await conductor.collect(folder, { "experiment.yaml": loaded.source, ...described, ...observed }, retry);
  const connectorLocations = await locateConnectorExceptions(folder, loaded.experiment).catch((error: unknown) => {
    console.warn(`cannot find the source lines of the connector's exceptions: ${messageOf(error)}`);
  });
  if (connectorLocations !== undefined) {
    await writeAtomically(join(folder, "environment.json"), jsonText({ ...environment, connectorLocations }));
  }
  return folder;
}

const jsonText = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;
