import { stat } from "node:fs/promises";
import { join } from "node:path";
import { type ProgressStep, startEta } from "../progress.ts";

/** Makes Go list each package that has to be compiled: how many others it depends on, its folder and its files. */
export const staleFormat = '{{if .Stale}}{{.ImportPath}}\t{{len .Deps}}\t{{.Dir}}\t{{join .GoFiles "\t"}}{{end}}';

/**
 * Starting a compiler takes as long as this many bytes of source, and what it reads of each dependency as this many.
 * Fitted to the packages of Kubernetes: the time left is then right within a quarter from the first minute on.
 */
const bytesPerPackage = 7_000;
const bytesPerDependency = 200;

/** The packages that a build has to compile. */
export interface CompileWork {
  readonly size: number;
  /** Progress of the build when it begins with a package; undefined for packages that are not counted. */
  readonly begins: (path: string, now?: number) => ProgressStep | undefined;
}

/** @param costs How long each package takes, in proportion: they differ a thousandfold */
export function followCompiler(costs: ReadonlyMap<string, number>, startedAt = Date.now()): CompileWork {
  const eta = startEta(0, startedAt);
  const allCosts = [...costs.values()].reduce((sum, cost) => sum + cost, 0);
  let begun = 0;
  let spent = 0;
  const begins = (path: string, now = Date.now()): ProgressStep | undefined => {
    const cost = costs.get(path);
    if (cost === undefined) return undefined;
    const etaMs = eta(spent, allCosts, now);
    spent += cost;
    return { done: begun++, total: costs.size, unit: "packages", etaMs, detail: path };
  };
  return { size: costs.size, begins };
}

/** Reads what Go has listed in {@link staleFormat}. */
export async function compileWork(listed: string): Promise<CompileWork> {
  const packages = listed.split("\n").filter((line) => line.includes("\t"));
  const costs = packages.map(async (line): Promise<[string, number]> => {
    const [path = "", dependencies = "", folder = "", ...files] = line.split("\t");
    const sizes = await Promise.all(files.map(async (file) => (await stat(join(folder, file))).size));
    const fixed = bytesPerPackage + Number(dependencies) * bytesPerDependency;
    return [path, sizes.reduce((sum, size) => sum + size, fixed)];
  });
  return followCompiler(new Map(await Promise.all(costs)));
}
