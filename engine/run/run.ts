/**
 * The stages of a run, in order: prepare, plan, check, deploy, load, collect, judge, clean up. Each stage has a folder here.
 * `orrery up` and studies reuse the first three (`setUp`); studies then repeat the next four (`executeRun`) on one stack.
 */

import { resolve } from "node:path";
import type { TargetConnection } from "../../components/cluster-target.ts";
import { namespaceOf } from "../../components/names.ts";
import { EnvironmentError, messageOf, RunFailure } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import type { NodeObservations } from "../../schema/results/node-incidents.ts";
import type { RunStatus } from "../../schema/run/conductor-api.ts";
import { requireImages } from "../../targets/images.ts";
import { coreApi, kubeConfigOf } from "../../targets/kube-client.ts";
import { fileError, requireWritable } from "../../toolchain/file-errors.ts";
import { retryClusterRequest } from "../network/cluster/retry.ts";
import { requireWritableProject } from "../network/pulumi/project.ts";
import { ExperimentStack } from "../network/pulumi/stack.ts";
import type { Session, TargetOptions } from "../session.ts";
import { requireNoSlotUser } from "../studies/slots/temporary-stacks.ts";
import { requireInitialData } from "./check/initial-data.ts";
import { requirePreflight, requireSupportedFaults } from "./check/preflight.ts";
import { requireFreeNamespace, requireSupportedChange } from "./check/stack-checks.ts";
import { destroyAfterRuns, keptStackText } from "./clean-up/clean-up.ts";
import { collect } from "./collect/collect.ts";
import { RunDeployment } from "./deploy/run-deployment.ts";
import { openJournal } from "./journal/journal.ts";
import { saveProjectCommit } from "./journal/project-commit.ts";
import { recordPods } from "./journal/record-pods.ts";
import { unmarkUncollected } from "./journal/uncollected.ts";
import type { RunOutcome } from "./judge/judge.ts";
import type { ConductorClient } from "./load/conductor-client.ts";
import { hasResults } from "./load/failed-run.ts";
import { conductorFor, superviseLoad, waitForCompletion } from "./load/load.ts";
import { describeData, planFor, planFromScratch, planOnCluster } from "./plan/plan.ts";
import { findCluster } from "./prepare/find-cluster.ts";
import { attachToCluster, programConfig } from "./prepare/stack.ts";
import { prepareRunningCluster, startClusterAndBuildImages } from "./prepare/target.ts";
import { newRunId, type ReadyStack, type RunRequest, retryOptions, warnWhereResultsAre } from "./request.ts";

export interface SetUpOptions extends TargetOptions {
  /** Destroys the deployed network if the experiment cannot use its data. */
  readonly discardData?: boolean;
  /** Destroys the deployed network and its data once all checks have passed. */
  readonly fresh?: boolean;
  /** Keeps the mark of a temporary stack. Without it, the network belongs to the user from now on. */
  readonly slotOf?: string | undefined;
}

export interface RunOnceOptions extends SetUpOptions {
  /** Results folder. */
  readonly results: string;
  /** Destroys the stack after the verdict, unless it was already deployed. */
  readonly destroy?: boolean;
  /** Receives the ID of the run, once its journal exists. */
  readonly onStart?: (run: string) => void;
  /** Receives the outcome before the network is destroyed. */
  readonly onVerdict?: (outcome: RunOutcome) => void;
}

/** Runs an experiment through all stages. */
export async function runOnce(loaded: LoadedExperiment, options: RunOnceOptions, session: Session): Promise<void> {
  const { reporter } = session;
  const results = resolve(options.results);
  await requireWritable(results, "Choose another results folder: --results <folder>.");
  await requireWritableProject();
  const run = newRunId(new Date());
  const journal = await openJournal(results, loaded, run, reporter);
  options.onStart?.(run);
  // Prepare, plan, check. If one of them fails, the run has not started and leaves no record.
  const ready = await setUp(loaded, options, { ...session, reporter: journal.reporter }).catch(async (error) => {
    journal.note({ failed: messageOf(error) });
    journal.close();
    await unmarkUncollected(results, loaded, run);
    throw error;
  });
  const { stack, target } = ready;

  // Deploy, load, collect, judge.
  try {
    const isDestroyedAfter = () => options.destroy === true && !ready.wasDeployed;
    const outcome = await executeRun({ loaded, ...ready, run, results, journal, isDestroyedAfter, ...session });
    options.onVerdict?.(outcome);
  } catch (error) {
    if (!(error instanceof EnvironmentError)) reporter.warn(keptStackText(stack.name));
    throw error;
  } finally {
    if (target.afterwards !== undefined) reporter.info(target.afterwards);
  }

  // Clean up.
  if (options.destroy === true) await destroyAfterRuns(ready, session);
}

/**
 * Runs the prepare, plan and check stages. It starts the cluster, builds images and, with `--discard-data` or
 * `--fresh`, may destroy the deployed network.
 */
export async function setUp(loaded: LoadedExperiment, given: SetUpOptions, session: Session): Promise<ReadyStack> {
  const { reporter, signals } = session;

  // Prepare and plan. If the cluster is already running, planning comes first, so that a change that loses data is
  // rejected before the slow image builds.
  const { chosen, name, running } = await findCluster(loaded, given, reporter);
  if (given.slotOf === undefined) await requireNoSlotUser(name);
  await requireSupportedFaults(chosen, running, loaded.experiment);
  const planOn = (cluster: TargetConnection) =>
    given.fresh === true ? planFromScratch(chosen, loaded) : planOnCluster(chosen, cluster, loaded, given.discardData);
  const early = running && (await planOn(running));
  if (early?.data.outcome !== "kept") await requireInitialData(loaded, session);
  const target = await (early === undefined
    ? startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session)
    : prepareRunningCluster(chosen, early.plan, session));
  const { plan, data } = early ?? (await planOn(target.connection));

  // Check. The stack is created only after the preflight checks pass.
  const [existing] = await Promise.all([
    ExperimentStack.open(name, target.pulumi, reporter),
    requirePreflight(chosen, target.connection, plan, reporter),
  ]);
  const stack = existing ?? (await ExperimentStack.create(name, target.pulumi, reporter));
  await attachToCluster(stack, target.connection, session);
  await requireFreeNamespace(stack, target.connection, loaded.experiment.name);
  if (data.changes.length > 0) describeData(data).forEach(reporter.info);
  if (data.outcome === "discarded" && !(await stack.isEmpty())) {
    await requireImages(chosen.module, chosen.settings, plan.images); // The deployment would check this too late.
    reporter.info(`destroying stack ${stack.name} and its data, to start a new network`);
    await stack.destroy(signals);
  }
  await requireSupportedChange(stack, loaded.experiment);

  await stack.configure({ ...(await programConfig(loaded)), ...target.config, slotOf: given.slotOf });
  const wasDeployed = (await stack.presence(target.connection)) === "deployed" && !(await stack.isLeftOver());
  return { stack, target, wasDeployed };
}

/** Runs the deploy, load, collect and judge stages, and records their progress in the run's journal. */
export async function executeRun(request: RunRequest): Promise<RunOutcome> {
  const { results, loaded, run, stack, reporter } = request;
  const { connection } = request.target;
  const conductor = await conductorFor(request);
  const journal = request.journal ?? (await openJournal(results, loaded, run, reporter));
  const deployment = new RunDeployment({ ...request, reporter: journal.reporter, connection });
  let hasSucceeded = false;
  const recording = new AbortController();
  void recordPods(coreApi(kubeConfigOf(connection)), namespaceOf(loaded.experiment.name), journal, recording.signal);
  try {
    await saveProjectCommit(request, reporter);

    // Deploy. `orrery watch` and a resumed study find the run in the stack's configuration.
    await stack.configure({ run });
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
    const outcome = await collectAndJudge(request, conductor, completed, nodes);
    await stack.configure({ run: undefined }); // the next `pulumi up` must not repeat the run
    return outcome;
  } catch (error) {
    journal.note({ failed: messageOf(error) });
    throw error;
  } finally {
    recording.abort();
    await deployment.close(hasSucceeded);
    journal.close();
  }
}

/**
 * Resumes a run whose command was killed: waits for the load to end, then collects and judges.
 *
 * @returns undefined if the conductor does not know the run, or the run never started or was aborted
 * @throws ServiceUnreachable if the conductor does not respond
 */
export async function resumeRun(request: RunRequest): Promise<RunOutcome | undefined> {
  const conductor = await conductorFor(request);
  const status = await retryClusterRequest(() => conductor.status(), { ...retryOptions(request), forMs: 60_000 });
  if (!hasResults(status)) return undefined;
  const outcome = await collectAndJudge(request, conductor, await waitForCompletion(request, conductor));
  await request.stack.configure({ run: undefined });
  return outcome;
}

/** These modules are imported lazily, because they load slowly. */
const importJudge = () => Promise.all([import("./judge/judge.ts"), import("./collect/diagnostics.ts")]);

async function collectAndJudge(
  request: RunRequest,
  conductor: ConductorClient,
  completed: RunStatus,
  nodes: NodeObservations = { incidents: [] },
) {
  try {
    const collected = await collect(request, conductor, completed, nodes);
    const [{ judgeRun }, { collectDiagnostics }] = await importJudge();
    return await judgeRun(collected.folder, null, (analysis) =>
      collectDiagnostics(request, conductor, collected, analysis),
    );
  } catch (error) {
    warnWhereResultsAre(request);
    const refused = fileError(error);
    throw refused === undefined ? error : new RunFailure(refused.message, { cause: error });
  }
}
