import { readFileSync } from "node:fs";

/** Returns the contents of the code blocks of a Markdown page that have the given language. */
export function codeBlocksOf(page: string, language: string): string[] {
  const blocks = readFileSync(page, "utf8").matchAll(/^```(\w*)\n(.*?)^```$/gms);
  return [...blocks].flatMap(([, found, text = ""]) => (found === language ? text : []));
}

/** Returns the lines of all shell blocks of a Markdown page. */
export const commandsOf = (page: string): string[] =>
  codeBlocksOf(page, "sh").flatMap((block) => block.trim().split("\n"));
