import { type FileHandle, mkdir, open, rm, stat } from "node:fs/promises";
import { basename, dirname } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Response } from "undici";
import { EnvironmentError } from "../../schema/errors.ts";
import { sha256Of } from "../../schema/files/file-digest.ts";
import { ifMissing } from "../files.ts";
import { httpRequest, NetworkError } from "../network.ts";
import { type Progress, runTask, startEta } from "../progress.ts";

const maxAttempts = 4;

/** A file to download. */
export interface Download {
  readonly url: string;
  /** The destination file. A partial file from an earlier attempt is resumed. */
  readonly path: string;
  readonly sha256: string;
  readonly progress: Progress;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Downloads a file and verifies its digest. Resumes a download that was interrupted in this or an earlier process.
 *
 * @throws NetworkError if the download fails. The partial file is kept for the next attempt.
 * @throws EnvironmentError if the digest does not match. The file is deleted.
 */
export async function download(request: Download): Promise<void> {
  const task = `download ${basename(new URL(request.url).pathname)}`;
  await mkdir(dirname(request.path), { recursive: true });
  const fetchAndVerify = async () => {
    const resumed = await sizeOf(request.path);
    await transfer(request, task);
    if ((await sha256Of(request.path)) !== request.sha256 && resumed > 0) {
      // The partial file may have belonged to a different download.
      await rm(request.path);
      await transfer(request, task);
    }
    await requireDigest(request.path, request.sha256, request.url);
  };
  await runTask(request.progress, task, fetchAndVerify, { unit: "bytes" });
}

/**
 * Verifies the digest of a downloaded file.
 *
 * @throws EnvironmentError if the digest does not match. The file is deleted.
 */
export async function requireDigest(path: string, sha256: string, name: string = basename(path)): Promise<void> {
  const found = await sha256Of(path);
  if (found === sha256) return;
  await rm(path);
  throw new EnvironmentError(
    `${name} has SHA-256 ${found}, expected ${sha256}; the file was removed.`,
    "Try again. If the error persists, something between this machine and the server is modifying files: set ORRERY_OFFLINE=1 to build from source.",
  );
}

/** Downloads with retries. Each attempt resumes after the bytes already received. */
async function transfer(request: Download, task: string): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await continueTransfer(request, task);
      return;
    } catch (error) {
      request.signal?.throwIfAborted();
      if (!(error instanceof NetworkError) || !error.isTransient || attempt === maxAttempts) throw error;
      await sleep(250 * attempt, undefined, request.signal === undefined ? {} : { signal: request.signal });
    }
  }
}

async function continueTransfer(request: Download, task: string): Promise<void> {
  const existingBytes = await sizeOf(request.path);
  const headers: Record<string, string> = existingBytes > 0 ? { range: `bytes=${existingBytes}-` } : {};
  const response = await httpRequest(request.url, headers, request.signal);
  if (response.status === 416) {
    // Either the download is already complete or the remote file became shorter. The digest check detects which.
    await response.body?.cancel();
    return;
  }
  if (response.status !== 200 && response.status !== 206) {
    await response.body?.cancel();
    const isTransient = response.status >= 500 || response.status === 429;
    throw new NetworkError(`${request.url} answers ${response.status} ${response.statusText}`, {
      isTransient: isTransient,
    });
  }
  const offset = response.status === 206 ? existingBytes : 0;
  const file = await open(request.path, offset > 0 ? "a" : "w");
  try {
    await copyBody(response, file, offset, request, task);
  } finally {
    await file.close();
  }
}

async function copyBody(
  response: Response,
  file: FileHandle,
  offset: number,
  request: Download,
  task: string,
): Promise<void> {
  const length = response.headers.get("content-length");
  const total = length === null ? undefined : offset + Number(length);
  const eta = startEta(offset);
  let done = offset;
  let reported = 0;
  if (response.body === null) throw new NetworkError(`${request.url} returned no body`);
  try {
    for await (const chunk of response.body) {
      await file.writeFile(chunk);
      done += chunk.byteLength;
      if (Date.now() - reported < 200) continue;
      reported = Date.now();
      const etaMs = total === undefined ? undefined : eta(done, total);
      request.progress.update(task, { done, total, unit: "bytes", etaMs });
    }
  } catch (error) {
    request.signal?.throwIfAborted();
    throw new NetworkError(
      `the download of ${request.url} was interrupted after ${done} bytes: ${(error as Error).message}`,
      {
        cause: error,
      },
    );
  }
}

const sizeOf = async (path: string): Promise<number> => (await ifMissing(stat(path), { size: 0 })).size;
