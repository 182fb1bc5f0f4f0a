import { existsSync } from "node:fs";
import { mkdir, mkdtemp, readFile, realpath, rm, symlink } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { run } from "../toolchain/exec.ts";
import { ifMissing } from "../toolchain/files.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { git } from "./changes.ts";
import { allowGit, lacksGitSetting } from "./git-dependency.ts";
import type { GraphRequest } from "./graphs.ts";
import type { StackGraph } from "./stack-graph.ts";

/**
 * Renders the stacks as they were at a commit. The commit is checked out into a temporary folder and rendered with that
 * commit's version of Orrery. If the repository does not contain Orrery's source, the running version renders its
 * experiments.
 *
 * @throws EnvironmentError if git cannot check out the commit, or if the commit cannot be rendered at all
 */
export async function baseGraphs(project: string, base: string, request: GraphRequest): Promise<StackGraph[]> {
  const folder = await realpath(await mkdtemp(join(tmpdir(), "orrery-base-")));
  const tree = join(folder, "tree");
  const prefix = await git(project, ["rev-parse", "--show-prefix"]);
  try {
    await git(project, ["worktree", "add", "--quiet", "--detach", tree, base]);
    const checkout = join(tree, prefix);
    const top = await git(project, ["rev-parse", "--show-toplevel"]);
    const foldersToInstall = await linkPackages(top, tree);
    await linkSavedNetworks(top, tree);
    const graphs = await renderCheckout(checkout, request, foldersToInstall).catch((cause: unknown) => {
      const fix = "Fix the reported problem, or choose another commit with --base.";
      throw new EnvironmentError(`The base commit ${base} cannot be rendered: ${messageOf(cause)}`, fix, { cause });
    });
    return graphs.map((graph) =>
      graph.error === undefined ? graph : { ...graph, error: graph.error.replaceAll(`${tree}/`, "") },
    );
  } finally {
    await rm(folder, { recursive: true, force: true });
    await git(project, ["worktree", "prune"]);
  }
}

/**
 * Renders the stacks of a checkout in a child process.
 *
 * @param foldersToInstall Folders whose dependencies differ from those installed in the working tree
 */
async function renderCheckout(
  checkout: string,
  request: GraphRequest,
  foldersToInstall: readonly string[],
): Promise<StackGraph[]> {
  const experiments = request.experiments.filter((file) => existsSync(join(checkout, file)));
  const hasOrrerySource = existsSync(join(checkout, "stacks/sample.ts"));
  const program = join(hasOrrerySource ? checkout : sourceRoot, "cli/orrery.js");
  const cluster = hasOrrerySource && request.cluster ? ["--cluster"] : [];
  const args = ["ci", "graphs", "--json", ...cluster, "--targets", request.targets.join(","), ...experiments];
  const requestGraphs = async (): Promise<StackGraph[]> =>
    JSON.parse(await run(process.execPath, [program, ...args], { cwd: checkout }));
  if (hasOrrerySource) {
    await installPackages(foldersToInstall);
    return await requestGraphs();
  }
  const graphs = await requestGraphs();
  // Few experiments need npm packages, so packages are installed only after a failure.
  if (foldersToInstall.length === 0 || graphs.every(({ error }) => error === undefined)) return graphs;
  try {
    await installPackages(foldersToInstall);
  } catch (error) {
    return graphs.map((graph) => (graph.error ? { ...graph, error: `${graph.error}\n${messageOf(error)}` } : graph));
  }
  return await requestGraphs();
}

async function installPackages(folders: readonly string[]): Promise<void> {
  for (const cwd of folders) {
    // The base commit can be older than the project's setting for npm 12.
    const flags = (await lacksGitSetting(cwd)) ? [`--${allowGit}`] : [];
    await run("npm", ["ci", "--ignore-scripts", "--no-audit", "--no-fund", ...flags], { cwd });
  }
}

/**
 * Symlinks the installed `node_modules` folders into another checkout, for each package whose dependencies are the same
 * in both.
 *
 * @returns the folders of that checkout whose dependencies differ
 */
async function linkPackages(installed: string, tree: string): Promise<string[]> {
  const listed = await git(tree, ["ls-files", "-z", "--", "package.json", "*/package.json"]);
  const foldersToInstall: string[] = [];
  for (const folder of listed
    .split("\0")
    .filter((file) => file !== "")
    .map(dirname)) {
    const packages = join(installed, folder, "node_modules");
    if (!existsSync(packages)) continue;
    const [ours, theirs] = await Promise.all([installed, tree].map((top) => readDependencySpec(join(top, folder))));
    if (ours === theirs) await symlink(packages, join(tree, folder, "node_modules"));
    else foldersToInstall.push(join(tree, folder));
  }
  return foldersToInstall;
}

/** Saved networks are usually not committed, so both checkouts use those of the working tree. */
async function linkSavedNetworks(top: string, tree: string): Promise<void> {
  const listed = await git(top, ["ls-files", "-z", "--others", "--exclude=node_modules", "--", "*.orrery"]);
  for (const file of listed.split("\0").filter((one) => !existsSync(join(tree, one)))) {
    await mkdir(dirname(join(tree, file)), { recursive: true });
    await symlink(join(top, file), join(tree, file));
  }
}

/** Returns the contents of a folder's lockfiles, or of its package.json if it has no lockfile. */
async function readDependencySpec(folder: string): Promise<string> {
  const locks = ["package-lock.json", "npm-shrinkwrap.json", "yarn.lock", "pnpm-lock.yaml", "bun.lock"];
  const texts = await Promise.all(locks.map((name) => ifMissing(readFile(join(folder, name), "utf8"), "")));
  return texts.join("") || (await ifMissing(readFile(join(folder, "package.json"), "utf8"), ""));
}
