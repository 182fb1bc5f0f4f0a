import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { basename, join, relative, resolve } from "node:path";
import { InputError } from "../schema/errors.ts";
import { loadExperiment } from "../schema/load.ts";
import { loadCheck } from "../schema/study/load.ts";
import { isStudy } from "../schema/study/study.ts";
import { systemOf } from "../schema/systems/index.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { allowGit } from "./git-dependency.ts";

const template = (name: string) => readFile(join(sourceRoot, "ci", name), "utf8");

/**
 * Returns the contents of two GitHub workflows by path: one previews pull requests, and the other runs the given
 * experiments. The result includes the study of each report card, unless the project already has it.
 *
 * @param chains The experiments that also get a report card
 */
export async function workflowFiles(
  project: string,
  experiments: readonly string[],
  chains: readonly string[],
): Promise<Map<string, string>> {
  const fill = async (name: string, files: readonly string[]): Promise<string> => {
    // The action splits its input at white space.
    const patterns = files.map((file) => relative(project, resolve(file)).replaceAll(/\s/g, "?"));
    return (await template(name)).replaceAll("EXPERIMENT", () => JSON.stringify(patterns.join(" ")));
  };
  const cards = chains.map(cardFileOf);
  const cardJob = cards.length === 0 ? "" : `${await fill("report-card-job.yml", cards)}\n`;
  const withoutCards = experiments.filter((file) => !cards.includes(file));
  const run = (await fill("run-workflow.yml", withoutCards)).replace(
    /^jobs:\n/m,
    (line) => line + cardJob.replaceAll(/^(?=.)/gm, "  "),
  );
  const folder = join(project, ".github/workflows");
  const studies = chains.map((file) => [resolve(cardFileOf(file)), cardStudyOf(file)] as const);
  return new Map([
    ...studies.filter(([file]) => !existsSync(file)),
    [join(folder, "preview.yml"), await template("workflow.yml")],
    [join(folder, "orrery.yml"), run],
  ]);
}

const cardFileOf = (experiment: string): string => experiment.replace(/\.ya?ml$/, "-card.yaml");

const cardStudyOf = (
  experiment: string,
): string => `# The report card that CI runs. To omit a scenario, add for example: skip: [wipe]
schema: orrery/study/v1
name: report-card
experiment: ${JSON.stringify(basename(experiment))}
scenarios: [standard]
`;

/**
 * Returns true if a file describes a chain on which the standard scenarios can run.
 *
 * @param warn Receives the reason if the file is invalid, or if the scenarios refuse the chain
 */
export async function getsReportCard(file: string, warn: (text: string) => void): Promise<boolean> {
  if (isStudy(await readFile(file, "utf8"))) return false;
  try {
    const { experiment } = await loadExperiment(file);
    if (systemOf(experiment.network).hasBlocks !== true) return false;
    await loadCheck(file, {}, {});
    return true;
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    warn(`the workflow has no report card for ${basename(file)}: ${error.message}`);
    return false;
  }
}

/** Returns the reasons why `npm ci` on a runner would not install Orrery, each with its remedy. */
export async function runnerProblems(project: string): Promise<string[]> {
  const manifest = await readFile(join(project, "package.json"), "utf8");
  const problems: string[] = [];
  if (!/"orrery"\s*:\s*"(?!file:\.\.|file:\/)/.test(manifest)) {
    problems.push(
      `package.json does not install Orrery from a source that a runner can reach; add the line ${allowGit} to .npmrc, and run \`npm install github:OWNER/orrery\``,
    );
  }
  if (!existsSync(join(project, "package-lock.json")))
    problems.push("the workflows need package-lock.json; run `npm install`, and commit that file");
  return problems;
}
