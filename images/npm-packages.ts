import { readFileSync } from "node:fs";
import { readdir, readFile, realpath } from "node:fs/promises";
import { isBuiltin } from "node:module";
import { dirname, join } from "node:path";
import { z } from "zod";

/** One installed package. */
export interface InstalledPackage {
  readonly name: string;
  readonly version: string;
  /** The package's folder on this machine. */
  readonly folder: string;
  /** The package's path in an image, relative to the program's `node_modules`, e.g. `hono`. */
  readonly place: string;
}

/** A dependency that has not been resolved yet. */
interface PackageDependency {
  readonly name: string;
  readonly optional: boolean;
  /**
   * The folder of the dependent package. `place` is that package's path in the image, and is omitted for the program
   * itself.
   */
  readonly from: string;
  readonly place?: string;
}

const manifestSchema = z.object({
  name: z.string(),
  version: z.string().default("0.0.0"), // A package of a workspace may have no version.
  dependencies: z.record(z.string(), z.string()).default({}),
  optionalDependencies: z.record(z.string(), z.string()).default({}),
  peerDependencies: z.record(z.string(), z.string()).default({}),
});

/**
 * Returns the installed packages that the TypeScript files in the given folders import, with their transitive
 * dependencies. These are exactly the versions that npm installed, so the image runs the versions that were tested.
 * Decision 0036 explains why this does not use a file tracer.
 *
 * @param root The source root. The packages may be in an ancestor folder, as they are if the project itself is
 * installed from npm.
 * @throws Error if an imported package is not installed
 */
export async function packagesImportedBy(root: string, folders: readonly string[]): Promise<InstalledPackage[]> {
  const names = await Promise.all(folders.map((folder) => importedPackages(join(root, folder))));
  return await installedPackages(root, [...new Set(names.flatMap((some) => [...some]))]);
}

/**
 * Returns the packages that a program in `root` gets for these names, with their transitive dependencies.
 *
 * @param isComplete Whether to include optional and peer dependencies if they are installed
 * @throws Error if a required package is not installed
 */
export async function installedPackages(
  root: string,
  names: readonly string[],
  isComplete = false,
): Promise<InstalledPackage[]> {
  const found = new Map<string, InstalledPackage>();
  let needs: PackageDependency[] = names.map((name) => ({ name, optional: false, from: root }));
  // Resolve breadth-first, so that a package's direct dependencies are placed before a deeper dependency can shadow
  // them.
  while (needs.length > 0)
    needs = (await Promise.all(needs.map(resolveDependency))).flatMap((one) => addPackage(one, found, isComplete));
  return [...found.values()].sort((a, b) => (a.place < b.place ? -1 : 1));
}

/** Adds a package to `found` unless it is already there, and returns its dependencies. */
function addPackage(
  located: ResolvedDependency | undefined,
  found: Map<string, InstalledPackage>,
  isComplete: boolean,
): PackageDependency[] {
  if (located === undefined) return [];
  const { need, folder, manifest } = located;
  const visible = lookupPathsOf(need)
    .map((place) => found.get(place))
    .find((one) => one !== undefined);
  if (visible?.folder === folder) return [];
  const place = (visible === undefined ? need.name : lookupPathsOf(need)[0]) as string;
  found.set(place, { name: manifest.name, version: manifest.version, folder, place });
  const { dependencies, optionalDependencies, peerDependencies } = manifest;
  return Object.keys({ ...dependencies, ...(isComplete && { ...optionalDependencies, ...peerDependencies }) }).map(
    (name) => {
      return { name, optional: name in optionalDependencies || !(name in dependencies), from: folder, place };
    },
  );
}

/** Returns the paths at which Node.js searches for a dependency, nearest first. */
function lookupPathsOf({ name, place }: PackageDependency): string[] {
  const holders = place?.split("/node_modules/") ?? [];
  return [
    ...holders.map((_, index) => [...holders.slice(0, holders.length - index), name].join("/node_modules/")),
    name,
  ];
}

interface ResolvedDependency {
  readonly need: PackageDependency;
  readonly folder: string;
  readonly manifest: z.output<typeof manifestSchema>;
}

/** Resolves a package as Node.js does, in the nearest `node_modules` at or above the dependent's folder. */
async function resolveDependency(need: PackageDependency): Promise<ResolvedDependency | undefined> {
  for (let above = need.from; ; above = dirname(above)) {
    const folder = join(above, "node_modules", need.name);
    const text = await readFile(join(folder, "package.json"), "utf8").catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT" || error.code === "ENOTDIR") return undefined;
      throw error;
    });
    // Node.js resolves the dependencies of a linked package from the link's target, which pnpm relies on.
    if (text !== undefined)
      return { need, folder: await realpath(folder), manifest: manifestSchema.parse(JSON.parse(text)) };
    if (above !== dirname(above)) continue;
    if (need.optional) return undefined;
    throw new Error(`The package ${need.name}, which ${need.from} needs, is not installed. Run \`npm install\`.`);
  }
}

/**
 * Returns the names of the packages that the TypeScript files in a folder tree import. Type-only imports are ignored.
 */
export async function importedPackages(folder: string): Promise<Set<string>> {
  const names = new Set<string>();
  for (const entry of await readdir(folder, { withFileTypes: true, recursive: true })) {
    if (!entry.isFile() || !entry.name.endsWith(".ts") || entry.name.endsWith(".test.ts")) continue;
    const text = readFileSync(join(entry.parentPath, entry.name), "utf8");
    for (const name of packageNames(text)) names.add(name);
  }
  return names;
}

/** Returns the packages named in the import and export statements of TypeScript source code. */
export function packageNames(text: string): string[] {
  const statements = text.matchAll(
    /^\s*(?:import|export)\s(?!type\s)[^;]*?from\s+"([^"]+)"|^import\s+"([^"]+)"|\bimport\("([^"]+)"\)/gm,
  );
  const specifiers = [...statements].map((match) => match[1] ?? match[2] ?? match[3] ?? "");
  return specifiers.filter((specifier) => !specifier.startsWith(".") && !isBuiltin(specifier)).map(packageNameOf);
}

/** Returns the package that an import such as `@scope/name/file.js` refers to. */
export const packageNameOf = (specifier: string): string =>
  specifier
    .split("/")
    .slice(0, specifier.startsWith("@") ? 2 : 1)
    .join("/");
