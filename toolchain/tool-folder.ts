import { createHash } from "node:crypto";
import { readdir, readFile, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import { type Manifest, madeFrom } from "./cache.ts";
import type { OrreryHome } from "./home.ts";
import { distribution, shortHash } from "./install/packages.ts";
import { forPlatform, type GoBuild, linkerFlags, ownSources, type ToolContext, type ToolSpec } from "./tool-spec.ts";

/** The ways to make a tool that its entry in the table names, in the order in which they are tried. */
export function waysOf({ release, condaForge, build, packages }: ToolSpec): Manifest["source"][] {
  const ways = { release, "conda-forge": condaForge, build, package: packages };
  return madeFrom.filter((way) => ways[way] !== undefined);
}

/**
 * The folder of the cache for one way to make a tool. Its name holds a hash over everything that decides the content,
 * so a folder never has to be judged: it is the right one or another one.
 */
export async function folderOf(
  context: Pick<ToolContext, "home" | "platform" | "sources">,
  name: string,
  spec: ToolSpec,
  source: Manifest["source"],
): Promise<string> {
  const words = [name, spec.version, source, context.platform];
  if (source === "release") words.push(...(spec.release ?? []).map((file) => forPlatform(file.url, context.platform)));
  if (source === "conda-forge") words.push(...Object.keys(spec.condaForge?.packages ?? {}), ...spec.programs);
  if (source === "build") for (const build of spec.build ?? []) words.push(await buildKey(context.sources, build));
  if (source === "package") {
    // Wrappers hold absolute paths, and what is missing on a system is the system's own matter.
    words.push(spec.packages?.debian ?? "", distribution(), context.home.tools);
  }
  return join(context.home.tools, `${name}-${source}-${shortHash(words)}`);
}

/** Compiler flags and packages that are left out are no reason to build a tool again where it is. */
async function buildKey(sources: string, build: GoBuild): Promise<string> {
  const hash = createHash("sha256");
  const module = join(sources, build.module);
  hash.update(JSON.stringify([build.package, build.output, build.links, linkerFlags(build)]));
  if (build.cgo !== undefined || build.tags !== undefined) hash.update(JSON.stringify([build.cgo, build.tags]));
  const files = [join(module, "go.mod"), join(module, "go.sum")];
  for (const folder of ownSources(build)) {
    const entries = await readdir(join(sources, folder), { recursive: true, withFileTypes: true });
    const names = entries.filter((entry) => entry.isFile() && isCompiled(entry.name));
    files.push(...names.map((entry) => join(entry.parentPath, entry.name)).sort());
  }
  for (const file of files) hash.update(`\0${file.slice(sources.length)}\0`).update(await readFile(file));
  return hash.digest("hex");
}

/** True for files of ours that a build reads: sources and data embedded in them, not tests or texts. */
function isCompiled(name: string): boolean {
  return !name.endsWith("_test.go") && !name.endsWith(".md");
}

/** Removes builds of earlier sources that nobody has made for a day, all but the newest three. */
export async function removeSuperseded(home: OrreryHome, name: string): Promise<void> {
  const builds: { folder: string; madeAt: number }[] = [];
  for (const entry of await readdir(home.tools)) {
    if (!entry.startsWith(`${name}-build-`)) continue;
    const folder = join(home.tools, entry);
    builds.push({ folder, madeAt: (await stat(folder)).mtimeMs });
  }
  builds.sort((left, right) => right.madeAt - left.madeAt);
  for (const { folder, madeAt } of builds.slice(3)) {
    if (Date.now() - madeAt > 24 * 3_600_000) await rm(folder, { recursive: true, force: true });
  }
}
