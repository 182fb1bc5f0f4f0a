import { isCollection } from "yaml";
import { readDocuments } from "../../schema/files/yaml-documents.ts";
import type { Found } from "../../schema/study/record.ts";
import { shareText, wordsOf } from "./text.ts";

/** Sections that say nothing when they are empty. */
const optional = ["observe", "actions", "objectives"];

/**
 * The experiment that shows a finding, as somebody would have written it.
 *
 * @param source The experiment with the finding's faults, load and objective
 * @param study File of the search
 */
export function foundFile(source: string, { what, text, ...counted }: Omit<Found, "file">, study: string): string {
  const [document] = readDocuments(source, study);
  if (document === undefined) throw new Error(`${study}: the experiment is empty`);
  const { tree } = document;
  for (const section of optional) {
    const value = tree.get(section, true);
    if (tree.has(section) && (!isCollection(value) || value.items.length === 0)) tree.delete(section);
  }
  for (const field of ["prepareFor", "stopOnViolation"]) tree.delete(field);
  const lines = [`${wordsOf(what)} ${shareText(counted)}: ${text}.`, `Found by \`orrery study ${study}\`.`];
  const own = String(document).replace(/^(#.*\n|\n)+/, ""); // what stood there was about other faults
  return `${lines.map((line) => `# ${line.replaceAll("\n", " ")}\n`).join("")}${own}`;
}
