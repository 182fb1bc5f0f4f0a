/** Finds a network in the state of a stack, which may contain other networks and the user's resources. */

import { z } from "zod";
import { agentNamespaceOf } from "../../components/names.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { endpointSchema } from "../../schema/run/spec.ts";

/** The Secret in which a network keeps a root secret that it has generated. */
export const rootSecretName = "root-secret";

const namespaceSuffix = "-namespace";
/** Every network has a resource with this name, after the prefix of its nested components. */
const conductorAccount = "conductor-account";

const metadataOf = (resource: { readonly outputs?: unknown }) => Object(resource.outputs).metadata ?? {};

/**
 * Returns the resources of a component's network, starting with the Namespace. If the experiment was renamed, they are
 * in its former namespace.
 */
export function stateOfNetwork(stackState: StateResources, component: string, namespace: string): StateResources {
  const namespaces = stackState.filter(({ type }) => type === "kubernetes:core/v1:Namespace");
  const own =
    namespaces.find((one) => metadataOf(one).name === namespace) ??
    namespaces.find(({ name }) => name === `${component}${namespaceSuffix}`);
  if (own === undefined) return [];
  const { name } = metadataOf(own);
  return [own, ...stackState.filter((one) => [name, agentNamespaceOf(name)].includes(metadataOf(one).namespace))];
}

/**
 * Returns the name that a component's direct children start with, and the prefix of its nested components.
 *
 * A deployed network keeps both, because Pulumi would delete a renamed Namespace with its volumes. The prefix is empty
 * for the networks of earlier versions, and for the only network of Orrery's own program.
 */
export function childNamesOf(component: string, state: StateResources, stackState: StateResources) {
  const deployedBefore = (suffix: string) =>
    state.find(({ name }) => name.endsWith(suffix))?.name.slice(0, -suffix.length);
  const name = deployedBefore(namespaceSuffix) ?? component;
  const needsPrefix = name !== "simulation" || stackState.some((one) => one.name === conductorAccount);
  return { name, prefix: deployedBefore(conductorAccount) ?? (needsPrefix ? `${name}-` : "") };
}

/** Returns the start of the URNs of a resource's descendants, which consists of the stack and the types of all parents. */
export const scopeBelow = (urn: string): string => `${urn.split("::").slice(0, 3).join("::")}$`;

/**
 * Returns everything that the last update has left below a network's component, including nested components and objects outside
 * the namespace. After an unfinished move to another parent, some of these resources are still below the former one.
 */
export function childrenInState(state: StateResources, stackState: StateResources): StateResources {
  const scopes = new Set(
    state.flatMap(({ urn }) => /^.*orrery:(index:Network|components:Simulation)\$/.exec(urn)?.[0] ?? []),
  );
  return stackState.filter(({ urn }) => [...scopes].some((scope) => urn.startsWith(scope)));
}

const membersSchema = z.array(endpointSchema);

/**
 * Returns the members of a deployed network. The components of the built-in systems have always published them. For other
 * systems, the network's component does.
 */
export function membersInState(state: StateResources, stackState: StateResources): readonly Endpoint[] {
  const namespace = metadataOf(state[0] ?? {}).name;
  const { prefix } = childNamesOf("", state, stackState);
  const ofSystem = childrenInState(state, stackState)
    .filter(({ type, name }) => name === `${prefix}network` && !type.startsWith("kubernetes:"))
    .map(({ outputs }) => Object(outputs).endpoints);
  const ofNetwork = stackState
    .filter(({ type, outputs }) => type.startsWith("orrery:") && Object(outputs).namespace === namespace)
    .map(({ outputs }) => Object(outputs).members);
  return (
    [...ofSystem, ...ofNetwork].map((one) => membersSchema.safeParse(one).data).find((one) => one !== undefined) ?? []
  );
}

/** Returns the data of a ConfigMap or a Secret as the last update left it. */
export const dataInState = (state: StateResources, kind: string, name: string): Record<string, string> | undefined =>
  state.map(({ outputs }) => Object(outputs)).find((one) => one.kind === kind && one.metadata.name === name)?.data;
