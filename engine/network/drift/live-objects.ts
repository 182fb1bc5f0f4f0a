/** Reads and changes the objects that Pulumi has applied, without Pulumi. */

import type { KubeConfig, KubernetesObject, V1ManagedFieldsEntry } from "@kubernetes/client-node";
import { PatchStrategy } from "@kubernetes/client-node";
import { fieldManagerField, fieldManagerPrefix } from "../../../pulumi-internals/state-fields.ts";
import { RunFailure } from "../../../schema/errors.ts";
import type { RecordedResource } from "../../../stacks/state-difference.ts";
import type { ProxiedRequest } from "../cluster/proxied-request.ts";
import { sendApiRequest } from "../cluster/proxied-request.ts";
import { ServiceUnreachable } from "../cluster/retry.ts";
import type { FieldSet } from "./changed-fields.ts";

/** A resource with the inputs that Pulumi has applied. Only an object that Pulumi has named needs its outputs. */
export type AppliedResource = Pick<RecordedResource, "type" | "inputs"> &
  Partial<Pick<RecordedResource, "outputs" | "isExternal">>;

export function identityOf({ inputs, outputs }: AppliedResource) {
  const { name, namespace } = { ...Object(outputs?.metadata), ...Object(inputs.metadata) };
  return { apiVersion: String(inputs.apiVersion), kind: String(inputs.kind), name: String(name), namespace };
}

export const objectText = (resource: AppliedResource): string =>
  `${identityOf(resource).kind} ${identityOf(resource).name}`;

/** Returns the object of a resource, or undefined if it is missing. */
export const readLiveObject = (config: KubeConfig, resource: AppliedResource) =>
  requestObject(config, resource, { path: "" });

/** The conductor upgrades members under this name. At its next update, the plugin adopts the fields of such updates. */
const adoptedManager = "pulumi-kubernetes";

/** Applies a JSON patch. The defaults that it causes count as Pulumi's. */
export const patchFields = (config: KubeConfig, resource: AppliedResource, patch: object[], query = "") =>
  patchObject(config, resource, PatchStrategy.JsonPatch, patch, `?fieldManager=${adoptedManager}${query}`);

/** Returns the object as a JSON patch would leave it, or undefined if the cluster would refuse the patch. */
export const tryPatch = (config: KubeConfig, resource: AppliedResource, patch: object[]) =>
  patchFields(config, resource, patch, "&dryRun=All").catch((error: unknown) => {
    if (error instanceof ServiceUnreachable || !(error instanceof RunFailure)) throw error;
    return undefined;
  });

/** Applies an object as the plugin does in an update, which also removes the fields that the conductor has added. */
export async function applyAsPulumi(config: KubeConfig, resource: AppliedResource, object: object): Promise<void> {
  const { outputs } = resource;
  const live = await readLiveObject(config, resource);
  const manager = String(outputs?.[fieldManagerField] ?? managerOf(live) ?? managerOf(outputs) ?? adoptedManager);
  const handOver = async (current: KubernetesObject | undefined, operation: "Apply" | "Update") => {
    const entries = current?.metadata?.managedFields ?? [];
    const own = entries.filter((entry) => entry.manager === manager || entry.manager === adoptedManager);
    if (own.every((entry) => entry.manager === manager && entry.operation === operation)) return;
    const merged: V1ManagedFieldsEntry = {
      ...own[0],
      manager,
      operation,
      fieldsV1: unionOf(own.map(({ fieldsV1 }) => Object(fieldsV1))),
    };
    const managedFields = [merged, ...entries.filter((entry) => !own.includes(entry))];
    await patchObject(config, resource, PatchStrategy.MergePatch, { metadata: { managedFields } });
  };
  await handOver(live, "Apply");
  const query = `?force=true&fieldManager=${manager}`;
  const applied = await patchObject(config, resource, PatchStrategy.ServerSideApply, object, query);
  // The plugin's name for a deleted object is unknown, and it would conflict with fields that another name has applied.
  if (manager === adoptedManager) await handOver(applied, "Update");
}

const managerOf = (object: KubernetesObject | undefined): string | undefined =>
  object?.metadata?.managedFields?.find(({ manager }) => manager?.startsWith(fieldManagerPrefix))?.manager;

const unionOf = (sets: readonly FieldSet[]): FieldSet =>
  Object.fromEntries(
    [...new Set(sets.flatMap(Object.keys))].map((key) => [key, unionOf(sets.flatMap((set) => set[key] ?? []))]),
  );

const patchObject = (config: KubeConfig, resource: AppliedResource, type: string, patch: object, query = "") =>
  requestObject(config, resource, {
    method: "PATCH",
    path: query,
    headers: { "content-type": type },
    body: JSON.stringify(patch),
  });

/** Sends a request for the object of a resource, and returns the object unless it is missing. `path` is a query. */
async function requestObject(
  config: KubeConfig,
  resource: AppliedResource,
  request: ProxiedRequest,
): Promise<KubernetesObject | undefined> {
  const { apiVersion, kind, name, namespace } = identityOf(resource);
  const plural = `${kind.toLowerCase()}s`
    .replace(/([^aeiou])ys$/, "$1ies")
    .replace(/sss$/, "sses")
    .replace(/ss$/, "s");
  const scope = namespace ? `/namespaces/${namespace}` : "";
  const path = `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}${scope}/${plural}/${name}${request.path}`;
  const { status, body } = await sendApiRequest(config, objectText(resource), { ...request, path });
  if (status < 300) return JSON.parse(body.toString());
  if (status === 404) return undefined;
  const Failure = status === 429 || status >= 500 ? ServiceUnreachable : RunFailure;
  throw new Failure(`the cluster answered ${status} for ${objectText(resource)}: ${body.toString().slice(0, 400)}`);
}
