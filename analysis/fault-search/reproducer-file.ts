import { isCollection } from "yaml";
import { readDocuments } from "../../schema/files/yaml-documents.ts";
import type { Found } from "../../schema/study/record.ts";
import { findingTitle, formatReproductionRate } from "./text.ts";

/** The sections that are omitted if they are empty. */
const optionalSections = ["observe", "actions", "objectives"];

/**
 * Returns an experiment file that reproduces a finding, formatted as a user would write it.
 *
 * @param source The experiment with the finding's faults, load and objective
 * @param study The path of the study file
 */
export function renderReproducerFile(
  source: string,
  { what, text, ...counted }: Omit<Found, "file">,
  study: string,
): string {
  const [document] = readDocuments(source, study);
  if (document === undefined) throw new Error(`${study}: the experiment is empty`);
  const { tree } = document;
  for (const section of optionalSections) {
    const value = tree.get(section, true);
    if (tree.has(section) && (!isCollection(value) || value.items.length === 0)) tree.delete(section);
  }
  for (const field of ["prepareFor", "stopOnViolation", "card"]) tree.delete(field);
  const lines = [
    `${findingTitle(what)} ${formatReproductionRate(counted)}: ${text}.`,
    `Found by \`orrery study ${study}\`.`,
  ];
  // Remove the original header comment, which describes other faults.
  const body = String(document).replace(/^(#.*\n|\n)+/, "");
  return `${lines.map((line) => `# ${line.replaceAll("\n", " ")}\n`).join("")}${body}`;
}
