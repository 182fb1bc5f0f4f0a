/** Undoes the changes that were made by hand, and the upgrades of earlier runs. No volume is touched. */

import type { V1Pod } from "@kubernetes/client-node";
import { dataChangesOf, dataLossProblems } from "../../../components/kubernetes/stored-data.ts";
import { dataRecordName, incompatibleVersionsKey, versionText } from "../../../schema/actions/upgrades.ts";
import { InputError } from "../../../schema/errors.ts";
import { releaseNetworkLabel } from "../../../schema/network/member-pods.ts";
import { isMarkedStale, usesFile } from "../../../stacks/component/stale-pods.ts";
import { coreApi, ifFound } from "../../../targets/kube-client.ts";
import type { Session } from "../../session.ts";
import type { RunPlace } from "../cluster/run-objects.ts";
import { expectedObject, isUpgraded } from "./allowed-changes.ts";
import { undoingPatch } from "./changed-fields.ts";
import type { DriftedObject } from "./find-drift.ts";
import { driftedFields } from "./find-drift.ts";
import type { AppliedResource } from "./live-objects.ts";
import { applyAsPulumi, identityOf, patchFields, readLiveObject } from "./live-objects.ts";
import { rollOut, waitForRollouts } from "./rollouts.ts";

/**
 * Applies the objects again, and restarts the pods that may have read a changed ConfigMap or Secret, one at a time. Pods
 * that were not ready before may still be unready afterwards.
 */
export async function restoreObjects(
  place: RunPlace,
  drift: readonly DriftedObject[],
  session: Session,
): Promise<void> {
  if (drift.length === 0) return;
  const { config } = place;
  const restore = async (resource: AppliedResource) => {
    // The object is read again, because a patch addresses the items of a list by their positions.
    const live = await readLiveObject(config, resource);
    const fields = live === undefined ? [] : await driftedFields(config, resource, live);
    if (fields.length > 0) await patchFields(config, resource, undoingPatch(fields));
    await applyAsPulumi(config, resource, expectedObject(resource, live));
  };
  const resources = drift.map(({ resource }) => resource);
  for (const resource of resources.filter((one) => !isStatefulSet(one))) await restore(resource);
  const files = drift
    .filter(({ fields }) => fields?.some(({ path }) => !path.startsWith("metadata.")) ?? true)
    .map(({ resource }) => identityOf(resource));
  const isStale = (pod: V1Pod) => files.some((file) => usesFile(pod, file));
  await rollOut(place, { sets: resources.filter(isStatefulSet), change: restore, isStale }, session);
}

/** Restarts the pods that ran while a file was edited, if an update has undone the edit since. */
export async function restartStalePods(place: RunPlace, session: Session): Promise<void> {
  const { items } = await coreApi(place.config).listNamespacedPod({ namespace: place.namespace });
  if (items.some(isMarkedStale))
    await rollOut(place, { sets: [], change: async () => {}, isStale: isMarkedStale }, session);
}

const isStatefulSet = ({ type }: AppliedResource): boolean => type.endsWith(":StatefulSet");

const isOfRelease = ({ inputs }: AppliedResource): boolean =>
  releaseNetworkLabel in Object(Object(inputs.metadata).labels);

interface ExperimentSession extends Session {
  readonly loaded: { readonly experiment: { readonly network: object } };
}

/**
 * Returns the StatefulSets that a run has upgraded to their applied inputs, and waits until their new pods are ready.
 *
 * @throws InputError if the experiment's version can no longer use the data
 */
export async function undoUpgrades(
  place: RunPlace,
  resources: readonly AppliedResource[],
  session: ExperimentSession,
): Promise<void> {
  const { config } = place;
  const sets: AppliedResource[] = [];
  for (const resource of resources.filter(isStatefulSet)) {
    if (isUpgraded((await readLiveObject(config, resource)) ?? {})) sets.push(resource);
  }
  if (sets.length === 0) return;
  await requireUsableData(place, session.loaded.experiment.network);
  session.reporter.info("an earlier run upgraded the members; restoring the experiment's version");
  const change = async (set: AppliedResource) =>
    await applyAsPulumi(config, set, expectedObject(set, await readLiveObject(config, set)));
  // The upgrade of a chart can have changed or deleted any of its objects.
  for (const resource of resources.filter((one) => isOfRelease(one) && !/:(StatefulSet|Job)$/.test(one.type))) {
    const live = await readLiveObject(config, resource);
    if (live === undefined || isUpgraded(live)) await change(resource);
  }
  await rollOut(place, { sets, change, isStale: () => false }, session);
  await waitForRollouts(place, session);
}

/**
 * Checks a `network` section against the one-way upgrades of earlier runs, which a stack's state lacks until a refresh.
 *
 * @throws InputError if its version can no longer use the data
 */
export async function requireUsableData({ config, namespace }: RunPlace, network: object): Promise<void> {
  const record = await ifFound(coreApi(config).readNamespacedConfigMap({ namespace, name: dataRecordName }));
  const known = { [incompatibleVersionsKey]: record?.data?.[incompatibleVersionsKey] ?? "{}" };
  const changes = dataChangesOf(known, { madeWith: {}, volumes: [], version: versionText(network) });
  const problems = dataLossProblems(changes, "discard the data with `fresh: true`");
  if (problems.length > 0) throw new InputError(problems);
}
