import { createHash, type Hash } from "node:crypto";
import { mkdir, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { isGoFolder } from "../schema/images/assembled-image.ts";
import { legacyImageName, portableImageName } from "../schema/images/folder-image.ts";
import { type Architecture, hostArchitecture, nodeArchitecture } from "../toolchain/architecture.ts";
import { exists, ifMissing } from "../toolchain/files.ts";
import { type OrreryHome, requireDiskSpace } from "../toolchain/home.ts";
import { withLock } from "../toolchain/lock.ts";
import { type Progress, runTask, silentProgress, type WorkOptions } from "../toolchain/progress.ts";
import type { ImageArchive, ImageBuildContext } from "./archive.ts";
import { buildFileOf, lastStageOf } from "./build-file.ts";
import { hashContext } from "./folder.ts";
import { partFingerprint } from "./parts.ts";
import { type ImageName, type ImagePart, recipeOf } from "./table.ts";

/** An image that has been built. */
export interface BuiltImage extends ImageArchive {
  /** The image's name in images/table.ts. */
  readonly name: ImageName;
}

export type BuildOptions = WorkOptions & Pick<ImageBuildContext, "architecture">;

/** Builds an image into the file `archive`, using either the host's tools or Docker. */
export type ImageBuilder = (image: BuiltImage, archive: string, work: ImageBuildContext) => Promise<void>;

/**
 * Builds the named images that are not cached yet. An image's tag is a hash of all its inputs, so the same content is
 * never built twice.
 *
 * @returns the reference and archive of each image, in the order of `names`
 * @throws EnvironmentError if a compiler is missing
 */
export async function ensureImages(
  home: OrreryHome,
  builder: ImageBuilder,
  names: readonly ImageName[],
  { progress = silentProgress, signal, architecture }: BuildOptions,
): Promise<BuiltImage[]> {
  await mkdir(home.images, { recursive: true });
  const built: BuiltImage[] = [];
  for (const name of names) {
    const image = await describeImage(home, name, architecture);
    built.push(image);
    if (await touchIfExists(image.archive)) continue;
    const onWait = (holder: string) => progress.note(`image ${name}: waiting for the build of ${holder}`);
    const work = { progress, signal, architecture };
    await withLock(lockOf(home), () => build(home, builder, image, work), { signal, onWait });
  }
  return built;
}

/** Returns true if the archive exists, and updates its modification time to mark it as recently used. */
async function touchIfExists(archive: string): Promise<boolean> {
  const now = new Date();
  await utimes(archive, now, now).catch(() => undefined); // The file may belong to another user.
  return await exists(archive);
}

/** Builds one image and writes its archive atomically. */
async function build(
  home: OrreryHome,
  builder: ImageBuilder,
  image: BuiltImage,
  { progress, signal, architecture }: BuildOptions & { readonly progress: Progress },
): Promise<void> {
  if (await exists(image.archive)) return; // Another process built the image while this one waited for the lock.
  await requireDiskSpace(home.images);
  await removeContexts(home.images);
  const task = `build image ${image.name}`;
  let compiled = 0;
  const onCompile = (detail: string) => progress.update(task, { done: ++compiled, unit: "packages", detail });
  const write = async () => {
    const unfinished = `${image.archive}.new`;
    await rm(unfinished, { force: true });
    await builder(image, unfinished, { home, signal, architecture, onCompile });
    await rename(unfinished, image.archive);
    await removeOldVersions(home, image);
  };
  await runTask(progress, task, write, { detail: () => image.reference });
}

/** Removes build contexts left by killed processes. The caller holds the lock, so no other build is using one. */
async function removeContexts(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (name.startsWith("context-")) await rm(join(folder, name), { recursive: true, force: true });
  }
}

/**
 * The number of versions of each image to keep, in addition to those used in the last hour. Other checkouts may share
 * the cache and need different versions.
 */
const versionsKept = 2;
const minRetentionMs = 3_600_000;

/** Removes old versions of an image from the cache. Clusters that still run an old version have their own copy. */
async function removeOldVersions(home: OrreryHome, image: BuiltImage): Promise<void> {
  const names = (await readdir(home.images)).filter((file) => isArchiveOf(image.name, file));
  const paths = names.map((name) => join(home.images, name));
  const versions = await Promise.all(paths.map(async (path) => ({ path, usedMs: (await stat(path)).mtimeMs })));
  const older = versions.toSorted((one, other) => other.usedMs - one.usedMs).slice(versionsKept);
  for (const { path, usedMs } of older) if (usedMs < Date.now() - minRetentionMs) await rm(path, { force: true });
}

/** Returns the names of the images that have not been built from the current sources. */
export async function imagesToBuild(home: OrreryHome, names: readonly ImageName[]): Promise<ImageName[]> {
  const missing: ImageName[] = [];
  for (const name of names) {
    if (!(await exists((await describeImage(home, name)).archive))) missing.push(name);
  }
  return missing;
}

/** Returns the names of the images for which any version has been built on this machine. */
export async function previouslyBuiltImages(home: OrreryHome, names: readonly string[]): Promise<string[]> {
  const archives = await ifMissing(readdir(home.images), []);
  return names.filter((name) => archives.some((file) => isArchiveOf(name, file)));
}

/**
 * Returns true if the file is an archive of any version of the image. A prefix match would not work, because one image
 * name can be a prefix of another.
 */
function isArchiveOf(name: string, file: string): boolean {
  const found = /^(.+)-[0-9a-f]{12}\.tar$/.exec(file)?.[1];
  return found === name || found === legacyImageName(name) || found === portableImageName(name);
}

/** Returns the reference that each image will have once it is built. */
export async function imageReferences(home: OrreryHome, names: readonly ImageName[]): Promise<Map<string, string>> {
  const references = new Map<string, string>();
  for (const name of names) references.set(name, (await describeImage(home, name)).reference);
  return references;
}

/**
 * Returns the reference and archive path for an image's current inputs. An image that was built under its former name
 * keeps that name, because deployed pods refer to it.
 */
export async function describeImage(
  home: OrreryHome,
  name: ImageName,
  architecture?: Architecture,
): Promise<BuiltImage> {
  const tag = await contentTag(name, architecture);
  const named = (known: string) => ({
    name,
    reference: `orrery.dev/${known}:${tag}`,
    archive: join(home.images, `${known}-${tag}.tar`),
  });
  const former = named(legacyImageName(name));
  const keepsFormerName = legacyImageName(name) !== name && (await exists(former.archive));
  return keepsFormerName ? former : named(portableImageName(name));
}

/**
 * A cache of the tags of Orrery's built-in images. A command needs the tags in every step, but hashes the sources only
 * once.
 */
const tagCache = new Map<string, Promise<string>>();

/** Returns an image's tag, which is a hash of all its inputs and does not depend on the builder. */
export async function contentTag(name: ImageName, architecture = hostArchitecture()): Promise<string> {
  const { context, parts } = recipeOf(name);
  if (context !== undefined) return shortDigest(hashFor(architecture).update(await hashContext(context)));
  // User files can change at any time, so this tag is not cached.
  if (parts.some(hasUserFiles)) return await computeTag(name, architecture);
  const key = `${name} ${architecture}`;
  const tag = tagCache.get(key) ?? computeTag(name, architecture);
  tagCache.set(key, tag);
  return await tag;
}

const hasUserFiles = (part: ImagePart): boolean =>
  part.kind === "local" || part.kind === "connector" || (part.kind === "go" && isGoFolder(part.program));

/**
 * Up to release ee24e59, these parts kept the modes that the umask gave them, so a cached image could be unreadable.
 * Images without them keep their tags, and are not built again.
 */
const partsWithHostModes = new Set(["files", "npm", "npm-project", "conda"]);

async function computeTag(name: ImageName, architecture: Architecture): Promise<string> {
  const spec = recipeOf(name);
  const hash = hashFor(architecture);
  if (spec.parts.some(({ kind }) => partsWithHostModes.has(kind))) hash.update("readable");
  if (spec.base !== undefined) hash.update(await contentTag(spec.base, architecture));
  hash.update(await buildFileOf(name, architecture)).update(await lastStageOf(name));
  for (const part of spec.parts) hash.update(`\0${part.to}\0${await fingerprintOf(part)}`);
  return shortDigest(hash);
}

/** The image of a connector module contains the parts of the driver, which are too large to hash for every tag. */
const driverFingerprints = new Map<ImagePart, Promise<string>>();

function fingerprintOf(part: ImagePart): Promise<string> {
  const fingerprint = driverFingerprints.get(part) ?? partFingerprint(part);
  if (recipeOf("driver").parts.includes(part)) driverFingerprints.set(part, fingerprint);
  return fingerprint;
}

const hashFor = (architecture: Architecture): Hash => createHash("sha256").update(nodeArchitecture(architecture));
const shortDigest = (hash: Hash): string => hash.digest("hex").slice(0, 12);

function lockOf(home: OrreryHome): string {
  const id = createHash("sha256").update(home.images).digest("hex").slice(0, 10);
  return join(home.locks, `images-${id}`);
}
