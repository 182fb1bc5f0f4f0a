import { randomUUID } from "node:crypto";
import { mkdir, readdir, readFile, rename, rm, stat, utimes, writeFile } from "node:fs/promises";
import { hostname } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { ifMissing } from "./files.ts";

/** The file in a lock folder that identifies the owner. */
const ownerFile = "owner.json";

interface Owner {
  readonly token: string;
  readonly pid: number;
  /**
   * The process start time, as reported by the kernel. It distinguishes the owner from a process that reuses its PID.
   */
  readonly started: string;
  readonly host: string;
}

/** The options for acquiring a lock. */
export interface LockOptions {
  readonly signal?: AbortSignal | undefined;
  /**
   * Called once if another process holds the lock. The argument describes the holder's process, its host and the lock
   * path.
   */
  readonly onWait?: (holder: string) => void;
  /** Returns the error to throw instead of waiting, also if this process holds the lock. */
  readonly refuse?: (holder: string) => Error;
}

/** The interval at which a holder refreshes its lock's modification time, in milliseconds. */
const refreshIntervalMs = 5_000;
/** A lock from another host is considered abandoned if it has not been refreshed for this many milliseconds. */
const abandonedAfterMs = 300_000;

/**
 * Runs `body` while holding the lock at `path`, which is exclusive both across and within processes. Waits indefinitely
 * for the lock.
 *
 * The lock is a folder that contains its owner's identity and is renamed into place. Renaming onto a non-empty folder
 * fails, so there is one winner, and a lock always has an owner. A stale lock is renamed to a name derived from its
 * token. That rename succeeds only once, so two processes that both find the lock stale cannot remove each other's new
 * lock. Processes on other hosts, such as containers that share a cache, are not visible, so a holder refreshes its
 * lock periodically.
 */
export async function withLock<T>(path: string, body: () => Promise<T>, options: LockOptions = {}): Promise<T> {
  const unlock = await takeLock(path, options);
  try {
    return await body();
  } finally {
    await unlock();
  }
}

/** Takes a lock as {@link withLock} does, and returns the function that releases it. */
export async function takeLock(path: string, options: LockOptions): Promise<() => Promise<void>> {
  const token = await acquire(path, options);
  const touching = setInterval(() => {
    touch(path).catch(() => {}); // A failure is ignored, because the next refresh follows soon.
  }, refreshIntervalMs).unref();
  return async () => {
    clearInterval(touching);
    await release(path, token);
  };
}

async function touch(lock: string): Promise<void> {
  const now = new Date();
  await utimes(join(lock, ownerFile), now, now);
}

async function release(path: string, token: string): Promise<void> {
  // This machine was suspended for so long that another host took over the lock.
  if ((await readOwner(path))?.token !== token) return;
  const released = `${path}.released-${token}`;
  await rename(path, released);
  await rm(released, { recursive: true });
}

async function acquire(path: string, options: LockOptions): Promise<string> {
  await mkdir(dirname(path), { recursive: true });
  const owner: Owner = {
    token: randomUUID(),
    pid: process.pid,
    started: await processStartTime(process.pid),
    host: hostname(),
  };
  const mine = `${path}.new-${owner.token}`;
  await mkdir(mine);
  await writeFile(join(mine, ownerFile), JSON.stringify(owner));
  let hasReportedWait = false;
  try {
    for (;;) {
      options.signal?.throwIfAborted();
      await touch(mine); // Refresh the modification time, because the wait may have been long.
      if (await tryRename(mine, path)) return owner.token;
      const holder = await readOwner(path);
      if (holder === undefined) continue;
      if (await isStale(path, holder)) {
        await tryRename(path, `${path}.stale-${holder.token}`);
        await removeOldStale(path);
        continue;
      }
      const description = `process ${holder.pid} on ${holder.host} (lock ${path})`;
      if (options.refuse !== undefined) throw options.refuse(description);
      const isOther = holder.pid !== process.pid || holder.host !== hostname();
      if (isOther && !hasReportedWait) options.onWait?.(description);
      hasReportedWait ||= isOther;
      await sleep(100, undefined, options.signal === undefined ? {} : { signal: options.signal });
    }
  } catch (error) {
    await rm(mine, { recursive: true, force: true });
    throw error;
  }
}

async function tryRename(from: string, to: string): Promise<boolean> {
  try {
    await rename(from, to);
    return true;
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "ENOTEMPTY" || code === "EEXIST" || code === "EPERM") return false;
    if (code === "ENOENT" && from.includes(".new-") === false) return false;
    throw error;
  }
}

async function readOwner(path: string): Promise<Owner | undefined> {
  const text = await ifMissing(readFile(join(path, ownerFile), "utf8"), undefined);
  return text === undefined ? undefined : JSON.parse(text);
}

async function isStale(path: string, owner: Owner): Promise<boolean> {
  if (owner.host !== hostname()) {
    // The lock may have been released in the meantime.
    const touched = await stat(join(path, ownerFile)).catch(() => undefined);
    return touched !== undefined && Date.now() - touched.mtimeMs > abandonedAfterMs;
  }
  return (await processStartTime(owner.pid)) !== owner.started;
}

/**
 * Returns the start time of a process, `alive` if the platform does not provide it, or an empty string if the process
 * does not exist.
 */
async function processStartTime(pid: number): Promise<string> {
  try {
    process.kill(pid, 0);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return "";
  }
  if (process.platform !== "linux") return "alive";
  const files = [`/proc/${pid}/stat`, "/proc/sys/kernel/random/boot_id"].map((path) => readFile(path, "utf8"));
  const [text, boot] = await ifMissing(Promise.all(files), []);
  if (text === undefined || boot === undefined) return "";
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  // A zombie process no longer holds its lock.
  return fields[0] === "Z" ? "" : `${boot.trim()}/${fields[19]}`;
}

/** Deletes stale locks an hour after they were renamed. By then, no process can still be acting on their tokens. */
async function removeOldStale(path: string): Promise<void> {
  const folder = dirname(path);
  for (const name of await readdir(folder)) {
    if (!name.includes(".stale-")) continue;
    const entry = join(folder, name);
    const info = await stat(entry).catch(() => undefined);
    if (info !== undefined && Date.now() - info.ctimeMs > 3_600_000) await rm(entry, { recursive: true, force: true });
  }
}
