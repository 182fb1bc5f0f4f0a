/**
 * The stages of a run, in order: prepare, plan, check, deploy, load, collect, judge, clean up. Each stage has a folder here.
 * `orrery up` and studies reuse the first three (`setUp`); studies then repeat the next four (`executeRun`) on one stack.
 */

import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { uncollectedRuns } from "../../analysis/results/run-folders.ts";
import { namespaceOf } from "../../components/names.ts";
import { EnvironmentError, messageOf } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { coreApi, kubeConfigOf } from "../../targets/kube-client.ts";
import { requireWritable } from "../../toolchain/file-errors.ts";
import type { StackLocks } from "../network/locks.ts";
import { requireWritableProject } from "../network/pulumi/project.ts";
import type { Session } from "../session.ts";
import { resultsName } from "../studies/slots/slot-names.ts";
import { destroyAfterRuns, keptStackText } from "./clean-up/clean-up.ts";
import { deploy } from "./deploy/deploy.ts";
import { RunDeployment } from "./deploy/run-deployment.ts";
import { collectAndJudge, importJudge } from "./finish.ts";
import { describeRun } from "./journal/description.ts";
import { openJournal } from "./journal/journal.ts";
import { projectCommit } from "./journal/project-commit.ts";
import { recordPods } from "./journal/record-pods.ts";
import { unmarkUncollected } from "./journal/uncollected.ts";
import type { RunOutcome } from "./judge/judge.ts";
import { conductorFor, superviseLoad } from "./load/load.ts";
import { type ReadyStack, type RunRequest, runIdSequence } from "./request.ts";
import type { SetUpOptions } from "./set-up.ts";
import { setUp } from "./set-up.ts";

export interface RunOnceOptions extends SetUpOptions {
  /** Results folder. */
  readonly results: string;
  /** Destroys the stack after the verdict, unless it was already deployed. */
  readonly destroy?: boolean;
}

/** Deploys a network without a run. Changes that were made by hand cause only a warning. */
export async function deployNetwork(
  loaded: LoadedExperiment,
  options: SetUpOptions,
  locks: StackLocks,
  session: Session,
): Promise<ReadyStack> {
  const ready = await setUp(loaded, { drift: "allow", ...options }, locks, session);
  await deploy({ ...session, stack: ready.stack, connection: ready.target.connection, loaded });
  return ready;
}

/** Runs an experiment through all stages. The event `verdict` comes before the network is destroyed. */
export async function runOnce(
  loaded: LoadedExperiment,
  options: RunOnceOptions,
  locks: StackLocks,
  session: Session,
): Promise<RunOutcome> {
  const { reporter } = session;
  const results = resolve(options.results);
  await requireWritable(results, "Choose another results folder: --results <folder>.");
  await requireWritableProject();
  const run = runIdSequence(await uncollectedRuns(results, resultsName(loaded)))(new Date());
  const journal = await openJournal(results, loaded, run, reporter);
  reporter.emit({ type: "run-started", run });

  // Prepare, plan, check. If one of them fails, the run has not started and leaves no record.
  const { destroy = false, claim = destroy ? { id: randomUUID() } : undefined } = options;
  const journaled = { ...session, reporter: journal.reporter };
  const ready = await setUp(loaded, { ...options, claim }, locks, journaled).catch(async (error) => {
    journal.note({ failed: messageOf(error) });
    journal.close();
    await unmarkUncollected(results, loaded, run);
    throw error;
  });
  const { network, stack, target } = ready;

  // Deploy, load, collect, judge.
  let outcome: RunOutcome;
  try {
    const isDestroyedAfter = () => destroy && network.isOwned;
    outcome = await executeRun({
      loaded,
      stack,
      target,
      run,
      results,
      journal,
      isDestroyedAfter,
      drift: options.drift,
      ...session,
    });
    reporter.emit({ type: "verdict", outcome });
  } catch (error) {
    if (!(error instanceof EnvironmentError) && claim?.slotOf === undefined) reporter.warn(keptStackText(stack.name));
    throw error;
  } finally {
    if (target.afterwards !== undefined) reporter.info(target.afterwards);
  }

  // Clean up.
  if (destroy) await destroyAfterRuns(ready, reporter);
  return outcome;
}

/** Runs the deploy, load, collect and judge stages, and records their progress in the run's journal. */
export async function executeRun(request: RunRequest): Promise<RunOutcome> {
  const { results, loaded, run, stack, reporter } = request;
  const { connection } = request.target;
  const conductor = await conductorFor(request);
  const journal = request.journal ?? (await openJournal(results, loaded, run, reporter));
  const description = describeRun(loaded, request.target, { commit: await projectCommit(request, reporter) });
  const deployment = new RunDeployment({ ...request, reporter: journal.reporter, connection, description });
  let hasSucceeded = false;
  const recording = new AbortController();
  void recordPods(coreApi(kubeConfigOf(connection)), namespaceOf(loaded.experiment.name), journal, recording.signal);
  try {
    // Deploy. `orrery watch` finds the run in the stack's configuration.
    await stack.configure({ activeRun: run });
    const loadStarted = new AbortController();
    // The judge loads while the drivers start. The later import reports any error.
    const deployed = deployment.execute(loadStarted.signal, () => void importJudge().catch(() => undefined));

    // Load.
    const { completed, nodes, failure } = await superviseLoad(request, {
      conductor,
      journal,
      deployed,
      loadStarted,
    });
    hasSucceeded = failure === undefined;

    // Collect and judge while the drivers exit.
    deployed.catch((error: unknown) => {
      if (error === failure || request.signals.command.aborted) return;
      reporter.warn(`run ${run} completed, but its deployment then failed: ${messageOf(error)}`);
    });
    journal.note({ doing: "collecting the results" });
    return await collectAndJudge(request, conductor, { completed, nodes, description: deployment.description });
  } catch (error) {
    journal.note({ failed: messageOf(error) });
    throw error;
  } finally {
    recording.abort();
    await deployment.close(hasSucceeded);
    journal.close();
    await stack.configure({ activeRun: undefined }).catch((error: unknown) => reporter.warn(messageOf(error)));
  }
}
