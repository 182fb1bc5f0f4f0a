import { createHash } from "node:crypto";
import { createWriteStream } from "node:fs";
import { mkdir, open, readdir, readFile, rename, rm, stat, statfs, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { Readable, Transform } from "node:stream";
import { pipeline } from "node:stream/promises";
import type { ReadableStream } from "node:stream/web";
import pLimit from "p-limit";
import { z } from "zod";
import { sha256Of } from "../../schema/files/file-digest.ts";
import { podRecordSchema } from "../../schema/network/member-pods.ts";
import { clusterOutageSchema } from "../../schema/results/cluster-outages.ts";
import { faultEvidenceSchema, type RunSpec } from "../../schema/run/spec.ts";
import { initialEvidence } from "./faults/execute-fault.ts";
import { RequestError } from "./request-error.ts";
import { versionStateSchema } from "./upgrades/pod-versions.ts";

const workerStateSchema = z.strictObject({
  pod: z.string().nullable(),
  node: z.string().nullable(),
  joinedAtMs: z.number().nullable(),
  doneAtMs: z.number().nullable(),
});

/** The state of a run that survives a conductor restart. */
export const runStateSchema = z.strictObject({
  firstJoinAtMs: z.number().nullable(),
  startAtMs: z.number().nullable(),
  workers: z.array(workerStateSchema),
  faults: z.array(faultEvidenceSchema),
  /** State files from older conductors lack the next two fields. */
  upgradesBeforeLoad: z.array(faultEvidenceSchema).default([]),
  versions: versionStateSchema.prefault({ sets: {}, pods: {} }),
  /** The network's pods seen so far. State files from older conductors lack this field. */
  pods: z.array(podRecordSchema).default([]),
  /** State files from older conductors lack this field. */
  outages: z.array(clusterOutageSchema).default([]),
  /** Whether the run was aborted. State files from older conductors lack this field. */
  stopped: z.boolean().default(false),
  /** Why the load was ended during the warm-up. */
  endedInWarmUp: z.string().optional(),
  complete: z.boolean(),
});
export type RunState = z.output<typeof runStateSchema>;

export function initialRunState(spec: RunSpec): RunState {
  return {
    firstJoinAtMs: null,
    startAtMs: null,
    workers: Array.from({ length: spec.workers }, () => ({ pod: null, node: null, joinedAtMs: null, doneAtMs: null })),
    faults: spec.faults.map((fault) => initialEvidence(fault, 0)),
    upgradesBeforeLoad: (spec.upgradesBeforeLoad ?? []).map((upgrade) => initialEvidence(upgrade, 0)),
    versions: { sets: {}, pods: {} },
    pods: [],
    outages: [],
    stopped: false,
    complete: false,
  };
}

export interface StoredFile {
  readonly path: string;
  readonly bytes: number;
  readonly sha256: string;
}

/** How many completed runs a volume keeps. */
export interface Retention {
  readonly keep: number;
  /** The number to keep while less than `scarceShare` of the volume is free. */
  readonly keepWhenScarce: number;
  readonly scarceShare: number;
}

const partSuffix = ".part";
const spareShare = 0.25;

/**
 * One run's folder on the volume: `state.json`, `files/` with the results, and `spool/` with the unabridged logs. Every
 * file in `files/` appears atomically. Only the logs and the index of the diagnostics are ever replaced.
 */
export class RunStore {
  readonly #folder: string;
  readonly #inOrder = pLimit(1);
  /** The next state write, which has not started yet. */
  #queued: { state: RunState; readonly written: Promise<void> } | undefined;
  #parts = 0;

  constructor(dataFolder: string, run: string) {
    this.#folder = join(dataFolder, "runs", run);
  }

  /** Returns the names of the runs that have a folder. */
  static async runs(dataFolder: string): Promise<string[]> {
    await mkdir(join(dataFolder, "runs"), { recursive: true });
    return await readdir(join(dataFolder, "runs"));
  }

  /**
   * Returns the completed runs that exceed the retention limit, oldest first. Runs whose state cannot be read are never
   * returned.
   *
   * @param excluded A run that is not counted
   */
  static async findExpired(dataFolder: string, retention: Retention, excluded: string): Promise<string[]> {
    const complete: { name: string; startAtMs: number }[] = [];
    for (const name of await RunStore.runs(dataFolder)) {
      const state =
        name === excluded ? undefined : await new RunStore(dataFolder, name).readState().catch(ignoreParseError);
      if (state?.complete === true) {
        complete.push({ name, startAtMs: state.startAtMs ?? state.firstJoinAtMs ?? 0 });
      }
    }
    const { bavail, blocks } = await statfs(dataFolder);
    const keep = bavail < blocks * retention.scarceShare ? retention.keepWhenScarce : retention.keep;
    return complete
      .sort((a, b) => a.startAtMs - b.startAtMs)
      .slice(0, Math.max(0, complete.length - keep))
      .map(({ name }) => name);
  }

  /** Deletes the run's folder. */
  async remove(): Promise<void> {
    await rm(this.#folder, { recursive: true, force: true });
  }

  async readState(): Promise<RunState | undefined> {
    const text = await readIfExists(join(this.#folder, "state.json"));
    return text === undefined ? undefined : runStateSchema.parse(JSON.parse(text.toString()));
  }

  /** Writes the state. Calls that arrive during a write are coalesced into one further write of the latest state. */
  saveState(state: RunState): Promise<void> {
    const write = () => {
      const text = JSON.stringify(this.#queued?.state);
      this.#queued = undefined;
      return this.#replace(join(this.#folder, "state.json"), text);
    };
    this.#queued = { state, written: this.#queued?.written ?? this.#inOrder(write) };
    return this.#queued.written;
  }

  async readFile(path: string): Promise<Buffer | undefined> {
    return await readIfExists(this.#pathOf(path));
  }

  /** Returns the location and size of a stored file, or undefined if it does not exist. */
  async locate(path: string): Promise<{ file: string; bytes: number } | undefined> {
    const file = this.#pathOf(path);
    const found = await stat(file).catch(ignoreNotFound);
    return found === undefined || !found.isFile() ? undefined : { file, bytes: found.size };
  }

  /** Stores text under a path. Storing the same text again succeeds, and different text is rejected. */
  async saveText(path: string, text: string): Promise<void> {
    const sha256 = createHash("sha256").update(text).digest("hex");
    await this.saveFile(path, Readable.toWeb(Readable.from([Buffer.from(text)])) as ReadableStream, sha256);
  }

  /**
   * Stores a file once it has arrived completely and matches its checksum.
   *
   * @throws RequestError if the checksum does not match, or the path already has different content
   */
  async saveFile(path: string, body: ReadableStream, sha256: string): Promise<void> {
    const target = this.#pathOf(path);
    this.#parts += 1;
    const part = `${target}.${this.#parts}${partSuffix}`;
    await mkdir(dirname(target), { recursive: true });
    try {
      const found = await writeAndHash(body, part);
      if (found !== sha256) {
        throw new RequestError(400, `${path} arrived damaged: sha256 ${found}, expected ${sha256}; send it again`);
      }
      const kept = await sha256Of(target).catch(ignoreNotFound);
      if (kept !== undefined && kept !== found) {
        throw new RequestError(409, `${path} is already stored with different content (sha256 ${kept})`);
      }
      await rename(part, target);
      await syncFolder(dirname(target));
    } finally {
      await rm(part, { force: true });
    }
  }

  /** Returns the path of a temporary file to append to. {@link finish} moves the file to its final path. */
  async partialPath(path: string): Promise<string> {
    const target = this.#pathOf(path);
    await mkdir(dirname(target), { recursive: true });
    return `${target}${partSuffix}`;
  }

  async finish(path: string, finalPath = path): Promise<void> {
    const target = this.#pathOf(finalPath);
    await rename(`${this.#pathOf(path)}${partSuffix}`, target);
    await syncFolder(dirname(target));
  }

  /** Creates an empty folder for the log spool, and reports whether an earlier conductor had left one. */
  async createSpool(): Promise<{ readonly folder: string; readonly existed: boolean }> {
    const folder = join(this.#folder, "spool");
    const existed = (await stat(folder).catch(ignoreNotFound)) !== undefined;
    await this.removeSpool();
    await mkdir(folder, { recursive: true });
    return { folder, existed };
  }

  async removeSpool(): Promise<void> {
    await rm(join(this.#folder, "spool"), { recursive: true, force: true });
  }

  /** Returns the space that the spool or a capture may take, so that the workers can still upload their results. */
  async spareBytes(): Promise<number> {
    const { bavail, bsize } = await statfs(this.#folder);
    return Math.floor(spareShare * bavail * bsize);
  }

  /** Returns all stored files, sorted by path. */
  async list(): Promise<StoredFile[]> {
    const root = join(this.#folder, "files");
    const entries = (await readdir(root, { recursive: true, withFileTypes: true }).catch(ignoreNotFound)) ?? [];
    const paths = entries
      .filter((entry) => entry.isFile() && !entry.name.endsWith(partSuffix))
      .map((entry) => join(entry.parentPath, entry.name).slice(root.length + 1))
      .sort();
    const files: StoredFile[] = [];
    for (const path of paths) {
      const { size } = await stat(join(root, path));
      files.push({ path, bytes: size, sha256: await sha256Of(join(root, path)) });
    }
    return files;
  }

  #pathOf(path: string): string {
    if (path.split("/").some((step) => !/^[a-z0-9][a-z0-9._-]{0,63}$/.test(step)) || path.endsWith(partSuffix)) {
      throw new RequestError(
        400,
        `"${path}" is not a valid path for a run file: use lower-case letters, digits, dots and dashes`,
      );
    }
    return join(this.#folder, "files", path);
  }

  async #replace(target: string, text: string): Promise<void> {
    const part = `${target}${partSuffix}`;
    await mkdir(dirname(target), { recursive: true });
    await writeFile(part, text, { flush: true });
    await rename(part, target);
    await syncFolder(dirname(target));
  }
}

/** Writes a body to a file, flushes it to disk and returns its SHA-256 digest. */
async function writeAndHash(body: ReadableStream, file: string): Promise<string> {
  const hash = createHash("sha256");
  const hashing = new Transform({
    transform: (chunk: Buffer, _encoding, next) => {
      hash.update(chunk);
      next(null, chunk);
    },
  });
  await pipeline(Readable.fromWeb(body), hashing, createWriteStream(file, { flush: true }));
  return hash.digest("hex");
}

/** Syncs a folder to disk. Without this, a rename may not survive a machine crash. */
async function syncFolder(folder: string): Promise<void> {
  const handle = await open(folder);
  try {
    await handle.sync();
  } finally {
    await handle.close();
  }
}

async function readIfExists(file: string): Promise<Buffer | undefined> {
  return await readFile(file).catch(ignoreNotFound);
}

/** Returns whether a write failed because the volume or the quota is full. */
export function isDiskFullError(error: unknown): boolean {
  return error instanceof Error && "code" in error && (error.code === "ENOSPC" || error.code === "EDQUOT");
}

function ignoreParseError(error: unknown): undefined {
  if (error instanceof SyntaxError || error instanceof z.ZodError) {
    return undefined;
  }
  throw error;
}

function ignoreNotFound(error: unknown): undefined {
  if (error instanceof Error && "code" in error && (error.code === "ENOENT" || error.code === "ENOTDIR")) {
    return undefined;
  }
  throw error;
}
