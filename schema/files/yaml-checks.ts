import type { LineCounter, YAMLParseError } from "yaml";
import { formatProblem, type Problem, refusal } from "../errors.ts";

/**
 * Text of a file in UTF-8, or in UTF-16 where a byte-order mark says so, as Windows saves it; lines end as on Unix. Files
 * that were joined may have a mark before each document.
 *
 * @throws InputError when it is in another encoding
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
    throw refusal(file, "it is not encoded in UTF-8.", "Save it as UTF-8.");
  }
}

/** Characters that look right and are not YAML, in the order of how sure it is that they are the cause. */
const causes: readonly (readonly [RegExp, string, string])[] = [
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

/** Keys that Kubernetes resources and experiments begin with. */
const firstKey = /^["']?(apiVersion|schema)\b/;

/** Reasons why a text is no YAML: what the parser says or, where a reader cannot see it, the character that caused it. */
export function yamlProblems(
  errors: readonly YAMLParseError[],
  { text, lines, file }: { readonly text: string; readonly lines: LineCounter; readonly file: string },
): Problem[] {
  const at = (offset: number): string => `${file}:${lines.linePos(offset).line}`;
  for (const [pattern, rule, fix] of causes) {
    const found = pattern.exec(text);
    if (found !== null) return [{ at: at(found.index), path: "", rule: `not valid YAML: ${rule}`, fix }];
  }
  const joined = errors.find(({ code, pos }) => code === "DUPLICATE_KEY" && firstKey.test(text.slice(pos[0])));
  if (joined !== undefined) {
    const rule = "a second document starts inside the first.";
    return [{ at: at(joined.pos[0]), path: "", rule, fix: "Put a line of --- before it." }];
  }
  // Later errors mostly follow from the first.
  const problems = errors
    .slice(0, 3)
    .map((error) => ({ at: at(error.pos[0]), path: "", rule: `not valid YAML: ${error.message}.` }));
  return [...new Map(problems.map((problem) => [formatProblem(problem), problem])).values()];
}
