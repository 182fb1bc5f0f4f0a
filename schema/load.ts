import { resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { z } from "zod";
import { parseOptions, parsePath, pathText, zodErrorToProblems } from "./advice/zod-issues.ts";
import { fileInputError, InputError, messageOf, type Problem } from "./errors.ts";
import { type Experiment, schemaFor, type WrittenExperiment } from "./experiment.ts";
import { crossFieldProblems, experimentWarnings } from "./experiment-problems.ts";
import { stringifyExactJson, unsafeIntegersIn } from "./files/exact-numbers.ts";
import { checkNestingDepth, parseYaml } from "./files/parse-yaml.ts";
import { preserveScalarSource } from "./files/preserve-scalars.ts";
import { type Locate, withSourceLocation } from "./files/source-positions.ts";
import { readTextFile } from "./files/text-file.ts";
import { readDocuments, YamlDocument } from "./files/yaml-documents.ts";
import { decodeText } from "./files/yaml-syntax-errors.ts";
import { writtenJsonSchema } from "./json-schema.ts";
import type { AssumedFields } from "./keramik/convert.ts";
import { missingNetwork } from "./keramik/missing-network.ts";
import { readKeramik } from "./keramik/read.ts";
import { isKeramik, resourcesIn } from "./keramik/resources.ts";
import { promqlExpressionsOf, readsCollector } from "./observe/observe.ts";
import { builtInSystems, type SystemName, systemNames } from "./systems/index.ts";

/** A validated and resolved experiment, with its sources. */
export interface LoadedExperiment {
  readonly experiment: Experiment;
  /**
   * The text of the file with overrides applied. For a TypeScript experiment, this is YAML generated from the object.
   */
  readonly source: string;
  readonly warnings: readonly Problem[];
  /** The fields whose deployed values take precedence over their defaults, if any. */
  readonly assumed?: AssumedFields;
  /** The files that the experiment was read from. For Keramik resources, the Network's file comes first. */
  readonly files: readonly string[];
  /** The field overrides that were applied. */
  readonly changes: Changes;
}

/** Field overrides. Each key is a path, such as `network.peers`, and each value is YAML. */
export type Changes = Readonly<Record<string, string>>;

/**
 * Reads an experiment from YAML, or from a TypeScript module that exports `experiment`. Keramik's resources may be in
 * several files.
 *
 * @throws InputError with every problem found, each with file, line, path, rule and fix.
 */
export async function loadExperiment(
  files: string | readonly string[],
  changes: Changes = {},
): Promise<LoadedExperiment> {
  return (await experimentLoader(files))(changes);
}

/** Reads the files of an experiment once, and returns a function that resolves them with different overrides. */
export async function experimentLoader(
  files: string | readonly string[],
): Promise<(changes: Changes) => LoadedExperiment> {
  const sources = await Promise.all([files].flat().map(readSource));
  return (changes) => readExperiment(sources, changes);
}

/** Parses the experiment files from a stack's configuration: one path, or a JSON array of paths. */
export const experimentFiles = (text = ""): string[] =>
  text.startsWith('["') ? z.array(z.string()).parse(JSON.parse(text)) : text === "" ? [] : [text];

interface Source {
  /** Used in messages only. */
  readonly file: string;
  readonly text: string;
  /** True if the text was generated, so its line numbers are meaningless to the user. */
  readonly generated?: boolean;
  readonly warnings?: readonly Problem[];
}

async function readSource(file: string): Promise<Source> {
  if (!isModule(file)) return { file, text: decodeText(await readTextFile(file, example), file) };
  const written = await importExperiment(file);
  const text = `${stringifyExactJson(written, 2)}\n`;
  const warnings = unsafeIntegersIn(written).map(([path, value]) => ({
    at: file,
    path: pathText(path),
    rule: `${value} is above 2^53, so JavaScript may have rounded what you wrote.`,
    fix: `Write it as a bigint, such as ${BigInt(value)}n.`,
  }));
  return { file, text, generated: true, warnings };
}

const isModule = (file: string): boolean => /\.[cm]?[jt]s$/.test(file);

/**
 * Returns the name of the experiment in a file. The rest of the file need not be valid, so that a deployment can be
 * destroyed even if its file is broken or needs overrides.
 *
 * @throws InputError if the experiment has no name
 */
export async function nameOfExperiment(file: string): Promise<string> {
  const { text } = await readSource(file);
  checkNestingDepth(text, file);
  const names = parseYaml(text).trees.map((document) =>
    document.get("kind") === "Network"
      ? document.getIn(["metadata", "name"])
      : document.has("kind")
        ? undefined
        : document.get("name"),
  );
  return names.find((name) => typeof name === "string") ?? (await loadExperiment(file)).experiment.name;
}

/**
 * Returns the network that the Keramik Simulation in these files refers to, if the files contain no Network.
 *
 * @throws InputError if the Simulation does not name a network
 */
export async function networkNeededBy(files: readonly string[]): Promise<string | undefined> {
  return missingNetwork(resourcesIn((await Promise.all(files.map(readSource))).flatMap(documentsIn)));
}

const example = "examples/kv.yaml";

async function importExperiment(file: string): Promise<unknown> {
  await readTextFile(file, example);
  const module = await importModule(file);
  if ("experiment" in module) return module.experiment;
  throw fileInputError(file, "the module exports no `experiment`.", "Write `export const experiment = {...}`.");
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

/** Checks and resolves an experiment written as a TypeScript object. */
export function defineExperiment(written: WrittenExperiment): Experiment {
  return resolveExperiment(written, () => undefined).experiment;
}

/** Settings of {@link parseExperiment}. */
export interface ParseOptions {
  /** True for the experiment of a past run. Skips the cross-field rules, which may be newer than the run. */
  readonly recorded?: boolean;
}

/** Parses YAML text, an experiment or Keramik's resources; `file` is used in messages only. */
export function parseExperiment(text: string, file: string, options: ParseOptions = {}): LoadedExperiment {
  return readExperiment([{ text, file }], {}, options);
}

function readExperiment(sources: readonly Source[], changes: Changes, options: ParseOptions = {}): LoadedExperiment {
  const documents = sources.flatMap(documentsIn);
  const unchanged = sources.length === 1 && Object.keys(changes).length === 0 ? sources[0]?.text : undefined;
  const resources = resourcesIn(documents);
  if (resources.some(isKeramik)) {
    const { written, assumed, source, files, warnings, translateProblem } = readKeramik(resources, changes);
    const resolved = resolveExperiment(written, () => files[0], { ...options, translateProblem });
    return {
      ...resolved,
      assumed,
      source: unchanged ?? source,
      warnings: [...warnings, ...resolved.warnings],
      files,
      changes,
    };
  }
  const [document, second] = documents;
  if (second !== undefined) {
    const fix = "Put each experiment into its own file, and run them one after the other.";
    throw fileInputError(second.locate([]) ?? second.file, "the file has a second YAML document here.", fix);
  }
  if (String(document?.valueAt(["schema"])).startsWith("orrery/study/")) {
    const fix = `Run it with \`orrery study ${document?.file}\`.`;
    throw fileInputError(document?.locate([]) ?? "", "this is a study, not an experiment.", fix);
  }
  for (const [path, text] of Object.entries(changes)) if (document !== undefined) changeField(document, path, text);
  const locate = document?.locate ?? (() => sources[0]?.file);
  const texts = () => withoutExtensionKeys(document?.texts);
  const resolved = resolveExperiment(withoutExtensionKeys(document?.value), locate, { ...options, texts });
  const source = document?.includes === true ? undefined : unchanged;
  const warnings = [...sources.flatMap((one) => one.warnings ?? []), ...resolved.warnings];
  return { ...resolved, warnings, source: source ?? String(document), files: sources.map(({ file }) => file), changes };
}

function changeField(document: YamlDocument, path: string, text: string): void {
  const segments = parsePath(path);
  const valuesNow = () =>
    [document.valueAt(segments), withoutExtensionKeys(document.value)].map((value) => JSON.stringify(value));
  const [value, fields] = valuesNow();
  document.set(segments, text);
  const [newValue, newFields] = valuesNow();
  if (newValue !== value && newFields === fields) {
    const fix = "Name a field, such as network.replicas.";
    throw new InputError([{ at: "--set", path, rule: "nothing in the file refers to it.", fix }]);
  }
}

function documentsIn({ text, file, generated }: Source): YamlDocument[] {
  const documents = readDocuments(text, file);
  return generated === true ? documents.map(({ tree }) => new YamlDocument(file, tree, () => file)) : documents;
}

/** Removes the top-level keys that exist only to define YAML anchors, such as `x-common: &common ...`. */
function withoutExtensionKeys(written: unknown): unknown {
  if (typeof written !== "object" || written === null || Array.isArray(written)) return written;
  return Object.fromEntries(Object.entries(written).filter(([key]) => !key.startsWith("x-")));
}

interface ResolveOptions extends ParseOptions {
  /** Translates a problem to the terms of the source file, if that file was converted to an experiment. */
  readonly translateProblem?: (problem: Problem) => Problem;
  /** Returns the input with numbers and booleans as their source text. Absent if the input is not from a file. */
  readonly texts?: () => unknown;
}

function resolveExperiment(
  written: unknown,
  locate: Locate,
  { recorded = false, translateProblem = (problem) => problem, texts }: ResolveOptions = {},
): Pick<LoadedExperiment, "experiment" | "warnings"> {
  const withLocation = (problem: Problem): Problem => translateProblem(withSourceLocation(problem, locate));
  if (typeof written !== "object" || written === null || Array.isArray(written)) {
    throw new InputError([
      withLocation({
        path: "",
        rule: "an experiment is a mapping of keys to values.",
        fix: "Start from examples/kv.yaml.",
      }),
    ]);
  }
  const system = systemIn(written, withLocation);
  const schema = schemaFor(system, "network" in written ? written.network : undefined, recorded);
  const rounded: Problem[] = [];
  const warnOfRounding = (path: readonly PropertyKey[], digits: string, value: number): void => {
    const rule = `this field holds a floating-point number, so ${digits} is rounded.`;
    rounded.push({ path: pathText(path), rule, fix: `Write ${value.toExponential()} if that is close enough.` });
  };
  const given =
    texts === undefined
      ? written
      : preserveScalarSource(written, texts(), () => writtenJsonSchema(schema), warnOfRounding);
  const result = schema.safeParse(given, parseOptions);
  if (!result.success) {
    throw new InputError(zodErrorToProblems(result.error, writtenJsonSchema(schema), given).map(withLocation));
  }
  const experiment = withPrometheus(result.data);
  const problems = recorded ? [] : crossFieldProblems(experiment);
  if (problems.length > 0) {
    throw new InputError(problems.map(withLocation));
  }
  return { experiment, warnings: [...rounded, ...experimentWarnings(experiment)].map(withLocation) };
}

/**
 * Enables Prometheus if the experiment has PromQL expressions. Enables the collector only if an expression may need it.
 */
function withPrometheus(experiment: Experiment): Experiment {
  const { observe, network } = experiment;
  const expressions = promqlExpressionsOf(experiment);
  if (expressions.length === 0 || observe.prometheus) return experiment;
  // The members of a system from an external package may send metrics of any name to the collector.
  const isUnused = builtInSystems.includes(network.system) && !expressions.some(readsCollector);
  return {
    ...experiment,
    observe: { ...(isUnused && { collector: false }), ...observe, prometheus: true },
  } as Experiment;
}

function systemIn(written: object, withLocation: (problem: Problem) => Problem): SystemName {
  const network: unknown = "network" in written ? written.network : undefined;
  const name: unknown =
    typeof network === "object" && network !== null && "system" in network ? network.system : undefined;
  const known = systemNames().find((system) => system === name);
  if (known === undefined) {
    const found = name === undefined ? "no system is named" : `there is no system ${JSON.stringify(name)}`;
    throw new InputError([
      withLocation({ path: "network.system", rule: `${found}.`, fix: `Write one of ${systemNames().join(", ")}.` }),
    ]);
  }
  return known;
}
