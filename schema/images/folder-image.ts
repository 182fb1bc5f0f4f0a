import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { basename, dirname, join, relative, resolve } from "node:path";

/** Name of an image that is made of a folder of the user's with a Dockerfile: `folder__node-1f3a`. */
export type FolderImage = `folder__${string}`;

/** Folders by the names of their images. Whoever has such a name has read the experiment that names the folder. */
const folders = new Map<string, string>();

/** The image that is made of a folder. Its name is the same in every checkout of a repository. */
export function folderImage(path: string): FolderImage {
  const folder = resolve(path);
  const name = nameOf(placeOf(folder));
  folders.set(name, folder);
  return name;
}

/** The name that versions up to December 2026 gave an image: by the whole path of its folder. */
export function formerName(name: string): string {
  const folder = folders.get(name);
  return folder === undefined ? name : nameOf(folder);
}

const nameOf = (place: string): FolderImage =>
  `folder__${wordOf(place)}-${createHash("sha256").update(place).digest("hex").slice(0, 4)}`;

/** The last element of a path, in the characters that an image name may have. */
export const wordOf = (path: string): string =>
  basename(path)
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, "-")
    .replaceAll(/^-|-$/g, "") || "root";

/** Path of a folder in its git repository; the whole path where it is in none. */
export function placeOf(folder: string): string {
  for (let top = folder; top !== dirname(top); top = dirname(top)) {
    if (existsSync(join(top, ".git"))) return relative(top, folder);
  }
  return folder;
}

export const isFolderImage = (name: string): name is FolderImage => name.startsWith("folder__");

/** The folder that an image is made of; undefined where no experiment has been read that names it. */
export const folderOf = (name: FolderImage): string | undefined => folders.get(name);
