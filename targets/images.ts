import { type BuiltImage, imageReferences, imagesToBuild, previouslyBuiltImages } from "../images/archives.ts";
import { buildImages, requireCompilers, toolsForImages } from "../images/build.ts";
import { buildWithDocker, pullCompilers } from "../images/docker.ts";
import { runsOn } from "../images/image-architectures.ts";
import { parseReference } from "../images/reference.ts";
import { type ImageSourceOptions, imageOverrideOf, imageSource } from "../images/source.ts";
import { type ImageName, isImageName } from "../images/table.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { assemblyOf, isAssembledImage } from "../schema/images/assembled-image.ts";
import { isFolderImage } from "../schema/images/folder-image.ts";
import { hostArchitecture } from "../toolchain/architecture.ts";
import { dockerEngine } from "../toolchain/docker-engine.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { hasApt } from "../toolchain/install/apt.ts";
import { unreachableReason } from "../toolchain/network.ts";
import { type Progress, silentProgress, type WorkOptions } from "../toolchain/progress.ts";
import { imageTools, resolveTools, type ToolEntry } from "../toolchain/toolchain.ts";
import type { TargetModule, TargetSettings } from "./module.ts";

/** The resolved image references for the pods of an experiment. */
export interface FoundImages {
  /** Returns the reference for an image name, or a placeholder that cannot be pulled if the image is missing. */
  readonly images: (name: string) => string;
  /** An error that lists the missing images and explains how to get them. */
  readonly missing?: EnvironmentError;
}

/**
 * Resolves image names to the references that a target's cluster should run. Builds nothing and contacts no registry.
 *
 * @param file The file of the experiment, for the command that the error suggests
 */
export async function findImages(
  { takesImages }: Pick<TargetModule, "takesImages">,
  settings: TargetSettings,
  names: readonly string[],
  home: OrreryHome = OrreryHome.fromEnvironment(),
  file?: string,
): Promise<FoundImages> {
  const built = takesImages ? await previouslyBuiltImages(home, names) : undefined;
  const unnamed = built?.filter((name) => imageOverrideOf(settings.images, name) === undefined);
  const references = await imageReferences(home, (unnamed ?? []).filter(isImageName));
  const find = (name: string) => {
    const source = imageSource(name, { named: settings.images, built });
    return source !== undefined && "reference" in source ? source.reference : references.get(name);
  };
  const missing = names.filter((name) => find(name) === undefined);
  return {
    images: (name) => find(name) ?? `orrery.dev/${name}:missing`,
    ...(missing.length === 0 ? {} : { missing: missingImagesError(missing, takesImages, file) }),
  };
}

/**
 * Like {@link findImages}, but requires every image to be available.
 *
 * @throws EnvironmentError if an image is missing
 */
export async function requireImages(...args: Parameters<typeof findImages>): Promise<(name: string) => string> {
  const { images, missing } = await findImages(...args);
  if (missing !== undefined) throw missing;
  return images;
}

/**
 * Returns the registry reference of an image, for a cluster that cannot load locally built images.
 *
 * @param named The user-provided references, by image name
 * @throws EnvironmentError if the image has no reference
 */
export function pulledReference(name: string, named: TargetSettings["images"]): string {
  const source = imageSource(name, { named });
  if (source !== undefined && "reference" in source) return source.reference;
  throw missingImagesError([name], false);
}

/** An image that is pulled from a registry. */
export interface PulledImage {
  readonly reference: string;
  /** The image to build instead if the pull fails. */
  readonly otherwise?: ImageName;
}

/** The images of an experiment on a local cluster, split into those to build and those to pull. */
export interface ImagePlan {
  readonly build: readonly ImageName[];
  readonly pull: readonly PulledImage[];
}

/**
 * Decides which images to build on this machine and which to pull. If a registry is unreachable, its images are built
 * instead when possible. Each registry is probed once.
 *
 * @throws EnvironmentError if the user must provide an image reference
 */
export async function planImages(
  settings: TargetSettings,
  names: readonly string[],
  progress: Progress,
  {
    home = OrreryHome.fromEnvironment(),
    ...facts
  }: { readonly home?: OrreryHome } & Pick<ImageSourceOptions, "released"> = {},
): Promise<ImagePlan> {
  const build: ImageName[] = [];
  const pull: PulledImage[] = [];
  const built = await previouslyBuiltImages(home, names);
  for (const name of names) {
    const source = imageSource(name, { named: settings.images, built, ...facts });
    if (source === undefined) throw missingImagesError([name], true);
    const published = assemblyOf(name)?.pull;
    if ("build" in source) {
      if (published !== undefined) {
        const reason = runsOn(published, hostArchitecture())
          ? "it was built here before"
          : "that image has no arm64 programs";
        progress.note(`${name} is used instead of ${published}: ${reason}`);
      }
      build.push(source.build);
    } else if (!isImageName(name) || imageOverrideOf(settings.images, name) !== undefined) {
      pull.push(source);
    } else {
      const reason = await unreachableReason(parseReference(source.reference).registry);
      if (reason === undefined) {
        if (published !== undefined) progress.note(`the image ${published} is pulled from its registry`);
        pull.push({ ...source, otherwise: name });
      } else {
        progress.note(`the image ${name} is built here${published ? ` instead of ${published}` : ""}: ${reason}`);
        build.push(name);
      }
    }
  }
  return { build, pull };
}

/**
 * Returns the references that a local cluster will run once {@link planImages} has been carried out. Builds nothing.
 *
 * @throws EnvironmentError if the user must provide an image reference
 */
export async function plannedImages(
  settings: TargetSettings,
  names: readonly string[],
): Promise<FoundImages["images"]> {
  const { build } = await planImages(settings, names, silentProgress);
  const references = await imageReferences(OrreryHome.fromEnvironment(), build);
  const { images } = await findImages({ takesImages: true }, settings, names);
  return (name) => references.get(name) ?? images(name);
}

/**
 * Builds the named images unless they are cached, and returns them with the tools used. Uses Docker if possible, and
 * the host's compilers otherwise.
 */
export async function buildImagesLocally(
  names: readonly ImageName[],
  preparing: WorkOptions,
  home: OrreryHome = OrreryHome.fromEnvironment(),
): Promise<{ readonly images: readonly BuiltImage[]; readonly tools: readonly ToolEntry[] }> {
  if (names.length === 0) return { images: [], tools: [] };
  await home.prepare();
  const missing = await imagesToBuild(home, names);
  const problem = missing.length === 0 ? undefined : await dockerProblem(home, missing, preparing);
  if (problem === undefined) return { images: await buildWithDocker(home, names, preparing), tools: [] };
  preparing.progress?.note(`images are built with the compilers of this machine: ${problem}`);
  const tools = await resolveTools(home, [...imageTools, ...toolsForImages(names)], preparing);
  return { images: await buildImages(home, tools, names, preparing), tools: tools.entries };
}

/**
 * Returns true if the images should be built with the host's compilers. They are preferred for root on Debian or
 * Ubuntu, where such builds need no registry. Otherwise, Docker is used if it responds.
 *
 * @throws EnvironmentError naming the missing tools if neither method is available
 */
export async function prefersHostCompilers(home: OrreryHome, names: readonly ImageName[]): Promise<boolean> {
  const asEnvironmentError = (error: unknown): EnvironmentError => {
    if (error instanceof EnvironmentError) return error;
    throw error;
  };
  const missing = await requireCompilers(home, names).then(() => undefined, asEnvironmentError);
  if (missing === undefined && process.getuid?.() === 0 && (await hasApt())) return true;
  if (!((await dockerEngine().catch(asEnvironmentError)) instanceof EnvironmentError)) return false;
  if (missing !== undefined) throw missing;
  return true;
}

/** Returns the reason why Docker cannot build the images, or undefined if it can. */
async function dockerProblem(
  home: OrreryHome,
  names: readonly ImageName[],
  preparing: WorkOptions,
): Promise<string | undefined> {
  try {
    await dockerEngine({ signal: preparing.signal });
  } catch (error) {
    if (error instanceof EnvironmentError) return error.what;
    throw error;
  }
  return await pullCompilers(home, names, preparing);
}

/** @param file The experiment's file. The name of an image that an experiment describes is not enough to build it. */
function missingImagesError(
  names: readonly string[],
  takesImages: boolean,
  file = "<experiment file>",
): EnvironmentError {
  const others = names.filter((name) => !isImageName(name));
  if (others.length > 0) {
    return new EnvironmentError(
      `There is no image of ${others.join(", ")}: it is neither built here nor known to be in a public registry.`,
      `Bring your own: ${others.map((name) => `--image ${name}=<reference>`).join(" ")}`,
    );
  }
  if (!takesImages) return imagesNotLoadableError(names);
  const sources = new Set(names.map((name) => (isFolderImage(name) || isAssembledImage(name) ? file : name)));
  return new EnvironmentError(
    `Images that were never built on this machine: ${names.join(", ")}.`,
    `The first \`up\` or \`run\` builds them, and so does \`npx orrery images build ${[...sources].join(" ")}\`.`,
  );
}

/** Returns the error for a target that cannot load locally built images. */
export function imagesNotLoadableError(names: readonly string[]): EnvironmentError {
  return new EnvironmentError(
    `The cluster pulls its images from a registry and cannot run images of this machine: ${names.join(", ")}.`,
    `Push them (npx orrery images push <registry> ${names.join(" ")}) and pass the printed references: ${names
      .map((name) => `--image ${name}=<reference>`)
      .join(" ")}`,
  );
}
