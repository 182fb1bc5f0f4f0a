import { readdir, readFile } from "node:fs/promises";
import { join, parse } from "node:path";
import type { Section } from "./document.ts";
import { html } from "./markup.ts";

/** An image file in a run folder. */
export interface Picture {
  /** The file name without its extension. */
  readonly name: string;
  readonly base64: string;
}

/** Reads the PNG files of a run folder, such as screenshots of a web app or dashboard, sorted by name. */
export async function readPictures(runFolder: string): Promise<Picture[]> {
  const files = (await readdir(runFolder)).filter((file) => file.endsWith(".png")).sort();
  return await Promise.all(
    files.map(async (file) => ({ name: parse(file).name, base64: await readFile(join(runFolder, file), "base64") })),
  );
}

export function pictureSection(pictures: readonly Picture[]): Section | null {
  const figures = pictures.map(
    ({ name, base64 }) =>
      html`<figure><img src="data:image/png;base64,${base64}" alt="${name}"><figcaption>${name}</figcaption></figure>\n`,
  );
  return figures.length === 0 ? null : { id: "pictures", title: "Pictures", content: html`${figures}` };
}
