import { existsSync, globSync } from "node:fs";
import { basename, relative, resolve } from "node:path";
import { baselineNames, isBaselineName, parseBaseline, readBaseline } from "../analysis/compare/baseline.ts";
import { fileInputError, InputError } from "../schema/errors.ts";
import type { Baseline } from "../schema/results/comparison.ts";
import { filesAt, git } from "./changes.ts";

/**
 * Expands paths and glob patterns, and lists each file once.
 *
 * @throws InputError if the list is empty or any pattern matches nothing
 */
export function matchFiles(patterns: readonly string[]): string[] {
  if (patterns.length === 0) throw fileInputError("files", "the list is empty.", "Name an experiment or a study.");
  const matches = patterns.map((pattern) => ({
    pattern,
    files: existsSync(pattern) ? [pattern] : pattern === "" ? [] : globSync(pattern).sort(),
  }));
  const problems = matches
    .filter(({ files }) => files.length === 0)
    .map(({ pattern }) => ({
      path: JSON.stringify(pattern),
      rule: `no file matches in ${process.cwd()}.`,
      fix: "Correct the path, and check out the repository before this step.",
    }));
  if (problems.length > 0) throw new InputError(problems);
  return [...new Set(matches.flatMap(({ files }) => files.map((file) => relative(".", file))))];
}

/**
 * Reads all baselines in a folder.
 *
 * @param base The commit to read them from, so that a pull request cannot replace them; default: the working tree
 * @throws EnvironmentError if Git does not have the commit; InputError if a baseline is damaged
 */
export async function readBaselines(project: string, folder: string, base: string | undefined): Promise<Baseline[]> {
  if (base === undefined) {
    const path = resolve(project, folder);
    const stored = await Promise.all((await baselineNames(path)).map((name) => readBaseline(path, name)));
    return stored.filter((baseline) => baseline !== undefined);
  }
  const baselines: Baseline[] = [];
  for (const file of await filesAt(project, base, folder)) {
    const name = basename(file, ".json");
    if (!file.endsWith(".json") || !isBaselineName(name)) continue;
    const object = `${base}:./${file}`;
    baselines.push(parseBaseline(await git(project, ["cat-file", "blob", object]), object, name));
  }
  return baselines;
}
