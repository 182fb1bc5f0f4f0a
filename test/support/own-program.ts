import { cp, mkdir, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/**
 * Copies a user's Pulumi program to a folder, and makes its imports of `orrery` load the sources of a checkout. This
 * takes no compilation and no download. The suite `package` tests the real installation.
 */
export async function linkOwnProgram(program: string, folder: string, checkout: string): Promise<void> {
  await cp(program, folder, { recursive: true });
  const installed = join(folder, "node_modules/orrery");
  await mkdir(installed, { recursive: true });
  const exports = { ".": "./index.js", "./components": "./components.js" };
  await writeFile(join(installed, "package.json"), JSON.stringify({ name: "orrery", type: "module", exports }));
  for (const name of ["index", "components"]) {
    const source = pathToFileURL(join(checkout, "library", `${name}.ts`));
    await writeFile(join(installed, `${name}.js`), `export * from ${JSON.stringify(source)};\n`);
  }
  await symlink(join(checkout, "node_modules/@pulumi"), join(folder, "node_modules/@pulumi"));
}
