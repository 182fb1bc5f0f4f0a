import { existsSync } from "node:fs";
import { join, relative } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { conductorName, namespaceOf } from "../../components/names.ts";
import { runDeadlineSeconds } from "../../components/workload/run-spec.ts";
import { messageOf, RunFailure } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import type { RunStatus } from "../../schema/run.ts";
import { coreApi, kubeConfigOf } from "../../targets/kube-client.ts";
import { fileError } from "../../toolchain/file-errors.ts";
import { type AskAgainOptions, askAgain } from "../cluster/cluster-client.ts";
import { deploy } from "../deployment/deploy.ts";
import type { PreparedTarget } from "../deployment/targets.ts";
import type { ExperimentStack } from "../stack/stack.ts";
import type { Session } from "../terminal/session.ts";
import { type ConductorClient, conductorOf } from "./conductor-client.ts";
import { driverError } from "./driver-error.ts";
import { describeEnvironment } from "./environment.ts";
import { hasResults, mayHaveResults, stopFailed } from "./failed-run.ts";
import { followRun } from "./follow.ts";
import { beginJournal, notedConductor, type RunJournal } from "./journal.ts";
import type { RunOutcome } from "./judge.ts";
import { notePods } from "./note-pods.ts";
import { askThrough, observedFiles } from "./observed.ts";
import { forgetUncollected } from "./uncollected.ts";

/** Inputs of one run. */
export interface RunRequest extends Session {
  readonly loaded: LoadedExperiment;
  readonly target: PreparedTarget;
  readonly stack: ExperimentStack;
  readonly run: string;
  /** Folder results go below. */
  readonly results: string;
  /** Of this run, where it was begun already. */
  readonly journal?: RunJournal;
}

/** A run id that sorts by time: `20261121-101500`, UTC. */
export function newRunId(now: Date): string {
  return now.toISOString().slice(0, 19).replaceAll(/[-:]/g, "").replace("T", "-");
}

/** Deploys, runs, collects and judges, and keeps a journal of it. */
export async function carryOut(request: RunRequest): Promise<RunOutcome> {
  const { results, loaded, run, target } = request;
  const conductor = await conductorFor(request);
  const journal = request.journal ?? (await beginJournal(results, loaded, run, request.console));
  const noting = new AbortController();
  const cluster = coreApi(kubeConfigOf(target.connection));
  void notePods(cluster, namespaceOf(loaded.experiment.name), journal, noting.signal);
  try {
    return await deployAndRun(request, conductor, journal);
  } catch (error) {
    journal.note({ failed: messageOf(error) });
    throw error;
  } finally {
    noting.abort();
    journal.close();
  }
}

/** `pulumi up` starts the drivers, and ends some seconds after they have delivered. */
async function deployAndRun(request: RunRequest, conductor: ConductorClient, journal: RunJournal): Promise<RunOutcome> {
  const { target, stack, run, console, signals } = request;
  await stack.configure({ run });

  const [started, over] = [new AbortController(), new AbortController()];
  const stopLoad = () => void conductor.stop().catch(() => undefined); // without a conductor there are no faults
  signals.command.addEventListener("abort", stopLoad, { once: true });
  const { connection } = target;
  const deployed = deploy({ ...request, console: journal.console, connection }, started.signal); // once started, pods end by faults and are not waited for
  let completed: RunStatus;
  let failure: unknown;
  try {
    completed = await Promise.race([
      followRun(notedConductor(conductor, journal), console, () => started.abort(), over.signal),
      deployed.then(() => untilComplete(request, conductor)),
    ]);
    signals.command.throwIfAborted(); // a run that was stopped is complete, too
  } catch (error) {
    await deployed.catch(() => undefined); // pulumi writes its state first
    failure = error;
    completed = await endFailed(error, request, conductor, started.signal.aborted);
  } finally {
    over.abort();
    signals.command.removeEventListener("abort", stopLoad);
    console.settle();
  }

  journal.note({ doing: "collecting the results" });
  const collected = collect(request, conductor, completed);
  const [, deployment] = await Promise.allSettled([collected, deployed]);
  const outcome = await collected;
  if (deployment.status === "rejected" && deployment.reason !== failure) {
    console.warn(`run ${run} was complete before its deployment ended in error: ${messageOf(deployment.reason)}`);
  }
  await stack.configure({ run: undefined }); // carried out: the next `pulumi up` is not to begin it again
  return outcome;
}

/**
 * Stops a run that failed.
 *
 * @returns its state where some drivers delivered, so that it can be judged
 * @throws the error, explained by the log of a driver or by the conductor
 */
async function endFailed(
  error: unknown,
  request: RunRequest,
  conductor: ConductorClient,
  hasBegun: boolean,
): Promise<RunStatus> {
  const { loaded, target, run, results } = request;
  const cluster = coreApi(kubeConfigOf(target.connection));
  const why = await driverError(cluster, namespaceOf(loaded.experiment.name), run).catch(() => undefined);
  try {
    return await stopFailed(why === undefined ? error : new RunFailure(why, { cause: error }), request, conductor);
  } catch (failure) {
    if (!(await mayHaveResults(conductor))) await forgetUncollected(results, loaded, run);
    else if (hasBegun) tellResults(request);
    throw failure;
  }
}

/**
 * Takes up a run whose command died: waits for its end, collects and judges it.
 *
 * @returns undefined where the conductor does not know it, or it never began or was broken off
 * @throws ServiceUnreachable while the conductor does not answer
 */
export async function takeUp(request: RunRequest): Promise<RunOutcome | undefined> {
  const conductor = await conductorFor(request);
  const status = await askAgain(() => conductor.status(), { ...patienceOf(request), forMs: 60_000 });
  if (!hasResults(status)) return undefined;
  const outcome = await collect(request, conductor, await untilComplete(request, conductor));
  await request.stack.configure({ run: undefined });
  return outcome;
}

/** @throws RunFailure when the stack has no root secret, from which the run's token is made */
const conductorFor = async ({ stack, target, loaded, run }: RunRequest): Promise<ConductorClient> =>
  conductorOf(target.connection, loaded.experiment.name, run, await stack.rootSecret());

/** Collects and judges a run whose load is over. */
async function collect(request: RunRequest, conductor: ConductorClient, completed: RunStatus): Promise<RunOutcome> {
  try {
    return await collectAndJudge(request, conductor, completed);
  } catch (error) {
    tellResults(request);
    const refused = fileError(error);
    throw refused === undefined ? error : new RunFailure(refused.message, { cause: error });
  }
}

/** Says where the results are of a run whose command fails. */
function tellResults({ results, loaded, run, console }: RunRequest): void {
  const id = `${loaded.experiment.name}/${run}`;
  const folder = relative(process.cwd(), results);
  const argument = folder === "results" ? id : `${id} --results ${folder}`;
  console.warn(
    existsSync(join(results, id))
      ? `the results of run ${run} are in ${join(folder, id)}; \`orrery report ${argument}\` judges them`
      : `the results of run ${run} are still in the cluster; \`orrery collect ${argument}\` fetches and judges them`,
  );
}

async function collectAndJudge(
  request: RunRequest,
  conductor: ConductorClient,
  completed: RunStatus,
): Promise<RunOutcome> {
  const { loaded, run, console } = request;
  const kubeconfig = kubeConfigOf(request.target.connection);
  const namespace = namespaceOf(loaded.experiment.name);
  const folder = join(request.results, loaded.experiment.name, run);
  const patience = patienceOf(request);
  const environment = await askAgain(() => describeEnvironment(kubeconfig, namespace, request.target), patience);
  // A run can be collected long after its end.
  const endMs = Math.max(...completed.workers.map(({ doneAtMs }) => doneAtMs ?? completed.nowMs));
  const observed = await observedFiles(
    askThrough(kubeconfig, namespace),
    loaded.experiment,
    { run, window: { fromMs: completed.startAtMs ?? completed.nowMs, toMs: endMs } },
    console.warn,
  );
  const described = { "environment.json": `${JSON.stringify(environment, null, 2)}\n` };
  await conductor.collect(folder, { "experiment.yaml": loaded.source, ...described, ...observed }, patience);
  const { judge } = await import("./judge.ts"); // reports load slowly, and are not needed before the load
  return await judge(folder);
}

/** After the load one failed request must not lose the run. */
const patienceOf = ({ signals, console }: RunRequest): AskAgainOptions => ({
  signal: signals.command,
  warn: console.warn,
});

/** Waits for the end of the run; answers with the state it ended in. */
async function untilComplete(request: RunRequest, conductor: ConductorClient): Promise<RunStatus> {
  const deadline = Date.now() + runDeadlineSeconds(request.loaded.experiment) * 1000;
  while (Date.now() < deadline) {
    request.signals.command.throwIfAborted();
    const status = await askAgain(() => conductor.status(), patienceOf(request));
    if (status?.state === "complete") {
      return status;
    }
    if (status?.problem !== undefined) {
      throw new RunFailure(`run ${request.run}: ${status.problem}`);
    }
    await delay(250);
  }
  throw new RunFailure(
    `run ${request.run} did not end in time; \`kubectl logs deployment/${conductorName}\` says more`,
  );
}
