/** Recovers the state of a stack after a killed command: pending operations, half-done replacements and deletions. */
import { z } from "zod";

const resourceSchema = z.looseObject({
  urn: z.string(),
  type: z.string(),
  id: z.string().optional(),
  inputs: z.unknown().optional(),
  outputs: z.unknown().optional(),
  provider: z.string().optional(),
  delete: z.boolean().optional(),
  protect: z.boolean().optional(),
  retainOnDelete: z.boolean().optional(),
  pendingReplacement: z.boolean().optional(),
});
export type Resource = z.output<typeof resourceSchema>;

const stateSchema = z.looseObject({
  resources: z.array(resourceSchema).default([]),
  pending_operations: z.array(z.looseObject({ resource: resourceSchema, type: z.string() })).default([]),
});
/** The resources in the `deployment` of `pulumi stack export`. */
export const resourcesIn = (deployment: unknown): Resource[] => stateSchema.parse(deployment ?? {}).resources;

const namedSchema = z.object({ metadata: z.object({ name: z.string(), namespace: z.string().optional() }) });

/**
 * Assumes that interrupted operations have succeeded, so that a refresh corrects what is not true. An object that was
 * being created takes its place in the state; the one it replaces is deleted by the next update, unless it was deleted
 * before. Objects that were being changed or deleted are in the state already.
 *
 * @param deployment the `deployment` of `pulumi stack export`
 * @returns a state in which a refresh can find out how every operation ended, and names of the resources whose operations were
 * interrupted; undefined when none was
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
    const id = objectId(resource);
    if (id === undefined) remaining.push(operation);
    else resources = withCreated(resources, { ...resource, custom: true, id, outputs: resource.inputs });
  }
  // The engine would create these without a look at what is there.
  resources = resources.map(({ pendingReplacement: _, ...resource }) => resource);
  const names = [...state.pending_operations.map(({ resource }) => resource), ...halfReplaced].map(({ urn }) => urn);
  return {
    deployment: { ...state, resources, pending_operations: remaining },
    interrupted: [...new Set(names)].map((urn) => urn.split("::").at(-1) ?? urn),
    // They were being created under names nobody here can know, and stay pending.
    unknown: remaining.map(({ resource }) => resource.urn),
  };
}

/** Puts a new object where the one it replaces is, since others in the state may refer to it from there on. */
function withCreated(resources: readonly Resource[], created: Resource): Resource[] {
  const at = resources.findIndex(({ urn, delete: isOld }) => urn === created.urn && isOld !== true);
  const old = resources[at];
  if (old === undefined) return [...resources, created];
  const isGone = old.pendingReplacement === true || old.id === created.id;
  return resources.toSpliced(at, 1, created, ...(isGone ? [] : [{ ...old, delete: true }]));
}

/** `namespace/name`, or `name` of an object without a namespace: the ids of the Kubernetes plugin. */
function objectId({ type, inputs }: Resource): string | undefined {
  const { data } = namedSchema.safeParse(inputs);
  if (data === undefined || !type.startsWith("kubernetes:")) return undefined;
  const { name, namespace } = data.metadata;
  return namespace === undefined ? name : `${namespace}/${name}`;
}

const managedSchema = z.looseObject({
  __fieldManager: z.string(),
  metadata: z.object({ managedFields: z.array(z.object({ manager: z.string(), operation: z.string() })) }),
});

/**
 * Notes under which names objects were made. The Kubernetes plugin takes a new name for each object, which the state of
 * a killed command lacks; under another one it may not change what it has set itself.
 *
 * @param deployment A state after a refresh
 * @returns undefined when the names are right
 */
export function withFieldManagers(deployment: unknown): Readonly<Record<string, unknown>> | undefined {
  const state = stateSchema.parse(deployment ?? {});
  const resources = state.resources.map((resource) => {
    const { data } = managedSchema.safeParse(resource.outputs);
    const fields = data?.metadata.managedFields.filter(({ operation }) => operation === "Apply") ?? [];
    const own = fields.map(({ manager }) => manager).filter((manager) => manager.startsWith("pulumi-kubernetes-"));
    if (data === undefined || own[0] === undefined || own.includes(data.__fieldManager)) return resource;
    return { ...resource, outputs: { ...(resource.outputs as object), __fieldManager: own[0] } };
  });
  return resources.some((resource, at) => resource !== state.resources[at]) ? { ...state, resources } : undefined;
}

const leavingSchema = z.object({ metadata: z.object({ deletionTimestamp: z.string() }) });

/** URNs of objects that Kubernetes is deleting: the state still has them, and soon they are gone. */
export const leavingObjects = (deployment: unknown): string[] =>
  resourcesIn(deployment).flatMap(({ outputs, urn }) => (leavingSchema.safeParse(outputs).success ? [urn] : []));

const namespaceSchema = z.object({ metadata: z.object({ name: z.string(), uid: z.string() }) });

/** Namespaces with the provider that made each: its URN and id, as the state refers to it. */
const namespacesIn = (resources: readonly Resource[]) =>
  resources.flatMap(({ type, outputs, provider }) => {
    const { data } = namespaceSchema.safeParse(outputs);
    return type === "kubernetes:core/v1:Namespace" && data !== undefined ? [{ ...data.metadata, provider }] : [];
  });

/** The stack's namespace, as the state has it; undefined when it has none. */
export const namespaceIn = (deployment: unknown) => namespacesIn(resourcesIn(deployment))[0];

/** The namespaces that `pulumi destroy` deletes; none where the user has protected a resource, since it refuses then. */
export function namespacesToDelete(deployment: unknown) {
  const resources = resourcesIn(deployment);
  return resources.some(({ protect }) => protect === true)
    ? []
    : namespacesIn(resources.filter(({ retainOnDelete }) => retainOnDelete !== true));
}

/** True when a stack has made nothing, or nothing is left of it. */
export function isEmptyState(deployment: unknown): boolean {
  const { resources, pending_operations: pending } = stateSchema.parse(deployment ?? {});
  return resources.length + pending.length === 0;
}

const secretSchema = z.object({ plaintext: z.string() });

/** The outputs of a stack's program. */
export function outputsIn(deployment: unknown): Readonly<Record<string, unknown>> {
  const { outputs = {} } = resourcesIn(deployment).find(({ type }) => type === "pulumi:pulumi:Stack") ?? {};
  const plain = (value: unknown) => {
    const { data } = secretSchema.safeParse(value);
    return data === undefined ? value : JSON.parse(data.plaintext);
  };
  return Object.fromEntries(Object.entries(outputs as object).map(([key, value]) => [key, plain(value)]));
}
