import { lstat, mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join, relative } from "node:path";
import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import { sha256Of } from "../schema/files/file-digest.ts";
import { exec } from "./exec.ts";
import { ifMissing } from "./files.ts";
import type { ToolSpec, VersionProbe } from "./tool-spec.ts";

/** The methods for installing a tool, in the order in which they are tried. */
export const installMethods = ["release", "conda-forge", "build", "package"] as const;

/** The source of a resolved tool. */
export type ToolSource = "cache" | "path" | (typeof installMethods)[number];

const manifestFile = "orrery-tool.json";
const manifestSchema = z.object({
  name: z.string(),
  version: z.string(),
  source: z.enum(installMethods),
  /** How the content was verified at installation, for example `sha256 pinned` or `go.sum`. */
  verified: z.string(),
  /** The path of each program relative to the folder, by program name. */
  programs: z.record(z.string(), z.string()),
  /**
   * The regular files, by path relative to the folder. The stamp consists of the size, mtime, ctime and inode. While it
   * is unchanged, the file does not need to be hashed again.
   */
  files: z.record(z.string(), z.object({ sha256: z.string(), stamp: z.string() })),
});

/** The manifest of a cache folder. A folder without a manifest is incomplete. */
export type Manifest = z.output<typeof manifestSchema>;

/** The result of a cache lookup. */
export type CacheLookup =
  | { readonly state: "absent" }
  | { readonly state: "corrupt"; readonly reason: string }
  | { readonly state: "intact"; readonly manifest: Manifest };

/**
 * Reads a cache folder's manifest and verifies every file against its digest. Files with an unchanged stamp are not
 * hashed again.
 */
export async function lookUpCacheFolder(
  folder: string,
  options: { readonly readOnly?: boolean } = {},
): Promise<CacheLookup> {
  const path = join(folder, manifestFile);
  const text = await ifMissing(readFile(path, "utf8"), undefined);
  if (text === undefined) return { state: "absent" };
  const manifest = parseManifest(text);
  if (manifest === undefined) return { state: "corrupt", reason: `${path} cannot be read` };
  const renewed: Manifest["files"] = {};
  for (const [file, record] of Object.entries(manifest.files)) {
    const stamp = await stampOf(join(folder, file));
    if (stamp === undefined) return { state: "corrupt", reason: `${join(folder, file)} is missing` };
    if (stamp === record.stamp) continue;
    const sha256 = await sha256Of(join(folder, file));
    if (sha256 !== record.sha256) {
      return { state: "corrupt", reason: `${join(folder, file)} has SHA-256 ${sha256}, not ${record.sha256}` };
    }
    renewed[file] = { sha256, stamp };
  }
  if (Object.keys(renewed).length > 0 && options.readOnly !== true) {
    await writeManifest(folder, { ...manifest, files: { ...manifest.files, ...renewed } });
  }
  return { state: "intact", manifest };
}

/** Hashes the folder's files and writes the manifest, which marks the folder as complete. */
export async function sealCacheFolder(folder: string, content: Omit<Manifest, "files">): Promise<Manifest> {
  const files: Manifest["files"] = {};
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile() || entry.name === manifestFile) continue;
    const path = join(entry.parentPath, entry.name);
    const stamp = await stampOf(path);
    if (stamp === undefined) throw new Error(`${path} disappeared while it was being added to the cache`);
    files[relative(folder, path)] = { sha256: await sha256Of(path), stamp };
  }
  const manifest = { ...content, files };
  await writeManifest(folder, manifest);
  return manifest;
}

/**
 * Creates the cache folder for a tool's programs. Runs the version probe, because a file with the correct digest may
 * still not run on this machine.
 *
 * @param place Puts the programs into the given folder
 */
export async function createToolFolder(
  folder: string,
  spec: Pick<ToolSpec, "probe" | "programs">,
  origin: Omit<Manifest, "files" | "programs">,
  place: (bin: string) => Promise<void>,
): Promise<Manifest> {
  await recreateFolder(folder);
  const bin = join(folder, "bin");
  await mkdir(bin);
  await place(bin);
  if (spec.probe !== undefined) await requireVersion(origin, spec.probe, bin);
  const programs = Object.fromEntries(spec.programs.map((program) => [program, join("bin", program)]));
  return await sealCacheFolder(folder, { ...origin, programs });
}

async function requireVersion(
  { name, version }: Pick<Manifest, "name" | "version">,
  probe: VersionProbe,
  bin: string,
): Promise<void> {
  const [program, ...args] = probe.command;
  const result = await exec(join(bin, program), args, { timeoutMs: 20_000 });
  const output = `${result.stdout}\n${result.stderr}`;
  if (probe.pattern.exec(output)?.[1] === version) return;
  throw new EnvironmentError(
    `The newly installed ${name} does not report version ${version}; its output was: ${output.trim().slice(0, 500)}`,
    "Check that this machine can execute programs of its architecture from the cache folder (noexec mount, foreign architecture).",
  );
}

/** Creates an empty folder, and deletes any previous content. */
export async function recreateFolder(folder: string): Promise<void> {
  await rm(folder, { recursive: true, force: true });
  await mkdir(folder, { recursive: true });
}

function parseManifest(text: string): Manifest | undefined {
  try {
    return manifestSchema.parse(JSON.parse(text));
  } catch (error) {
    if (error instanceof SyntaxError || error instanceof z.ZodError) return undefined;
    throw error;
  }
}

async function writeManifest(folder: string, manifest: Manifest): Promise<void> {
  const path = join(folder, manifestFile);
  const temporary = `${path}.${process.pid}`;
  await writeFile(temporary, `${JSON.stringify(manifest, undefined, 1)}\n`);
  await rename(temporary, path);
}

async function stampOf(path: string): Promise<string | undefined> {
  const info = await ifMissing(lstat(path, { bigint: true }), undefined);
  return info && `${info.size}:${info.mtimeNs}:${info.ctimeNs}:${info.ino}`;
}
