/** Creates, watches and removes the Kubernetes objects of a run, which are not in the stack's state. */

import { setTimeout as delay } from "node:timers/promises";
import { BatchV1Api, type KubeConfig, type KubernetesObject, NetworkingV1Api } from "@kubernetes/client-node";
import { managedByLabel, runLabel } from "../../../components/kubernetes/labels.ts";
import { formatNameList, RunFailure } from "../../../schema/errors.ts";
import { coreApi, ifFound } from "../../../targets/kube-client.ts";
import { type ClusterRetryOptions, retryClusterRequest } from "./retry.ts";

export interface RunPlace {
  readonly config: KubeConfig;
  readonly namespace: string;
}

const manager = "orrery";
/** Drivers have a grace period of 30 s, so only a pod on a failed node takes this long. */
const stopTimeoutMs = 300_000;
/** The conductor reports the end of a run, so this interval delays only the report of a failed driver. */
const jobPollMs = 2_000;

/**
 * Creates the objects of a `WorkloadRun`. The ConfigMap owns the Secret and the NetworkPolicy, so Kubernetes deletes
 * them with it.
 *
 * @returns the name of the Job
 */
export async function createRunObjects(
  { config, namespace }: RunPlace,
  objects: readonly KubernetesObject[],
): Promise<string> {
  const kinds = objects.map(({ kind }) => kind).sort();
  if (kinds.join() !== "ConfigMap,Job,NetworkPolicy,Secret") throw new Error(`a run has unexpected objects: ${kinds}`);
  const requestFor = (kind: string, defaults: KubernetesObject["metadata"] = {}) => {
    const { metadata, ...object } = objects.find((one) => one.kind === kind) ?? {};
    const labels = { ...metadata?.labels, [managedByLabel]: manager };
    return { namespace, body: { ...object, metadata: { ...defaults, ...metadata, labels } } };
  };
  const core = coreApi(config);
  const { name = "", uid = "" } = (await core.createNamespacedConfigMap(requestFor("ConfigMap"))).metadata ?? {};
  const owned = { name, ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name, uid }] };
  await Promise.all([
    core.createNamespacedSecret(requestFor("Secret", owned)),
    config.makeApiClient(NetworkingV1Api).createNamespacedNetworkPolicy(requestFor("NetworkPolicy", owned)),
  ]);
  const job = await config.makeApiClient(BatchV1Api).createNamespacedJob(requestFor("Job"));
  return job.metadata?.name ?? "";
}

/** Starts deleting the objects that {@link createRunObjects} has created. */
export async function removeRunObjects({ config, namespace }: RunPlace): Promise<void> {
  const core = coreApi(config);
  const batch = config.makeApiClient(BatchV1Api);
  const query = { namespace, labelSelector: `${runLabel},${managedByLabel}=${manager}` };
  const requestFor = ({ metadata }: KubernetesObject) => ({
    namespace,
    name: metadata?.name ?? "",
    propagationPolicy: "Background",
  });
  const [jobs, specs] = await Promise.all([batch.listNamespacedJob(query), core.listNamespacedConfigMap(query)]);
  for (const job of jobs.items) await ifFound(batch.deleteNamespacedJob(requestFor(job)));
  for (const spec of specs.items) await ifFound(core.deleteNamespacedConfigMap(requestFor(spec)));
}

/** Returns false once a later deployment, or a user, has deleted the Job of a run's drivers. */
export async function hasJob({ config, namespace }: RunPlace, run: string): Promise<boolean> {
  const query = { namespace, labelSelector: `${runLabel}=${run}` };
  return (await config.makeApiClient(BatchV1Api).listNamespacedJob(query)).items.length > 0;
}

/** Waits until the drivers of earlier runs have stopped, because they would write the same keys as a new run. */
export async function waitForEarlierDrivers({ config, namespace }: RunPlace, signal: AbortSignal): Promise<void> {
  const query = { namespace, labelSelector: runLabel, fieldSelector: "status.phase!=Succeeded,status.phase!=Failed" };
  const endMs = performance.now() + stopTimeoutMs;
  for (;;) {
    const { items } = await coreApi(config).listNamespacedPod(query);
    if (items.length === 0) return;
    if (performance.now() > endMs) {
      const names = formatNameList(items.map(({ metadata }) => metadata?.name ?? ""));
      throw new RunFailure(
        `The drivers ${names} of an earlier run in ${namespace} have not stopped after ${stopTimeoutMs / 60_000} minutes. ` +
          "Check their nodes, and run the command again once the pods are gone.",
      );
    }
    await delay(200, undefined, { signal });
  }
}

/**
 * Waits until a Job has completed. The Job's own deadline limits the wait.
 *
 * @throws RunFailure if the Job fails or is deleted
 */
export async function waitForJob(
  { config, namespace }: RunPlace,
  name: string,
  retry: ClusterRetryOptions,
): Promise<void> {
  const batch = config.makeApiClient(BatchV1Api);
  for (;;) {
    const job = await retryClusterRequest(() => ifFound(batch.readNamespacedJob({ namespace, name })), retry);
    const subject = `the drivers' Job ${name} in ${namespace}`;
    if (job === undefined) throw new RunFailure(`${subject} was deleted during the run`);
    const conditions = job.status?.conditions?.filter(({ status }) => status === "True") ?? [];
    if (conditions.some(({ type }) => type === "Complete")) return;
    const failed = conditions.find(({ type }) => type === "Failed");
    if (failed !== undefined) throw new RunFailure(`${subject} failed: ${failed.reason}: ${failed.message}`);
    await delay(jobPollMs, undefined, { signal: retry.signal });
  }
}
