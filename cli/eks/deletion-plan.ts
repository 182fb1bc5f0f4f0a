import { resourceLookups } from "../../eks/resource-lookup.ts";
import {
  pendingCreationsIn,
  recoverState,
  resourcesIn,
  type StateResource,
} from "../../engine/network/pulumi/stack-recovery.ts";
import { placementOf, propertiesOf } from "./stack-state.ts";

export interface DeletionPlan {
  /** A state that `pulumi destroy` can delete without the program. */
  readonly deployment: unknown;
  /** The resources that a killed command was creating, and that were added to the state. */
  readonly adopted: readonly string[];
  /** The resources that a killed command may have created, and that the deletion does not cover. */
  readonly unresolved: readonly string[];
}

/**
 * Prepares the state of a cluster stack for its deletion. It queries AWS for pending creations, and changes nothing.
 *
 * @param deployment The `deployment` field of `pulumi stack export`
 */
export async function planDeletion(deployment: unknown, lookups = resourceLookups): Promise<DeletionPlan> {
  const { created, adopted, unresolved } = await resolveCreations(deployment, lookups);
  const state = {
    ...(deployment as object),
    pending_operations: created.map((resource) => ({ type: "creating", resource })),
  };
  const recovered = recoverState(state)?.deployment ?? state;
  const resources = resourcesIn(recovered).map(withoutDanglingReferences).map(withoutObstacles);
  return { deployment: { ...recovered, resources }, adopted, unresolved };
}

async function resolveCreations(deployment: unknown, lookups: typeof resourceLookups) {
  const resources = resourcesIn(deployment);
  const created: StateResource[] = [];
  const unknown: StateResource[] = [];
  const matches: StateResource[] = [];
  const isNew = ({ type, id }: StateResource) =>
    ![...resources, ...created].some((known) => known.type === type && known.id === id);
  for (const resource of pendingCreationsIn(deployment)) {
    if (isLoadBalancer(resource)) {
      const hasProvider = resources.some(({ urn, id }) => `${urn}::${id}` === resource.provider);
      (hasProvider ? created : unknown).push(resource);
    }
    if (!resource.type.startsWith("aws:")) continue;
    const placement = placementOf(resource, resources);
    const ids = placement && (await lookups[resource.type]?.({ ...placement, inputs: propertiesOf(resource) }));
    if (ids === undefined) unknown.push(resource);
    const candidates = (ids ?? []).map((id) => ({ ...resource, id })).filter(isNew);
    matches.push(...candidates);
    // Two creations can have the same inputs, such as those of the route tables. Each gets one of the matches.
    created.push(...candidates.slice(0, 1));
  }
  return { created, adopted: created.map(describe), unresolved: [...unknown, ...matches.filter(isNew)].map(describe) };
}

const describe = ({ urn, type, id }: StateResource): string => `${urn.split("::").at(-1)} (${id || type})`;

/** The stack's only Service owns a load balancer, which would outlive the cluster. */
const isLoadBalancer = ({ type }: StateResource): boolean => type === "kubernetes:core/v1:Service";

/** An earlier deletion may have removed resources that a pending creation refers to. Pulumi rejects such a state. */
function withoutDanglingReferences(
  resource: StateResource,
  index: number,
  all: readonly StateResource[],
): StateResource {
  const exists = (urn: string) => all.slice(0, index).some((earlier) => earlier.urn === urn);
  const { parent, dependencies = [], propertyDependencies: _, ...rest } = resource;
  const hasLostParent = parent !== undefined && !exists(parent);
  if (!hasLostParent && dependencies.every(exists)) return resource;
  return { ...rest, parent: hasLostParent ? undefined : parent, dependencies: dependencies.filter(exists) };
}

/**
 * Removes the hooks, which need the program, and skips the resources that disappear with their cluster or repository.
 * Their providers would need the API server, Docker, and a registry token that expires after 12 hours.
 */
function withoutObstacles({ resourceHooks: _, ...resource }: StateResource): StateResource {
  const isContained = /^(kubernetes|docker-build):/.test(resource.type) && !isLoadBalancer(resource);
  return isContained ? { ...resource, retainOnDelete: true } : resource;
}
