import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { stringify } from "yaml";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import { requireWritable } from "../../../toolchain/file-errors.ts";
import { isInstalled, sourceRoot } from "../../../toolchain/source-root.ts";

/**
 * The project folder that holds the stack files: this checkout or, if Orrery is installed as a package, the
 * {@link packageFolder} of the working directory.
 */
export let projectFolder = isInstalled ? packageFolder(process.cwd()) : sourceRoot;

/** Keeps the stack files of this process in another folder. It must be called before any stack is opened. */
export function useProjectFolder(folder: string): void {
  projectFolder = folder;
}

/** Returns the nearest folder at or above `start` that has a package.json, or `start` if there is none. */
export function packageFolder(start: string): string {
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, "package.json"))) return folder;
  }
  return start;
}

/** The Pulumi projects, with their folders in a checkout and in a project that has Orrery installed as a package. */
const projects = {
  orrery: { description: "Stacks of Orrery", checkout: ".", installed: "stacks", program: "orrery/program" },
  "orrery-eks": {
    description: "EKS clusters",
    checkout: "eks",
    installed: "stacks/eks",
    program: "orrery/eks-program",
  },
} as const;

/**
 * Returns the Pulumi project files for an installed package. They live below `stacks/`, because the project folder may hold the
 * user's own Pulumi project. The package.json makes the program an ES module regardless of the user's settings.
 */
const pulumiFiles = (name: keyof typeof projects) => ({
  "Pulumi.yaml": stringify({
    name,
    description: `${projects[name].description}; written by \`npx orrery\``,
    main: "main.js",
    runtime: { name: "nodejs", options: { typescript: false } },
  }),
  "main.js": `export * from "${projects[name].program}";\n`,
  "package.json": `${JSON.stringify({ type: "module", private: true })}\n`,
});

/**
 * Checks that stack settings can be written, so that a slow command fails before it does its work.
 *
 * @throws EnvironmentError if the project is not writable
 */
export const requireWritableProject = (): Promise<void> =>
  requireWritable(join(projectFolder, "stacks"), "Stack settings are stored there: work in a writable copy.");

/**
 * Returns the folder that contains Pulumi.yaml. If Orrery is installed as a package, the folder and its files are
 * created as needed.
 */
export async function pulumiFolder(project: keyof typeof projects = "orrery"): Promise<string> {
  if (!isInstalled && projectFolder === sourceRoot) return join(projectFolder, projects[project].checkout);
  const folder = join(projectFolder, projects[project].installed);
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(pulumiFiles(project))) {
    const file = join(folder, name);
    const current = existsSync(file) ? await readFile(file, "utf8") : undefined;
    if (current !== text) await writeAtomically(file, text);
  }
  return folder;
}
