import { readdir, readFile } from "node:fs/promises";
import { join, parse } from "node:path";
import type { Section } from "./document.ts";
import { html } from "./markup.ts";

/** A picture that was put into a run's folder. */
export interface Picture {
  /** Its file's name without the ending. */
  readonly name: string;
  readonly base64: string;
}

/** The PNG files of a run's folder, by name: screenshots of a web app, of a dashboard. */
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
