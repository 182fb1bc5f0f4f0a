import type { LoadedExperiment } from "../schema/load.ts";
import type { TargetTraits } from "./cluster-target.ts";
import { hasPages, imagesOf } from "./images.ts";
import { type Deployed, nothingDeployed } from "./kubernetes/deployed.ts";
import {
  dataChangesOf,
  deployedDataRecord,
  deployedSetupRecord,
  keepDeployedDefaults,
} from "./kubernetes/stored-data.ts";
import { storedData } from "./systems.ts";

/** A deployment plan as plain data. The same experiment, target and earlier deployment always give the same plan. */
export type DeploymentPlan = ReturnType<typeof planDeployment>;

/** Plans a deployment. By default, it assumes that nothing is deployed yet. */
export function planDeployment(
  { experiment: written, assumed = {}, slot }: Pick<LoadedExperiment, "experiment" | "assumed" | "slot">,
  traits: TargetTraits,
  deployed: Deployed = nothingDeployed,
) {
  const stored = storedData(written, traits);
  const known = { ...deployedDataRecord(deployed, stored), ...deployedSetupRecord(deployed, stored) };
  const experiment = keepDeployedDefaults(written, assumed, known);
  const wanted = storedData(experiment, traits);
  return {
    experiment, // Fields that the file does not set keep their deployed values.
    traits,
    images: imagesOf(experiment, traits.pullsImages),
    hasPages: hasPages(experiment),
    isCopy: slot !== undefined, // The copies that a study deploys claim no host names.
    deployed,
    known, // The settings that the existing data was created with.
    wanted, // The data that the new deployment needs.
    changes: dataChangesOf(known, wanted),
  };
}
