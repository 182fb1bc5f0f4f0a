/** Replaces the tags of images with references to their current content, so that a moved tag changes the pods. */

import { imagesOf } from "../../../components/images.ts";
import { parseReference } from "../../../images/reference.ts";
import { registryDigest } from "../../../images/registry-digest.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { pendingValue } from "../../../schema/files/pending-values.ts";
import { imagesByPlace, mapImages } from "../../../schema/images/image-places.ts";
import { isPinned, withDockerId } from "../../../schema/images/pinned-reference.ts";
import { targetTraits } from "../../../targets/registry.ts";
import { docker } from "../../../toolchain/docker-engine.ts";
import type { Session } from "../../session.ts";
import type { ChosenTarget } from "../prepare/target.ts";
import { chosenReferenceOf } from "./image-uses.ts";

/** An image whose content is unknown. Neither field contains its reference, which can be a secret. */
export interface UnresolvedImage {
  /** The field, such as `actions.0.upgrade.image`, or the override, such as `image driver`. */
  readonly path: string;
  readonly reason: string;
}

export interface PinnedImages {
  readonly experiment: Experiment;
  /** The target, with pinned references in `settings.images`. */
  readonly chosen: ChosenTarget;
  readonly unresolved: readonly UnresolvedImage[];
}

/** The current content of a tag. */
export interface TagContent {
  /** The ID of the image that Docker has under the tag, if the nodes get their images from Docker. */
  readonly dockerId?: string | undefined;
  /** The registry's digest. It is absent if Docker's image was built on this machine. */
  readonly digest?: string;
  /** The reason why the registry gave no digest. */
  readonly reason?: string;
}

/** The tags that have been resolved, by reference. */
export type ResolvedTags = Map<string, Promise<TagContent>>;

export const isMovableTag = (reference: string): boolean => !isPinned(reference) && !reference.includes(pendingValue);

/**
 * Pins the references in all versions of an experiment, and the overrides of its images. Changes nothing.
 *
 * @param resolved A network and its runs must share this, so that they agree on a tag that moves during an update
 */
export async function pinImages(
  experiment: Experiment,
  chosen: ChosenTarget,
  { reporter, signals }: Session,
  resolved: ResolvedTags = new Map(),
): Promise<PinnedImages> {
  const { name, module, settings } = chosen;
  const { pullsImages } = await targetTraits(name, settings.options);
  const unresolved: UnresolvedImage[] = [];
  const pin = async (reference: string, path: string, hasSubstitute = false): Promise<string> => {
    if (!isMovableTag(reference)) return reference;
    const isFirst = !resolved.has(reference);
    const content =
      resolved.get(reference) ?? contentOfTag(reference, module.takesImages && pullsImages, signals.command);
    resolved.set(reference, content);
    const { dockerId, digest, reason } = await content;
    if (digest !== undefined) return `${reference}@${digest}`;
    if (dockerId === undefined) {
      if (!hasSubstitute) unresolved.push({ path, reason: String(reason) });
      return reference;
    }
    if (isFirst && reason !== undefined) reporter.warn(`${path}: the copy in Docker is used, because ${reason}.`);
    return withDockerId(reference, dockerId);
  };

  const pins = new Map<string, string>();
  for (const [place, image] of imagesByPlace(experiment))
    if (typeof image === "string") pins.set(place, await pin(image, `${place}.image`));
  const images = { ...settings.images };
  for (const image of imagesOf(experiment, pullsImages)) {
    const given = await chosenReferenceOf(image, chosen);
    if (given === undefined) continue;
    const pinned = await pin(given.reference, `image ${image}`, given.hasSubstitute);
    if (pinned !== given.reference) images[image] = pinned;
  }
  return {
    experiment: mapImages(experiment, (image, place) => pins.get(place) ?? image),
    chosen: { ...chosen, settings: { ...settings, images } },
    unresolved,
  };
}

/**
 * Resolves a tag. An image that was built on this machine takes precedence over the registry's, but a copy that Docker
 * has pulled earlier does not.
 *
 * @param usesDocker True if the nodes get their images from this machine's Docker
 */
export async function contentOfTag(reference: string, usesDocker: boolean, signal?: AbortSignal): Promise<TagContent> {
  const [dockerId, ...fields] = usesDocker ? await inspectInDocker(reference, signal) : [];
  if (dockerId !== undefined) {
    const repositoryOf = (one: string) => `${parseReference(one).registry}/${parseReference(one).repository}`;
    const origin = fields.find((one) => one.includes("@") && repositoryOf(one) === repositoryOf(reference));
    if (origin === undefined) return { dockerId };
    // Docker's containerd store gives a digest to a local build too, but the registry does not know that digest.
    const known = await registryDigest(origin, signal);
    if ("reason" in known && !known.isDefinite) return { dockerId, reason: known.reason };
    if ("reason" in known) {
      const isShadowing = "digest" in (await registryDigest(reference, signal));
      return {
        dockerId,
        ...(isShadowing && { reason: "its registry has another image and has never had this one, or has deleted it" }),
      };
    }
  }
  return { dockerId, ...(await registryDigest(reference, signal)) };
}

/** Returns the ID of an image followed by its references by digest, or nothing if Docker does not have it. */
async function inspectInDocker(reference: string, signal: AbortSignal | undefined): Promise<string[]> {
  const format = "{{.Id}}{{range .RepoDigests}} {{.}}{{end}}";
  try {
    const { code, stdout } = await docker(["image", "inspect", "--format", format, reference], { signal });
    return code === 0 ? stdout.trim().split(" ") : [];
  } catch (error) {
    // A first preview works without Docker, and the checks of an update report that it is missing.
    if (error instanceof EnvironmentError) return [];
    throw error;
  }
}
