import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { appendFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { basename, dirname, join, relative, resolve } from "node:path";
import { Command } from "commander";
import { z } from "zod";
import { allowGit, lacksGitSetting } from "../../ci/git-dependency.ts";
import { getsReportCard, runnerProblems, workflowFiles } from "../../ci/workflow-files.ts";
import { packageFolder } from "../../engine/network/pulumi/project.ts";
import { fileInputError, InputError } from "../../schema/errors.ts";
import { documentsIn, readSource } from "../../schema/files/experiment-sources.ts";
import { isKeramik, resourcesIn } from "../../schema/keramik/resources.ts";
import { loadExperiment } from "../../schema/load.ts";
import { unsupportedMemberFields } from "../../schema/overrides.ts";
import { isStudy } from "../../schema/study/study.ts";
import { starterSystem } from "../../schema/systems/index.ts";
import { isInstalled, sourceRoot } from "../../toolchain/source-root.ts";
import { draftExperiment, draftMark, releaseAt } from "../custom/chart-experiment.ts";
import {
  type ExampleCopy,
  exampleCopy,
  exampleGroups,
  exampleNames,
  examplePath,
  type ProgramSubject,
  pulumiDependencies,
  pulumiProject,
  withSchemaPath,
} from "../examples.ts";
import { wrapHelp } from "../terminal/help.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

interface NewOptions extends CommonOptions {
  readonly workflow?: boolean;
  readonly pulumi?: boolean;
  readonly values?: readonly string[];
}

/** The .gitignore entries for generated files that differ between machines. */
const gitignoreEntries = [
  "node_modules/",
  "results/",
  "*.orrery",
  ...["local", "kind", "minikube"].map((target) => `stacks/Pulumi.*-${target}.yaml`),
];

function examplesHelp(): string {
  return exampleGroups()
    .map(([heading, names]) => `\n${heading}:\n${wrapHelp(names.join(", "))}`)
    .join("\n");
}

/** `orrery new [system]`: creates an example experiment or study, and the project files that it needs. */
export const command = new Command()
  .argument(
    "[system]",
    "one of the examples below, or the path of a Helm chart, a Kustomize folder or a folder of manifests; with --workflow or --pulumi, also an existing file",
    starterSystem,
  )
  .argument("[simulation]", "with --pulumi and Keramik's Network file, the file of its Simulation")
  .option(
    "--workflow",
    "add GitHub workflows that run a chain's report card and the experiment, and preview pull requests",
  )
  .option(
    "--pulumi",
    "add a Pulumi program that deploys and runs the experiment, with a stack for each kind of cluster",
  )
  .option("--values <file...>", "values files for a Helm chart")
  .option("--json", "print the file names as JSON")
  .addHelpText("after", examplesHelp)
  .action(async (system: string, simulation: string | undefined, options: NewOptions, { args }: Command) => {
    const { console } = openSession(options);
    const keramik = await keramikSubject(system, simulation, options);
    const usesExisting = options.workflow || options.pulumi;
    const existing =
      keramik?.files[0] ?? (usesExisting ? [system, `${system}.yaml`].find(isExperimentFile) : undefined);
    const draft = existing === undefined ? draftFor(system, options) : undefined;
    if (existing === undefined && draft === undefined && !exampleNames.includes(system)) {
      const fix = `Write one of ${exampleNames.join(", ")}.`;
      throw fileInputError("system", `there is no system or example ${JSON.stringify(system)}.`, fix);
    }
    const project = packageFolder(process.cwd());
    const experiment = existing ?? `${draft?.name ?? system}.yaml`;
    const { files, reused }: ExampleCopy =
      (existing ?? draft) === undefined ? exampleCopy(experiment) : { files: new Map(), reused: [] };
    if (draft !== undefined) files.set(resolve(experiment), withSchemaPath(draft.text));
    // A workflow that ran only the default example would pass without testing the user's own network.
    const tested = [...new Set([...(args.length === 0 ? readdirSync(".").filter(isExperimentFile) : []), experiment])];
    const chains: string[] = [];
    if (options.workflow === true) {
      for (const file of tested) {
        const source = files.has(resolve(file)) ? examplePath(file) : file;
        if (await getsReportCard(source, (text) => console.warn(text))) chains.push(file);
      }
      for (const [file, text] of await workflowFiles(project, tested, chains)) files.set(file, text);
    }
    if (options.pulumi === true) {
      const subject = keramik ?? (await experimentSubject(experiment, files.get(resolve(experiment))));
      for (const [file, text] of pulumiProject(subject)) files.set(file, text);
    }
    requireFilesAbsent([...files.keys()]);
    const manifest = join(project, "package.json");
    const isNew = !existsSync(manifest);
    if (isNew) files.set(manifest, await createPackageJson(project, options.pulumi ? pulumiDependencies() : {}));
    for (const [file, text] of files) {
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
    }
    const written = [...files.keys()].map((file) => relative(process.cwd(), file));
    const buildScripts = written.filter((file) => basename(file) === "build.sh");
    const outputs = buildScripts.map((file) => `${relative(project, dirname(file))}/target/`);
    if (await addLines(join(project, ".gitignore"), [...gitignoreEntries, ...outputs])) written.push(".gitignore");
    const npmSettings = (await lacksGitSetting(project)) ? [allowGit] : [];
    // A program cannot import a linked checkout, because only an installed package is compiled.
    if (options.pulumi === true && isNew && !isInstalled) npmSettings.push("install-links=true");
    if (await addLines(join(project, ".npmrc"), npmSettings)) written.push(".npmrc");
    if (options.workflow === true) {
      for (const file of chains) console.info(`orrery.yml publishes the report card of ${file}`);
      console.info(`orrery.yml runs ${tested.join(", ")}`);
      for (const problem of await runnerProblems(project)) console.warn(problem);
    }
    // A connector can have packages of its own, or a script that compiles it.
    const packages = written.filter((file) => basename(file) === "package.json" && resolve(file) !== manifest);
    const install = [...(isNew ? [""] : []), ...packages.map((file) => ` --prefix ${dirname(file)}`)]
      .map((flags) => `npm install${flags} && `)
      .concat(buildScripts.map((file) => `sh ${file} && `))
      .join("");
    for (const file of reused) console.info(`${experiment} uses your existing ${file}, which was not overwritten`);
    if (draft !== undefined) console.info(`complete the lines of ${experiment} that are marked ${draftMark}`);
    const next = options.pulumi === true ? await pulumiSteps(install) : await nextSteps(experiment, install);
    console.result(`written: ${written.join(", ")}\n${next}`, written);
  });

/**
 * Drafts an experiment if the argument is the path of a release. The name of an example takes precedence.
 *
 * @throws InputError if the options do not fit the argument
 */
function draftFor(path: string, { values, workflow, pulumi }: NewOptions) {
  const release = exampleNames.includes(path) ? undefined : releaseAt(path, values);
  if (values !== undefined && release?.helm === undefined)
    throw fileInputError(
      "--values",
      `${path} is not a Helm chart.`,
      "Name a chart's folder or archive, such as ./chart.",
    );
  if (release !== undefined && (workflow || pulumi)) {
    const fix = "Run the command without the option, complete the file, and then repeat it with the file's name.";
    throw fileInputError(path, "--workflow and --pulumi need a complete experiment.", fix);
  }
  return release && draftExperiment(release);
}

const isFile = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isFile() === true;

const isExperimentFile = (file: string): boolean =>
  /\.ya?ml$/.test(file) && isFile(file) && /^\W*schema\W+orrery\//m.test(readFileSync(file, "utf8"));

/**
 * Reads the arguments as Keramik's files, or returns undefined if they are something else.
 *
 * @throws InputError if the files are invalid, or cannot be used with the options
 */
async function keramikSubject(
  first: string,
  second: string | undefined,
  { pulumi, workflow }: NewOptions,
): Promise<ProgramSubject | undefined> {
  const isCandidate = !exampleNames.includes(first) && isFile(first) && !isExperimentFile(first);
  const isNetwork = isCandidate && resourcesIn(documentsIn(await readSource(first))).some(isKeramik);
  if (!isNetwork && second === undefined) return undefined;
  const fix = "Write a command such as `orrery new small.yaml basic.yaml --pulumi`.";
  if (!isNetwork) throw fileInputError(first, "it is not a file of Keramik, so no second file can follow it.", fix);
  if (!pulumi || workflow)
    throw fileInputError(first, "Keramik's files need --pulumi, and do not support --workflow.", fix);
  const { files, experiment } = await loadExperiment([first, second ?? []].flat());
  return { files, name: experiment.name };
}

/**
 * The experiment is not validated, because the program may supply fields that it lacks, such as the image.
 *
 * @param example The text of the file, if it is an example that has not been written yet
 */
async function experimentSubject(file: string, example: string | undefined): Promise<ProgramSubject> {
  const [, name] = /^name: *["']?([a-z][a-z0-9-]*)/m.exec(example ?? (await readFile(file, "utf8"))) ?? [];
  const [document] = documentsIn(await readSource(example === undefined ? file : examplePath(file)));
  return { files: [file], name, unsupported: unsupportedMemberFields(document?.valueAt(["network", "system"])) };
}

/** Returns the commands that use a file, after `install` if the project is new. */
async function nextSteps(file: string, install: string): Promise<string> {
  if (isStudy(readFileSync(file, "utf8"))) return `run it: ${install}npx orrery study ${file}`;
  const run = `run it: ${install}npx orrery run ${file} --destroy`;
  const [document] = documentsIn(await readSource(file));
  const hasTwins = document?.valueAt(["network", "twins"]) !== undefined; // A report card assumes honest validators.
  return hasTwins ? run : `${run}\nthen get a report card: npx orrery check ${file}`;
}

async function pulumiSteps(install: string): Promise<string> {
  const { defaultTarget } = await import("../../engine/run/prepare/target.ts");
  return [
    `prepare this shell: ${install}eval "$(npx orrery env)"`,
    `then run it: pulumi stack init ${defaultTarget().name} && pulumi up`,
    "to keep your own Pulumi login and secrets provider, use `orrery env --tools`",
  ].join("\n");
}

/** @throws InputError if any of the files already exists */
function requireFilesAbsent(files: readonly string[]): void {
  const fix = "Remove or rename it, or run the command in another folder.";
  const problems = files
    .filter((file) => existsSync(file))
    .map((file) => ({ path: relative(process.cwd(), file), rule: "already exists and will not be overwritten.", fix }));
  if (problems.length > 0) throw new InputError(problems);
}

const parentManifestSchema = z.object({ dependencies: z.object({ orrery: z.string() }) });

/**
 * Returns a package.json that depends on the running copy of Orrery: either its checkout or the source that npx
 * installed it from.
 */
async function createPackageJson(project: string, others: Readonly<Record<string, string>>): Promise<string> {
  const dependencies = { ...others, orrery: await orreryDependencySpecifier(project) };
  return `${JSON.stringify({ private: true, type: "module", dependencies }, null, 2)}\n`;
}

async function orreryDependencySpecifier(project: string): Promise<string> {
  if (!isInstalled) return `file:${relative(project, sourceRoot)}`;
  const parentFolder = resolve(sourceRoot, "../..");
  const { orrery } = parentManifestSchema.parse(
    JSON.parse(await readFile(join(parentFolder, "package.json"), "utf8")),
  ).dependencies;
  return orrery.startsWith("file:") ? `file:${relative(project, resolve(parentFolder, orrery.slice(5)))}` : orrery;
}

/**
 * Appends the lines that a file lacks.
 *
 * @returns false if all lines were already present
 */
async function addLines(file: string, lines: readonly string[]): Promise<boolean> {
  const text = existsSync(file) ? await readFile(file, "utf8") : "";
  const missing = lines.filter((line) => !text.split(/\r?\n/).includes(line));
  const start = text === "" || text.endsWith("\n") ? "" : "\n";
  if (missing.length > 0) await appendFile(file, `${start}${missing.join("\n")}\n`);
  return missing.length > 0;
}
