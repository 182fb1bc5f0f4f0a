import { globSync } from "node:fs";
import { dirname, matchesGlob } from "node:path";
import { run } from "../../../toolchain/exec.ts";
import { type SuiteName, setupFilesOf, suiteNames, suiteOf } from "../../suites.ts";
import { isModule, References } from "./references.ts";

/**
 * Lists the files that differ from the point where HEAD branched off a commit, including uncommitted and untracked files.
 * A dependency whose version changed is listed as `node_modules/<name>`. The most recent changes come first.
 *
 * @param since Default: `origin/main`, or `main` in a repository without that remote branch
 */
export async function changedFiles(since: string | undefined, cwd = "."): Promise<string[]> {
  const git = async (...args: string[]) => await run("git", args, { cwd });
  const hasRemote = (await git("for-each-ref", "refs/remotes/origin/main")).trim() !== "";
  const base = (await git("merge-base", "HEAD", since ?? (hasRemote ? "origin/main" : "main"))).trim();
  const tracked = await git("diff", "--name-only", "--no-renames", "-z", base);
  const untracked = await git("ls-files", "--others", "--exclude-standard", "-z");
  const versions = (await git("diff", "--unified=0", base, "--", "package.json")).matchAll(/^\+\s*"([^"]+)": "\d/gm);
  const dependencies = [...versions].map(([, name]) => `node_modules/${name}`);
  const uncommitted = await git("diff", "--name-only", "--no-renames", "-z", "HEAD");
  const committed = await git("log", "--format=", "--name-only", "--no-renames", "-z", `${base}..HEAD`);
  const history = `${untracked}${uncommitted}${committed}`.split("\0");
  const ageOf = (file: string) => history.indexOf(dependencies.includes(file) ? "package.json" : file);
  const changed = [...`${tracked}${untracked}`.split("\0").filter((file) => file !== ""), ...dependencies];
  return changed.sort((one, other) => ageOf(one) - ageOf(other));
}

/** Lists the tracked and untracked files of the project. */
export async function projectFiles(): Promise<string[]> {
  const listed = await run("git", ["ls-files", "-z", "--cached", "--others", "--exclude-standard"]);
  return listed.split("\0").filter((file) => file !== "");
}

const covers = (name: SuiteName, file: string): boolean =>
  suiteOf(name).covers.some((pattern) => matchesGlob(file, pattern) || matchesGlob(file, `${pattern}/**`));

/** Returns the suites whose `covers` name a file or one of its parent folders. */
export const suitesCovering = (file: string): SuiteName[] => suiteNames.filter((name) => covers(name, file));

/**
 * Returns the optional suites whose tests or covered files have changed, in the order of their first such file. READMEs do
 * not count.
 */
export function changedOptionalSuites(changed: readonly string[]): SuiteName[] {
  const files = changed.filter((file) => !file.endsWith("README.md"));
  const affects = (name: SuiteName, file: string) =>
    covers(name, file) || suiteOf(name).include.some((pattern) => matchesGlob(file, pattern));
  return suiteNames
    .filter((name) => suiteOf(name).onlyIfChanged)
    .map((name) => ({ name, position: files.findIndex((file) => affects(name, file)) }))
    .filter(({ position }) => position >= 0)
    .sort((one, other) => one.position - other.position)
    .map(({ name }) => name);
}

/** The suites to run, in their order. A list of files restricts a suite to these; an empty list runs all of it. */
export type Selection = Map<SuiteName, readonly string[]>;

/**
 * Selects the tests to run for changed files:
 * - of an independent suite, such as `unit`, the test files that depend on a changed file;
 * - any other suite that covers a changed file, or whose tests import it from below test/;
 * - the whole fixed set for a file that nothing claims, such as package-lock.json, because it can affect anything.
 *
 * @param files All files of the project
 */
export function selectTests(changed: readonly string[], files: readonly string[]): Selection {
  const references = new References([...files, ...changed]);
  const tests = new Map(suiteNames.map((name) => [name, testFilesOf(name, references)]));
  const suitesClaiming = (file: string): SuiteName[] => [
    ...suitesCovering(file),
    ...suiteNames.filter((name) => file.startsWith("test/") && tests.get(name)?.some(({ loads }) => loads.has(file))),
  ];
  const claims = changed.map(suitesClaiming);
  const hasUnclaimedFile = claims.some((names) => names.length === 0);
  const selection: Selection = new Map();
  for (const name of suiteNames) {
    const { level, isIndependent } = suiteOf(name);
    if (hasUnclaimedFile && level !== "all") {
      selection.set(name, []);
    } else if (isIndependent) {
      const affected = tests.get(name)?.filter((test) => changed.some((file) => dependsOn(test, file, references)));
      if (affected !== undefined && affected.length > 0) selection.set(name, affected.map(({ path }) => path).sort());
    } else if (claims.some((names) => names.includes(name))) {
      selection.set(name, []);
    }
  }
  return selection;
}

interface TestFile {
  readonly path: string;
  /** The file itself, the setup files of its suite, and all modules that these load. */
  readonly loads: ReadonlySet<string>;
}

function testFilesOf(name: SuiteName, references: References): TestFile[] {
  const { globalSetup, setupFiles } = setupFilesOf(name);
  return globSync([...suiteOf(name).include]).map((path) => ({
    path,
    loads: references.modulesLoadedBy([path, ...globalSetup, ...setupFiles]),
  }));
}

/**
 * Returns true if a test depends on a file. Imports do not show which data files a test reads, so a test depends on those
 * that it or its helpers name, and on those in the source folder that it mirrors.
 */
function dependsOn({ path, loads }: TestFile, file: string, references: References): boolean {
  // The tests directly in a suite's folder check the whole repository.
  const mirrored = dirname(path).split("/").slice(2).join("/");
  if (loads.has(file) || (mirrored === "" && !path.startsWith("test/golden/"))) return true;
  if (isModule(file) && !file.startsWith("examples/")) return false;
  const isNearby = [mirrored, dirname(path)].some((folder) => file.startsWith(`${folder}/`));
  return isNearby || [...loads].some((module) => module.startsWith("test/") && references.names(module, file));
}
