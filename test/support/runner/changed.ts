import { globSync, readFileSync } from "node:fs";
import { dirname, join, matchesGlob } from "node:path";
import { run } from "../../../toolchain/exec.ts";
import { type SuiteName, suiteNames, suiteOf } from "../../suites.ts";

/**
 * Lists the files that differ from the point where HEAD branched off a commit, including uncommitted and untracked files.
 *
 * @param since Default: `origin/main`, or `main` in a repository without that remote branch
 */
export async function changedFiles(since: string | undefined, cwd = "."): Promise<string[]> {
  const git = async (...args: string[]) => await run("git", args, { cwd });
  const hasRemote = (await git("for-each-ref", "refs/remotes/origin/main")).trim() !== "";
  const base = (await git("merge-base", "HEAD", since ?? (hasRemote ? "origin/main" : "main"))).trim();
  const tracked = await git("diff", "--name-only", "--no-renames", "-z", base);
  const untracked = await git("ls-files", "--others", "--exclude-standard", "-z");
  return `${tracked}${untracked}`.split("\0").filter((file) => file !== "");
}

/** Returns the suites whose `covers` name a file or one of its parent folders. */
export const suitesCovering = (file: string): SuiteName[] =>
  suiteNames.filter((name) =>
    suiteOf(name).covers.some((pattern) => matchesGlob(file, pattern) || matchesGlob(file, `${pattern}/**`)),
  );

/**
 * Selects the suites to run for changed files. Any change selects `unit`. A test file or test helper selects the suites that
 * import it. A file that no suite claims, such as package-lock.json, can affect anything and selects the whole fixed set.
 */
export function suitesFor(files: readonly string[]): SuiteName[] {
  const sources = new Map(suiteNames.map((name) => [name, testSources(name)]));
  const selected = new Set<SuiteName>(files.length === 0 ? [] : ["unit"]);
  for (const file of files) {
    const found = [...suitesCovering(file), ...suiteNames.filter((name) => sources.get(name)?.has(file))];
    const fixedSet = suiteNames.filter((name) => suiteOf(name).level !== "all");
    for (const name of found.length > 0 ? found : fixedSet) selected.add(name);
  }
  return suiteNames.filter((name) => selected.has(name));
}

/** Returns the test files of a suite and every file below test/ that they import, directly or indirectly. */
function testSources(name: SuiteName): Set<string> {
  const { include, setup = [] } = suiteOf(name);
  const files = new Set([...globSync([...include]), ...setup.map((what) => `test/support/${what}-setup.ts`)]);
  for (const file of files) {
    // The loop also visits the files that it adds to the set.
    for (const [, path = ""] of readFileSync(file, "utf8").matchAll(/^(?:import|export|\}).* from "(\.[^"]+)";$/gm)) {
      const imported = join(dirname(file), path);
      if (imported.startsWith("test/")) files.add(imported);
    }
  }
  return files;
}
