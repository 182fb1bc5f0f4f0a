import { setTimeout as delay } from "node:timers/promises";
import { AppsV1Api, type V1Pod } from "@kubernetes/client-node";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { namespaceOf } from "../../../components/names.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { apiErrorText, coreApi, kubeConfigOf } from "../../../targets/kube-client.ts";
import { runInPod } from "../../../targets/pod-script.ts";
import {
  addSchedulerReasons,
  createSchedulingCheck,
  type SchedulingFailure,
} from "../../../targets/unschedulable-pods.ts";
import type { DriftedObject } from "../../network/drift/find-drift.ts";
import { describeDrift } from "../../network/drift/find-drift.ts";
import { restoreObjects } from "../../network/drift/restore.ts";
import { waitForRollouts } from "../../network/drift/rollouts.ts";
import type { LeasedStack } from "../../network/lease.ts";
import { withRedaction } from "../../redaction/redacted-session.ts";
import type { Session } from "../../session.ts";
import { placeOf } from "../request.ts";
import { createDeploymentPoller } from "./deployment-watch.ts";
import { failedSetupText } from "./failed-setup.ts";
import { failingProgramText, type ProgramAccess } from "./failing-program.ts";
import { createMemberReplacer } from "./outdated-members.ts";
import { createDeadlockFinder } from "./peer-deadlock.ts";
import { refusedImageText } from "./refused-image.ts";
import { StartupFailure } from "./startup-failure.ts";

const pollMs = 2_000;
/** A single failed poll is normal, for example if a pod disappears between two requests. */
const errorsBeforeWarning = 2;

export interface WatchedNetwork extends Session {
  readonly connection: TargetConnection;
  readonly loaded: LoadedExperiment;
}

/** Inputs of {@link deploy}. */
export interface Deployment extends WatchedNetwork {
  readonly stack: Pick<LeasedStack, "up" | "drift">;
}

/** Starts pods. It adds the images that it deploys to `images`. */
type Work = (signals: Session["signals"], images: Set<string>) => Promise<void>;

/** Deploys a network, without a run. */
export async function deploy(deployment: Deployment): Promise<void> {
  const { stack, connection, loaded } = deployment;
  const never = new AbortController().signal;
  await withStartupWatch(deployment, never, (signals, images) => stack.up(connection, loaded, signals, images));
}

/** Undoes the changes that were made by hand, and deploys the network. The update covers those that a refresh has absorbed. */
export async function restoreAndDeploy(deployment: Deployment, drift: readonly DriftedObject[]): Promise<void> {
  const { stack, connection, loaded, reporter } = deployment;
  const place = placeOf({ target: { connection }, loaded });
  for (const line of describeDrift(drift)) reporter.info(`restoring ${line}`);
  await withStartupWatch(deployment, new AbortController().signal, async (signals, images) => {
    const session = { reporter, signals };
    await restoreObjects(place, drift, session);
    await stack.up(connection, loaded, signals, images, { overwrites: true });
    await restoreObjects(place, await stack.drift(connection), session); // A failed update can have hidden further changes.
    await waitForRollouts(place, session);
  });
}

/**
 * Reports the progress of pods while `work` starts them. Pulumi would wait ten minutes for a missing image or a crashing
 * program, so it is stopped as soon as the failure is certain. The next update resumes from there.
 *
 * @param started Aborted when the load starts, which ends the monitoring of pod startup
 * @throws StartupFailure that names the image or includes the program's last log lines
 * @throws SchedulingFailure with the scheduler's reason
 */
export async function withStartupWatch(deployment: WatchedNetwork, started: AbortSignal, work: Work): Promise<void> {
  const place = placeOf({ target: deployment, loaded: deployment.loaded });
  await withRedaction(deployment, place, (redacted) => watchStartup(redacted, started, work));
}

async function watchStartup(deployment: WatchedNetwork, started: AbortSignal, work: Work): Promise<void> {
  const { loaded, signals } = deployment;
  const startedAtMs = Date.now();
  const images = new Set<string>(); // Filled with the images being deployed as the update progresses.
  const ended = new AbortController();
  const startupFailure = new AbortController();
  const watching = superviseStartup(deployment, images, AbortSignal.any([started, ended.signal])).then((failure) => {
    // A second interrupt would end pulumi before it has written its state.
    if (failure === undefined || signals.command.aborted) return;
    startupFailure.abort(typeof failure === "string" ? new StartupFailure(failure) : failure);
  });
  const children = AbortSignal.any([signals.children, startupFailure.signal]);
  try {
    await work({ ...signals, children }, images);
  } catch (error) {
    const reason = startupFailure.signal.aborted ? startupFailure.signal.reason : error;
    const hasJobs = ["setup", "afterStart", "deploy"].some((field) => field in loaded.experiment.network);
    if (signals.command.aborted) throw reason;
    const { core, namespace, access } = clusterOf(deployment);
    if (!startupFailure.signal.aborted && !started.aborted) await addSchedulerReasons(reason, core, namespace);
    if (!hasJobs) throw reason;
    // Ignore this error, because `reason` already reports the cause.
    const { items } = await core.listNamespacedPod({ namespace }).catch(() => ({ items: [] }));
    const failure = await failedSetupText(access, items, startedAtMs);
    throw failure === undefined ? reason : new StartupFailure(failure);
  } finally {
    ended.abort();
    await watching;
  }
}

function clusterOf({ connection, loaded }: WatchedNetwork) {
  const config = kubeConfigOf(connection);
  const core = coreApi(config);
  const apps = config.makeApiClient(AppsV1Api);
  const namespace = namespaceOf(loaded.experiment.name);
  const access: ProgramAccess = {
    log: (request) => core.readNamespacedPodLog(request),
    run: (pod, command) => runInPod({ config, namespace, pod }, command),
  };
  return { core, apps, namespace, access };
}

/**
 * Reports pod progress and replaces stuck members of an earlier revision, until `stop` is aborted.
 *
 * @returns the reason if a pod can never start
 */
async function superviseStartup(
  deployment: WatchedNetwork,
  images: ReadonlySet<string>,
  stop: AbortSignal,
): Promise<string | SchedulingFailure | undefined> {
  const { reporter, connection } = deployment;
  const { core, apps, namespace, access } = clusterOf(deployment);
  const poll = createDeploymentPoller(core, namespace, reporter, access);
  const replaceOutdated = createMemberReplacer({ core, apps }, namespace, reporter);
  const checkScheduling = createSchedulingCheck(core, namespace);
  const findDeadlock = createDeadlockFinder({ core, apps, access }, deployment.loaded.experiment, reporter);
  let earlierUids: ReadonlySet<string | undefined> | undefined;
  // The update may not have reached a pod of an earlier deployment yet, and may then correct it.
  const isAwaited = ({ metadata, spec }: V1Pod) =>
    !earlierUids?.has(metadata?.uid) || images.has(spec?.containers[0]?.image ?? "");
  const supervise = async () => {
    const snapshot = await poll();
    earlierUids ??= new Set(snapshot.pods.map(({ metadata }) => metadata?.uid));
    const pods = await replaceOutdated(snapshot);
    return (
      refusedImageText(pods, snapshot.warnings, images, connection.name) ??
      (await findDeadlock({ ...snapshot, pods })) ??
      (await failingProgramText(access, { ...snapshot, pods }, images)) ??
      (await checkScheduling(pods.filter(isAwaited)))
    );
  };
  let consecutiveErrors = 0;
  while (!stop.aborted) {
    const pollStartMs = performance.now();
    try {
      const failure = await supervise();
      if (failure !== undefined) return failure;
      consecutiveErrors = 0;
    } catch (error) {
      // The deployment does not depend on this loop, and Pulumi fails by itself if the cluster stays unreachable.
      consecutiveErrors += 1;
      if (consecutiveErrors === errorsBeforeWarning) {
        reporter.warn(`cannot check the pods in namespace ${namespace}; still trying: ${apiErrorText(error)}`);
      }
    }
    // Back off after slow responses, because listing a large network is expensive.
    const pauseMs = Math.max(pollMs, Math.min(10_000, 5 * (performance.now() - pollStartMs)));
    await delay(pauseMs, undefined, { signal: stop }).catch(() => undefined); // an abort ends the loop
  }
  return undefined;
}
