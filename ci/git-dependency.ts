/** npm 12 installs a dependency from Git only if the project's .npmrc allows it. */
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { ifMissing } from "../toolchain/files.ts";

export const allowGit = "allow-git=root";

/** Matches a dependency on Orrery by a Git URL, or by a shorthand such as `github:owner/orrery` or `owner/orrery`. */
const gitDependency = /"orrery"\s*:\s*"(git|bitbucket:|[\w-]+\/|https:[^"]+\.git[#"])/;

/** Returns true if a project installs Orrery from Git, and its .npmrc does not set `allow-git`. */
export async function lacksGitSetting(project: string): Promise<boolean> {
  const manifest = await readFile(join(project, "package.json"), "utf8");
  const settings = await ifMissing(readFile(join(project, ".npmrc"), "utf8"), "");
  return gitDependency.test(manifest) && !/^\s*allow-git\s*=/m.test(settings);
}
