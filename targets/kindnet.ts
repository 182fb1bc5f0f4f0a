import { setTimeout as delay } from "node:timers/promises";
import { AppsV1Api, type KubeConfig, type V1DaemonSet } from "@kubernetes/client-node";
import { EnvironmentError } from "../schema/errors.ts";
import { runTask } from "../toolchain/progress.ts";
import { withClusterErrors } from "./kube-client.ts";
import type { PrepareContext } from "./module.ts";

const name = "kindnet";
const namespace = "kube-system";
const rolloutLimitMs = 120_000;

/**
 * Removes the resource limits of kindnet, the network plugin of kind and minikube. Under NetworkPolicies, every new connection
 * and DNS query waits for that process, so its limits of 100m CPU and 50 MiB would stall the tested network.
 *
 * @throws EnvironmentError if the new pods do not become available
 */
export async function removeKindnetLimits(config: KubeConfig, { progress, signal }: PrepareContext): Promise<void> {
  const api = config.makeApiClient(AppsV1Api);
  const read = async () => {
    const { items } = await withClusterErrors(config, () => api.listNamespacedDaemonSet({ namespace }));
    return items.find(({ metadata }) => metadata?.name === name);
  };
  const kindnet = await read();
  if (kindnet === undefined) return;
  const body = (kindnet.spec?.template.spec?.containers ?? []).flatMap(({ resources }, index) => {
    const path = `/spec/template/spec/containers/${index}/resources`;
    return resources?.limits === undefined ? [] : [{ op: "replace", path, value: { requests: resources.requests } }];
  });
  if (body.length === 0 && isUpdated(kindnet)) return;
  await runTask(progress, "remove the resource limits of kindnet", async () => {
    if (body.length > 0) await withClusterErrors(config, () => api.patchNamespacedDaemonSet({ name, namespace, body }));
    const endMs = performance.now() + rolloutLimitMs;
    while (!isAvailable(await read())) {
      if (performance.now() > endMs) {
        throw new EnvironmentError(
          `The network plugin kindnet did not restart on every node within ${rolloutLimitMs / 1000} s.`,
          `For details: orrery pods --namespace ${namespace}`,
        );
      }
      await delay(500, undefined, { signal });
    }
  });
}

function isUpdated({ metadata, status }: V1DaemonSet): boolean {
  const isObserved = status?.observedGeneration === metadata?.generation;
  return isObserved && (status?.updatedNumberScheduled ?? 0) === status?.desiredNumberScheduled;
}

function isAvailable(set: V1DaemonSet | undefined): boolean {
  return set !== undefined && isUpdated(set) && !set.status?.numberUnavailable;
}
