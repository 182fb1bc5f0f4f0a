import type { RecordedResource } from "../../../stacks/state-difference.ts";
import { recoverState, resourcesIn } from "./stack-recovery.ts";

/** Returns true for a value with the signature by which Pulumi marks secrets. */
export const isSecret = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object(value)["4dabf18193072939515e22adb298388d"] === "1b47061264138c4ac30d75fd1eb44270";

const parseUnwrapped = (json: string): RecordedResource["inputs"] =>
  JSON.parse(json, (_name, value: unknown) => (isSecret(value) ? parseUnwrapped(String(value.plaintext)) : value));

/** Returns the resources in the `deployment` field of `pulumi stack export --show-secrets` as plain data. */
export const recordedResourcesIn = (deployment: unknown): RecordedResource[] =>
  resourcesIn(deployment).map(({ urn, type, id, inputs = {}, outputs = {}, external }) => ({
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
