import { stringify } from "yaml";
import { z } from "zod";
import { toProblem } from "./advice/format-fix.ts";
import { parseOptions, pathText, zodErrorToProblems } from "./advice/zod-issues.ts";
import type { ReadReleases } from "./charts/describe.ts";
import { withReleaseFields, withReleasePods } from "./charts/resolve.ts";
import { fileInputError, InputError, type Problem } from "./errors.ts";
import { type Experiment, schemaFor, type WrittenExperiment } from "./experiment.ts";
import { crossFieldProblems, experimentWarnings } from "./experiment-problems.ts";
import { stringifyExactJson } from "./files/exact-numbers.ts";
import { documentsIn, readSource, type Source } from "./files/experiment-sources.ts";
import { checkNestingDepth, parseYaml } from "./files/parse-yaml.ts";
import { withoutOutputs } from "./files/pending-values.ts";
import { preserveScalarSource } from "./files/preserve-scalars.ts";
import { type Locate, withSourceLocation } from "./files/source-positions.ts";
import { withoutExtensionKeys } from "./files/yaml-documents.ts";
import { writtenJsonSchema } from "./json-schema.ts";
import type { AssumedFields } from "./keramik/convert.ts";
import { missingNetwork } from "./keramik/missing-network.ts";
import { readKeramik } from "./keramik/read.ts";
import { isKeramik, resourcesIn } from "./keramik/resources.ts";
import { promqlExpressionsOf, readsCollector } from "./observe/observe.ts";
import { applyOverrides, type Changes } from "./overrides.ts";
import { initialDataWarnings } from "./saved/problems.ts";
import { builtInSystems, type SystemName, systemNames } from "./systems/index.ts";

/** A validated and resolved experiment, with its sources. */
export interface LoadedExperiment {
  readonly experiment: Experiment;
  /**
   * The text of the file, merged with the file that it extends and with overrides applied. For a TypeScript experiment,
   * and for Keramik resources with overrides of experiment fields, this is generated YAML.
   */
  readonly source: string;
  readonly warnings: readonly Problem[];
  /** The fields whose deployed values take precedence over their defaults, if any. */
  readonly assumed?: AssumedFields;
  /** The files that the experiment was read from. For Keramik resources, the Network's file comes first. */
  readonly files: readonly string[];
  /** The field overrides that were applied. */
  readonly changes: Changes;
  /** Present for the renamed copy that a parallel slot deploys. `of` is the name of the original. */
  readonly slot?: { readonly number: number; readonly of: string };
}

export type { Changes };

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
export async function experimentLoader(files: string | readonly string[]): Promise<ExperimentLoader> {
  const sources = await Promise.all([files].flat().map((file) => readSource(file)));
  const releases: ReadReleases = new Map();
  return (changes, options) => {
    const loaded = readExperiment(sources, changes, { ...options, releases });
    loadedForms.set(loaded.experiment, loaded);
    return loaded;
  };
}

export type ExperimentLoader = (changes: Changes, options?: ParseOptions) => LoadedExperiment;

/** Returns the loader of an experiment that is written as an object. Its paths are relative to the working directory. */
export const objectLoader = (written: unknown): ExperimentLoader =>
  textLoader(`${stringifyExactJson(written, 2)}\n`, "experiment");

/** Returns the loader of generated YAML, such as the `source` of a loaded experiment. Its paths are relative to `file`. */
export function textLoader(text: string, file: string): ExperimentLoader {
  const releases: ReadReleases = new Map();
  return (changes, options) => readExperiment([{ file, text, generated: true }], changes, { ...options, releases });
}

const loadedForms = new WeakMap<Experiment, LoadedExperiment>();

/** Returns the source of an experiment that was read from a file. */
export const loadedFormOf = (experiment: Experiment): LoadedExperiment | undefined => loadedForms.get(experiment);

/** Parses the experiment files from a stack's configuration: one path, or a JSON array of paths. */
export const experimentFiles = (text = ""): string[] =>
  text.startsWith('["') ? z.array(z.string()).parse(JSON.parse(text)) : text === "" ? [] : [text];

/**
 * Returns the name of the experiment in a file. The rest of the file need not be valid, so that a deployment can be
 * destroyed even if its file is broken or needs overrides.
 *
 * @throws InputError if the experiment has no name
 */
export async function nameOfExperiment(file: string): Promise<string> {
  return nameIn(await readSource(file)) ?? (await loadExperiment(file)).experiment.name;
}

function nameIn({ text, file, base }: Source): string | undefined {
  checkNestingDepth(text, file);
  const names = parseYaml(text).trees.map((document) =>
    document.get("kind") === "Network"
      ? document.getIn(["metadata", "name"])
      : document.has("kind")
        ? undefined
        : document.get("name"),
  );
  return names.find((name) => typeof name === "string") ?? (base && nameIn(base));
}

/**
 * Returns the network that the Keramik Simulation in these files refers to, if the files contain no Network.
 *
 * @throws InputError if the Simulation does not name a network
 */
export async function networkNeededBy(files: readonly string[]): Promise<string | undefined> {
  return missingNetwork(resourcesIn((await Promise.all(files.map((file) => readSource(file)))).flatMap(documentsIn)));
}

const writtenForms = new WeakMap<object, WrittenExperiment>();

/** Returns the argument from which {@link defineExperiment} made an experiment. Any other value is returned as it is. */
export const writtenFormOf = (experiment: object): object => writtenForms.get(experiment) ?? experiment;

/** Checks and resolves an experiment written as a TypeScript object. */
export function defineExperiment(written: WrittenExperiment): Experiment {
  const { experiment } = resolveExperiment(withoutOutputs(written), () => undefined);
  writtenForms.set(experiment, written);
  return experiment;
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

function readExperiment(sources: readonly Source[], changes: Changes, options: ResolveOptions = {}): LoadedExperiment {
  const documents = sources.flatMap(documentsIn);
  const unchanged = sources.length === 1 && Object.keys(changes).length === 0 ? sources[0]?.text : undefined;
  const resources = resourcesIn(documents);
  if (resources.some(isKeramik)) {
    const { written, assumed, source, files, warnings, locate, ...translation } = readKeramik(resources, changes);
    const resolved = resolveExperiment(written, locate, { ...options, ...translation });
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
  if (document !== undefined) applyOverrides(document, changes);
  if (document?.valueAt(["extends"]) !== undefined) {
    const fix = "Write it in a file, and load that file.";
    throw new InputError([
      withSourceLocation({ path: "extends", rule: "only a file can extend another.", fix }, document.locate),
    ]);
  }
  const locate = document?.locate ?? (() => sources[0]?.file);
  const texts = () => withoutExtensionKeys(document?.texts);
  const resolved = resolveExperiment(withoutExtensionKeys(document?.value), locate, { ...options, texts });
  const { network } = resolved.experiment;
  const rendered = network.system === "custom" ? network.rendered : undefined;
  if (rendered !== undefined) document?.set(["network", "rendered"], stringify(rendered));
  const source = document?.includes === true || rendered !== undefined ? undefined : unchanged;
  const warnings = [...sources.flatMap((one) => one.warnings ?? []), ...resolved.warnings];
  return { ...resolved, warnings, source: source ?? String(document), files: sources.map(({ file }) => file), changes };
}

interface ResolveOptions extends ParseOptions {
  /** Translates a problem to the terms of the source file, if that file was converted to an experiment. */
  readonly translateProblem?: (problem: Problem) => Problem;
  /** Returns the input with numbers and booleans as their source text. Absent if the input is not from a file. */
  readonly texts?: () => unknown;
  readonly releases?: ReadReleases;
}

function resolveExperiment(
  written: unknown,
  locate: Locate,
  { recorded = false, translateProblem = (problem) => problem, texts, releases = new Map() }: ResolveOptions = {},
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
  const preserved =
    texts === undefined
      ? written
      : preserveScalarSource(written, texts(), () => writtenJsonSchema(schema), warnOfRounding);
  const { written: given, problems: ofReleases } = withReleaseFields(Object(preserved), releases, recorded);
  if (ofReleases.length > 0) throw new InputError(ofReleases.map(toProblem).map(withLocation));
  const result = schema.safeParse(given, parseOptions);
  if (!result.success) {
    throw new InputError(zodErrorToProblems(result.error, writtenJsonSchema(schema), given).map(withLocation));
  }
  const experiment = withPrometheus(withReleasePods(result.data));
  const problems = recorded ? [] : crossFieldProblems(experiment);
  if (problems.length > 0) {
    throw new InputError(problems.map(withLocation));
  }
  // The file that a past run started from may no longer exist.
  const ofData = recorded ? [] : initialDataWarnings(experiment).map(toProblem);
  return { experiment, warnings: [...rounded, ...experimentWarnings(experiment), ...ofData].map(withLocation) };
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
