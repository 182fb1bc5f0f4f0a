import { createHash } from "node:crypto";
import { createReadStream, existsSync, readFileSync, statSync } from "node:fs";
import { cp, mkdir, readdir, readlink, realpath, symlink } from "node:fs/promises";
import { basename, dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { isGoFolder } from "../schema/images/assembled-image.ts";
import { runGoInstall } from "../toolchain/install/go-build.ts";
import { alternativesScript, unpackedName, unpackPackages } from "../toolchain/install/packages.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { projectSourceFolders, type ToolSpec } from "../toolchain/tool-spec.ts";
import { tools } from "../toolchain/versions.ts";
import type { ImageBuildContext } from "./archive.ts";
import { goInstallScript, goSourceFolder, hashUserFiles, placeBusybox } from "./assembled.ts";
import { cargoBuild } from "./cargo.ts";
import { dockerCondaOverrides, placeConda } from "./conda.ts";
import { copyModule, moduleFingerprint } from "./connector-module.ts";
import { packagesImportedBy } from "./npm-packages.ts";
import { buildNpmPrograms, downloadNpmPrograms, npmBuildScript } from "./npm-programs.ts";
import { copyNpmProject, nodePackage, ownNodeVersion, projectFingerprint } from "./npm-project.ts";
import type { ImagePart } from "./table.ts";

/** The build context for image parts that may be toolchain programs. */
export interface PartContext extends ImageBuildContext {
  /** Returns the absolute path of a toolchain program. */
  readonly program: (name: string) => string;
}

/** The files and folders that are inputs to a Rust build. */
const rustSources = ["Cargo.toml", "Cargo.lock", "src", "build.rs"];

/** The documentation folders that are excluded from distribution packages. */
const documentation = ["usr/share/doc", "usr/share/man", "usr/share/locale", "usr/share/lintian"];

/** Matches the files of npm packages that are not needed at run time. */
const unneededFilePattern = /(\.d\.[cm]?ts|\.map|\.md|\.markdown)$|\/(test|tests|\.github)$/;

/** Every preview hashes hundreds of source files. A stream for each would take several times the CPU of one read. */
const maxUnstreamedBytes = 2 ** 20;

/** Returns false for documentation and test files, which are excluded from images and do not trigger a rebuild. */
export const isCopiedToImage = (path: string): boolean => !/(\.md|\.test\.ts|_test\.go)$/.test(path);

/** Returns the source paths of a program, relative to the project root. */
export function sourcesOf(part: Extract<ImagePart, { kind: "cargo" | "tool" }>): string[] {
  if (part.kind === "cargo") return rustSources.map((name) => `${part.crate}/${name}`);
  const { build = [] } = toolOf(part.program);
  return build.flatMap((one) => [`${one.module}/go.mod`, `${one.module}/go.sum`, ...projectSourceFolders(one)]);
}

function toolOf(program: string): ToolSpec {
  const tool = Object.values<ToolSpec>(tools).find(({ programs }) => programs.includes(program));
  if (tool === undefined) throw new Error(`no tool provides the program ${program}`);
  return tool;
}

/**
 * Returns a string that changes if the part changes, without building the part. It depends on the sources, not on the
 * compiler.
 */
export async function partFingerprint(part: ImagePart): Promise<string> {
  switch (part.kind) {
    case "files":
      return await hashTree(join(sourceRoot, part.from));
    case "local":
      return await hashUserFiles(part.from);
    case "go": {
      const script = await hashTree(join(sourceRoot, goInstallScript));
      const program = isGoFolder(part.program) ? await hashUserFiles(part.program, "image.go") : part.program;
      return [program, ...(part.cgo ? ["cgo"] : []), ...(part.modules ?? []), script].join(" ");
    }
    case "connector":
      return await moduleFingerprint(part);
    case "conda":
      return part.packages.join(" ");
    case "busybox":
      return unpackedName(["busybox-static"]);
    case "tool":
    case "cargo": {
      const hashes = await Promise.all(sourcesOf(part).map((path) => hashTree(join(sourceRoot, path))));
      return [...hashes, ...(part.kind === "tool" ? [toolOf(part.program).version] : [])].join(" ");
    }
    case "npm": {
      const packages = await packagesImportedBy(sourceRoot, part.importedBy);
      return packages.map(({ place, version }) => `${place}@${version}`).join(" ");
    }
    case "npm-project":
      return await projectFingerprint(part);
    case "npm-programs":
      return `${part.packages.join(" ")} ${await hashTree(join(sourceRoot, npmBuildScript))}`;
    case "node":
      return await ownNodeVersion();
    case "distribution":
      return [
        unpackedName(part.packages, part.complete),
        ...(part.except ?? []),
        ...Object.entries(part.links ?? {}).flat(),
      ].join(" ");
  }
}

/** Builds a part with the host's tools and compilers, and adds it to the build context. */
export async function addPartToContext(part: ImagePart, folder: string, context: PartContext): Promise<void> {
  const to = join(folder, part.to);
  await mkdir(dirname(to), { recursive: true });
  switch (part.kind) {
    case "files":
    case "local":
    case "npm":
      return await copyPart(part, to);
    case "connector":
      return await copyModule(part, to);
    case "go":
      return await runGoInstall(join(sourceRoot, goInstallScript), part, to, context);
    case "npm-programs":
      return await buildNpmPrograms(part.packages, to, context);
    case "conda":
      return await placeConda(part.packages, to, context);
    case "busybox":
      return await placeBusybox(to, context);
    case "tool":
      return await cp(await realpath(context.program(part.program)), to);
    case "cargo":
      return await cp(await cargoBuild(part.crate, part.program, context), to);
    case "npm-project":
      return await copyNpmProject(part, to, context);
    case "node":
      return await cp(join(nodePackage(), "bin/node"), to);
    case "distribution": {
      const from = await unpackPackages(context.home, part.packages, {
        signal: context.signal,
        complete: part.complete,
      });
      const skipped = [...documentation, ...(part.except ?? [])].map((name) => join(from, name));
      const filter = (path: string) => !skipped.includes(path);
      await cp(from, to, { recursive: true, verbatimSymlinks: true, filter });
      for (const [path, target] of Object.entries(part.links ?? {})) await symlink(target, join(to, path));
      return;
    }
  }
}

/**
 * Adds the inputs that Docker needs for a part to the build context: program sources, packages and plain files. Docker
 * provides Node.js and the distribution packages itself.
 */
export async function addPartSourcesToContext(part: ImagePart, folder: string, work: ImageBuildContext): Promise<void> {
  switch (part.kind) {
    case "files":
    case "local":
    case "npm":
      return await copyPart(part, join(folder, part.to));
    case "conda":
      return await placeConda(part.packages, join(folder, part.to), work, dockerCondaOverrides);
    case "connector":
      return await copyModule(part, join(folder, part.to));
    case "go":
      if (isGoFolder(part.program))
        await copyPart(
          { kind: "local", from: part.program, to: "" },
          join(folder, goSourceFolder, basename(part.program)),
        );
      return await cp(join(sourceRoot, goInstallScript), join(folder, goInstallScript));
    case "tool":
    case "cargo":
      for (const path of sourcesOf(part)) {
        const from = join(sourceRoot, path);
        if (existsSync(from)) await cp(from, join(folder, path), { recursive: true, filter: isCopiedToImage });
      }
      return;
    case "npm-programs":
      await cp(join(sourceRoot, npmBuildScript), join(folder, npmBuildScript));
      return await downloadNpmPrograms(part.packages, join(folder, part.to), work);
    case "npm-project": // Docker builds the native addons for the image's platform.
      return await copyNpmProject({ ...part, rebuild: [] }, join(folder, part.to), work);
    case "busybox": // Every assembled image has this part, and its Containerfile runs the script.
      return await cp(join(sourceRoot, alternativesScript), join(folder, alternativesScript));
    case "node":
    case "distribution":
      return;
  }
}

async function copyPart(part: Extract<ImagePart, { kind: "files" | "local" | "npm" }>, to: string): Promise<void> {
  if (part.kind === "local")
    return await cp(await realpath(part.from), to, { recursive: true, verbatimSymlinks: true });
  if (part.kind === "files") {
    return await cp(join(sourceRoot, part.from), to, {
      recursive: true,
      verbatimSymlinks: true,
      filter: isCopiedToImage,
    });
  }
  for (const { folder, place } of await packagesImportedBy(sourceRoot, part.importedBy)) {
    await cp(folder, join(to, place), { recursive: true, filter: (path) => isPackageFile(folder, path) });
  }
}

/**
 * Returns true if a file of an npm package is needed at run time. Nested packages are skipped because they are copied
 * separately.
 */
function isPackageFile(top: string, path: string): boolean {
  return path === top || (basename(path) !== "node_modules" && !unneededFilePattern.test(path));
}

/**
 * Returns a SHA-256 hash of the names, modes and contents of a file or of a folder's copied files, or `none` if the
 * path does not exist.
 *
 * @param includes Selects the entries of folders by their names
 */
export async function hashTree(path: string, includes = isCopiedToImage): Promise<string> {
  const hash = createHash("sha256");
  const info = statSync(path, { throwIfNoEntry: false });
  if (info === undefined) return "none";
  if (info.isFile()) {
    hash.update(`${info.mode & 0o111 ? "x" : "-"}\0`);
    if (info.size <= maxUnstreamedBytes) hash.update(readFileSync(path));
    else await pipeline(createReadStream(path), hash, { end: false });
    return hash.digest("hex");
  }
  if (!info.isDirectory()) return "special file";
  const entries = (await readdir(path, { withFileTypes: true })).filter(({ name }) => includes(name));
  for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    if (entry.isSymbolicLink()) hash.update(`${entry.name}\0link ${await readlink(join(path, entry.name))}\0`);
    else hash.update(`${entry.name}\0${await hashTree(join(path, entry.name), includes)}\0`);
  }
  return hash.digest("hex");
}
