import { existsSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { stringify } from "yaml";
import { requireWritable } from "../../toolchain/file-errors.ts";
import { isInstalled, sourceRoot } from "../../toolchain/source-root.ts";

/** The user's project, which has the stack files: this checkout or, for the installed package, see {@link packageFolder}. */
export const projectFolder = isInstalled ? packageFolder(process.cwd()) : sourceRoot;

/** The nearest folder with a package.json at or above one, or that folder itself. */
export function packageFolder(start: string): string {
  for (let folder = start; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, "package.json"))) return folder;
  }
  return start;
}

/**
 * The Pulumi project of an installed package: the user may have another one in the project folder. Its package.json makes
 * the program an ES module, whatever the user's is.
 */
const pulumiFiles = {
  "Pulumi.yaml": stringify({
    name: "orrery",
    description: "Stacks of Orrery; written by `npx orrery`",
    main: "main.js",
    runtime: { name: "nodejs", options: { typescript: false } },
  }),
  "main.js": 'export * from "orrery/program";\n',
  "package.json": `${JSON.stringify({ type: "module", private: true })}\n`,
};

/**
 * For commands that take long before they write the settings of a stack.
 *
 * @throws EnvironmentError when the project has no room for them
 */
export const requireWritableProject = (): Promise<void> =>
  requireWritable(join(projectFolder, "stacks"), "Stack settings are stored there: work in a writable copy.");

/** The folder with Pulumi.yaml. In a project that Orrery is installed in, it is made when it is not there. */
export async function pulumiFolder(): Promise<string> {
  if (!isInstalled) return projectFolder;
  const folder = join(projectFolder, "stacks");
  await mkdir(folder, { recursive: true });
  for (const [name, text] of Object.entries(pulumiFiles)) {
    const file = join(folder, name);
    const current = existsSync(file) ? await readFile(file, "utf8") : undefined;
    if (current !== text) await writeFile(file, text);
  }
  return folder;
}
