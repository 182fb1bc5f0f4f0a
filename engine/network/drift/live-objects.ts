/** Reads and changes the objects that Pulumi has applied, without Pulumi. */

import type { KubeConfig, KubernetesObject } from "@kubernetes/client-node";
import { PatchStrategy } from "@kubernetes/client-node";
import { fieldManagerField, fieldManagerPrefix } from "../../../pulumi-internals/state-fields.ts";
import { RunFailure } from "../../../schema/errors.ts";
import type { RecordedResource } from "../../../stacks/state-difference.ts";
import type { ProxiedRequest } from "../cluster/proxied-request.ts";
import { sendApiRequest } from "../cluster/proxied-request.ts";
import { ServiceUnreachable } from "../cluster/retry.ts";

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

/** Applies the inputs of a resource again, as Pulumi's field manager, so that the next update has no conflict. */
export async function applyAgain(config: KubeConfig, resource: AppliedResource): Promise<void> {
  const { inputs, outputs } = resource;
  const live = await readLiveObject(config, resource);
  const manager = outputs?.[fieldManagerField] ?? managerOf(live) ?? managerOf(outputs) ?? "pulumi-kubernetes";
  // Members may have stored the address of a Service.
  const { clusterIP } = Object(outputs?.spec);
  const object = clusterIP === undefined ? inputs : { ...inputs, spec: { clusterIP, ...Object(inputs.spec) } };
  await patchObject(config, resource, PatchStrategy.ServerSideApply, object, `?force=true&fieldManager=${manager}`);
}

const managerOf = (object: KubernetesObject | undefined): string | undefined =>
  object?.metadata?.managedFields?.find(({ manager }) => manager?.startsWith(fieldManagerPrefix))?.manager;

export const patchObject = (config: KubeConfig, resource: AppliedResource, type: string, patch: object, query = "") =>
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
