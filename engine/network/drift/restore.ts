/** Undoes the changes that were made by hand. No volume is touched. */

import { setTimeout as delay } from "node:timers/promises";
import { AppsV1Api, PatchStrategy } from "@kubernetes/client-node";
import { RunFailure } from "../../../schema/errors.ts";
import { coreApi, ifFound } from "../../../targets/kube-client.ts";
import type { RunPlace } from "../cluster/run-objects.ts";
import type { DriftedObject } from "./find-drift.ts";
import { applyAgain, patchObject } from "./live-objects.ts";

const rolloutLimitMs = 600_000;

/** Applies the recorded objects again, and restarts the pods that may have read a changed ConfigMap or Secret. */
export async function restoreObjects({ config, namespace }: RunPlace, drift: readonly DriftedObject[]): Promise<void> {
  for (const { resource, fields = [] } of drift) {
    // A removal shifts the later items of a list, so those are removed first.
    const added = fields.filter(({ planned }) => planned === undefined).toReversed();
    const removals = added.map(({ pointer }) => ({ op: "remove", path: pointer }));
    if (removals.length > 0) await patchObject(config, resource, PatchStrategy.JsonPatch, removals);
    await applyAgain(config, resource);
  }
  const files = drift.flatMap(({ resource: { type, inputs } }) =>
    /:(ConfigMap|Secret)$/.test(type) ? Object(inputs.metadata).name : [],
  );
  const core = coreApi(config);
  for (const { metadata, spec } of (await core.listNamespacedPod({ namespace, fieldSelector: "status.phase=Running" }))
    .items) {
    if (files.some((name) => JSON.stringify(spec).includes(`"${name}"`)))
      await ifFound(core.deleteNamespacedPod({ namespace, name: metadata?.name ?? "" }));
  }
}

/** Waits until all pods run their current templates and are ready. Pulumi waits only for the objects that it changes. */
export async function waitForRollouts({ config, namespace }: RunPlace, signal: AbortSignal): Promise<void> {
  const apps = config.makeApiClient(AppsV1Api);
  for (const endMs = performance.now() + rolloutLimitMs; ; await delay(500, undefined, { signal })) {
    const { items: pods } = await coreApi(config).listNamespacedPod({ namespace });
    const [sets, deployments] = await Promise.all([
      apps.listNamespacedStatefulSet({ namespace }),
      apps.listNamespacedDeployment({ namespace }),
    ]);
    const unfinished = [...sets.items, ...deployments.items].find(
      ({ metadata, spec, status }) =>
        status?.observedGeneration !== metadata?.generation ||
        [status?.replicas, status?.readyReplicas, status?.updatedReplicas].some(
          (count = 0) => count !== spec?.replicas,
        ),
    );
    const waiting = unfinished ?? pods.find(({ metadata }) => metadata?.deletionTimestamp !== undefined);
    if (waiting === undefined) return;
    if (performance.now() > endMs)
      throw new RunFailure(
        `${waiting.metadata?.name} in ${namespace} is not ready after its restoration; see \`orrery pods\``,
      );
  }
}
