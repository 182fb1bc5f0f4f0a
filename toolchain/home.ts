import { randomBytes } from "node:crypto";
import { access, constants, link, mkdir, readFile, rm, statfs, writeFile } from "node:fs/promises";
import { homedir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { ifMissing } from "./files.ts";

/** Free disk space, in bytes, below which nothing is downloaded, built or started. */
export const minimumFreeBytes = 2 * 1024 ** 3;

/** The two folders that all other paths are below; they have to be known before {@link OrreryHome} sets its fields. */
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
 * Every path Orrery writes to. Two homes are two worlds that do not see each other; they may share one cache, which
 * holds only what can be made again. Making an object of this class touches no file.
 *
 * @example
 * const home = OrreryHome.fromEnvironment();
 * await home.prepare();
 */
export class OrreryHome extends HomeFolders {
  /** Finished tools, one folder each. */
  readonly tools = join(this.cache, "tools");
  /** Downloads under way. */
  readonly downloads = join(this.cache, "downloads");
  /** The private state of the package manager. */
  readonly apt = join(this.cache, "apt");
  /** Unpacked package sets. */
  readonly sysroots = join(this.cache, "sysroots");
  /** Go's module and build caches, unless the user has set others. */
  readonly go = join(this.cache, "go");
  readonly locks = join(this.cache, "locks");
  /** Archives of images, and what builds them. */
  readonly images = join(this.cache, "images");
  /** One empty file for each node on which link faults have worked since it booted. */
  readonly linkTrials = join(this.cache, "link-trials");
  readonly clusters = join(this.root, "clusters");
  /** `PULUMI_HOME`. */
  readonly pulumi = join(this.root, "pulumi");
  /** The folder behind `PULUMI_BACKEND_URL`. */
  readonly state = join(this.root, "state");
  /** `PULUMI_CONFIG_PASSPHRASE_FILE`; made by {@link OrreryHome.ensurePassphrase}. */
  readonly passphrase = join(this.root, "passphrase");

  /** The home the environment names. */
  static fromEnvironment(env: NodeJS.ProcessEnv = process.env): OrreryHome {
    return new OrreryHome({
      root: env.ORRERY_HOME || join(homedir(), ".orrery"),
      cache: env.ORRERY_CACHE || undefined,
    });
  }

  /**
   * Makes root and cache and checks that both can be written.
   *
   * @throws EnvironmentError naming the folder, the reason and the variable to set
   */
  async prepare(): Promise<void> {
    await makeWritable(this.root, "ORRERY_HOME");
    await makeWritable(this.cache, "ORRERY_CACHE");
  }

  /**
   * Makes the passphrase of the local Pulumi state if there is none: 32 random bytes, readable by the user alone.
   * If several processes do so at the same time, one wins and all use its passphrase.
   *
   * @returns the file's path
   */
  async ensurePassphrase(): Promise<string> {
    if (await holdsText(this.passphrase)) return this.passphrase;
    await makeWritable(this.root, "ORRERY_HOME");
    const own = `${this.passphrase}.${process.pid}-${randomBytes(4).toString("hex")}`;
    await writeFile(own, `${randomBytes(32).toString("base64url")}\n`, { mode: 0o600, flag: "wx" });
    try {
      await link(own, this.passphrase);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    } finally {
      await rm(own);
    }
    if (await holdsText(this.passphrase)) return this.passphrase;
    throw new EnvironmentError(
      `The passphrase file ${this.passphrase} is empty, so the stacks of this home cannot be read.`,
      "Restore it from a backup, or remove it and the state folder next to it to start from scratch.",
    );
  }
}

/**
 * For whatever is about to download, build or start something. Commands that only look or delete run on a full disk too.
 *
 * @param path A folder, which need not exist yet: the nearest one above it that does is measured.
 * @throws EnvironmentError when fewer than `bytes` are free on its disk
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

/** Free bytes for this user on the disk of `path` or of the nearest folder above it that exists. */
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

async function makeWritable(folder: string, variable: string): Promise<void> {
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

const holdsText = async (file: string): Promise<boolean> => (await ifMissing(readFile(file, "utf8"), "")).trim() !== "";
