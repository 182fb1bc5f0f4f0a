/** Names the images that a run has tested, for a release to use. */

import { isDeepStrictEqual } from "node:util";
import { parseReference } from "../../../images/reference.ts";
import { upgradeActions } from "../../../schema/actions/upgrade-problems.ts";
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
  // An upgrade can replace a version before any load. `network` therefore stands for the last version.
  const network = versionsOf({ ...experiment, actions: upgradeActions(experiment) }).at(-1);
  const last = { ...experiment, network, actions: [] } as Experiment;
  const uses = imageUsesOf(last, pullsImages);
  const lastUses = [...uses.values()];
  for (const [place, use] of imageUsesOf(experiment, pullsImages)) {
    const action = experiment.actions.find((_, index) => place.startsWith(`actions.${index}.`));
    if (action === undefined) continue;
    if (!action.precedesLoad || lastUses.some((one) => isDeepStrictEqual(one, use))) uses.set(place, use);
  }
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
