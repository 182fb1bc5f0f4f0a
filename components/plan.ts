import type { LoadedExperiment } from "../schema/load.ts";
import type { TargetTraits } from "./cluster-target.ts";
import { hasPages, imagesOf } from "./images.ts";
import { type Deployed, nothingDeployed } from "./kubernetes/deployed.ts";
import { changesOf, keepAssumed, knownRecord, knownSetup } from "./kubernetes/stored-data.ts";
import { storedData } from "./systems.ts";

/** A deployment as plain data: the same for the same experiment, target and earlier deployment. */
export type Plan = ReturnType<typeof planDeployment>;

/** Plans a deployment, by default the first one. */
export function planDeployment(
  { experiment: written, assumed = {} }: Pick<LoadedExperiment, "experiment" | "assumed">,
  traits: TargetTraits,
  deployed: Deployed = nothingDeployed,
) {
  const stored = storedData(written, traits);
  const known = { ...knownRecord(deployed, stored), ...knownSetup(deployed, stored) };
  const experiment = keepAssumed(written, assumed, known);
  const wanted = storedData(experiment, traits);
  return {
    experiment, // fields that its file leaves open are as they were deployed
    traits,
    images: imagesOf(experiment, traits.pullsImages),
    hasPages: hasPages(experiment),
    deployed,
    known, // settings that the data which is there was made with
    wanted, // the data that it is to have
    changes: changesOf(known, wanted),
  };
}
