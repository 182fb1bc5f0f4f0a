/** Reads the project's Git commit when a run starts, because the working tree may change before the run is collected. */

import { realpath } from "node:fs/promises";
import { dirname, join, resolve, sep } from "node:path";
import { messageOf } from "../../../schema/errors.ts";
import type { ProjectCommit } from "../../../schema/results/environment.ts";
import { exec, run } from "../../../toolchain/exec.ts";
import { ifMissing } from "../../../toolchain/files.ts";
import { isInstalled } from "../../../toolchain/source-root.ts";
import type { Reporter } from "../../events.ts";
import { projectFolder } from "../../network/pulumi/project.ts";
import type { RunRequest } from "../request.ts";

/** Returns the commit of the repository that contains the experiment file. The run does not depend on it. */
export async function projectCommit(
  { results, loaded }: Pick<RunRequest, "results" | "loaded">,
  reporter: Pick<Reporter, "warn">,
): Promise<ProjectCommit | undefined> {
  try {
    const outputs = [await realpath(results), ...(isInstalled ? [join(projectFolder, "stacks")] : [])];
    return await readCommit(dirname(resolve(loaded.files[0] ?? "")), outputs);
  } catch (error) {
    reporter.warn(`the results will not name the project's commit: ${messageOf(error)}`);
    return undefined;
  }
}

/**
 * @param outputs The folders that Orrery writes. Their files are no changes of the project.
 * @returns undefined without Git, outside a repository, and before the first commit
 */
async function readCommit(cwd: string, outputs: readonly string[]): Promise<ProjectCommit | undefined> {
  const options = { cwd, env: { ...process.env, LC_ALL: "C", GIT_OPTIONAL_LOCKS: "0" }, timeoutMs: 30_000 };
  const args = ["rev-parse", "--show-toplevel", "--verify", "--quiet", "HEAD"];
  const head = await ifMissing(exec("git", args, options), undefined);
  if (head === undefined || head.code === 1 || head.stderr.includes("not a git repository")) return undefined;
  if (head.code !== 0) throw new Error(head.stderr.trim() || "git did not respond");
  const [root = "", id = ""] = head.stdout.split("\n");
  const status = await run("git", ["status", "--porcelain", "-z", "--no-renames", "--untracked-files=all"], options);
  const changed = status.split("\0").flatMap((entry) => (entry === "" ? [] : join(root, entry.slice(3))));
  const inside = outputs.filter((folder) => folder.startsWith(root + sep));
  return { id, hasChanges: changed.some((path) => !inside.some((folder) => path.startsWith(folder + sep))) };
}
