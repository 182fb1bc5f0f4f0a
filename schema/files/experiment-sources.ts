/** Reads the files of an experiment: YAML or a module, and the files that it extends. */
import { realpath } from "node:fs/promises";
import { dirname, isAbsolute, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { pathText } from "../advice/zod-issues.ts";
import { fileInputError, InputError, messageOf, type Problem } from "../errors.ts";
import { stringifyExactJson, unsafeIntegersIn } from "./exact-numbers.ts";
import type { PreparedConnectors } from "./included-files.ts";
import { checkNestingDepth, parseYaml } from "./parse-yaml.ts";
import { createLocator } from "./source-positions.ts";
import { readTextFile } from "./text-file.ts";
import { readDocuments, YamlDocument } from "./yaml-documents.ts";
import { decodeText } from "./yaml-syntax-errors.ts";

/** The text of an experiment file. */
export interface Source {
  /** Used in messages, and to resolve relative paths. */
  readonly file: string;
  readonly text: string;
  /** True if the text was generated, so its line numbers are meaningless to the user. */
  readonly generated?: boolean;
  readonly warnings?: readonly Problem[];
  readonly connectors?: PreparedConnectors;
  /** The file that this one extends. */
  readonly base?: Source;
}

/**
 * Reads a file and, recursively, the file that it extends.
 *
 * @param extending The files that led to this one
 * @throws InputError if a file cannot be read, or if the files extend each other in a cycle
 */
export async function readSource(file: string, extending: readonly string[] = []): Promise<Source> {
  const source: Source = isModule(file)
    ? await readModule(file)
    : { file, text: decodeText(await readTextFile(file, example), file), connectors: new Map() };
  const reference = baseReferenceOf(source);
  if (reference === undefined) return source;
  const lineage = [...extending, file];
  await requireBase(reference, lineage);
  const base = await readSource(reference.file, lineage);
  return { ...source, base, warnings: [...(base.warnings ?? []), ...(source.warnings ?? [])] };
}

/** The value of `extends`, as a path from the working directory, and its location. */
interface BaseReference {
  readonly file: string;
  readonly at: string;
}

const extendsError = (at: string, rule: string, fix: string): InputError =>
  new InputError([{ at, path: "extends", rule, fix }]);

/** Syntax errors are ignored here, because {@link documentsIn} reports them. */
function baseReferenceOf({ file, text, generated }: Source): BaseReference | undefined {
  if (!text.includes("extends")) return undefined;
  checkNestingDepth(text, file);
  const { trees, errors, lines } = parseYaml(text);
  const tree = trees.find((one) => one.has("extends"));
  if (tree === undefined || errors.length > 0) return undefined;
  const at = generated ? file : (createLocator(tree.contents, lines, file)(["extends"]) ?? file);
  const path = tree.get("extends");
  if (typeof path !== "string" || path === "")
    throw extendsError(at, "it must be the path of one file.", "Write a path such as network.yaml.");
  return { at, file: isAbsolute(path) ? path : join(dirname(file), path) };
}

async function requireBase({ file, at }: BaseReference, lineage: readonly string[]): Promise<void> {
  const real = await realpath(file).catch((error: NodeJS.ErrnoException) => {
    const rule = error.code === "ENOENT" ? `there is no file ${file}.` : `${file} cannot be read: ${messageOf(error)}.`;
    throw extendsError(at, rule, "The path is relative to the folder of this file.");
  });
  // Standard input has no real path.
  const earlier = await Promise.all(lineage.map((one) => realpath(one).catch(() => one)));
  if (!earlier.includes(real)) return;
  const cycle = [...lineage.slice(earlier.indexOf(real)), file].join(" → ");
  throw extendsError(at, `the files extend each other: ${cycle}.`, "Remove `extends` from one of them.");
}

/**
 * Returns the documents of a source, merged with the file that it extends.
 *
 * @throws InputError
 */
export function documentsIn({ text, file, generated, base, connectors }: Source): YamlDocument[] {
  const written = readDocuments(text, file, connectors, base && systemIn(base));
  const documents = generated === true ? written.map(({ tree }) => new YamlDocument(file, tree, () => file)) : written;
  if (base === undefined) return documents;
  return documents.map((document) =>
    document.tree.has("extends") ? document.extending(baseDocumentOf(base, document)) : document,
  );
}

function systemIn({ text, file, base }: Source): unknown {
  checkNestingDepth(text, file);
  return parseYaml(text).trees[0]?.getIn(["network", "system"]) ?? (base && systemIn(base));
}

function baseDocumentOf(base: Source, extending: YamlDocument): YamlDocument {
  const [document, second] = documentsIn(base);
  const { schema, kind } = Object(document?.value);
  const isExperiment = document?.isMapping && kind === undefined && !String(schema).startsWith("orrery/study/");
  if (isExperiment && second === undefined) return document;
  const fix = "Name a file that has one experiment, or a part of one.";
  throw extendsError(extending.locate(["extends"]) ?? extending.file, `${base.file} is not an experiment.`, fix);
}

const isModule = (file: string): boolean => /\.[cm]?[jt]s$/.test(file);

const example = "kv.yaml";

async function readModule(file: string): Promise<Source> {
  await readTextFile(file, example);
  const module = await importModule(file);
  if (!("experiment" in module))
    throw fileInputError(file, "the module exports no `experiment`.", "Write `export const experiment = {...}`.");
  const warnings = unsafeIntegersIn(module.experiment).map(([path, value]) => ({
    at: file,
    path: pathText(path),
    rule: `${value} is above 2^53, so JavaScript may have rounded what you wrote.`,
    fix: `Write it as a bigint, such as ${BigInt(value)}n.`,
  }));
  return { file, text: `${stringifyExactJson(module.experiment, 2)}\n`, generated: true, warnings };
}

/**
 * Imports a user's module.
 *
 * @throws InputError with the reason if the module cannot be loaded
 */
export async function importModule(file: string): Promise<Readonly<Record<string, unknown>>> {
  try {
    return await import(pathToFileURL(resolve(file)).href);
  } catch (error) {
    throw moduleLoadError(file, error);
  }
}

/**
 * Returns the error for a user's module that failed to load. An InputError that the module threw is returned unchanged.
 */
export function moduleLoadError(file: string, error: unknown): InputError {
  if (error instanceof InputError) return error;
  const rule = `the module cannot be loaded: ${messageOf(error)}.`;
  const fix = 'Write "type": "module" in the nearest package.json.';
  const isCommonJs = /outside a module|token 'export'/.test(rule);
  return fileInputError(file, rule, isCommonJs ? fix : undefined);
}
