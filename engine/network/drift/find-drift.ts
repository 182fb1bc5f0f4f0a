/** Finds the changes that were made by hand to the objects of a stack. See docs/decisions/0051-drift.md. */

import { isDeepStrictEqual } from "node:util";
import type { KubeConfig, KubernetesObject } from "@kubernetes/client-node";
import { EnvironmentError } from "../../../schema/errors.ts";
import { mapLimited } from "../../../workloads/core/map-limited.ts";
import type { DriftPolicy } from "../../session.ts";
import { expectedObject, isAllowedAddition, isUpgraded } from "./allowed-changes.ts";
import type { ChangedField } from "./changed-fields.ts";
import { changedFields, undoingPatch } from "./changed-fields.ts";
import type { AppliedResource } from "./live-objects.ts";
import { objectText, readLiveObject, tryPatch } from "./live-objects.ts";

export interface DriftedObject {
  readonly resource: AppliedResource;
  /** Absent if the object is missing. */
  readonly fields?: readonly ChangedField[];
}

/** Jobs have finished, faults replace volumes, and a patch does not describe a whole object. */
const uncheckedType = /:(Job|PersistentVolume|PersistentVolumeClaim|\w+Patch)$/;
const concurrentReads = 16;

export async function findDrift(config: KubeConfig, resources: readonly AppliedResource[]): Promise<DriftedObject[]> {
  const objects = resources.filter(
    ({ type, inputs, isExternal }) =>
      type.startsWith("kubernetes:") && inputs.kind && !isExternal && !uncheckedType.test(type),
  );
  const check = async (resource: AppliedResource): Promise<DriftedObject[]> => {
    const live = await readLiveObject(config, resource);
    if (live === undefined) return [{ resource }];
    const fields = isUpgraded(live) ? [] : await driftedFields(config, resource, live);
    return fields.length === 0 ? [] : [{ resource, fields }];
  };
  return (await mapLimited(objects, check, concurrentReads)).flat();
}

/**
 * Whoever edits an object also becomes the manager of the defaults that the edit causes. A dry run therefore confirms each
 * difference: it does not count if the cluster would give the field the same value again.
 */
export async function driftedFields(
  config: KubeConfig,
  resource: AppliedResource,
  live: KubernetesObject,
): Promise<ChangedField[]> {
  const expected = expectedObject(resource, live);
  const fields = changedFields(expected, live).filter((field) => !isAllowedAddition(resource, field));
  const undone = fields.length === 0 ? undefined : await tryPatch(config, resource, undoingPatch(fields));
  if (undone === undefined) return fields;
  const { managedFields = [] } = live.metadata ?? {};
  const remaining = changedFields(expected, { ...undone, metadata: { ...undone.metadata, managedFields } });
  return fields.filter(
    ({ path, live }) => !remaining.some((one) => one.path === path && isDeepStrictEqual(one.live, live)),
  );
}

/** Returns one line for each difference. It has both values, unless they are secret. */
export const describeDrift = (drift: readonly DriftedObject[]): string[] =>
  drift.flatMap(({ resource, fields }) => {
    const object = objectText(resource);
    const change = resource.inputs.kind === "Secret" ? () => "has changed" : changeText;
    return fields?.map((field) => `${object}: ${field.path} ${change(field)}`) ?? `${object} is missing`;
  });

const maxValueLength = 100;

/** Long values, such as files, are shown from just before their first difference. */
function changeText({ planned, live }: ChangedField): string {
  const [wanted = "not set", found = "not set"] = [planned, live].map((value) => JSON.stringify(value));
  const commonLength = wanted.split("").findIndex((character, index) => character !== found[index]);
  const start = commonLength < maxValueLength - 20 ? 0 : commonLength - 20;
  const excerpt = (text: string) =>
    `${start > 0 ? "…" : ""}${text.slice(start, start + maxValueLength)}${text.length > start + maxValueLength ? "…" : ""}`;
  return `is ${excerpt(found)} (planned: ${excerpt(wanted)})`;
}

/** @throws EnvironmentError if there are differences that the policy does not allow */
export function requireAllowedDrift(
  name: string,
  differences: readonly string[],
  policy: DriftPolicy | undefined,
  fix = "Add `--drift restore` to undo the changes and keep the data, or `--drift allow` to run anyway and state them in the verdict.",
): void {
  if (differences.length === 0 || policy === "allow") return;
  throw new EnvironmentError(
    [`The network ${name} was changed in the cluster, so a run would not test its experiment:`, ...differences].join(
      "\n    ",
    ),
    fix,
  );
}
