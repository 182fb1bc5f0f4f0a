/** The guides for users of the five systems that Orrery replaces. */

import { readdirSync } from "node:fs";
import { copyFile, readFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect } from "vitest";

const guideFolder = resolve("docs/guides/from");
const keramikFolder = resolve("test/fixtures/keramik");

export const migrationGuides = readdirSync(guideFolder);

export async function copyKeramikFiles(folder: string): Promise<void> {
  for (const file of ["small.yaml", "basic.yaml"]) await copyFile(join(keramikFolder, file), join(folder, file));
}

/** Writes the files that a guide starts from into a folder. Returns them, the arguments of `orrery new`, and the program. */
export async function followGuide(guide: string, folder: string) {
  const page = await readFile(join(guideFolder, guide), "utf8");
  await copyKeramikFiles(folder);
  const files: string[] = [];
  for (const [, file = "", text = ""] of page.matchAll(/as `(\S+\.yaml)`\.\s+```yaml\n(.*?)```/gs)) {
    await writeFile(join(folder, file), text);
    files.push(file);
  }
  const [, args = ""] = /`npx orrery new ([^`]+ --pulumi)`/.exec(page) ?? expect.fail("the page has no command");
  const [, program = ""] = /```ts\n(.*?)```/s.exec(page) ?? expect.fail("the page has no program");
  return { files, args: args.split(" "), program };
}
