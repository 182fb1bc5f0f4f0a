/** Verifies that the cluster runs what a program has declared. Pulumi can skip or fail any step and still continue. */

import type { V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import { declaredAnnotation } from "../../../components/kubernetes/labels.ts";
import { RunFailure } from "../../../schema/errors.ts";
import { isOfNetwork } from "../../../schema/network/member-pods.ts";
import type { DeclaredObject } from "../../../stacks/component/tracked-objects.ts";
import { coreApi } from "../../../targets/kube-client.ts";
import { mapLimited } from "../../../workloads/core/map-limited.ts";
import type { RunPlace } from "../../network/cluster/run-objects.ts";
import type { DriftedObject } from "../../network/drift/find-drift.ts";
import { findDrift } from "../../network/drift/find-drift.ts";
import type { AppliedResource } from "../../network/drift/live-objects.ts";
import { objectText, readLiveObject } from "../../network/drift/live-objects.ts";
import { findReplacedContent } from "./replaced-content.ts";

const concurrentReads = 16;

/** @throws RunFailure unless every object has its declared inputs, and every pod has its current template */
export async function requireDeclaredContent(
  place: RunPlace,
  objects: readonly DeclaredObject[],
  applied: readonly AppliedResource[],
): Promise<void> {
  const pods = (await coreApi(place.config).listNamespacedPod({ namespace: place.namespace })).items.filter(
    isOfNetwork,
  );
  const ofObjects = await mapLimited(objects, (object) => differencesOf(place, object, pods), concurrentReads);
  // `drift: "allow"` must not let another image take the place of the declared one.
  const workloads = objects.filter(({ type }) => /:(StatefulSet|Deployment)$/.test(type));
  const edited = imagesIn(await findOverwritten(place, workloads), "was changed by hand");
  const replaced = imagesIn(findReplacedContent(workloads, applied), "is ignored or replaced by a resource option");
  // An object that was not updated also has its former image.
  const causes = [[...ofObjects.flat(), ...edited, ...pods.flatMap(editedImage)], replaced];
  const differences = causes.find((found) => found.length > 0) ?? [];
  if (differences.length === 0) return;
  throw new RunFailure(
    [
      "the cluster does not run what the program declares, so a run would test something else:",
      ...differences,
      'Run `pulumi up --refresh` without --target and --exclude, and correct any resource that fails. `drift: "restore"` undoes changes by hand.',
    ].join("\n    "),
  );
}

const imagesIn = (drift: readonly DriftedObject[], cause: string): string[] =>
  drift.flatMap(({ resource, fields = [] }) =>
    fields.filter(({ path }) => path.endsWith(".image")).map(({ path }) => `${objectText(resource)}: ${path} ${cause}`),
  );

/**
 * Returns the declared fields to which someone else has given another value. A refresh copies such a value into the state, so
 * a comparison with the applied inputs misses it. Added, missing and defaulted fields do not count, because a
 * transformation can cause them.
 */
export async function findOverwritten(
  { config }: RunPlace,
  objects: readonly DeclaredObject[],
): Promise<DriftedObject[]> {
  return (await findDrift(config, objects)).flatMap(({ resource, fields = [] }) => {
    const overwritten = fields.filter(
      ({ planned, live, isDefault }) => planned !== undefined && live !== undefined && !isDefault,
    );
    return overwritten.length === 0 ? [] : { resource, fields: overwritten };
  });
}

async function differencesOf({ config }: RunPlace, object: DeclaredObject, pods: readonly V1Pod[]) {
  const { hash, inputs } = object;
  const name = objectText(object);
  const live = await readLiveObject(config, object);
  if (live === undefined) return [`${name} is missing`];
  const applied = live.metadata?.annotations?.[declaredAnnotation];
  if (applied === undefined) return [`${name} was not updated, or a transformation has removed its annotations`];
  if (applied !== hash) return [`${name} was not updated`];
  return inputs.kind === "StatefulSet" ? outdatedPods(live as V1StatefulSet, pods) : [];
}

/** A rollout that has failed, or that Pulumi did not wait for, leaves pods of the previous template. */
function outdatedPods({ metadata, status }: V1StatefulSet, pods: readonly V1Pod[]): string[] {
  if (status?.observedGeneration !== metadata?.generation)
    return [`StatefulSet ${metadata?.name} has not been rolled out`];
  return pods
    .filter((pod) => pod.metadata?.ownerReferences?.some(({ uid }) => uid === metadata?.uid))
    .filter((pod) => pod.metadata?.labels?.["controller-revision-hash"] !== status?.updateRevision)
    .map((pod) => `pod ${pod.metadata?.name} runs an earlier revision`);
}

/** The image is the only part of a running pod that can be edited. Its creator then no longer manages that field. */
function editedImage({ metadata }: V1Pod): string[] {
  const editor = metadata?.managedFields?.find(
    ({ fieldsV1 }) =>
      !Object(fieldsV1)["f:metadata"]?.["f:ownerReferences"] &&
      JSON.stringify(Object(fieldsV1)["f:spec"] ?? {}).includes('"f:image"'),
  );
  return editor === undefined
    ? []
    : [`pod ${metadata?.name} has an image that ${editor.manager} has set; delete the pod`];
}
