import { join } from "node:path";
import { isCopiedToImage, sourcesOf } from "../images/parts.ts";
import { type ImageSpec, images } from "../images/table.ts";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { experimentSchemaVersion } from "../schema/experiment.ts";
import { exec, run } from "../toolchain/exec.ts";

/** The base and head commits of a pull request, and the files that differ between them. */
export interface ChangeSet {
  /** The commit at which the pull request diverged from its base branch. Both `base` and `head` are full hashes. */
  readonly base: string;
  readonly head: string;
  /** The changed files, relative to the project. */
  readonly files: readonly string[];
}

/**
 * Reads the changes between the merge base and HEAD from git.
 *
 * @param base The branch, tag or commit that the pull request targets
 * @throws EnvironmentError if git is not installed or the history is missing
 */
export async function changesSince(project: string, base: string): Promise<ChangeSet> {
  const fork = await git(project, ["merge-base", base, "HEAD"]);
  const head = await git(project, ["rev-parse", "HEAD"]);
  const listed = await git(project, ["diff", "--name-only", "--relative", "-z", fork, head]);
  return { base: fork, head, files: listed.split("\0").filter((file) => file !== "") };
}

/** Lists the files in a folder at a commit, relative to the project. */
export async function filesAt(project: string, commit: string, folder: string): Promise<string[]> {
  const listed = await git(project, ["ls-tree", "--name-only", "-z", commit, "--", `${folder}/`]);
  return listed.split("\0").filter((file) => file !== "");
}

/**
 * Lists all YAML files at a commit that declare the given schema (by default, experiments). Paths are relative to the
 * project.
 */
export async function experimentsAt(
  project: string,
  commit: string,
  schema: string = experimentSchemaVersion,
): Promise<string[]> {
  return await filesMatching(project, commit, `^schema: *["']\\?${schema}`, ["*.yaml", "*.yml"]);
}

/** Lists the files at a commit whose content matches a pattern. */
export async function filesMatching(
  project: string,
  commit: string,
  pattern: string,
  paths: readonly string[],
): Promise<string[]> {
  const args = ["grep", "--name-only", "-z", "-e", pattern, commit, "--", ...paths];
  const { code, stdout, stderr } = await exec("git", args, { cwd: project });
  if (code !== 0 && code !== 1) {
    throw gitFailure(stderr.trim());
  }
  return stdout
    .split("\0")
    .filter((name) => name !== "")
    .map((name) => name.slice(commit.length + 1));
}

/** Returns the images that have changed build inputs, each with the inputs that changed. */
export function changedImages(files: readonly string[]): { name: string; because: string[] }[] {
  const copied = files.filter(isCopiedToImage);
  const own = Object.entries<ImageSpec>(images).map(([name, spec]) => ({
    name,
    base: spec.base,
    because: copied.filter((file) =>
      buildInputsOf(spec).some((input) => file === input || file.startsWith(`${input}/`)),
    ),
  }));
  return own.flatMap(({ name, base, because }) => {
    const rebased = own.find((image) => image.name === base && image.because.length > 0);
    const reasons = rebased === undefined ? because : [...because, `image ${rebased.name}`];
    return reasons.length > 0 ? [{ name, because: reasons.slice(0, 20) }] : [];
  });
}

function buildInputsOf(spec: ImageSpec): string[] {
  const parts = spec.parts.flatMap((part) => {
    switch (part.kind) {
      case "files":
        return [part.from];
      case "cargo":
      case "tool":
        return sourcesOf(part);
      case "npm":
      case "node":
        return ["package-lock.json"];
      case "npm-project":
        return [`${part.project}/package.json`, `${part.project}/package-lock.json`];
      default:
        return [];
    }
  });
  return [`images/${spec.buildFile}`, ...parts];
}

/**
 * Runs git in the project and returns its standard output.
 *
 * @throws EnvironmentError with git's error message
 */
export async function git(project: string, args: readonly string[]): Promise<string> {
  try {
    return (await run("git", ["-C", join(project), ...args])).trimEnd();
  } catch (error) {
    throw gitFailure(messageOf(error), error);
  }
}

/** Suggested fixes, by pattern in git's error message. For other errors, git's message already suggests a fix. */
const gitErrorFixes: readonly (readonly [RegExp, string])[] = [
  [
    // `merge-base` prints nothing if the commits have no common ancestor.
    /unknown revision|ambiguous argument|not a valid|unable to resolve|bad (revision|object)|invalid reference|exited with 1:\s*$/i,
    "Check out the whole history (actions/checkout with fetch-depth: 0) and name the base with --base origin/main.",
  ],
  [/not a git repository/, "Run the command in a git repository."],
  [/ENOENT/, "Install git."],
];

function gitFailure(message: string, cause?: unknown): EnvironmentError {
  const fix = gitErrorFixes.find(([pattern]) => pattern.test(message))?.[1] ?? "Fix this, then run the command again.";
  return new EnvironmentError(`The change cannot be read from git: ${message}`, fix, { cause });
}
