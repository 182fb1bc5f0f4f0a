import { isSecret } from "../../../pulumi-internals/state-fields.ts";
import type { RecordedResource } from "../../../stacks/state-difference.ts";
import { recoverState, resourcesIn } from "./stack-recovery.ts";

const parseUnwrapped = (json: string): RecordedResource["inputs"] =>
  JSON.parse(json, (_name, value: unknown) => (isSecret(value) ? parseUnwrapped(String(value.plaintext)) : value));

/** Returns the resources in the `deployment` field of `pulumi stack export --show-secrets` as plain data. */
export const recordedResourcesIn = (deployment: unknown): RecordedResource[] =>
  resourcesIn(deployment).map(({ urn, type, id, inputs = {}, outputs = {}, external }) => ({
    urn,
    type,
    name: urn.split("::")[3] ?? "",
    id,
    inputs: parseUnwrapped(JSON.stringify(inputs)),
    outputs: parseUnwrapped(JSON.stringify(outputs)),
    isExternal: external === true,
  }));

/** Returns true if the state has work for the next update, even if the program is unchanged. */
export const hasUnfinishedWork = (deployment: unknown): boolean =>
  recoverState(deployment) !== undefined ||
  resourcesIn(deployment).some(
    ({ delete: isOld, taint, initErrors }) =>
      isOld === true || taint === true || (Array.isArray(initErrors) && initErrors.length > 0),
  );
