import { createHash } from "node:crypto";
import { readdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { installMethods, type Manifest } from "./cache.ts";
import type { OrreryHome } from "./home.ts";
import { distribution, shortHash } from "./install/packages.ts";
import {
  forPlatform,
  type GoBuild,
  linkerFlags,
  projectSourceFolders,
  type ToolContext,
  type ToolSpec,
} from "./tool-spec.ts";

/** Returns the installation methods that a tool supports, in the order in which they are tried. */
export function installMethodsOf({ release, condaForge, build, packages }: ToolSpec): Manifest["source"][] {
  const methods = { release, "conda-forge": condaForge, build, package: packages };
  return installMethods.filter((way) => methods[way] !== undefined);
}

/**
 * Returns the cache folder for a tool and an installation method. The name includes a hash of all inputs that determine
 * the content, so a cached folder is never outdated.
 */
export async function toolCacheFolder(
  context: Pick<ToolContext, "home" | "platform" | "sources">,
  name: string,
  spec: ToolSpec,
  source: Manifest["source"],
): Promise<string> {
  const keyParts = [name, spec.version, source, context.platform];
  if (source === "release") {
    for (const { url, programs } of spec.release ?? []) {
      const extracted = typeof programs === "string" ? [] : Object.keys(programs);
      keyParts.push(forPlatform(url, context.platform), ...extracted.filter((one) => !spec.programs.includes(one)));
    }
  }
  if (source === "conda-forge") keyParts.push(...Object.keys(spec.condaForge?.packages ?? {}), ...spec.programs);
  if (source === "build") for (const build of spec.build ?? []) keyParts.push(await buildKey(context.sources, build));
  if (source === "package") {
    // Wrappers contain absolute paths, and the unpacked dependencies vary by system.
    keyParts.push(spec.packages?.debian ?? "", distribution(), context.home.tools);
  }
  return join(context.home.tools, `${name}-${source}-${shortHash(keyParts)}`);
}

/**
 * Returns the cache key of a Go build. Compiler flags and substitute packages are excluded, because changing them does
 * not justify a rebuild.
 */
async function buildKey(sources: string, build: GoBuild): Promise<string> {
  const hash = createHash("sha256");
  const module = join(sources, build.module);
  hash.update(JSON.stringify([build.package, build.output, build.links, linkerFlags(build)]));
  if (build.cgo !== undefined || build.tags !== undefined) hash.update(JSON.stringify([build.cgo, build.tags]));
  if (build.edits !== undefined) hash.update(JSON.stringify(build.edits));
  const files = [join(module, "go.mod"), join(module, "go.sum")];
  for (const folder of projectSourceFolders(build)) {
    const entries = await readdir(join(sources, folder), { recursive: true, withFileTypes: true });
    const names = entries.filter((entry) => entry.isFile() && isCompiled(entry.name));
    files.push(...names.map((entry) => join(entry.parentPath, entry.name)).sort());
  }
  for (const file of files) hash.update(`\0${file.slice(sources.length)}\0`).update(await readFile(file));
  return hash.digest("hex");
}

/** Returns true for files that affect a build, which are sources and embedded data but not tests or documentation. */
function isCompiled(name: string): boolean {
  return !name.endsWith("_test.go") && !name.endsWith(".md");
}

/** Removes cached builds of a tool that are more than a day old, but always keeps the newest three. */
export async function removeSuperseded(home: OrreryHome, name: string): Promise<void> {
  const builds: { folder: string; madeAt: number }[] = [];
  for (const entry of await readdir(home.tools)) {
    if (!entry.startsWith(`${name}-build-`)) continue;
    const folder = join(home.tools, entry);
    builds.push({ folder, madeAt: (await stat(folder)).mtimeMs });
  }
  builds.sort((left, right) => right.madeAt - left.madeAt);
  for (const { folder, madeAt: builtAtMs } of builds.slice(3)) {
    if (Date.now() - builtAtMs > 24 * 3_600_000) await rm(folder, { recursive: true, force: true });
  }
}
