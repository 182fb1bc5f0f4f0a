/** The guides for users of the five systems that Orrery replaces. */

import { readFileSync } from "node:fs";
import { copyFile, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { expect } from "vitest";

const keramikFolder = resolve("test/fixtures/keramik");

/** The sections of the page, by the first word of their heading in lower case. */
const sections = new Map(
  readFileSync("docs/guides/migrate.md", "utf8")
    .split("\n## ")
    .slice(1)
    .map((section) => [String(/^\w+/.exec(section)).toLowerCase(), section]),
);

export const migrationGuides = [...sections.keys()];

export async function copyKeramikFiles(folder: string): Promise<void> {
  for (const file of ["small.yaml", "basic.yaml"]) await copyFile(join(keramikFolder, file), join(folder, file));
}

/** Writes the files that a guide starts from into a folder. Returns them, the arguments of `orrery new`, and the program. */
export async function followGuide(guide: string, folder: string) {
  const page = sections.get(guide) ?? "";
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
