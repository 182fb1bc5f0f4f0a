/** Finds a network in the state of a stack, which may contain other networks and the user's resources. */

import { agentNamespaceOf } from "../../components/names.ts";
import type { StateResources } from "../../pulumi-internals/stack-state.ts";

const namespaceSuffix = "-namespace";
/** Every network has a resource with this name, after the prefix of its nested components. */
const conductorAccount = "conductor-account";

const metadataOf = (resource: StateResources[number]) => Object(resource.outputs).metadata ?? {};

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

/** Returns the data of a ConfigMap or a Secret as the last update left it. */
export const dataInState = (state: StateResources, kind: string, name: string): Record<string, string> | undefined =>
  state.map(({ outputs }) => Object(outputs)).find((one) => one.kind === kind && one.metadata.name === name)?.data;
