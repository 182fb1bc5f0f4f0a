import { randomBytes } from "node:crypto";
import { access, constants, link, mkdir, readFile, rm, statfs, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { ifMissing } from "./files.ts";

/** The minimum free disk space for downloading, building or starting anything, in bytes. */
export const minimumFreeBytes = 2 * 1024 ** 3;

/**
 * The two base folders of all other paths. They are in a base class because they must be set before the field
 * initializers of {@link OrreryHome} run.
 */
class HomeFolders {
  /** `ORRERY_HOME`, default `~/.orrery`. */
  readonly root: string;
  /** `ORRERY_CACHE`, default `<root>/cache`. */
  readonly cache: string;

  constructor(paths: { readonly root: string; readonly cache?: string | undefined }) {
    this.root = resolve(paths.root);
    this.cache = resolve(paths.cache ?? join(this.root, "cache"));
  }
}

/**
 * The paths that Orrery writes to. Different homes are isolated from each other, but may share a cache, which contains
 * only reproducible files. The constructor does not access the file system.
 *
 * @example
 * const home = OrreryHome.fromEnvironment();
 * await home.prepare();
 */
export class OrreryHome extends HomeFolders {
  /** The installed tools, each in a separate folder. */
  readonly tools = join(this.cache, "tools");
  /** The downloads in progress. */
  readonly downloads = join(this.cache, "downloads");
  /** Orrery's private apt state. */
  readonly apt = join(this.cache, "apt");
  /** The unpacked sets of distribution packages. */
  readonly sysroots = join(this.cache, "sysroots");
  /** Go's module and build caches, unless the user has configured other locations. */
  readonly go = join(this.cache, "go");
  readonly locks = join(this.cache, "locks");
  /** The image archives and their build files. */
  readonly images = join(this.cache, "images");
  /** One empty file for each node on which link faults have worked since it booted. */
  readonly linkTrials = join(this.cache, "link-trials");
  readonly clusters = join(this.root, "clusters");
  /** The value of `PULUMI_HOME`. */
  readonly pulumi = join(this.root, "pulumi");
  /** The folder that `PULUMI_BACKEND_URL` points to. */
  readonly state = join(this.root, "state");
  /** The value of `PULUMI_CONFIG_PASSPHRASE_FILE`. {@link OrreryHome.ensurePassphrase} creates the file. */
  readonly passphrase = join(this.root, "passphrase");

  /** Returns the home that `ORRERY_HOME` and `ORRERY_CACHE` specify. */
  static fromEnvironment(env: NodeJS.ProcessEnv = process.env): OrreryHome {
    return new OrreryHome({
      root: env.ORRERY_HOME || join(homedir(), ".orrery"),
      cache: env.ORRERY_CACHE || undefined,
    });
  }

  /**
   * Creates the root and cache folders, and checks that both are writable.
   *
   * @throws EnvironmentError naming the folder, the reason and the variable to set
   */
  async prepare(): Promise<void> {
    await ensureWritableFolder(this.root, "ORRERY_HOME");
    await ensureWritableFolder(this.cache, "ORRERY_CACHE");
  }

  /**
   * Creates the passphrase for the local Pulumi state if there is none. It is 32 random bytes that only the user can
   * read. If several processes create it concurrently, one wins and all use its passphrase.
   *
   * @returns the path of the passphrase file
   */
  async ensurePassphrase(): Promise<string> {
    if (await isNonBlankFile(this.passphrase)) return this.passphrase;
    await ensureWritableFolder(this.root, "ORRERY_HOME");
    const temporary = `${this.passphrase}.${process.pid}-${randomBytes(4).toString("hex")}`;
    await writeFile(temporary, `${randomBytes(32).toString("base64url")}\n`, { mode: 0o600, flag: "wx" });
    try {
      await link(temporary, this.passphrase);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    } finally {
      await rm(temporary);
    }
    if (await isNonBlankFile(this.passphrase)) return this.passphrase;
    throw new EnvironmentError(
      `The passphrase file ${this.passphrase} is empty, so the stacks of this home cannot be read.`,
      "Restore it from a backup, or remove it and the state folder next to it to start from scratch.",
    );
  }
}

/**
 * Checks the free disk space before a download, build or start. Commands that only read or delete skip this check, so
 * that they work on a full disk.
 *
 * @param path A folder. If it does not exist yet, its nearest existing ancestor is measured.
 * @throws EnvironmentError if fewer than `bytes` are free
 */
export async function requireDiskSpace(path: string, bytes: number = minimumFreeBytes): Promise<void> {
  const free = await freeBytes(path);
  if (free >= bytes) return;
  const size = (count: number) => `${(count / 1024 ** 3).toFixed(1)} GiB`;
  throw new EnvironmentError(
    `The disk that holds ${path} has ${size(free)} free; ${size(bytes)} are needed.`,
    "Free some space, or set ORRERY_HOME (and ORRERY_CACHE) to a folder on another disk.",
  );
}

/** Returns the bytes available to this user on the disk of `path`, or of its nearest existing ancestor. */
export async function freeBytes(path: string): Promise<number> {
  for (let folder = resolve(path); ; folder = dirname(folder)) {
    try {
      const info = await statfs(folder);
      return info.bavail * info.bsize;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ENOENT" || folder === dirname(folder)) throw error;
    }
  }
}

async function ensureWritableFolder(folder: string, variable: string): Promise<void> {
  try {
    await mkdir(folder, { recursive: true, mode: 0o755 });
    await access(folder, constants.W_OK | constants.X_OK);
  } catch (error) {
    throw new EnvironmentError(
      `The folder ${folder} cannot be written: ${(error as Error).message}.`,
      `Give this user write permission, or set ${variable} to a writable folder.`,
      { cause: error },
    );
  }
}

const isNonBlankFile = async (file: string): Promise<boolean> =>
  (await ifMissing(readFile(file, "utf8"), "")).trim() !== "";
