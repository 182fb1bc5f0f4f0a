import { execFileSync } from "node:child_process";
import { changesSince } from "../../ci/changes.ts";
import { previewOf } from "../../ci/preview.ts";
import { stackChanges } from "../../ci/stack-changes.ts";

/** Runs git in a test repository. */
export function git(project: string, ...args: string[]): void {
  const identity = ["-c", "user.name=test", "-c", "user.email=test@example.org", "-c", "commit.gpgsign=false"];
  execFileSync("git", [...identity, "-C", project, ...args], { stdio: "pipe" });
}

/** Commits all files to a new main branch, and creates a branch for a change. */
export function commitBase(project: string): void {
  git(project, "init", "--quiet", "--initial-branch", "main");
  git(project, "add", "--all");
  git(project, "commit", "--quiet", "--message", "base");
  git(project, "checkout", "--quiet", "-b", "change");
}

/** Returns a preview of the changes that the branch would make to the stacks of these experiments. */
export async function previewBranch(project: string, experiments: readonly string[], targets: readonly string[]) {
  const changes = await changesSince(project, "main");
  const stacks = await stackChanges(project, changes, { experiments, targets, cluster: false });
  return await previewOf(changes, stacks, async () => []);
}
