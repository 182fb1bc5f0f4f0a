import { type BuiltImage, builtBefore, imageReferences, imagesToBuild } from "../images/archives.ts";
import { buildImages, requireCompilers, toolsIn } from "../images/build.ts";
import { buildWithDocker, pullCompilers } from "../images/docker.ts";
import { runsOn } from "../images/image-architectures.ts";
import { parseReference } from "../images/reference.ts";
import { type ImageFacts, imageSource, namedReference } from "../images/source.ts";
import { type ImageName, isImageName } from "../images/table.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { assemblyOf } from "../schema/images/assembled-image.ts";
import { hostArchitecture } from "../toolchain/architecture.ts";
import { dockerEngine } from "../toolchain/docker-engine.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { hasApt } from "../toolchain/install/apt.ts";
import { unreachable } from "../toolchain/network.ts";
import type { Progress, WorkOptions } from "../toolchain/progress.ts";
import { imageTools, resolveTools, type ToolEntry } from "../toolchain/toolchain.ts";
import type { TargetModule, TargetSettings } from "./module.ts";

/** References of the images that the pods of an experiment run. */
export interface FoundImages {
  /** Gives a reference that leads nowhere for an image that is missing. */
  readonly images: (name: string) => string;
  /** Names the missing images and says how to get them. */
  readonly missing?: EnvironmentError;
}

/** Finds the images that a cluster of a target runs for these names. Builds nothing and asks no registry. */
export async function findImages(
  { takesImages }: Pick<TargetModule, "takesImages">,
  settings: TargetSettings,
  names: readonly string[],
  home: OrreryHome = OrreryHome.fromEnvironment(),
): Promise<FoundImages> {
  const built = takesImages ? await builtBefore(home, names) : undefined;
  const unnamed = built?.filter((name) => namedReference(settings.images, name) === undefined);
  const references = await imageReferences(home, (unnamed ?? []).filter(isImageName));
  const find = (name: string) => {
    const source = imageSource(name, { named: settings.images, built });
    return source !== undefined && "reference" in source ? source.reference : references.get(name);
  };
  const missing = names.filter((name) => find(name) === undefined);
  return {
    images: (name) => find(name) ?? `orrery.dev/${name}:missing`,
    ...(missing.length === 0 ? {} : { missing: missingImages(missing, takesImages) }),
  };
}

/**
 * {@link findImages} for a deployment.
 *
 * @throws EnvironmentError when an image is missing
 */
export async function requireImages(...args: Parameters<typeof findImages>): Promise<(name: string) => string> {
  const { images, missing } = await findImages(...args);
  if (missing !== undefined) throw missing;
  return images;
}

/**
 * Finds the image of a name for a cluster that takes none of this machine.
 *
 * @param named References by image name
 * @throws EnvironmentError when there is none
 */
export function pulledReference(name: string, named: TargetSettings["images"]): string {
  const source = imageSource(name, { named });
  if (source !== undefined && "reference" in source) return source.reference;
  throw missingImages([name], false);
}

/** An image that is pulled from a registry. */
export interface PulledImage {
  readonly reference: string;
  /** Image to build in its place when the registry refuses. */
  readonly otherwise?: ImageName;
}

/** Images of an experiment, by how a cluster on this machine gets them. */
export interface ImagePlan {
  readonly build: readonly ImageName[];
  readonly pull: readonly PulledImage[];
}

/**
 * Decides which images are built on this machine and which are pulled. What this machine can build is not pulled from
 * a registry that does not answer; each registry is asked once.
 *
 * @throws EnvironmentError when the user has to name an image
 */
export async function planImages(
  settings: TargetSettings,
  names: readonly string[],
  progress: Progress,
  { home = OrreryHome.fromEnvironment(), ...facts }: { readonly home?: OrreryHome } & Pick<ImageFacts, "released"> = {},
): Promise<ImagePlan> {
  const build: ImageName[] = [];
  const pull: PulledImage[] = [];
  const built = await builtBefore(home, names);
  for (const name of names) {
    const source = imageSource(name, { named: settings.images, built, ...facts });
    if (source === undefined) throw missingImages([name], true);
    const published = assemblyOf(name)?.pull;
    if ("build" in source) {
      if (published !== undefined) {
        const reason = runsOn(published, hostArchitecture())
          ? "it was built here before"
          : "that image has no arm64 programs";
        progress.note(`${name} is used instead of ${published}: ${reason}`);
      }
      build.push(source.build);
    } else if (!isImageName(name) || namedReference(settings.images, name) !== undefined) {
      pull.push(source);
    } else {
      const reason = await unreachable(parseReference(source.reference).registry);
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
 * Builds images of these names on this machine, as far as they are not there yet, and says with which tools: by Docker, or
 * with this machine's compilers where no Docker can.
 */
export async function buildHere(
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
  const tools = await resolveTools(home, [...imageTools, ...toolsIn(names)], preparing);
  return { images: await buildImages(home, tools, names, preparing), tools: tools.entries };
}

/**
 * True where this machine's own compilers build images of these names best: for root of Debian or Ubuntu, whose builds need
 * no registry. Elsewhere Docker does, if it answers.
 *
 * @throws EnvironmentError naming what is missing, where neither can
 */
export async function buildsItself(home: OrreryHome, names: readonly ImageName[]): Promise<boolean> {
  const unlessMissing = (error: unknown): EnvironmentError => {
    if (error instanceof EnvironmentError) return error;
    throw error;
  };
  const missing = await requireCompilers(home, names).then(() => undefined, unlessMissing);
  if (missing === undefined && process.getuid?.() === 0 && (await hasApt())) return true;
  if (!((await dockerEngine().catch(unlessMissing)) instanceof EnvironmentError)) return false;
  if (missing !== undefined) throw missing;
  return true;
}

/** Tells why Docker cannot build images here; undefined when it can. */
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

function missingImages(names: readonly string[], takesImages: boolean): EnvironmentError {
  const others = names.filter((name) => !isImageName(name));
  if (others.length > 0) {
    return new EnvironmentError(
      `There is no image of ${others.join(", ")}: it is neither built here nor known to be in a public registry.`,
      `Bring your own: ${others.map((name) => `--image ${name}=<reference>`).join(" ")}`,
    );
  }
  if (!takesImages) return notLoadable(names);
  return new EnvironmentError(
    `Images that were never built on this machine: ${names.join(", ")}.`,
    `\`npx orrery up\` builds them, and so does \`npx orrery images build ${names.join(" ")}\`.`,
  );
}

/** The error of targets whose nodes pull what they run. */
export function notLoadable(names: readonly string[]): EnvironmentError {
  return new EnvironmentError(
    `The cluster pulls its images from a registry and cannot run images of this machine: ${names.join(", ")}.`,
    `Push them (npx orrery images push <registry> ${names.join(" ")}) and pass the printed references: ${names
      .map((name) => `--image ${name}=<reference>`)
      .join(" ")}`,
  );
}
