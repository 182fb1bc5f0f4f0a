/** Names the images that a run has tested, for a release to use. */

import { parseReference } from "../../../images/reference.ts";
import { versionsOf } from "../../../schema/actions/upgrades.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import type { Environment } from "../../../schema/results/environment.ts";
import { findImages } from "../../../targets/images.ts";
import { targetTraits } from "../../../targets/registry.ts";
import type { ChosenTarget } from "../prepare/target.ts";
import { imageUsesOf } from "./image-uses.ts";

/**
 * Returns the tested images by the keys of {@link imageUsesOf}. A section without an `image` of its own has no entry.
 * An image that was loaded into the nodes has a tag that is a hash of its content instead of a digest, because the nodes
 * cannot find such an image by digest.
 *
 * @param experiment The experiment from `pinImages`, whose target must be passed too
 * @param running The images of the pods at the end of the run, from `environment.json`
 * @param deployed Returns the reference under which a named image was deployed. By default, it is that of its current files.
 */
export async function testedImagesOf(
  experiment: Experiment,
  { name, module, settings }: ChosenTarget,
  running: Environment["images"],
  deployed?: (name: string) => string,
): Promise<Record<string, string>> {
  const { pullsImages } = await targetTraits(name, settings.options);
  // An upgrade can replace the first version before any load, so `network` stands for the last one.
  const last = { ...experiment, network: versionsOf(experiment).at(-1), actions: [] } as Experiment;
  const ofUpgrades = [...imageUsesOf(experiment, pullsImages)].filter(([place]) => place.startsWith("actions."));
  const uses = new Map([...imageUsesOf(last, pullsImages), ...ofUpgrades]);
  const names = [...uses.values()].flatMap((use) => ("name" in use ? use.name : []));
  const images = deployed ?? (await findImages(module, settings, names)).images;
  const describe = (reference: string): string => {
    if (reference.includes("@") || module.takesImages) return reference;
    const digest = running.find(({ image }) => parseReference(image).name === parseReference(reference).name)?.digest;
    return digest ? `${reference}@${digest}` : reference;
  };
  return Object.fromEntries(
    [...uses].map(([place, use]) => [place, describe("name" in use ? images(use.name) : use.reference)]),
  );
}
