import type { LineCounter, YAMLParseError } from "yaml";
import { fileInputError, formatProblem, type Problem } from "../errors.ts";

/**
 * Decodes a file as UTF-8, or as UTF-16 if it has that byte-order mark, as files saved on Windows may. Converts line
 * endings to LF, and removes the byte-order marks that concatenated files may have before each document.
 *
 * @throws InputError if the file has another encoding
 */
export function decodeText(bytes: Uint8Array, file: string): string {
  const [first, second] = bytes;
  const encoding =
    first === 0xff && second === 0xfe ? "utf-16le" : first === 0xfe && second === 0xff ? "utf-16be" : "utf-8";
  try {
    return new TextDecoder(encoding, { fatal: true })
      .decode(bytes)
      .replaceAll(/\r\n?/g, "\n")
      .replaceAll(/^\ufeff/gm, "");
  } catch {
    throw fileInputError(file, "it is not encoded in UTF-8.", "Save it as UTF-8.");
  }
}

/** Characters that look harmless but make YAML invalid, ordered from the most to the least certain cause. */
const hiddenErrorCauses: readonly (readonly [RegExp, string, string])[] = [
  [/^ *\t[ \t]*\S/m, "this line is indented with a tab.", "Indent with spaces."],
  [
    /^```/m,
    "this line is a leftover from the document that the text was copied from.",
    "Delete the lines that begin with ```.",
  ],
  [
    /[\u00a0\u2000-\u200b\u202f\u3000]/,
    "this line contains a non-standard space character.",
    "Replace it with a regular space.",
  ],
];

/** Matches the first key of a Kubernetes resource or an experiment. */
const firstKey = /^["']?(apiVersion|schema)\b/;

/**
 * Converts YAML parser errors to problems. If a hard-to-see character is the likely cause, reports that character
 * instead.
 */
export function yamlProblems(
  errors: readonly YAMLParseError[],
  { text, lines, file }: { readonly text: string; readonly lines: LineCounter; readonly file: string },
): Problem[] {
  const at = (offset: number): string => `${file}:${lines.linePos(offset).line}`;
  for (const [pattern, rule, fix] of hiddenErrorCauses) {
    const found = pattern.exec(text);
    if (found !== null) return [{ at: at(found.index), path: "", rule: `not valid YAML: ${rule}`, fix }];
  }
  const joined = errors.find(({ code, pos }) => code === "DUPLICATE_KEY" && firstKey.test(text.slice(pos[0])));
  if (joined !== undefined) {
    const rule = "a second document starts inside the first.";
    return [{ at: at(joined.pos[0]), path: "", rule, fix: "Put a line of --- before it." }];
  }
  // Later errors are usually caused by the first one.
  const problems = errors
    .slice(0, 3)
    .map((error) => ({ at: at(error.pos[0]), path: "", rule: `not valid YAML: ${error.message}.` }));
  return [...new Map(problems.map((problem) => [formatProblem(problem), problem])).values()];
}
