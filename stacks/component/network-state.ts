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

/** Returns the start of the URNs of a network's resources as of the last update, or undefined if it is not deployed. */
export const deployedScope = ([namespace]: StateResources): string | undefined =>
  namespace && scopeBelow(namespace.urn).replace(/[^$]+\$$/, "");

const membersSchema = z.array(endpointSchema);

/**
 * Returns the members of a deployed network. The components of the built-in systems have always published them. For other
 * systems, the network's component does.
 */
export function membersInState(state: StateResources, stackState: StateResources): readonly Endpoint[] {
  const namespace = metadataOf(state[0] ?? {}).name;
  const outputs = stackState.map((one) => ({ ...one, outputs: Object(one.outputs) }));
  const { prefix } = childNamesOf("", state, stackState);
  const ofSystem = outputs.find(
    ({ urn, name, outputs }) =>
      urn.startsWith(`${deployedScope(state)}`) && name === `${prefix}network` && outputs.endpoints,
  );
  const ofNetwork = outputs.find(({ type, outputs }) => type.startsWith("orrery:") && outputs.namespace === namespace);
  return (
    membersSchema.safeParse(ofSystem?.outputs.endpoints).data ?? membersSchema.parse(ofNetwork?.outputs.members ?? [])
  );
}

/** Returns the data of a ConfigMap or a Secret as the last update left it. */
export const dataInState = (state: StateResources, kind: string, name: string): Record<string, string> | undefined =>
  state.map(({ outputs }) => Object(outputs)).find((one) => one.kind === kind && one.metadata.name === name)?.data;
