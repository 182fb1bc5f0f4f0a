/**
 * Packs and unpacks the output of the setup command. An archive is a SHA-256 checksum followed by `{entries, contents}`
 * in gzip-compressed DAG-CBOR.
 */
import { createHash } from "node:crypto";
import * as fs from "node:fs";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { decode, encode } from "@ipld/dag-cbor";
import { type StoreStep, setupFolders, setupLimits, setupSecrets, type Twins } from "../../schema/network/setup.ts";

/** A file if it has `content`, a symbolic link if it has `target`, and otherwise a folder. Parents precede their children. */
interface Entry<Content = Uint8Array> {
  readonly path: string;
  readonly mode: number;
  readonly content?: Content | undefined;
  readonly target?: string;
}

/** `content` is a key of `contents`, so a file is stored once even if every member has a copy. */
interface Archive {
  readonly entries: Entry<string>[];
  readonly contents: Record<string, Uint8Array>;
}

const checksumBytes = 32;
const checksum = (bytes: Uint8Array): Buffer => createHash("sha256").update(bytes).digest();

/** The first file found with a given content. */
interface StoredFile {
  readonly source: string;
  readonly size: number;
}

const megabytes = (bytes: number): string => `${Number((bytes / 1e6).toFixed(2))} MB`;

function createTooLargeError(limit: number, state: string, files: readonly StoredFile[]): Error {
  const largest = files
    .toSorted((one, other) => other.size - one.size)
    .slice(0, 5)
    .map(({ source, size }) => `\n  ${source} (${megabytes(size)})`);
  return new Error(
    `the result of setup exceeds the limit of ${megabytes(limit)} ${state}. Identical files count once. The largest files ${state} are:${largest.join("")}\n` +
      "Delete what members do not need, or put large files into the image.",
  );
}

/**
 * Packs the shared folder and the private folders of members and groups.
 *
 * @returns one part for each Secret. The last parts can be empty.
 * @throws Error if the result is empty, too large, or has files that no member would receive
 */
export function packArchive(root: string, members: number, twins?: Twins, groups: StoreStep["groups"] = {}): Buffer[] {
  const folders = setupFolders(members, groups);
  const entries: Entry<string>[] = [];
  const files = new Map<string, StoredFile>();
  let bytes = 0;
  const addContent = (source: string, size: number): string => {
    // Do not hash a file that exceeds the limit by itself, because it may not fit into memory.
    const key = size > setupLimits.files ? source : checksum(fs.readFileSync(source)).toString("hex");
    if (files.has(key)) return key;
    files.set(key, { source, size });
    bytes += size;
    return key;
  };
  const add = (path: string): void => {
    const source = join(root, path);
    const stats = fs.lstatSync(source);
    const mode = stats.mode & 0o777;
    bytes += path.length;
    if (stats.isDirectory()) {
      entries.push({ path, mode });
      for (const name of fs.readdirSync(source)) add(`${path}/${name}`);
    } else if (folders.includes(path)) throw new Error(`${source} must be a folder.`);
    else if (stats.isFile()) entries.push({ path, mode, content: addContent(source, stats.size) });
    else if (stats.isSymbolicLink()) entries.push({ path, mode, target: fs.readlinkSync(source) });
    else throw new Error(`${source} is a socket, pipe or device, which cannot be stored. Delete it.`);
  };
  const advice = folderAdvice(root, members, groups);
  const inGroups = Object.keys(groups).flatMap((group) =>
    fs.readdirSync(join(root, group)).map((name) => `${group}/${name}`),
  );
  const stray = [...fs.readdirSync(root), ...inGroups].find((path) => !folders.includes(path));
  if (stray !== undefined)
    throw new Error(`setup wrote ${join(root, stray)}, which no member would receive. ${advice}`);
  for (const folder of folders) if (!folder.includes("/")) add(folder);
  if (entries.every(({ path }) => folders.includes(path))) throw new Error(`setup wrote no files. ${advice}`);
  if (bytes > setupLimits.files)
    throw createTooLargeError(setupLimits.files, "before compression", [...files.values()]);

  const contents = Object.fromEntries([...files].map(([key, { source }]) => [key, fs.readFileSync(source)]));
  const compressed = gzipSync(
    encode({ entries: twins ? withTwins(entries, members, twins, root) : entries, contents }),
  );
  const archive = Buffer.concat([checksum(compressed), compressed]);
  const { part } = setupLimits;
  const capacity = part * setupSecrets.length;
  if (archive.length > capacity) {
    const sizes = [...files.values()].map(({ source }) => ({ source, size: gzipSync(fs.readFileSync(source)).length }));
    throw createTooLargeError(capacity, "after compression", sizes);
  }
  return setupSecrets.map((_, index) => archive.subarray(index * part, (index + 1) * part));
}

function folderAdvice(root: string, members: number, groups: Readonly<Record<string, number>>): string {
  const range = (folder: string, pods: number) => `${folder}/0/${pods === 1 ? "" : ` to ${folder}/${pods - 1}/`}`;
  const ranges = [range(root, members), ...Object.entries(groups).map(([name, pods]) => range(join(root, name), pods))];
  return `Write to ${root}/shared/ and ${ranges.join(" and ")}, and use /tmp for other files. A group has folders only if network.setup.groups lists it.`;
}

/** Replaces the shared paths in the folder of each twin with those of its member. */
function withTwins(entries: Entry<string>[], members: number, { of, share }: Twins, root: string): Entry<string>[] {
  const isIn = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);
  return of.reduce((all, member, index) => {
    const twin = members - of.length + index;
    const [from = [], to = []] = [member, twin].map((one) => share?.map((path) => `${one}/${path}`) ?? [`${one}`]);
    const missing = from.find((path) => !all.some((entry) => isIn(entry.path, path) && entry.content !== undefined));
    if (missing !== undefined)
      throw new Error(`setup wrote no file at ${join(root, missing)}, which the twin of member ${member} must share.`);
    if (share !== undefined && !all.some(({ path }) => path.startsWith(`${twin}/`)))
      throw new Error(
        `setup wrote nothing to ${root}/${twin}/. Create a network identity there for each host in ORRERY_TWINS, or remove twins.share.`,
      );
    const kept = all.filter(({ path }) => !to.some((one) => isIn(path, one)));
    const copied = all
      .filter(({ path }) => isIn(path, `${member}`) && from.some((one) => isIn(path, one) || isIn(one, path)))
      .map((entry) => ({ ...entry, path: entry.path.replace(/^\d+/, `${twin}`) }));
    return [...kept, ...copied.filter(({ path }) => kept.every((entry) => entry.path !== path))];
  }, entries);
}

/**
 * Verifies and decodes an archive.
 *
 * @throws Error if the checksum does not match the parts
 */
export function unpackArchive(parts: readonly Buffer[]): Entry[] {
  const archive = Buffer.concat(parts);
  const compressed = archive.subarray(checksumBytes);
  if (!checksum(compressed).equals(archive.subarray(0, checksumBytes))) {
    throw new Error(`the Secrets ${setupSecrets.join(", ")} are damaged. Destroy the network to run setup again.`);
  }
  const { entries, contents } = decode<Archive>(gunzipSync(compressed));
  return entries.map(({ content, ...entry }) => ({
    ...entry,
    content: content === undefined ? undefined : contents[content],
  }));
}

/**
 * Writes the content of one folder of the archive to `destination`, unless the file `marker` exists. Existing files are kept.
 * Each file appears only when it is complete, and the marker last, so a copy that a power failure interrupted is resumed.
 */
export function extractOnce(entries: readonly Entry[], folder: string, destination: string, marker: string): void {
  if (fs.existsSync(marker)) return;
  const missing = entries
    .filter(({ path }) => path.startsWith(`${folder}/`))
    .map((entry) => ({ ...entry, path: join(destination, entry.path.slice(folder.length)) }))
    .filter(({ path }) => fs.lstatSync(path, { throwIfNoEntry: false }) === undefined);
  fs.mkdirSync(destination, { recursive: true });
  const partial = `${marker}.partial`;
  fs.rmSync(partial, { force: true });
  for (const { path, mode, content, target } of missing) {
    if (target !== undefined) fs.symlinkSync(target, path);
    else if (content === undefined) fs.mkdirSync(path);
    else {
      fs.writeFileSync(partial, content);
      sync(partial, mode);
      fs.renameSync(partial, path);
    }
  }
  for (const { path, mode, content, target } of missing.toReversed()) if (!content && !target) sync(path, mode);
  sync(destination);
  fs.writeFileSync(marker, "", { flush: true });
}

function sync(path: string, mode?: number): void {
  const descriptor = fs.openSync(path, "r");
  if (mode !== undefined) fs.fchmodSync(descriptor, mode);
  fs.fsyncSync(descriptor);
  fs.closeSync(descriptor);
}
