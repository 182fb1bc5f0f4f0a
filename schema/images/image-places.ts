/** Finds and replaces the `image` fields of an experiment, in the network and in all upgrades. */
import type { z } from "zod";
import type { Experiment } from "../experiment.ts";
import type { image } from "../systems/custom-pods.ts";

/** A reference or, in a custom network, the description of an image that Orrery builds. */
export type ImageField = z.output<typeof image>;

/** A custom network has free-form fields, such as the body of a request, in which `image` means something else. */
const customPlace =
  /^(actions\.\d+\.upgrade|network(\.groups\.[^.]+)?(\.(containers\.[^.]+|init\.\d+|setup(\.steps\.\d+)?|afterStart|connector|images\..+))?)$/;

/**
 * Returns a copy of an experiment in which each `image` field is mapped.
 *
 * @param map Receives the path of the section that has the field, such as `network.groups.web` or `actions.0.upgrade`
 */
export function mapImages(experiment: Experiment, map: (image: ImageField, place: string) => unknown): Experiment {
  const isImage = (value: unknown, place: string): value is ImageField =>
    experiment.network.system === "custom"
      ? value !== undefined && customPlace.test(place)
      : typeof value === "string" && !/\.(env|labels|annotations)$/.test(place);
  const visit = (section: unknown, place: string): unknown => {
    if (Array.isArray(section)) return section.map((item, index) => visit(item, `${place}.${index}`));
    if (typeof section !== "object" || section === null || Object.getPrototypeOf(section) !== Object.prototype)
      return section;
    const fields = Object.entries(section).map(([key, value]) => [
      key,
      key === "image" && isImage(value, place) ? map(value, place) : visit(value, `${place}.${key}`),
    ]);
    return Object.fromEntries(fields);
  };
  const actions = experiment.actions.map((action, index) =>
    action.upgrade === undefined ? action : { ...action, upgrade: visit(action.upgrade, `actions.${index}.upgrade`) },
  );
  return { ...experiment, network: visit(experiment.network, "network"), actions } as Experiment;
}

/** Returns the `image` fields of an experiment by the path of their section. */
export function imagesByPlace(experiment: Experiment): Map<string, ImageField> {
  const images = new Map<string, ImageField>();
  mapImages(experiment, (image, place) => images.set(place, image));
  return images;
}
