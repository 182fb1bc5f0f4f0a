/** The part of an image that holds a connector module, its files and its installed packages. */
import { createHash } from "node:crypto";
import { cp, glob, mkdir, writeFile } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { basename, dirname, isAbsolute, join, relative } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { fileInputError, messageOf } from "../schema/errors.ts";
import { bundledModuleName, type ModuleSources } from "../schema/images/module-image.ts";
import { hashUserFiles } from "./assembled.ts";
import { hashFiles } from "./folder.ts";
import { installedPackages, packageNameOf } from "./npm-packages.ts";

/**
 * Bundles a module with the user's other source files, and finds the packages that they import. Packages are not bundled,
 * because they may load WebAssembly, native add-ons and other files from their own folders.
 *
 * @throws InputError if a file or a package is missing
 */
export async function resolveModule(module: string) {
  const names = new Set<string>();
  const external = (id: string): boolean => {
    if (/^[.#\0]/.test(id) || isAbsolute(id)) return false;
    if (!isBuiltin(id)) names.add(packageNameOf(id));
    return true;
  };
  try {
    const { build } = await import("rolldown");
    const { output } = await build({
      input: module,
      cwd: dirname(module),
      platform: "node",
      external,
      write: false,
      output: { format: "esm", codeSplitting: false, sourcemap: "inline", dir: dirname(module) },
    });
    return { code: output[0].code, packages: await installedPackages(dirname(module), [...names].sort(), true) };
  } catch (error) {
    const rule = `${module} cannot be added to an image: ${stripVTControlCharacters(messageOf(error)).trim()}`;
    throw fileInputError("network.connector.module", rule, "Fix its imports, or install its packages in its folder.");
  }
}

/** Hashes the content of the packages too, because a linked or rebuilt package changes without a new version. */
export async function moduleFingerprint({ module, files }: ModuleSources): Promise<string> {
  const { code, packages } = await resolveModule(module);
  const hash = createHash("sha256").update(code);
  for (const file of files) hash.update(await hashUserFiles(file, "network.connector.files"));
  for (const { place, folder } of packages) hash.update(place).update(await hashFiles(folder, await filesOf(folder)));
  return hash.digest("hex");
}

export async function copyModule({ module, files }: ModuleSources, to: string): Promise<void> {
  const { code, packages } = await resolveModule(module);
  await mkdir(to, { recursive: true });
  for (const file of files)
    await cp(file, join(to, relative(dirname(module), file)), { recursive: true, dereference: true });
  await writeFile(join(to, bundledModuleName), code);
  for (const { place, folder } of packages) {
    const filter = (path: string) => path === folder || isPackageContent(path);
    await cp(folder, join(to, "node_modules", place), { recursive: true, verbatimSymlinks: true, filter });
  }
}

/** Nested packages are copied separately. A linked package may be a Git repository. */
const isPackageContent = (path: string): boolean => !["node_modules", ".git"].includes(basename(path));

async function filesOf(folder: string): Promise<string[]> {
  const names: string[] = [];
  for await (const name of glob("**", { cwd: folder, exclude: (path) => !isPackageContent(path) })) names.push(name);
  return names;
}
