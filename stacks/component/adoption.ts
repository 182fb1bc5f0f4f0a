/** Takes over a network that is in the cluster but not in the stack's state, as after a deletion with `retainOnDelete`. */

import type { KubeConfig, KubernetesObject } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import { knownValue } from "../../pulumi-internals/outputs.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import { fieldManagerPrefix } from "../../pulumi-internals/state-fields.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { withAnnotation } from "./with-annotation.ts";

export interface RetainedNetwork {
  readonly config: KubeConfig;
  /** The objects that describe the network's data, in the form of a stack's state. The Namespace comes first. */
  readonly objects: StateResources;
  readonly members: readonly Endpoint[];
}

/** The plugin applies an object under this name. Under a new one, it could not change the fields that it has set before. */
const managerAnnotation = "pulumi.com/patchFieldManager";

/** Makes Pulumi create each object by applying it to the retained one, as an update would. */
export const adoptObjects =
  ({ config }: RetainedNetwork): pulumi.ResourceTransformation =>
  ({ type, props, opts }) => {
    if (!type.startsWith("kubernetes:") || type.endsWith("Patch") || opts.id !== undefined) return undefined;
    const live = readRetained(config, props);
    const manager = live.then(
      (object) =>
        object?.metadata?.managedFields?.find(
          ({ manager, operation }) => operation === "Apply" && manager?.startsWith(fieldManagerPrefix),
        )?.manager,
    );
    // Pulumi ignores no field of an object that it creates.
    const kept = (opts.ignoreChanges ?? []).reduce<pulumi.Inputs>(
      (inputs, path) => withLiveValue(inputs, live, path.split(".")),
      props,
    );
    return { props: asAdopted(kept, manager), opts };
  };

/** Keeps the annotations of adopted objects, so that later updates show no change. */
export const keepManagers =
  (state: StateResources): pulumi.ResourceTransformation =>
  ({ type, name, props, opts }) => {
    const outputs = state.find((one) => one.type === type && one.name === name)?.outputs;
    const manager = Object(outputs).metadata?.annotations?.[managerAnnotation];
    return manager === undefined ? undefined : { props: asAdopted(props, Promise.resolve(manager)), opts };
  };

/** @param manager Resolves to undefined for an object that is new */
function asAdopted(props: pulumi.Inputs, manager: Promise<string | undefined>): pulumi.Inputs {
  const managed = withAnnotation(props, managerAnnotation, manager);
  if (props.kind !== "PersistentVolumeClaim") return managed;
  // If a StorageClass binds claims late, the plugin waits for a claim to be pending, which a bound one never is again.
  return withAnnotation(
    managed,
    "pulumi.com/skipAwait",
    manager.then((name) => name && "true"),
  );
}

async function readRetained(config: KubeConfig, { apiVersion, kind, metadata }: pulumi.Inputs) {
  const identity = await knownValue({ name: metadata?.name, namespace: metadata?.namespace });
  if (identity?.name === undefined) return undefined;
  const { readObject } = await import("../../targets/kube-client.ts"); // It loads slowly.
  return await readObject(config, { apiVersion, kind, metadata: identity });
}

function withLiveValue(
  inputs: pulumi.Inputs,
  live: Promise<KubernetesObject | undefined>,
  [field = "", ...below]: readonly string[],
): pulumi.Inputs {
  const replace = (declared: unknown, found: unknown, [key, ...rest]: readonly string[]): unknown =>
    key === undefined
      ? found
      : { ...Object(declared), [key]: replace(Object(declared)[key], Object(found)[key], rest) };
  const value = pulumi
    .all([inputs[field], live])
    .apply(([declared, object]) => (object === undefined ? declared : replace(declared, Object(object)[field], below)));
  return { ...inputs, [field]: value };
}
