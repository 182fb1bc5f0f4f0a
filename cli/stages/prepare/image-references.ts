import type { DeploymentPlan } from "../../../components/plan.ts";
import { versionsOf } from "../../../schema/actions/upgrades.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { resourceRequirementsOf } from "../../../targets/preflight/resource-requirements.ts";

/** Returns the literal image references in an experiment, such as `image: mychain:dev`, including those of upgrades. */
export async function imageReferencesOf({ experiment, traits }: DeploymentPlan): Promise<string[]> {
  const namedImage = "orrery.dev/named:sample";
  const graph = await sampleGraph(experiment, { target: { ...traits, images: () => namedImage } });
  const versions: readonly Readonly<Record<string, unknown>>[] = versionsOf(experiment);
  const upgrades = versions.flatMap(({ image }) => (typeof image === "string" ? [image] : []));
  return [...new Set([...resourceRequirementsOf(graph).images, ...upgrades])].filter((image) => image !== namedImage);
}
