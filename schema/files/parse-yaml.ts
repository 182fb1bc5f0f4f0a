import {
  type Document,
  type DocumentOptions,
  isScalar,
  LineCounter,
  type ParseOptions,
  parseAllDocuments,
  type SchemaOptions,
  visit,
  YAMLParseError,
} from "yaml";
import { fileInputError, InputError, messageOf } from "../errors.ts";
import { yamlProblems } from "./yaml-syntax-errors.ts";

type Options = ParseOptions & DocumentOptions & SchemaOptions;

interface ParsedYaml {
  /** Empty if parsing stopped before the end of the text. */
  readonly trees: readonly Document.Parsed[];
  readonly errors: readonly YAMLParseError[];
  readonly lines: LineCounter;
}

/** Length of the first prefix of a long text that is checked on its own. */
const firstPrefixLength = 16_384;

/** Returns true for errors that truncating the text can cause at an earlier position. */
const isCausedByTruncation = ({ code, message }: YAMLParseError): boolean =>
  code === "TAG_RESOLVE_FAILED" || /end with a|closing|directives-end/.test(message);

/**
 * Parses YAML and returns its errors. The parser cannot stop at an error, so growing prefixes of a long text are parsed
 * first. An error in the first half of a prefix ends parsing early.
 */
export function parseYaml(text: string, options: Options = {}): ParsedYaml {
  for (let length = firstPrefixLength; length * 4 <= text.length; length *= 8) {
    const prefix = parseAll(text.slice(0, length), options);
    const errors = prefix.errors.filter((error) => error.pos[0] < length / 2 && !isCausedByTruncation(error));
    if (errors.length > 0) return { ...prefix, trees: [], errors };
  }
  return parseAll(text, options);
}

function parseAll(text: string, options: Options): ParsedYaml {
  const lines = new LineCounter();
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0; // Capturing a stack for each of many errors costs more than parsing.
  try {
    const parsed = parseAllDocuments(text, { ...options, prettyErrors: false, uniqueKeys: false, lineCounter: lines });
    const trees = "empty" in parsed ? [] : parsed;
    const errors = trees.flatMap((tree) => tree.errors);
    return { trees, lines, errors: errors.length > 0 ? errors : trees.flatMap(duplicateKeys) };
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

/** Finds duplicate keys. This replaces the parser's built-in check, which takes quadratic time. */
function duplicateKeys(tree: Document): YAMLParseError[] {
  const errors: YAMLParseError[] = [];
  visit(tree, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key)) continue;
        const [start = 0, end = 0] = key.range ?? [];
        if (seen.has(key.value))
          errors.push(new YAMLParseError([start, end], "DUPLICATE_KEY", "Map keys must be unique"));
        seen.add(key.value);
      }
    },
  });
  return errors.sort((one, other) => one.pos[0] - other.pos[0]);
}

/**
 * Parses the text of a YAML file.
 *
 * @param file Used in messages only.
 * @throws InputError with the first few errors
 */
export function parseYamlFile(text: string, file: string, options?: Options): Omit<ParsedYaml, "errors"> {
  checkNestingDepth(text, file);
  const { trees, errors, lines } = parseYaml(text, options);
  if (errors.length > 0) throw new InputError(yamlProblems(errors, { text, lines, file }));
  return { trees, lines };
}

/**
 * Returns the content of a YAML file that has at most one document.
 *
 * @throws InputError
 */
export function yamlValue(text: string, file: string): unknown {
  const [tree, second] = parseYamlFile(text, file).trees;
  if (second !== undefined) throw fileInputError(file, "the file has a second YAML document.", "Remove it.");
  return tree && documentValue(tree, file);
}

/**
 * Returns the content of a document, with its aliases resolved.
 *
 * @throws InputError
 */
export function documentValue(tree: Document, file: string): unknown {
  try {
    return tree.toJS();
  } catch (error) {
    const message = messageOf(error);
    const fix = message.startsWith("Unresolved alias")
      ? "If this is text that starts with *, put it in quotes."
      : undefined;
    throw fileInputError(file, `not valid YAML: ${message}.`, fix);
  }
}

/** The maximum nesting depth of lists and mappings, far more than any file needs. */
const maxNestingDepth = 500;

/**
 * Rejects brackets and dashes that are nested too deeply, which the parser would spend minutes on.
 *
 * @throws InputError
 */
export function checkNestingDepth(text: string, file: string): void {
  let level = 0;
  let isDeep = new RegExp(`(?:[-?] +){${maxNestingDepth}}`).test(text);
  for (let at = 0; at < text.length && !isDeep; at += 1) {
    const character = text[at];
    if (character === "[" || character === "{") level += 1;
    else if (character === "]" || character === "}") level = Math.max(0, level - 1);
    isDeep = level > maxNestingDepth;
  }
  if (isDeep) throw fileInputError(file, `lists and mappings are nested more than ${maxNestingDepth} levels deep.`);
}
