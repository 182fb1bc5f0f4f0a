import { z } from "zod";
import { type ClusterAccess, isSameAccess, type StackLocation } from "../../../targets/stack-location.ts";
import { namespaceIn, resourcesIn, type StateResource } from "./stack-recovery.ts";

const accessSchema = z.object({ kubeconfig: z.string(), context: z.string() });

/**
 * Returns a stack's namespace and the connection settings of the cluster in which it was created.
 *
 * @param deployment The `deployment` field of `pulumi stack export`
 * @returns undefined if the stack has no namespace
 */
export function deployedLocationIn(stack: string, deployment: unknown): StackLocation | undefined {
  const namespace = namespaceIn(deployment);
  const provider = resourcesIn(deployment).find((resource) => referenceTo(resource) === namespace?.provider);
  const access = accessSchema.safeParse(provider?.inputs).data;
  return namespace && access && { stack, namespace, access };
}

/** Returns the kubeconfig and context of a stack's Kubernetes provider, even if the stack has no namespace. */
export function clusterAccessIn(deployment: unknown): ClusterAccess | undefined {
  const provider = resourcesIn(deployment).find(({ type }) => type === "pulumi:providers:kubernetes");
  return accessSchema.safeParse(provider?.inputs).data;
}

/**
 * Returns the state with new connection settings for the same cluster, such as a tunnel's address. Otherwise Pulumi
 * would treat the new settings as a different cluster.
 *
 * @returns undefined if the state already has these settings or nothing is deployed
 */
export function withClusterAccess(deployment: unknown, { kubeconfig, context }: ClusterAccess): object | undefined {
  const place = deployedLocationIn("", deployment);
  if (place === undefined || isSameAccess(place.access, { kubeconfig, context })) return undefined;
  const provider = namespaceIn(deployment)?.provider;
  const changed = ({ inputs, outputs, ...resource }: StateResource) => ({
    ...resource,
    inputs: { ...(inputs as object), kubeconfig, context },
    outputs: { ...(outputs as object), kubeconfig, context },
  });
  const resources = resourcesIn(deployment).map((one) => (referenceTo(one) === provider ? changed(one) : one));
  return { ...(deployment as object), resources };
}

const referenceTo = ({ urn, id }: StateResource) => `${urn}::${id}`;
