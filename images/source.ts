import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { formerName } from "../schema/images/folder-image.ts";
import { hostArchitecture } from "../toolchain/architecture.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { runsOn } from "./image-architectures.ts";
import { type ImageName, isImageName, upstreamImage } from "./table.ts";

/** The source of an image: a registry, or this machine, which builds it. */
export type ImageSource = { readonly reference: string } | { readonly build: ImageName };

/** The facts that decide where images come from. */
export interface ImageFacts {
  /** References that the user named, by image name. */
  readonly named: Readonly<Record<string, string>>;
  /** Names of images that this machine has built before; absent for clusters that take no images of this machine. */
  readonly built?: readonly string[] | undefined;
  /** References of the images that were published with this version; default: those of its release. */
  readonly released?: Readonly<Record<string, string>>;
}

/**
 * Finds where a cluster gets the image of a name, in this order: named by the user, released with this version,
 * upstream's, built here. An image that was built here before is built here again, so that a deployed network does not
 * get other images when a registry can be reached one day and not the next.
 *
 * @returns undefined when the user has to name one
 */
export function imageSource(
  name: string,
  { named, built, released = releasedImages() }: ImageFacts,
): ImageSource | undefined {
  const chosen = namedReference(named, name);
  if (chosen !== undefined) return { reference: chosen };
  const published = released[name] ?? upstreamImage(name);
  if (built !== undefined && isImageName(name)) {
    const runsHere = published !== undefined && runsOn(published, hostArchitecture());
    if (!runsHere || built.includes(name)) return { build: name };
  }
  return published === undefined ? undefined : { reference: published };
}

/** The reference that the user named for an image. */
export const namedReference = (named: ImageFacts["named"], name: string): string | undefined =>
  named[name] ?? named[formerName(name)];

/** The release workflow writes this file into a release; a clone has none and builds the project's own images. */
const releaseFile = join(sourceRoot, "images/released.json");

function releasedImages(): Readonly<Record<string, string>> {
  if (!existsSync(releaseFile)) return {};
  return z.record(z.string(), z.string()).parse(JSON.parse(readFileSync(releaseFile, "utf8")));
}
