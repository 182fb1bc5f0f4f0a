import { mkdtemp, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { finalErrorIn } from "../toolchain/exec.ts";
import type { OrreryHome } from "../toolchain/home.ts";
import { runTask, silentProgress, type WorkOptions } from "../toolchain/progress.ts";
import type { ImageArchive } from "./archive.ts";
import type { BuiltImage } from "./archives.ts";
import { runBuildah } from "./buildah.ts";
import { parseReference } from "./reference.ts";

/** A registry to push images to. buildah reads the user's credentials from `~/.docker/config.json`. */
export interface Registry {
  /** Host and path, e.g. `ghcr.io/example/orrery`. */
  readonly prefix: string;
  /** True to allow plain HTTP or an untrusted certificate, for local registries. */
  readonly insecure: boolean;
}

/** An image in a registry. */
export interface PushedImage {
  readonly name: string;
  /** The image's reference with its content tag. */
  readonly tagged: string;
  /** The image's reference by digest, for use with `--image`. */
  readonly reference: string;
}

/** The result of comparing an image in a registry with the image built from the current sources. */
export interface VerifiedImage {
  readonly name: string;
  readonly tagged: string;
  readonly outcome: "same" | "different" | "absent";
  /** The ID (configuration digest) of the locally built image. `there` is the ID of the image in the registry. */
  readonly here: string;
  readonly there?: string;
}

/** Pushes images to a registry under their content tags. */
export async function pushImages(
  home: OrreryHome,
  buildah: string,
  images: readonly BuiltImage[],
  registry: Registry,
  options: WorkOptions = {},
): Promise<PushedImage[]> {
  const progress = options.progress ?? silentProgress;
  return await withTemporaryStorage(home, buildah, options, async (command, folder) => {
    const pushed: PushedImage[] = [];
    for (const image of images) {
      const tagged = taggedReferenceIn(registry, image);
      const push = async () => {
        const id = (await command(["pull", "--quiet", `docker-archive:${image.archive}`])).trim();
        const digest = join(folder, "digest");
        const tls = `--tls-verify=${!registry.insecure}`;
        await command(["push", "--quiet", tls, "--digestfile", digest, id, `docker://${tagged}`]);
        return `${registry.prefix}/${image.name}@${(await readFile(digest, "utf8")).trim()}`;
      };
      const pushing = runTask(progress, `push ${tagged}`, push, { detail: (reference) => reference });
      const reference = await pushing.catch((error: unknown) => {
        throw registryError(registry, error);
      });
      pushed.push({ name: image.name, tagged, reference });
    }
    return pushed;
  });
}

/**
 * Pulls an image on the host, for a cluster that cannot reach any registry.
 *
 * @param use Loads the image from its archive, which is deleted afterwards
 * @throws EnvironmentError if the image cannot be pulled
 */
export async function pullImage<Result>(
  home: OrreryHome,
  buildah: string,
  reference: string,
  { progress = silentProgress, signal }: WorkOptions,
  use: (image: ImageArchive) => Promise<Result>,
): Promise<Result> {
  const { name, isLocal } = parseReference(reference);
  const task = `pull ${reference}`;
  progress.start(task);
  return await withTemporaryStorage(home, buildah, { signal }, async (command, folder) => {
    const archive = join(folder, "image.tar");
    const archived = "orrery.dev/pulled:latest";
    try {
      const id = (await command(["pull", "--quiet", `--tls-verify=${!isLocal}`, `docker://${name}`])).trim();
      await command(["push", "--quiet", id, `docker-archive:${archive}:${archived}`]);
    } catch (error) {
      const reason = finalErrorIn(messageOf(error));
      progress.fail(task, reason);
      throw new EnvironmentError(
        `The image ${reference} cannot be pulled: ${reason}`,
        "Check its name and that this machine reaches the registry; `buildah login` or `docker login` logs in.",
        { cause: error },
      );
    }
    progress.done(task);
    return await use({ reference: name, archive, archived });
  });
}

/**
 * Compares images in a registry with the locally built images by ID, which is a digest of an image's entire content.
 */
export async function verifyImages(
  home: OrreryHome,
  buildah: string,
  images: readonly BuiltImage[],
  registry: Registry,
  options: WorkOptions = {},
): Promise<VerifiedImage[]> {
  return await withTemporaryStorage(home, buildah, options, async (command) => {
    const verified: VerifiedImage[] = [];
    for (const image of images) {
      const tagged = taggedReferenceIn(registry, image);
      const here = (await command(["pull", "--quiet", `docker-archive:${image.archive}`])).trim();
      const tls = `--tls-verify=${!registry.insecure}`;
      const there = await command(["pull", "--quiet", "--policy", "always", tls, `docker://${tagged}`]).then(
        (id) => id.trim(),
        (error: unknown) => {
          if (isImageNotFound(error)) return undefined;
          throw registryError(registry, error);
        },
      );
      verified.push({
        name: image.name,
        tagged,
        outcome: there === undefined ? "absent" : there === here ? "same" : "different",
        here,
        ...(there === undefined ? {} : { there }),
      });
    }
    return verified;
  });
}

/** The repository has the image's own name, which can differ from the one in its local reference. */
export const taggedReferenceIn = (registry: Registry, image: BuiltImage): string =>
  `${registry.prefix}/${image.name}${image.reference.slice(image.reference.lastIndexOf(":"))}`;

type Command = (args: readonly string[]) => Promise<string>;

/** Runs buildah with temporary storage, so that the storage used for builds is not affected. */
async function withTemporaryStorage<Result>(
  home: OrreryHome,
  buildah: string,
  { signal }: WorkOptions,
  action: (command: Command, folder: string) => Promise<Result>,
): Promise<Result> {
  const folder = await mkdtemp(join(home.images, "registry-"));
  const storage = ["--root", join(folder, "root"), "--runroot", join(folder, "run"), "--storage-driver", "vfs"];
  try {
    return await action((args) => runBuildah(buildah, storage, args, signal), folder);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

const isImageNotFound = (error: unknown): boolean =>
  /manifest unknown|not found|name unknown/i.test((error as Error).message);

export function registryError(registry: Registry, error: unknown): EnvironmentError {
  return new EnvironmentError(
    `Pushing to or pulling from the registry ${registry.prefix} failed: ${(error as Error).message}`,
    `Log in with \`docker login\` or \`buildah login\`; a registry without TLS needs --insecure.`,
    { cause: error },
  );
}
