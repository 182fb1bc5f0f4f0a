import { existsSync, readFileSync } from "node:fs";
import { dirname, join, matchesGlob } from "node:path";

const modulePattern = /\.[cm]?[jt]s$/;
/** Matches a string literal that could be a path. A template's placeholders stand for any name. */
const pathLiteral = /["`]((?:[\w.*/-]|\$\{[^}]*\})+)["`]/g;
const typeImport = /^(?:import|export) type [^;]* from "[^"]+";$/gm;

/** Returns true if a path is a JavaScript or TypeScript file. */
export const isModule = (path: string): boolean => modulePattern.test(path);

/** Finds the files that tests depend on, from the paths that their source text contains. */
export class References {
  readonly #modules: ReadonlySet<string>;
  readonly #paths = new Map<string, readonly string[]>();
  readonly #loaded = new Map<string, readonly string[]>();

  /** @param files All files of the project, including deleted ones that may still be imported */
  constructor(files: readonly string[]) {
    this.#modules = new Set(files.filter(isModule));
  }

  /**
   * Returns the given modules and all modules that they load, directly or indirectly. This includes dynamic imports and
   * scripts that are named by their path, such as `cli/orrery.js`. Type imports load nothing.
   */
  modulesLoadedBy(roots: readonly string[]): Set<string> {
    const modules = new Set(roots);
    // The loop also visits the modules that it adds to the set.
    for (const module of modules) for (const loaded of this.#loadedDirectlyBy(module)) modules.add(loaded);
    return modules;
  }

  /** Returns true if a module contains the path of a file, a glob that matches it, or the path of a folder above it. */
  names(module: string, file: string): boolean {
    return this.#pathsIn(module).some((path) =>
      path.includes("*") ? matchesGlob(file, path) : file === path || file.startsWith(`${path}/`),
    );
  }

  #loadedDirectlyBy(module: string): readonly string[] {
    const loaded =
      this.#loaded.get(module) ??
      this.#pathsIn(module)
        .filter(isModule)
        .flatMap((path) => (path.includes("*") ? [...this.#modules].filter((one) => matchesGlob(one, path)) : path))
        .filter((path) => this.#modules.has(path));
    this.#loaded.set(module, loaded);
    return loaded;
  }

  /** Returns each path-like literal of a module, resolved against both the module's folder and the project's root. */
  #pathsIn(module: string): readonly string[] {
    const known = this.#paths.get(module);
    if (known !== undefined) return known;
    const text = existsSync(module) ? readFileSync(module, "utf8").replaceAll(typeImport, "") : "";
    const paths = [...text.matchAll(pathLiteral)]
      .map(([, literal = ""]) => literal.replaceAll(/\$\{[^}]*\}/g, "*").replace(/\/$/, ""))
      .filter((literal) => /\w/.test(literal.replace(modulePattern, "")))
      .flatMap((literal) => [join(dirname(module), literal), literal]);
    this.#paths.set(module, paths);
    return paths;
  }
}
