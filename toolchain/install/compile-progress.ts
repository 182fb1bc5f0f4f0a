import { stat } from "node:fs/promises";
import { join } from "node:path";
import { type ProgressStep, startEta } from "../progress.ts";

/** The `go list` template that prints each package to be compiled, with its dependency count, folder and files. */
export const stalePackagesFormat =
  '{{if .Stale}}{{.ImportPath}}\t{{len .Deps}}\t{{.Dir}}\t{{join .GoFiles "\t"}}{{end}}';

/**
 * The compile cost of starting the compiler for a package and of reading each dependency, as equivalent bytes of
 * source. The values are fitted to the Kubernetes packages, for which the estimated time is within 25 % after the first
 * minute.
 */
const bytesPerPackage = 7_000;
const bytesPerDependency = 200;

/** Tracks the progress of a Go build through the packages that it must compile. */
export interface CompileTracker {
  readonly size: number;
  /**
   * Records that a package has started compiling, and returns the build's progress. Returns undefined for untracked
   * packages.
   */
  readonly startPackage: (path: string, now?: number) => ProgressStep | undefined;
}

/**
 * Creates a progress tracker for a build.
 *
 * @param costs The relative compile time of each package. The times vary by a factor of a thousand.
 */
export function createCompileTracker(costs: ReadonlyMap<string, number>, startedAt = Date.now()): CompileTracker {
  const eta = startEta(0, startedAt);
  const allCosts = [...costs.values()].reduce((sum, cost) => sum + cost, 0);
  let started = 0;
  let spent = 0;
  const begins = (path: string, now = Date.now()): ProgressStep | undefined => {
    const cost = costs.get(path);
    if (cost === undefined) return undefined;
    const etaMs = eta(spent, allCosts, now);
    spent += cost;
    return { done: started++, total: costs.size, unit: "packages", etaMs, detail: path };
  };
  return { size: costs.size, startPackage: begins };
}

/** Creates a progress tracker from `go list` output in {@link stalePackagesFormat}. */
export async function compileTrackerFromList(listed: string): Promise<CompileTracker> {
  const packages = listed.split("\n").filter((line) => line.includes("\t"));
  const costs = packages.map(async (line): Promise<[string, number]> => {
    const [path = "", dependencies = "", folder = "", ...files] = line.split("\t");
    const sizes = await Promise.all(files.map(async (file) => (await stat(join(folder, file))).size));
    const fixed = bytesPerPackage + Number(dependencies) * bytesPerDependency;
    return [path, sizes.reduce((sum, size) => sum + size, fixed)];
  });
  return createCompileTracker(new Map(await Promise.all(costs)));
}
