/** Names the images that a run has tested, for a release to use. */

import { parseReference } from "../../../images/reference.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import type { Environment } from "../../../schema/results/environment.ts";
import { findImages } from "../../../targets/images.ts";
import { targetTraits } from "../../../targets/registry.ts";
import type { ChosenTarget } from "../prepare/target.ts";
import { imageUsesOf } from "./image-uses.ts";

export interface TestedImage {
  /**
   * A reference to the tested content. An image that was loaded into the nodes has a tag that is a hash of its content
   * instead of a digest, because the nodes cannot find such an image by digest.
   */
  readonly reference: string;
  /** The digest in the reference, or else the one that a pod reported. Null if no pod ran the image at the end. */
  readonly digest: string | null;
}

/**
 * Returns the tested images by the keys of {@link imageUsesOf}. A section without an `image` of its own has no entry.
 *
 * @param experiment The experiment from `pinImages`, whose target must be passed too
 * @param running The images of the pods at the end of the run, from `environment.json`
 */
export async function testedImagesOf(
  experiment: Experiment,
  { name, module, settings }: ChosenTarget,
  running: Environment["images"],
): Promise<Record<string, TestedImage>> {
  const uses = imageUsesOf(experiment, (await targetTraits(name, settings.options)).pullsImages);
  const names = [...uses.values()].flatMap((use) => ("name" in use ? use.name : []));
  const { images } = await findImages(module, settings, names);
  const describe = (reference: string): TestedImage => {
    const [, pinned] = reference.split("@");
    if (pinned !== undefined) return { reference, digest: pinned };
    const pod = running.find(({ image }) => parseReference(image).name === parseReference(reference).name);
    const digest = pod?.digest ?? null;
    return { reference: digest === null || module.takesImages ? reference : `${reference}@${digest}`, digest };
  };
  return Object.fromEntries(
    [...uses].map(([place, use]) => [place, describe("name" in use ? images(use.name) : use.reference)]),
  );
}

export const referencesOf = (images: Readonly<Record<string, TestedImage>>): Record<string, string> =>
  Object.fromEntries(Object.entries(images).map(([place, { reference }]) => [place, reference]));
