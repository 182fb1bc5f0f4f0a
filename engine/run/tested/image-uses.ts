/** Lists the images of the system under test, in all its versions. */

import { previouslyBuiltImages } from "../../../images/archives.ts";
import { imageOverrideOf, imageSource } from "../../../images/source.ts";
import { versionsOf } from "../../../schema/actions/upgrades.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { assemblyOf } from "../../../schema/images/assembled-image.ts";
import { imagesByPlace } from "../../../schema/images/image-places.ts";
import { connectorImageName, connectorProgramOf } from "../../../schema/systems/connector-program.ts";
import { builtImageName } from "../../../schema/systems/custom-pods.ts";
import { systemOf } from "../../../schema/systems/index.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import type { ChosenTarget } from "../prepare/target.ts";

/** An image that the experiment gives as a reference, or by a name that `--image` can override. */
export type ImageUse = { readonly reference: string } | { readonly name: string };

/**
 * Returns the images by the path of the section that names them, such as `network` or `actions.0.upgrade`. An image
 * that a system runs by default has its name as the key, such as `kv`.
 *
 * @param pulls True if the cluster can pull images from public registries
 */
export function imageUsesOf(experiment: Experiment, pulls: boolean): Map<string, ImageUse> {
  const { network } = experiment;
  const uses = new Map<string, ImageUse>();
  for (const [place, image] of imagesByPlace(experiment))
    uses.set(place, typeof image === "string" ? { reference: image } : { name: builtImageName(image) });
  const program = network.system === "custom" ? connectorProgramOf(network) : undefined;
  const connector = program && connectorImageName(program);
  if (connector !== undefined) uses.set("network.connector", { name: connector });
  const placed = [...uses.values()].flatMap((use) => ("name" in use ? use.name : []));
  for (const name of versionsOf(experiment).flatMap((version) => systemOf(version).images(version, pulls)))
    if (!placed.includes(name)) uses.set(name, { name });
  return uses;
}

/** Returns the reference that the user has chosen for a named image, with `--image` or `image.pull`, if it is used. */
export async function chosenReferenceOf(name: string, { module, settings }: ChosenTarget) {
  const override = imageOverrideOf(settings.images, name);
  if (override !== undefined) return { reference: override, hasSubstitute: false };
  if (assemblyOf(name)?.pull === undefined) return undefined;
  const built = module.takesImages ? await previouslyBuiltImages(OrreryHome.fromEnvironment(), [name]) : undefined;
  const source = imageSource(name, { named: {}, built });
  return source !== undefined && "reference" in source ? { ...source, hasSubstitute: module.takesImages } : undefined;
}
