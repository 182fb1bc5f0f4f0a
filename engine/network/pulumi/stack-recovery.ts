/** Recovers the state of a stack after a killed command: pending operations, half-done replacements and deletions. */

import { z } from "zod";
import { fieldManagerField, fieldManagerPrefix } from "../../../pulumi-internals/state-fields.ts";

const resourceSchema = z.looseObject({
  urn: z.string(),
  type: z.string(),
  id: z.string().optional(),
  inputs: z.unknown().optional(),
  outputs: z.unknown().optional(),
  provider: z.string().optional(),
  parent: z.string().optional(),
  dependencies: z.array(z.string()).optional(),
  delete: z.boolean().optional(),
  protect: z.boolean().optional(),
  retainOnDelete: z.boolean().optional(),
  pendingReplacement: z.boolean().optional(),
});
export type StateResource = z.output<typeof resourceSchema>;

const stateSchema = z.looseObject({
  resources: z.array(resourceSchema).default([]),
  pending_operations: z.array(z.looseObject({ resource: resourceSchema, type: z.string() })).default([]),
});
/** Returns the resources in the `deployment` field of `pulumi stack export`. */
export const resourcesIn = (deployment: unknown): StateResource[] => stateSchema.parse(deployment ?? {}).resources;

/** Returns the resources that a command was creating when it was killed. */
export function pendingCreationsIn(deployment: unknown): StateResource[] {
  const { pending_operations: pending } = stateSchema.parse(deployment ?? {});
  return pending.filter(({ type }) => type === "creating").map(({ resource }) => resource);
}

const namedSchema = z.object({ metadata: z.object({ name: z.string(), namespace: z.string().optional() }) });

/**
 * Assumes that interrupted operations succeeded, so that a refresh can correct any wrong assumption. An object that was
 * being created is added to the state. The object that it replaces is deleted by the next update, unless it is already
 * gone. Objects that were being updated or deleted are already in the state.
 *
 * @param deployment The `deployment` field of `pulumi stack export`
 * @returns a state that is ready for a refresh and the names of the affected resources, or undefined if no operation
 * was interrupted
 */
export function recoverState(deployment: unknown) {
  const state = stateSchema.parse(deployment ?? {});
  const halfReplaced = state.resources.filter((resource) => resource.pendingReplacement === true);
  if (state.pending_operations.length + halfReplaced.length === 0) return undefined;
  let { resources } = state;
  const remaining: typeof state.pending_operations = [];
  for (const operation of state.pending_operations) {
    const { resource, type } = operation;
    if (type !== "creating" || resource.type.startsWith("pulumi:providers:")) continue;
    const id = objectId(resource) ?? resource.id; // The caller may have looked up the ID.
    if (id === undefined) remaining.push(operation);
    else resources = withCreated(resources, { ...resource, custom: true, id, outputs: resource.inputs });
  }
  // With `pendingReplacement` set, the engine would create these resources without checking whether they exist.
  resources = resources.map(({ pendingReplacement: _, ...resource }) => resource);
  const names = [...state.pending_operations.map(({ resource }) => resource), ...halfReplaced].map(({ urn }) => urn);
  return {
    deployment: { ...state, resources, pending_operations: remaining },
    interrupted: [...new Set(names)].map((urn) => urn.split("::").at(-1) ?? urn),
    // The IDs of these resources cannot be derived from their inputs, so their creation stays pending.
    unknown: remaining.map(({ resource }) => resource.urn),
  };
}

/**
 * Inserts a new resource at the position of the one it replaces, because later resources in the state may refer to it.
 */
function withCreated(resources: readonly StateResource[], created: StateResource): StateResource[] {
  const at = resources.findIndex(({ urn, delete: isOld }) => urn === created.urn && isOld !== true);
  const old = resources[at];
  if (old === undefined) return [...resources, created];
  const isGone = old.pendingReplacement === true || old.id === created.id;
  return resources.toSpliced(at, 1, created, ...(isGone ? [] : [{ ...old, delete: true }]));
}

/**
 * Returns the ID that the Kubernetes plugin uses for an object: `namespace/name`, or `name` if the object has no
 * namespace.
 */
function objectId({ type, inputs }: StateResource): string | undefined {
  const { data } = namedSchema.safeParse(inputs);
  if (data === undefined || !type.startsWith("kubernetes:")) return undefined;
  const { name, namespace } = data.metadata;
  return namespace === undefined ? name : `${namespace}/${name}`;
}

const managedSchema = z.looseObject({
  [fieldManagerField]: z.string(),
  metadata: z.object({ managedFields: z.array(z.object({ manager: z.string(), operation: z.string() })) }),
});

/**
 * Records each object's actual field manager in the state. The Kubernetes plugin generates a manager name per object,
 * and a killed command does not save it. Under a different name, the plugin cannot change the fields that it set
 * earlier.
 *
 * @param deployment The state after a refresh
 * @returns undefined if all manager names are already correct
 */
export function withFieldManagers(deployment: unknown): Readonly<Record<string, unknown>> | undefined {
  const state = stateSchema.parse(deployment ?? {});
  const resources = state.resources.map((resource) => {
    const { data } = managedSchema.safeParse(resource.outputs);
    const fields = data?.metadata.managedFields.filter(({ operation }) => operation === "Apply") ?? [];
    const own = fields.map(({ manager }) => manager).filter((manager) => manager.startsWith(fieldManagerPrefix));
    if (data === undefined || own[0] === undefined || own.includes(data[fieldManagerField])) return resource;
    return { ...resource, outputs: { ...(resource.outputs as object), [fieldManagerField]: own[0] } };
  });
  return resources.some((resource, at) => resource !== state.resources[at]) ? { ...state, resources } : undefined;
}

const terminatingSchema = z.object({ metadata: z.object({ deletionTimestamp: z.string() }) });

/** Returns the URNs of objects that are still in the state but that Kubernetes is deleting. */
export const terminatingObjects = (deployment: unknown): string[] =>
  resourcesIn(deployment).flatMap(({ outputs, urn }) => (terminatingSchema.safeParse(outputs).success ? [urn] : []));

const namespaceSchema = z.object({ metadata: z.object({ name: z.string(), uid: z.string() }) });

/** Returns the namespaces among the resources, each with the reference (URN and ID) to the provider that created it. */
const namespacesIn = (resources: readonly StateResource[]) =>
  resources.flatMap(({ type, outputs, provider }) => {
    const { data } = namespaceSchema.safeParse(outputs);
    return type === "kubernetes:core/v1:Namespace" && data !== undefined ? [{ ...data.metadata, provider }] : [];
  });

/** Returns the stack's namespace as recorded in the state, or undefined if it has none. */
export const namespaceIn = (deployment: unknown) => namespacesIn(resourcesIn(deployment))[0];

/**
 * Returns the namespaces that `pulumi destroy` would delete. The list is empty if any resource is protected, because
 * the destroy then fails.
 */
export function namespacesToDelete(deployment: unknown) {
  const resources = resourcesIn(deployment);
  return resources.some(({ protect }) => protect === true)
    ? []
    : namespacesIn(resources.filter(({ retainOnDelete }) => retainOnDelete !== true));
}

/** Returns true if a stack has no resources and no pending operations. */
export function isEmptyState(deployment: unknown): boolean {
  const { resources, pending_operations: pending } = stateSchema.parse(deployment ?? {});
  return resources.length + pending.length === 0;
}

const secretSchema = z.object({ plaintext: z.string() });

/** Returns the outputs of a stack's program, with secrets unwrapped. */
export function outputsIn(deployment: unknown): Readonly<Record<string, unknown>> {
  const { outputs = {} } = resourcesIn(deployment).find(({ type }) => type === "pulumi:pulumi:Stack") ?? {};
  const plain = (value: unknown) => {
    const { data } = secretSchema.safeParse(value);
    return data === undefined ? value : JSON.parse(data.plaintext);
  };
  return Object.fromEntries(Object.entries(outputs as object).map(([key, value]) => [key, plain(value)]));
}
