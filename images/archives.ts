import { createHash, type Hash } from "node:crypto";
import { mkdir, readdir, rename, rm, stat, utimes } from "node:fs/promises";
import { join } from "node:path";
import { formerName } from "../schema/images/folder-image.ts";
import { type Architecture, hostArchitecture, nodeArchitecture } from "../toolchain/architecture.ts";
import { exists, ifMissing } from "../toolchain/files.ts";
import { type OrreryHome, requireDiskSpace } from "../toolchain/home.ts";
import { withLock } from "../toolchain/lock.ts";
import { type Progress, runTask, silentProgress, type WorkOptions } from "../toolchain/progress.ts";
import type { ImageArchive, ImageWork } from "./archive.ts";
import { buildFileOf, lastStageOf } from "./build-file.ts";
import { hashContext } from "./folder.ts";
import { fingerprint } from "./parts.ts";
import { type ImageName, recipeOf } from "./table.ts";

/** An image that has been built. */
export interface BuiltImage extends ImageArchive {
  /** Its name in the table. */
  readonly name: ImageName;
}

export type BuildOptions = WorkOptions & Pick<ImageWork, "architecture">;

/** Writes an image into the file `archive`, with the tools of this machine or Docker. */
export type ImageBuilder = (image: BuiltImage, archive: string, work: ImageWork) => Promise<void>;

/**
 * Builds the images of the given names that are not there yet. An image's tag is made of everything that goes into it,
 * so the same tag is the same content and nothing is built twice.
 *
 * @returns in the order of `names`, each with its reference and the archive that holds it
 * @throws EnvironmentError for a missing compiler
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
    if (await isThere(image.archive)) continue;
    const onWait = (holder: string) => progress.note(`image ${name}: waiting for the build of ${holder}`);
    const work = { progress, signal, architecture };
    await withLock(lockOf(home), () => build(home, builder, image, work), { signal, onWait });
  }
  return built;
}

/** Finds an archive, and notes that somebody uses it. */
async function isThere(archive: string): Promise<boolean> {
  const now = new Date();
  await utimes(archive, now, now).catch(() => undefined); // it may be somebody else's
  return await exists(archive);
}

/** Builds one image and writes its archive in one step. */
async function build(
  home: OrreryHome,
  builder: ImageBuilder,
  image: BuiltImage,
  { progress, signal, architecture }: BuildOptions & { readonly progress: Progress },
): Promise<void> {
  if (await exists(image.archive)) return; // another process built it while this one waited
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
    await removeOlder(home, image);
  };
  await runTask(progress, task, write, { detail: () => image.reference });
}

/** Build contexts of processes that were killed: under the lock nobody else has one. */
async function removeContexts(folder: string): Promise<void> {
  for (const name of await readdir(folder)) {
    if (name.startsWith("context-")) await rm(join(folder, name), { recursive: true, force: true });
  }
}

/** Other checkouts may use the same cache, and want their own version of an image: so many stay, and those of the last hour. */
const versionsKept = 2;
const keptMs = 3_600_000;

/** Removes what is of no use any more: whoever runs an image of earlier contents has it in its cluster. */
async function removeOlder(home: OrreryHome, image: BuiltImage): Promise<void> {
  const names = (await readdir(home.images)).filter((file) => isArchiveOf(image.name, file));
  const paths = names.map((name) => join(home.images, name));
  const versions = await Promise.all(paths.map(async (path) => ({ path, usedMs: (await stat(path)).mtimeMs })));
  const older = versions.toSorted((one, other) => other.usedMs - one.usedMs).slice(versionsKept);
  for (const { path, usedMs } of older) if (usedMs < Date.now() - keptMs) await rm(path, { force: true });
}

/** Those of the names whose image has not been built of the sources as they are now. */
export async function imagesToBuild(home: OrreryHome, names: readonly ImageName[]): Promise<ImageName[]> {
  const missing: ImageName[] = [];
  for (const name of names) {
    if (!(await exists((await describeImage(home, name)).archive))) missing.push(name);
  }
  return missing;
}

/** The names of those images of which some version has been built here. */
export async function builtBefore(home: OrreryHome, names: readonly string[]): Promise<string[]> {
  const archives = await ifMissing(readdir(home.images), []);
  return names.filter((name) => archives.some((file) => isArchiveOf(name, file)));
}

/** True for the archive of any version of an image; names of images may begin with those of others. */
function isArchiveOf(name: string, file: string): boolean {
  const found = /^(.+)-[0-9a-f]{12}\.tar$/.exec(file)?.[1];
  return found === name || found === formerName(name);
}

/** The references that images have once they are built. */
export async function imageReferences(home: OrreryHome, names: readonly ImageName[]): Promise<Map<string, string>> {
  const references = new Map<string, string>();
  for (const name of names) references.set(name, (await describeImage(home, name)).reference);
  return references;
}

/** Reference and archive of an image as its inputs are now. One that was built under its former name keeps that, as pods run it. */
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
  const former = named(formerName(name));
  return (await exists(former.archive)) ? former : named(name);
}

/** Tags of Orrery's own images. Its sources are read once: a command asks for these tags in each of its steps. */
const ownTags = new Map<string, Promise<string>>();

/** The tag of an image as its inputs are: a hash of everything that goes into it, the same whoever builds it. */
export async function contentTag(name: ImageName, architecture = hostArchitecture()): Promise<string> {
  const { context, parts } = recipeOf(name);
  if (context !== undefined) return shorten(hashFor(architecture).update(await hashContext(context)));
  if (parts.some(({ kind }) => kind === "local")) return await ownTag(name, architecture); // users' files change at any time
  const key = `${name} ${architecture}`;
  const tag = ownTags.get(key) ?? ownTag(name, architecture);
  ownTags.set(key, tag);
  return await tag;
}

async function ownTag(name: ImageName, architecture: Architecture): Promise<string> {
  const spec = recipeOf(name);
  const hash = hashFor(architecture);
  if (spec.base !== undefined) hash.update(await contentTag(spec.base, architecture));
  hash.update(await buildFileOf(name, architecture)).update(await lastStageOf(name));
  for (const part of spec.parts) hash.update(`\0${part.to}\0${await fingerprint(part)}`);
  return shorten(hash);
}

const hashFor = (architecture: Architecture): Hash => createHash("sha256").update(nodeArchitecture(architecture));
const shorten = (hash: Hash): string => hash.digest("hex").slice(0, 12);

function lockOf(home: OrreryHome): string {
  const id = createHash("sha256").update(home.images).digest("hex").slice(0, 10);
  return join(home.locks, `images-${id}`);
}
