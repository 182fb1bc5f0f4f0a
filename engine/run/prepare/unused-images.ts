import { hasPages, imagesOf } from "../../../components/images.ts";
import { images, pulledImages } from "../../../images/table.ts";
import { InputError, type Problem } from "../../../schema/errors.ts";
import { legacyImageName } from "../../../schema/images/folder-image.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";

/**
 * Returns warnings about `--image` overrides for images that the experiment does not use.
 *
 * @param named The overriding references, by image name
 * @throws InputError for an unknown image name, because the default image would silently run instead
 */
export function unusedImages(
  named: Readonly<Record<string, string>>,
  { experiment }: Pick<LoadedExperiment, "experiment">,
): Problem[] {
  const used = new Set([true, false].flatMap((pulls) => imagesOf(experiment, pulls)));
  if (hasPages(experiment)) used.add("ingress");
  const former = new Set([...used].map(legacyImageName));
  const unused = Object.keys(named).filter((name) => !used.has(name) && !former.has(name));
  const known = [...Object.keys(images), ...Object.keys(pulledImages), ...used];
  const unknown = unused.filter((name) => !known.includes(name));
  const fix = `${experiment.name} runs ${[...used].join(", ")}.`;
  if (unknown.length > 0) {
    throw new InputError(unknown.map((name) => ({ path: "--image", rule: `there is no image "${name}".`, fix })));
  }
  return unused.map((name) => ({
    path: "--image",
    rule: `${experiment.name} does not run ${name}, so the override has no effect.`,
    fix,
  }));
}
