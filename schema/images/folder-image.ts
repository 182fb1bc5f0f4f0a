import { createHash } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";

/** The name of an image that is built from a user's folder with a Dockerfile: `folder__node-1f3a`. */
export type FolderImage = `folder__${string}`;

/** Build folders by image name, for the experiments that this process has read. */
const folders = new Map<string, string>();

/**
 * Registers a build folder and returns the name of its image. The name is the same in every checkout of a repository.
 */
export function folderImage(path: string): FolderImage {
  const folder = resolve(path);
  const name = nameOfSources((pathOf) => nameOf(pathOf(folder)));
  folders.set(name, folder);
  return name;
}

const portableNames = new Map<string, string>();

/** Returns the name that `derive` makes from the paths of an image's sources, and registers its portable name. */
export function nameOfSources<Name extends string>(derive: (pathOf: (path: string) => string) => Name): Name {
  const name = derive(repoRelativePath);
  portableNames.set(name, derive(portablePath));
  return name;
}

/**
 * Returns the name that an image has in references. Outside a Git repository, the image's own name depends on where
 * the project is, and this one does not. Several images can then share it, and only their tags distinguish them.
 */
export const portableImageName = (name: string): string => portableNames.get(name) ?? name;

/** Reverses {@link portableImageName}, unless several images share the portable name. */
export function imageNameBehind(portable: string): string {
  const [name, ...others] = [...portableNames.keys()].filter((one) => portableNames.get(one) === portable);
  return name === undefined || others.length > 0 ? portable : name;
}

/** Outside a repository, even the name of a folder is omitted, because the folder may be the project itself. */
function portablePath(path: string): string {
  const inRepository = repoRelativePath(path);
  if (!isAbsolute(inRepository)) return inRepository;
  return existsSync(path) && statSync(path).isDirectory() ? "" : basename(path);
}

/** Returns the image name that releases up to December 2026 used, which was derived from the folder's absolute path. */
export function legacyImageName(name: string): string {
  const folder = folders.get(name);
  return folder === undefined ? name : nameOf(folder);
}

const nameOf = (path: string): FolderImage =>
  `folder__${imageNameSlug(path)}-${createHash("sha256").update(path).digest("hex").slice(0, 4)}`;

/** Returns the last element of a path, reduced to the characters that an image name allows. */
export const imageNameSlug = (path: string): string =>
  basename(path)
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-|-$/g, "") || "root";

/** Returns a folder's path relative to its git repository, or its absolute path if it is not in a repository. */
export function repoRelativePath(folder: string): string {
  for (let top = folder; top !== dirname(top); top = dirname(top)) {
    if (existsSync(join(top, ".git"))) return relative(top, folder);
  }
  return folder;
}

export const isFolderImage = (name: string): name is FolderImage => name.startsWith("folder__");

/** Returns the build folder of an image, or undefined if this process has not read an experiment that names it. */
export const folderOf = (name: FolderImage): string | undefined => folders.get(name);
