import { createHash } from "node:crypto";
import { createReadStream, existsSync } from "node:fs";
import { cp, mkdir, readdir, readFile, readlink, realpath, stat, symlink } from "node:fs/promises";
import { createRequire } from "node:module";
import { basename, dirname, join } from "node:path";
import { pipeline } from "node:stream/promises";
import { ifMissing } from "../toolchain/files.ts";
import { runGoInstall } from "../toolchain/install/go-build.ts";
import { alternativesScript, unpackedName, unpackPackages } from "../toolchain/install/packages.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { ownSources, type ToolSpec } from "../toolchain/tool-spec.ts";
import { tools } from "../toolchain/versions.ts";
import type { ImageWork } from "./archive.ts";
import { goInstallScript, hashLocal, placeBusybox } from "./assembled.ts";
import { cargoBuild } from "./cargo.ts";
import { dockerImageSystem, placeConda } from "./conda.ts";
import { packagesImportedBy } from "./npm-packages.ts";
import { placeProject, projectFingerprint } from "./npm-project.ts";
import type { ImagePart } from "./table.ts";

/** The same for parts that may be programs of the toolchain. */
export interface PartContext extends ImageWork {
  /** Absolute path of a program of the toolchain. */
  readonly program: (name: string) => string;
}

/** Files that take part in a Rust program's build. */
const rustSources = ["Cargo.toml", "Cargo.lock", "src", "build.rs"];

/** Left out of distribution packages. */
const documentation = ["usr/share/doc", "usr/share/man", "usr/share/locale", "usr/share/lintian"];

/** Left out of copied packages: nothing that runs reads them. */
const notRun = /(\.d\.[cm]?ts|\.map|\.md|\.markdown)$|\/(test|tests|\.github)$/;

/** False for those of the project's own files that are left out of images, and are no reason to build one again. */
export const isCopied = (path: string): boolean => !/(\.md|\.test\.ts|_test\.go)$/.test(path);

/** Sources of a program, as paths from the project's root. */
export function sourcesOf(part: Extract<ImagePart, { kind: "cargo" | "tool" }>): string[] {
  if (part.kind === "cargo") return rustSources.map((name) => `${part.crate}/${name}`);
  const { build = [] } = toolOf(part.program);
  return build.flatMap((one) => [`${one.module}/go.mod`, `${one.module}/go.sum`, ...ownSources(one)]);
}

function toolOf(program: string): ToolSpec {
  const tool = Object.values<ToolSpec>(tools).find(({ programs }) => programs.includes(program));
  if (tool === undefined) throw new Error(`no tool provides the program ${program}`);
  return tool;
}

/** Tells whether a part has changed, without building it: whoever compiles it, the same sources are the same part. */
export async function fingerprint(part: ImagePart): Promise<string> {
  switch (part.kind) {
    case "files":
      return await hashTree(join(sourceRoot, part.from));
    case "local":
      return await hashLocal(part.from);
    case "go":
      return `${part.program} ${await hashTree(join(sourceRoot, goInstallScript))}`;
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
    case "node": {
      const manifest = JSON.parse(await readFile(join(sourceRoot, "package.json"), "utf8"));
      return String(manifest.optionalDependencies[`node-linux-${process.arch}`]);
    }
    case "distribution":
      return [
        unpackedName(part.packages, part.complete),
        ...(part.except ?? []),
        ...Object.entries(part.links ?? {}).flat(),
      ].join(" ");
  }
}

/** Puts a part into the build context, made by the tools and compilers of this machine. */
export async function place(part: ImagePart, folder: string, context: PartContext): Promise<void> {
  const to = join(folder, part.to);
  await mkdir(dirname(to), { recursive: true });
  switch (part.kind) {
    case "files":
    case "local":
    case "npm":
      return await copyPart(part, to);
    case "go":
      return await runGoInstall(join(sourceRoot, goInstallScript), part.program, to, context);
    case "conda":
      return await placeConda(part.packages, to, context);
    case "busybox":
      return await placeBusybox(to, context);
    case "tool":
      return await cp(await realpath(context.program(part.program)), to);
    case "cargo":
      return await cp(await cargoBuild(part.crate, part.program, context), to);
    case "npm-project":
      return await placeProject(part, to, context);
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
 * Puts into a build context what Docker makes a part of: the sources of programs, packages and files as they are. Docker has
 * Node.js and the distribution's files itself.
 */
export async function placeSources(part: ImagePart, folder: string, work: ImageWork): Promise<void> {
  switch (part.kind) {
    case "files":
    case "local":
    case "npm":
      return await copyPart(part, join(folder, part.to));
    case "conda":
      return await placeConda(part.packages, join(folder, part.to), work, dockerImageSystem);
    case "go":
      return await cp(join(sourceRoot, goInstallScript), join(folder, goInstallScript));
    case "tool":
    case "cargo":
      for (const path of sourcesOf(part)) {
        const from = join(sourceRoot, path);
        if (existsSync(from)) await cp(from, join(folder, path), { recursive: true, filter: isCopied });
      }
      return;
    case "npm-project": // Docker makes native parts, for the system of the image
      return await placeProject({ ...part, rebuild: [] }, join(folder, part.to), work);
    case "busybox": // every assembled image has this part, and its build file runs the script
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
    return await cp(join(sourceRoot, part.from), to, { recursive: true, verbatimSymlinks: true, filter: isCopied });
  }
  for (const { folder, place } of await packagesImportedBy(sourceRoot, part.importedBy)) {
    await cp(folder, join(to, place), { recursive: true, filter: (path) => isPackageFile(folder, path) });
  }
}

/** Folder of the npm package with the Node.js binary for this machine's processor. */
export const nodePackage = (): string =>
  dirname(createRequire(join(sourceRoot, "package.json")).resolve(`node-linux-${process.arch}/package.json`));

/** Packages inside a package are in the list themselves; the rest is copied but for what never runs. */
function isPackageFile(top: string, path: string): boolean {
  return path === top || (basename(path) !== "node_modules" && !notRun.test(path));
}

/** SHA-256 over the names, modes and contents of a file, or of what is copied of a folder; `none` where there is none. */
export async function hashTree(path: string): Promise<string> {
  const hash = createHash("sha256");
  const info = await ifMissing(stat(path), undefined);
  if (info === undefined) return "none";
  if (info.isFile()) {
    hash.update(`${info.mode & 0o111 ? "x" : "-"}\0`);
    await pipeline(createReadStream(path), hash, { end: false });
    return hash.digest("hex");
  }
  const entries = (await readdir(path, { withFileTypes: true })).filter(({ name }) => isCopied(name));
  for (const entry of entries.sort((a, b) => (a.name < b.name ? -1 : 1))) {
    if (entry.isSymbolicLink()) hash.update(`${entry.name}\0link ${await readlink(join(path, entry.name))}\0`);
    else hash.update(`${entry.name}\0${await hashTree(join(path, entry.name))}\0`);
  }
  return hash.digest("hex");
}
