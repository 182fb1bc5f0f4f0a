import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { sourceFiles } from "../support/source-files.ts";

const pages = sourceFiles("**/*.md");

const shellLanguages = ["sh", "bash", "zsh", "shell"];
const command =
  /^\s*(\w+=\S* +)*(npx|npm|node|orrery|pulumi|kubectl|kind|minikube|docker|git|cargo|go|cd|eval|export) /m;

/** Returns the shell blocks of a page. From a transcript, it returns only the commands after the prompt. */
function shellBlocks(page: string): string[] {
  return [...page.matchAll(/^ *```(\w*)\n(.*?)^ *```$/gms)].flatMap(([, language = "", block = ""]) => {
    if (block.startsWith("$ ")) return block.match(/(?<=^\$ ).*/gm) ?? [];
    return shellLanguages.includes(language) || (language === "" && command.test(block)) ? [block] : [];
  });
}

/** Patterns for shell syntax that is invalid, or that behaves differently in a default interactive zsh than in bash. */
const unquotedHazards = {
  "a comment, which zsh passes as arguments": /(^|\s)#/,
  "an unquoted variable, which zsh does not split into words": /\$[{\w]/,
  "an unquoted pattern, which zsh refuses if no file matches": /[*?[]/,
  "a placeholder in angle brackets, which is a redirection; write it in capitals": /<[^\s<>][^<>\n]*>/,
  "a word that starts with =, which zsh replaces with the path of a program": /\s=\S/,
  "an unclosed quote": /['"]/,
};

function hazardsIn(block: string): string[] {
  const quotations = /\\.|'[^']*'|"(?:\\.|[^"\\])*"/gs;
  const unquoted = block.replaceAll(quotations, "_");
  const expanded = block.replaceAll(quotations, (quotation) => (quotation.startsWith('"') ? quotation : "_"));
  const hazards = Object.entries(unquotedHazards)
    .filter(([, pattern]) => pattern.test(unquoted))
    .map(([hazard]) => hazard);
  if (/![^\s=(]/.test(expanded)) hazards.push("an exclamation mark, which expands the history");
  if (/\$\w+[:[]/.test(expanded)) hazards.push("a variable before : or [, which zsh reads as a modifier or subscript");
  return hazards;
}

test.each(pages)("the shell blocks of %s can be pasted into zsh", (page) => {
  const blocks = shellBlocks(readFileSync(page, "utf8"));
  expect(blocks.flatMap((block) => hazardsIn(block).map((hazard) => `${hazard}:\n${block}`))).toEqual([]);
});

test.each([
  ["npm start   # runs it", "a comment"],
  ["npx orrery run kv.yaml $images", "an unquoted variable"],
  ["npx orrery run kv.yaml --set faults=[]", "an unquoted pattern"],
  ["npx orrery compare a b --metric get.*", "an unquoted pattern"],
  ["git clone https://github.com/<owner>/orrery", "a placeholder"],
  ["npx orrery sql kv a ==b", "starts with ="],
  ["npx orrery sql kv 'SELECT 1", "an unclosed quote"],
  ['npx orrery sql kv "SELECT !ok"', "an exclamation mark"],
  ['docker pull "$image:latest"', "a modifier"],
])("detects the hazard in %s", (line, hazard) => {
  for (const page of [`\`\`\`sh\n${line}\n\`\`\``, `\`\`\`\n${line}\n\`\`\``, `\`\`\`\n$ ${line}\n# output\n\`\`\``]) {
    expect(shellBlocks(page).flatMap(hazardsIn)).toEqual([expect.stringContaining(hazard)]);
  }
});

test("accepts quoted text, command substitutions and redirections", () => {
  expect(hazardsIn(`orrery sql "$run" "count(*) # all" --set 'a=[$b!c]' $(cat flags) < in > out`)).toEqual([]);
});
