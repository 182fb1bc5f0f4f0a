/** Finds the declared content that Pulumi has not applied, because of `ignoreChanges`, a transformation or a refresh. */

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

export function findReplacedContent(
  declared: readonly DeclaredObject[],
  applied: readonly AppliedResource[],
): DriftedObject[] {
  const byName = new Map(applied.map((one) => [objectText(one), one]));
  return declared.flatMap((resource) => {
    const found = byName.get(objectText(resource));
    if (found === undefined) return [];
    const actual = expectedObject(found, undefined);
    const fields = changedFields(expectedObject(resource, actual), actual).filter(
      (field) => contentPath.test(field.path) && !keepsContent(field),
    );
    return fields.length === 0 ? [] : { resource, fields };
  });
}

/** A transformation may add arguments, and may take an image from another registry. */
function keepsContent({ path, planned, live }: ChangedField): boolean {
  if (Array.isArray(planned) && Array.isArray(live)) return planned.every((item) => live.includes(item));
  if (!path.endsWith("].image") || typeof planned !== "string" || typeof live !== "string") return false;
  const [untagged = ""] = live.split("@");
  return [live, untagged].some((one) => parseReference(one).version === parseReference(planned).version);
}
