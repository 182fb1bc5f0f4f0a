import { z } from "zod";
import { type Access, type DeployedPlace, isSameAccess } from "../../targets/deployed-place.ts";
import { namespaceIn, type Resource, resourcesIn } from "./stack-recovery.ts";

const accessSchema = z.object({ kubeconfig: z.string(), context: z.string() });

/**
 * The cluster in which a stack's namespace was made.
 *
 * @param deployment the `deployment` of `pulumi stack export`
 * @returns undefined when it has none
 */
export function placeIn(stack: string, deployment: unknown): DeployedPlace | undefined {
  const namespace = namespaceIn(deployment);
  const provider = resourcesIn(deployment).find((resource) => referenceTo(resource) === namespace?.provider);
  const access = accessSchema.safeParse(provider?.inputs).data;
  return namespace && access && { stack, namespace, access };
}

/** The way to the cluster that a stack's provider has, also where its namespace is not there yet, or no longer. */
export function accessIn(deployment: unknown): Access | undefined {
  const provider = resourcesIn(deployment).find(({ type }) => type === "pulumi:providers:kubernetes");
  return accessSchema.safeParse(provider?.inputs).data;
}

/**
 * The state with another way to the same cluster, such as a tunnel's address. Pulumi would take that for another cluster.
 *
 * @returns undefined when the state has this one already, or nothing is deployed
 */
export function withAccess(deployment: unknown, { kubeconfig, context }: Access): object | undefined {
  const place = placeIn("", deployment);
  if (place === undefined || isSameAccess(place.access, { kubeconfig, context })) return undefined;
  const provider = namespaceIn(deployment)?.provider;
  const changed = ({ inputs, outputs, ...resource }: Resource) => ({
    ...resource,
    inputs: { ...(inputs as object), kubeconfig, context },
    outputs: { ...(outputs as object), kubeconfig, context },
  });
  const resources = resourcesIn(deployment).map((one) => (referenceTo(one) === provider ? changed(one) : one));
  return { ...(deployment as object), resources };
}

const referenceTo = ({ urn, id }: Resource) => `${urn}::${id}`;
