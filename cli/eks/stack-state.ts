/** Reads from the state of a cluster stack where its resources are. The settings may name another place by now. */
import { z } from "zod";
import { clusterTag } from "../../eks/settings.ts";
import { resourcesIn, type StateResource } from "../../engine/network/pulumi/stack-recovery.ts";
import { tryParseJson } from "../../toolchain/exec.ts";

export interface ClusterLocation {
  readonly cluster: string;
  readonly region: string;
}

const providerSchema = z.object({
  region: z.string(),
  // The SDK encodes the nested settings of a provider as JSON, and a plugin may decode them.
  defaultTags: z.preprocess(
    (value) => (typeof value === "string" ? tryParseJson(value) : value),
    z.object({ tags: z.object({ [clusterTag]: z.string() }).catchall(z.string()) }),
  ),
});

/** Returns the inputs of a resource, overlaid with its outputs. */
export const propertiesOf = ({ inputs, outputs }: StateResource): Readonly<Record<string, unknown>> => ({
  ...(inputs as object),
  ...(outputs as object),
});

/** Returns the region and the default tags of an AWS resource, or undefined if the state has no AWS provider for it. */
export function placementOf(resource: StateResource, resources: readonly StateResource[]) {
  const provider = resources.find(({ urn, id }) => `${urn}::${id}` === resource.provider);
  const { data } = providerSchema.safeParse(provider?.inputs);
  // An interrupted change of the region has already updated the provider.
  return data && { region: String(propertiesOf(resource).region ?? data.region), tags: data.defaultTags.tags };
}

/** Returns the locations of the control planes. An interrupted change of the name or the region can leave two. */
export function controlPlanesIn(deployment: unknown): ClusterLocation[] {
  const resources = resourcesIn(deployment);
  return resources
    .filter(({ type }) => type === "aws:eks/cluster:Cluster")
    .map((resource) => {
      const { name, region = placementOf(resource, resources)?.region } = propertiesOf(resource);
      return { cluster: String(name), region: String(region) };
    });
}

/** Returns every location in which the stack has resources or was creating them, starting with the control planes. */
export function locationsIn(deployment: unknown): ClusterLocation[] {
  const ofProviders = resourcesIn(deployment).flatMap(({ inputs }) => {
    const { data } = providerSchema.safeParse(inputs);
    return data === undefined ? [] : { cluster: data.defaultTags.tags[clusterTag], region: data.region };
  });
  const locations = [...controlPlanesIn(deployment), ...ofProviders];
  return [...new Map(locations.map((location) => [`${location.region}/${location.cluster}`, location])).values()];
}

/** Returns the AWS accounts that own the resources, according to their ARNs. */
export function accountsIn(deployment: unknown): string[] {
  const arns = resourcesIn(deployment).map((resource) => String(propertiesOf(resource).arn));
  return [...new Set(arns.flatMap((arn) => /^arn:(?:[^:]*:){3}(\d{12}):/.exec(arn)?.[1] ?? []))];
}
