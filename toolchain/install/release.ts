import { createHash } from "node:crypto";
import { chmod, copyFile, mkdir, mkdtemp, rename, rm } from "node:fs/promises";
import { basename, join } from "node:path";
import type { Response } from "undici";
import { createToolFolder, type Manifest } from "../cache.ts";
import { run } from "../exec.ts";
import { httpRequest, NetworkError, unreachableReason } from "../network.ts";
import { forPlatform, type ReleaseFile, type ToolContext, type ToolSpec } from "../tool-spec.ts";
import { download } from "./download.ts";

/** Thrown if a release cannot be downloaded, so that the next installation method is tried. */
export class ReleaseUnavailable extends Error {
  constructor(reason: string, options?: ErrorOptions) {
    super(reason, options);
    this.name = "ReleaseUnavailable";
  }
}

/**
 * Installs a tool into the cache from its official release. Every file is verified against its pinned digest, or else
 * against the digest that upstream publishes. The manifest records which was used.
 *
 * @throws ReleaseUnavailable if there is no release for this platform or the download fails
 * @throws EnvironmentError if a file does not match its digest
 */
export async function installFromRelease(
  context: ToolContext,
  name: string,
  spec: ToolSpec,
  folder: string,
): Promise<Manifest> {
  const files = spec.release ?? [];
  await requireReachable(context, files);
  const work = join(context.home.downloads, name);
  await mkdir(work, { recursive: true });
  try {
    const fetched: { file: ReleaseFile; path: string; how: string }[] = [];
    for (const file of files) fetched.push(await fetchFile(context, file, work));
    const verified = [...new Set(fetched.map(({ how }) => how))].join(", ");
    const origin = { name, version: spec.version, source: "release", verified } as const;
    const manifest = await createToolFolder(folder, spec, origin, async (bin) => {
      for (const { file, path } of fetched) await extractPrograms(file, path, bin, context);
    });
    await rm(work, { recursive: true });
    return manifest;
  } catch (error) {
    if (!(error instanceof NetworkError)) throw error;
    // The host was reachable a moment ago, so report the failure. The user may be able to fix it.
    context.progress.note(`the release of ${name} is unavailable: ${error.message}`);
    throw new ReleaseUnavailable(error.message, { cause: error });
  }
}

/**
 * Finds the digest of a file in upstream's published checksums.
 *
 * @param text A single digest, lines of `digest  name`, or a GitHub API release object
 */
export function publishedDigest(text: string, file: string): string | undefined {
  if (text.trimStart().startsWith("{")) {
    const release = JSON.parse(text) as { assets?: { name?: string; digest?: string | null }[] };
    return release.assets?.find((asset) => asset.name === file)?.digest?.match(/^sha256:([0-9a-f]{64})$/)?.[1];
  }
  const named = [...text.matchAll(/^([0-9a-f]{64})\s+\*?(\S+)$/gm)].find(([, , path = ""]) => basename(path) === file);
  return named?.[1] ?? /^\s*([0-9a-f]{64})\s*$/.exec(text)?.[1];
}

async function requireReachable({ platform }: ToolContext, files: readonly ReleaseFile[]): Promise<void> {
  if (platform === "win32-x64") throw new ReleaseUnavailable(`there is none for ${platform}`);
  for (const { url, checksums, sha256 } of files) {
    for (const address of sha256?.[platform] === undefined ? [url, checksums] : [url]) {
      const reason = await unreachableReason(new URL(address).origin);
      if (reason !== undefined) throw new ReleaseUnavailable(reason);
    }
  }
}

async function fetchFile(
  context: ToolContext,
  file: ReleaseFile,
  work: string,
): Promise<{ file: ReleaseFile; path: string; how: string }> {
  const url = forPlatform(file.url, context.platform);
  const pinned = file.sha256?.[context.platform];
  const sha256 = pinned ?? (await fetchDigest(context, file, url));
  const name = `${createHash("sha256").update(url).digest("hex").slice(0, 8)}-${basename(new URL(url).pathname)}`;
  const path = join(work, name);
  await download({ url, path, sha256, progress: context.progress, signal: context.signal });
  return { file, path, how: pinned === undefined ? "sha256 published by upstream" : "sha256 pinned" };
}

async function fetchDigest(context: ToolContext, file: ReleaseFile, url: string): Promise<string> {
  try {
    return await digestAt(forPlatform(file.checksums, context.platform), url, context);
  } catch (error) {
    if (!(error instanceof NetworkError) || file.fallbackChecksums === undefined) throw error;
    context.progress.note(`${error.message}; trying ${file.fallbackChecksums}`);
    return await digestAt(file.fallbackChecksums, url, context);
  }
}

async function digestAt(address: string, url: string, context: ToolContext): Promise<string> {
  const response = await httpRequest(address, headersFor(address), context.signal);
  const text = await response.text();
  if (response.status !== 200) throw new NetworkError(describeHttpFailure(address, response));
  const digest = publishedDigest(text, basename(new URL(url).pathname));
  if (digest === undefined) throw new NetworkError(`${address} contains no SHA-256 for ${basename(url)}`);
  return digest;
}

/**
 * Returns the request headers for a URL. The GitHub API allows only 60 anonymous requests per hour, so GITHUB_TOKEN is
 * sent to it if set.
 */
export function headersFor(address: string, { GITHUB_TOKEN }: NodeJS.ProcessEnv = process.env): Record<string, string> {
  const isGitHub = new URL(address).origin === "https://api.github.com";
  const authorization = isGitHub && GITHUB_TOKEN ? { authorization: `Bearer ${GITHUB_TOKEN}` } : {};
  return { accept: "*/*", "user-agent": "orrery", ...authorization };
}

function describeHttpFailure(address: string, { status, statusText, headers }: Response): string {
  const isLimited = headers.get("x-ratelimit-remaining") === "0";
  const remedy = isLimited ? "; set GITHUB_TOKEN to raise GitHub's rate limit" : "";
  return `${address} answers ${status} ${statusText}${remedy}`;
}

async function extractPrograms(
  { programs }: ReleaseFile,
  path: string,
  bin: string,
  { platform, signal }: ToolContext,
): Promise<void> {
  if (typeof programs === "string") {
    await copyFile(path, join(bin, programs));
    await chmod(join(bin, programs), 0o755);
    return;
  }
  const unpacked = await mkdtemp(join(bin, ".unpack-"));
  const members = Object.entries(programs).map(
    ([program, member]) => [program, forPlatform(member, platform)] as const,
  );
  await run("tar", ["-xf", path, "-C", unpacked, ...members.map(([, member]) => member)], { signal });
  for (const [program, member] of members) {
    await rename(join(unpacked, member), join(bin, program));
    await chmod(join(bin, program), 0o755);
  }
  await rm(unpacked, { recursive: true });
}
