import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";

/** The name of an image that is built from a user's folder with a Dockerfile: `folder__node-1f3a`. */
export type FolderImage = `folder__${string}`;

/** Build folders by image name, for the experiments that this process has read. */
const folders = new Map<string, string>();

/**
 * Registers a build folder and returns the name of its image. The name is the same in every checkout of a repository.
 */
export function folderImage(path: string): FolderImage {
  const folder = resolve(path);
  const name = nameOf(repoRelativePath(folder));
  folders.set(name, folder);
  return name;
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
