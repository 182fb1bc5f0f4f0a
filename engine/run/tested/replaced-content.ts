/** Compares the declared objects with those that Pulumi has applied, which can differ because of `ignoreChanges`, a transformation or a refresh. */

import { quantityToScalar } from "@kubernetes/client-node/dist/util.js";
import { parseReference } from "../../../images/reference.ts";
import type { DeclaredObject } from "../../../stacks/component/tracked-objects.ts";
import { expectedObject } from "../../network/drift/allowed-changes.ts";
import type { ChangedField } from "../../network/drift/changed-fields.ts";
import { changedFields } from "../../network/drift/changed-fields.ts";
import type { DriftedObject } from "../../network/drift/find-drift.ts";
import type { AppliedResource } from "../../network/drift/live-objects.ts";
import { objectText } from "../../network/drift/live-objects.ts";

/** These fields decide what a program does. A transformation may change all others, such as labels and resource limits. */
const contentPath = /^(data|binaryData)\b|[cC]ontainers\[[^\]]+\](\.(image|command|args|env)\b.*)?$/;
const podSpecPath = "spec.template.spec.";

export function findReplacedContent(
  declared: readonly DeclaredObject[],
  applied: readonly AppliedResource[],
): DriftedObject[] {
  return pairsOf(declared, applied).flatMap(({ resource, wanted, actual }) => {
    const fields = changedFields(wanted, actual).filter(
      (field) => contentPath.test(field.path) && !keepsContent(field),
    );
    return fields.length === 0 ? [] : { resource, fields };
  });
}

/** Names the fields of the pods that have another origin than the experiment. An added flag or mount can hide a defect. */
export const findAddedFields = (declared: readonly DeclaredObject[], applied: readonly AppliedResource[]): string[] =>
  pairsOf(declared, applied).flatMap(({ resource, wanted, actual }) =>
    changedFields(actual, wanted)
      .filter((field) => field.path.startsWith(podSpecPath) && !isSameQuantity(field))
      .map(({ path }) => `${path.slice(podSpecPath.length)} of ${objectText(resource)}`),
  );

/** The plugin stores a quantity in its canonical form, such as `1` for `1000m`. */
const isSameQuantity = ({ path, planned, live }: ChangedField): boolean =>
  /\.(resources\.(requests|limits)\.|emptyDir\.sizeLimit$)/.test(path) &&
  live !== undefined &&
  Number(quantityToScalar(String(planned))) === Number(quantityToScalar(String(live)));

function pairsOf(declared: readonly DeclaredObject[], applied: readonly AppliedResource[]) {
  const byName = new Map(applied.map((one) => [objectText(one), one]));
  return declared.flatMap((resource) => {
    const found = byName.get(objectText(resource));
    if (found === undefined) return [];
    const actual = expectedObject(found, undefined);
    return { resource, wanted: expectedObject(resource, actual), actual };
  });
}

/** A transformation may add arguments, and may take an image from another registry. */
function keepsContent({ path, planned, live }: ChangedField): boolean {
  if (Array.isArray(planned) && Array.isArray(live)) return planned.every((item) => live.includes(item));
  if (!path.endsWith("].image") || typeof planned !== "string" || typeof live !== "string") return false;
  const [untagged = ""] = live.split("@");
  return [live, untagged].some((one) => parseReference(one).version === parseReference(planned).version);
}
