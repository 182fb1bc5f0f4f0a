import { existsSync } from "node:fs";
import { appendFile, mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { Command } from "commander";
import { z } from "zod";
import { packageOf } from "../../components/system-package.ts";
import { InputError, refusal } from "../../schema/errors.ts";
import { firstSystem, systemNames } from "../../schema/systems/index.ts";
import { isInstalled, sourceRoot } from "../../toolchain/source-root.ts";
import { packageFolder } from "../pulumi/project.ts";
import { type CommonOptions, openSession } from "../terminal/session.ts";

interface NewOptions extends CommonOptions {
  readonly workflow?: boolean;
}

/** Made by commands, and different on each machine. */
const ignored = [
  "node_modules/",
  "results/",
  ...["local", "kind", "minikube"].map((target) => `stacks/Pulumi.*-${target}.yaml`),
];

/** Systems with an example here; those of packages bring their own. */
const builtIn = () => systemNames().filter((name) => packageOf(name) === undefined);

/** `orrery new [system]`: a first experiment, and what a project needs around it. */
export const command = new Command()
  .argument("[system]", `system under test: ${builtIn().join(", ")}`, firstSystem)
  .option("--workflow", "add a GitHub workflow that previews what a pull request changes")
  .option("--json", "print the file names as JSON")
  .action(async (system: string, options: NewOptions) => {
    const { console } = openSession(options);
    if (!builtIn().some((name) => name === system)) {
      const fix = `Write one of ${builtIn().join(", ")}.`;
      throw refusal("system", `there is no system ${JSON.stringify(system)}.`, fix);
    }
    const project = packageFolder(process.cwd());
    const [experiment, workflow] = [`${system}.yaml`, ".github/workflows/preview.yml"];
    const files = new Map([[resolve(experiment), await firstExperiment(system)]]);
    if (options.workflow === true) {
      files.set(join(project, workflow), await readFile(join(sourceRoot, "ci/workflow.yml"), "utf8"));
    }
    refuseToReplace([...files.keys()]);
    const manifest = join(project, "package.json");
    const isNew = !existsSync(manifest);
    if (isNew) files.set(manifest, await packageFile(project));
    for (const [file, text] of files) {
      await mkdir(dirname(file), { recursive: true });
      await writeFile(file, text);
    }
    const written = [...files.keys()].map((file) => relative(process.cwd(), file));
    if (await ignoreMade(join(project, ".gitignore"))) written.push(".gitignore");
    console.result(
      `written: ${written.join(", ")}\nrun it: ${isNew ? "npm install && " : ""}npx orrery run ${experiment}`,
      written,
    );
  });

/** @throws InputError when one of the files is there */
function refuseToReplace(files: readonly string[]): void {
  const fix = "Remove or rename it, or run the command in another folder.";
  const problems = files
    .filter((file) => existsSync(file))
    .map((file) => ({ path: relative(process.cwd(), file), rule: "already exists and will not be overwritten.", fix }));
  if (problems.length > 0) throw new InputError(problems);
}

/** An example with the schema's path from here, by which editors complete and check it. */
async function firstExperiment(system: string): Promise<string> {
  const text = await readFile(join(sourceRoot, "examples", `${system}.yaml`), "utf8");
  const schema = relative(process.cwd(), join(sourceRoot, "schema/experiment.schema.json"));
  const example = text.replace(/^# yaml-language-server:.*\n/, "");
  return `# yaml-language-server: $schema=${schema.startsWith(".") ? schema : `./${schema}`}\n${example}`;
}

const holderSchema = z.object({ dependencies: z.object({ orrery: z.string() }) });

/** A package.json that installs this Orrery: its checkout, or the place that npx has it from. */
async function packageFile(project: string): Promise<string> {
  const dependencies = { orrery: await ownSpecifier(project) };
  return `${JSON.stringify({ private: true, type: "module", dependencies }, null, 2)}\n`;
}

async function ownSpecifier(project: string): Promise<string> {
  if (!isInstalled) return `file:${relative(project, sourceRoot)}`;
  const holder = resolve(sourceRoot, "../..");
  const { orrery } = holderSchema.parse(JSON.parse(await readFile(join(holder, "package.json"), "utf8"))).dependencies;
  return orrery.startsWith("file:") ? `file:${relative(project, resolve(holder, orrery.slice(5)))}` : orrery;
}

/** Adds what commands make to a .gitignore. @returns false when it says all of that already */
async function ignoreMade(file: string): Promise<boolean> {
  const text = existsSync(file) ? await readFile(file, "utf8") : "";
  const missing = ignored.filter((line) => !text.split(/\r?\n/).includes(line));
  const start = text === "" || text.endsWith("\n") ? "" : "\n";
  if (missing.length > 0) await appendFile(file, `${start}${missing.join("\n")}\n`);
  return missing.length > 0;
}
