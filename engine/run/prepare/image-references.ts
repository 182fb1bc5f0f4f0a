import type { DeploymentPlan } from "../../../components/plan.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { resourceRequirementsOf } from "../../../targets/preflight/resource-requirements.ts";

/** Returns the literal image references in an experiment, such as `image: mychain:dev`, including those of upgrades. */
export async function imageReferencesOf({ experiment, traits }: DeploymentPlan): Promise<string[]> {
  const namedImage = "orrery.dev/named:sample";
  const graph = await sampleGraph(experiment, { target: { ...traits, images: () => namedImage } });
  const upgrades = experiment.actions.flatMap(({ upgrade }) =>
    typeof upgrade?.image === "string" ? upgrade.image : [],
  );
  return [...new Set([...resourceRequirementsOf(graph).images, ...upgrades])].filter((image) => image !== namedImage);
}
