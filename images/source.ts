import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { legacyImageName } from "../schema/images/folder-image.ts";
import { hostArchitecture } from "../toolchain/architecture.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { runsOn } from "./image-architectures.ts";
import { type ImageName, isImageName, upstreamImage } from "./table.ts";

/** The source of an image: either a registry reference or a local build. */
export type ImageSource = { readonly reference: string } | { readonly build: ImageName };

/** The inputs that determine the source of each image. */
export interface ImageSourceOptions {
  /** The references that the user specified, by image name. */
  readonly named: Readonly<Record<string, string>>;
  /**
   * The names of the images previously built on this machine. Omitted if the cluster cannot use locally built images.
   */
  readonly built?: readonly string[] | undefined;
  /** The references of the images published with this version. Defaults to the list shipped with the release. */
  readonly released?: Readonly<Record<string, string>>;
}

/**
 * Chooses the source of an image, in this order: a user override, this version's release, upstream, a local build. An
 * image that was built locally before is built locally again, so that a deployed network's images do not depend on
 * whether a registry is reachable.
 *
 * @returns undefined if the user must specify a reference
 */
export function imageSource(
  name: string,
  { named, built, released = releasedImages() }: ImageSourceOptions,
): ImageSource | undefined {
  const chosen = imageOverrideOf(named, name);
  if (chosen !== undefined) return { reference: chosen };
  const published = released[name] ?? upstreamImage(name);
  if (built !== undefined && isImageName(name)) {
    const runsHere = published !== undefined && runsOn(published, hostArchitecture());
    if (!runsHere || built.includes(name)) return { build: name };
  }
  return published === undefined ? undefined : { reference: published };
}

/** Returns the reference that the user specified for an image, if any. */
export const imageOverrideOf = (named: ImageSourceOptions["named"], name: string): string | undefined =>
  named[name] ?? named[legacyImageName(name)];

/**
 * The release workflow adds this file to each release. A git clone does not have it and builds Orrery's images locally.
 */
const releaseFile = join(sourceRoot, "images/released.json");

function releasedImages(): Readonly<Record<string, string>> {
  if (!existsSync(releaseFile)) return {};
  return z.record(z.string(), z.string()).parse(JSON.parse(readFileSync(releaseFile, "utf8")));
}
