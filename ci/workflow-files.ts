import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import { sourceRoot } from "../toolchain/source-root.ts";

/**
 * Returns the contents of two GitHub workflows by path: one previews pull requests, and the other runs the given
 * experiments.
 */
export async function workflowFiles(project: string, experiments: readonly string[]): Promise<Map<string, string>> {
  const template = (name: string) => readFile(join(sourceRoot, "ci", name), "utf8");
  // The action splits its input at white space.
  const patterns = experiments.map((file) => relative(project, resolve(file)).replaceAll(/\s/g, "?"));
  const run = (await template("run-workflow.yml")).replaceAll("EXPERIMENT", () => JSON.stringify(patterns.join(" ")));
  const folder = join(project, ".github/workflows");
  return new Map([
    [join(folder, "preview.yml"), await template("workflow.yml")],
    [join(folder, "orrery.yml"), run],
  ]);
}

/** Returns the reasons why `npm ci` on a runner would not install Orrery, each with its remedy. */
export async function runnerProblems(project: string): Promise<string[]> {
  const manifest = await readFile(join(project, "package.json"), "utf8");
  const problems: string[] = [];
  if (!/"orrery"\s*:\s*"(?!file:\.\.|file:\/)/.test(manifest)) {
    problems.push(
      "package.json does not install Orrery from a source that a runner can reach; run `npm install github:OWNER/orrery`",
    );
  }
  if (!existsSync(join(project, "package-lock.json")))
    problems.push("the workflows need package-lock.json; run `npm install`, and commit that file");
  return problems;
}
