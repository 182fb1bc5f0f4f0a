/**
 * The stages of a run, in order: prepare, plan, check, deploy, load, collect, judge, clean up. Each stage has a folder here.
 * `orrery up` and studies reuse the first three (`setUp`); studies then repeat the next four (`executeRun`) on one stack.
 */

import { randomUUID } from "node:crypto";
import { resolve } from "node:path";
import { uncollectedRuns } from "../../analysis/results/run-folders.ts";
import { EnvironmentError, messageOf } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { kubeConfigOf } from "../../targets/kube-client.ts";
import { requireWritable } from "../../toolchain/file-errors.ts";
import { reportIngressRoutes } from "../network/cluster/ingress-routes.ts";
import type { StackLocks } from "../network/locks.ts";
import { requireWritableProject } from "../network/pulumi/project.ts";
import type { Session } from "../session.ts";
import { resultsName } from "../studies/slots/slot-names.ts";
import { destroyAfterRuns, keptStackText } from "./clean-up/clean-up.ts";
import { deploy } from "./deploy/deploy.ts";
import { StackHost } from "./deploy/stack-host.ts";
import { executeOnHost } from "./execute.ts";
import { openJournal } from "./journal/journal.ts";
import { unmarkUncollected } from "./journal/uncollected.ts";
import type { RunOutcome } from "./judge/judge.ts";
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
  await reportIngressRoutes(kubeConfigOf(ready.target.connection), loaded.experiment, session.reporter);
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

/** Runs the deploy, load, collect and judge stages on a stack. */
export async function executeRun(request: RunRequest): Promise<RunOutcome> {
  const { results, loaded, run, stack, target, reporter } = request;
  await stack.configure({ activeRun: run }); // `orrery watch` finds the run there.
  try {
    const journal = request.journal ?? (await openJournal(results, loaded, run, reporter));
    const host = new StackHost({ ...request, reporter: journal.reporter, connection: target.connection });
    return await executeOnHost(host, { ...request, journal });
  } finally {
    await stack.configure({ activeRun: undefined }).catch((error: unknown) => reporter.warn(messageOf(error)));
  }
}
