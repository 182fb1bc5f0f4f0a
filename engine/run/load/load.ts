import { setTimeout as delay } from "node:timers/promises";
import { agentNamespaceOf, conductorName, namespaceOf } from "../../../components/names.ts";
import { runDeadlineSeconds } from "../../../components/workload/run-spec.ts";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import { incidentText } from "../../../schema/results/node-incidents.ts";
import type { RunStatus } from "../../../schema/run/conductor-api.ts";
import { coreApi, kubeConfigOf } from "../../../targets/kube-client.ts";
import { addSchedulerReasons } from "../../../targets/unschedulable-pods.ts";
import { retryClusterRequest } from "../../network/cluster/retry.ts";
import { journaledConductor, type RunJournal } from "../journal/journal.ts";
import { unmarkUncollected } from "../journal/uncollected.ts";
import type { RunContext } from "../request.ts";
import { retryOptions, warnWhereResultsAre } from "../request.ts";
import type { ConductorClient } from "./conductor-client.ts";
import { driverError } from "./driver-error.ts";
import { mayHaveResults, stopFailedRun } from "./failed-run.ts";
import { followRun } from "./follow.ts";
import { NodeWatch, nodeApi } from "./node-watch.ts";

interface ActiveRun {
  readonly conductor: ConductorClient;
  readonly journal: RunJournal;
  /** Settles when the drivers have exited, or the deployment has failed. */
  readonly deployed: Promise<void>;
  /** `superviseLoad` aborts this controller when the load starts. */
  readonly loadStarted: AbortController;
}

/**
 * Shows progress and watches the nodes until the load ends, and stops the load on an interrupt or a failure.
 *
 * @returns the final status, any node failures, and the error if the run failed but has results to judge
 */
export async function superviseLoad(request: RunContext, { conductor, journal, deployed, loadStarted }: ActiveRun) {
  const { reporter, signals } = request;
  const finished = new AbortController();
  // Without a conductor, there are no faults to stop.
  const stopLoad = () => void conductor.stop().catch(() => undefined);
  signals.command.addEventListener("abort", stopLoad, { once: true });
  const api = nodeApi(kubeConfigOf(request.target.connection));
  const nodes = new NodeWatch(api, namespaceOf(request.loaded.experiment.name), journal.reporter.warn);
  void nodes.run(finished.signal);
  const onStart = () => {
    loadStarted.abort();
    // The request can fail, because the failed node may be the conductor's.
    nodes.record((text) => void conductor.endInWarmUp(text).catch(() => undefined));
  };
  try {
    const completed = await Promise.race([
      followRun(
        journaledConductor(conductor, journal),
        { ...reporter, warn: journal.reporter.warn },
        onStart,
        finished.signal,
      ),
      deployed.then(() => waitForCompletion(request, conductor)),
    ]);
    signals.command.throwIfAborted(); // an interrupted run also reports "complete"
    await nodes.settle(signals.command);
    return { completed, nodes: nodes.observations, failure: undefined };
  } catch (failure) {
    await deployed.catch(() => undefined); // Wait for Pulumi to write its state first.
    const completed = await handleFailedRun(failure, request, conductor, loadStarted.signal.aborted).catch((error) => {
      const [incident] = nodes.incidents;
      if (incident === undefined || signals.command.aborted) throw error;
      throw new RunFailure(`run ${request.run} failed after ${incidentText(incident)}: ${messageOf(error)}`);
    });
    return { completed, nodes: nodes.observations, failure };
  } finally {
    finished.abort();
    signals.command.removeEventListener("abort", stopLoad);
    reporter.settle();
  }
}

/**
 * Stops a failed run.
 *
 * @returns the final status if some drivers uploaded results that can be judged
 * @throws the error, with its cause from a driver's log or from the conductor
 */
async function handleFailedRun(
  error: unknown,
  request: RunContext,
  conductor: ConductorClient,
  hasStarted: boolean,
): Promise<RunStatus> {
  const { loaded, target, run, results } = request;
  const cluster = coreApi(kubeConfigOf(target.connection));
  const namespace = namespaceOf(loaded.experiment.name);
  const why = await driverError(cluster, namespace, run).catch(() => undefined);
  try {
    return await stopFailedRun(why === undefined ? error : new RunFailure(why, { cause: error }), request, conductor);
  } catch (failure) {
    // The conductor knows only that a driver or a fault agent is missing.
    if (!hasStarted && failure !== error)
      for (const one of [namespace, agentNamespaceOf(namespace)]) await addSchedulerReasons(failure, cluster, one);
    if (!(await mayHaveResults(conductor))) await unmarkUncollected(results, loaded, run);
    else if (hasStarted) warnWhereResultsAre(request);
    throw failure;
  }
}

/** Waits for the run to end and returns its final status. */
export async function waitForCompletion(
  request: RunContext,
  conductor: ConductorClient,
  deadlineSeconds = runDeadlineSeconds(request.loaded.experiment),
): Promise<RunStatus> {
  const deadline = Date.now() + deadlineSeconds * 1000;
  while (Date.now() < deadline) {
    request.signals.command.throwIfAborted();
    const status = await retryClusterRequest(() => conductor.status(), retryOptions(request));
    if (status?.state === "complete") {
      return status;
    }
    if (status?.problem !== undefined) {
      throw new RunFailure(`run ${request.run}: ${status.problem}`);
    }
    await delay(250);
  }
  throw new RunFailure(
    `run ${request.run} timed out; see \`orrery pods ${conductorName} -e ${request.loaded.experiment.name}\``,
  );
}
