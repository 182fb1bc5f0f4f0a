import { stringify } from "yaml";
import { z } from "zod";
import { type Path, parseOptions, parsePath, pathText, zodErrorToProblems } from "../advice/zod-issues.ts";
import { fileInputError, formatNameList, InputError, type Problem } from "../errors.ts";
import { type Locate, withSourceLocation } from "../files/source-positions.ts";
import { joinDocuments, readDocuments, YamlDocument } from "../files/yaml-documents.ts";
import { writtenJsonSchema } from "../json-schema.ts";
import { applyOverrides, type Changes } from "../overrides.ts";
import { type AssumedFields, convertKeramik, type KeramikProblem } from "./convert.ts";
import type { KeramikNetwork } from "./network.ts";
import { applyKeramikOverrides, isExperimentField, type SelectedResources } from "./overrides.ts";
import {
  type KeramikKind,
  keramikSchemas,
  kindOf,
  type Resource,
  readAsKubernetes,
  resourceToYaml,
} from "./resources.ts";

/** Keramik resources converted to an experiment that has not been validated yet. */
export interface KeramikExperiment {
  readonly written: Readonly<Record<string, unknown>>;
  readonly assumed: AssumedFields;
  /** The original resources as YAML, or the converted experiment if an override applies to that. */
  readonly source: string;
  readonly locate: Locate;
  /** Returns `written` with numbers and booleans as their source text. */
  readonly texts?: () => unknown;
  /** The files that contain the resources, starting with the Network's file. */
  readonly files: readonly string[];
  readonly warnings: readonly Problem[];
  /**
   * Translates a problem of the converted experiment to the field names and source location of the Keramik resource.
   */
  readonly translateProblem: (problem: Problem) => Problem;
}

/** A resource that has passed schema validation. */
interface ValidatedResource<Value> {
  readonly value: Value;
  readonly locate: Locate;
}

/**
 * Reads a Network and at most one Simulation. A Simulation in a separate file replaces the one in the Network's file.
 *
 * @param changes Overrides of Keramik's fields, which apply before the conversion, and of the experiment's, which apply after it
 * @throws InputError with every problem found, each with file and line.
 */
export function readKeramik(resources: readonly Resource[], changes: Changes = {}): KeramikExperiment {
  const { before = [], after } = Object.groupBy(Object.entries(changes), ([path]) =>
    isExperimentField(path) ? "after" : "before",
  );
  // Keramik has one worker for each peer, so the load follows the number of peers. An invalid number is reported later.
  const peers = z.coerce.number().int().min(1).safeParse(changes["network.replicas"]).data;
  const converted = convertResources(resources, Object.fromEntries(before), peers);
  return after === undefined ? converted : withOverrides(converted, Object.fromEntries(after));
}

/** Keramik's resources cannot express these overrides, so the source of the result is an experiment file. */
function withOverrides(converted: KeramikExperiment, changes: Changes): KeramikExperiment {
  const [file = ""] = converted.files;
  const [generated] = readDocuments(stringify(converted.written, { aliasDuplicateObjects: false }), file);
  if (generated === undefined) throw new Error(`${file}: the converted experiment is empty`);
  const document = new YamlDocument(file, generated.tree, converted.locate);
  applyOverrides(document, changes);
  const isOverridden = (path: string) => document.isChangedAround(parsePath(path));
  return {
    ...converted,
    written: Object(document.value),
    texts: () => document.texts,
    locate: document.locate,
    source: String(document),
    assumed: Object.fromEntries(Object.entries(converted.assumed).filter(([, path]) => !isOverridden(path))),
    translateProblem: (problem) => (isOverridden(problem.path) ? problem : converted.translateProblem(problem)),
  };
}

function convertResources(resources: readonly Resource[], changes: Changes, peers?: number): KeramikExperiment {
  const chosen = selectResources(resources);
  applyKeramikOverrides(chosen, changes);
  const { network, simulation } = validateResources(chosen);
  const converted = convertKeramik(network.value, simulation?.value, peers);
  const withLocation = ({ document, ...problem }: KeramikProblem): Problem =>
    withSourceLocation(problem, ((document === "network" ? undefined : simulation) ?? network).locate);
  if (converted.problems.length > 0) {
    throw new InputError(converted.problems.map(withLocation));
  }
  const used = [chosen.Network, ...(chosen.Simulation === undefined ? [] : [chosen.Simulation])];
  return {
    written: converted.written,
    assumed: converted.assumed,
    source: joinDocuments(used.map(resourceToYaml)),
    locate: () => chosen.Network.document.file,
    files: [...new Set(used.map(({ document }) => document.file))],
    warnings: [
      ...converted.warnings.map(withLocation),
      ...resources
        .filter((resource) => !used.includes(resource))
        .map((resource) => ignoredResourceWarning(resource, chosen)),
    ],
    translateProblem: (problem) => toKeramikProblem(problem, network, simulation),
  };
}

function selectResources(resources: readonly Resource[]): SelectedResources {
  const ofKind = (kind: KeramikKind) => resources.filter((resource) => kindOf(resource) === kind);
  const network = atMostOne(ofKind("Network"));
  if (network === undefined) {
    const found = [...new Set(resources.map(({ kind }) => String(kind)))];
    const rule = `there is no Network in it, only ${formatNameList(found)}.`;
    const fix = "Name the Network's file too: orrery run small.yaml basic.yaml.";
    throw fileInputError(resources[0]?.document.file ?? "", rule, fix);
  }
  const simulations = ofKind("Simulation");
  const inOtherFiles = simulations.filter(({ document }) => document.file !== network.document.file);
  return {
    Network: network,
    Simulation: atMostOne(inOtherFiles.length > 0 ? inOtherFiles : simulations),
  };
}

function atMostOne([first, second]: readonly Resource[]): Resource | undefined {
  if (second === undefined) return first;
  const at = resourceLocator(second)([]) ?? second.document.file;
  const fix = "Run one after the other; each run takes one Network and one Simulation.";
  throw fileInputError(at, `it is a second ${second.kind}.`, fix);
}

/** Hints for resource kinds that belong to other tools but often appear in the same files. */
const otherToolHints: Readonly<Record<string, string>> = {
  Cluster: "Use --target kind.",
  LoadGenerator: "Write its load as a Simulation.",
};

/** Returns the warning for a resource that the experiment does not use. */
function ignoredResourceWarning(resource: Resource, { Simulation }: SelectedResources): Problem {
  const kind = String(resource.kind ?? "document without a kind");
  const isOther = kindOf(resource) === undefined;
  const rule = isOther
    ? `it is ignored: a ${kind} is not a Network or Simulation.`
    : `it is ignored: this run uses the Simulation in ${Simulation?.document.file}.`;
  const fix = isOther
    ? (otherToolHints[kind] ?? "Apply it with kubectl, from a file of its own, if the cluster lacks it.")
    : "Run it separately afterwards.";
  return withSourceLocation({ path: isOther ? "kind" : "", rule, fix }, resourceLocator(resource));
}

/** @throws InputError with all problems of both resources */
function validateResources(chosen: SelectedResources) {
  const problems: Problem[] = [];
  const read = <Value>(kind: KeramikKind, schema: z.ZodType<Value>): ValidatedResource<Value> | undefined => {
    const resource = chosen[kind];
    if (resource === undefined) return undefined;
    const locate = resourceLocator(resource);
    const written = readAsKubernetes(resource);
    const { data, error } = schema.safeParse(written, parseOptions);
    problems.push(
      ...(error ? zodErrorToProblems(error, writtenJsonSchema(schema), written) : []).map((problem) =>
        withSourceLocation(problem, locate),
      ),
    );
    return data === undefined ? undefined : { value: data, locate };
  };
  const network = read("Network", keramikSchemas.Network);
  const simulation = read("Simulation", keramikSchemas.Simulation);
  if (network === undefined || problems.length > 0) throw new InputError(problems);
  return { network, simulation };
}

const resourceLocator =
  ({ document, root }: Resource): Locate =>
  (path) =>
    document.locate([...root, ...path]);

/** Maps paths in the experiment to the Keramik fields that they were converted from. */
const origins: readonly (readonly [RegExp, "network" | "simulation", (...found: string[]) => Path])[] = [
  [/^name$/, "network", () => ["metadata", "name"]],
  [/^network\.groups$/, "network", () => ["spec", "ceramic"]],
  [/^network\.groups\[(\d+)\]\.ipfs/, "network", (group) => ["spec", "ceramic", Number(group), "ipfs"]],
  [/^network\.groups\[(\d+)\]\.?(\w*)/, "network", (group, field = "") => ["spec", "ceramic", Number(group), field]],
  [/^network\.(.*)$/, "network", (path = "") => ["spec", ...parsePath(path)]],
  [/^workload\.phases/, "simulation", () => ["spec", "runTime"]],
  [/^workload\.(arrival|parameters\.authors)/, "simulation", () => ["spec", "users"]],
  [/^(workload|objectives|observe)/, "simulation", () => ["spec"]],
];

/** Matches an experiment path in the message of a problem. */
const sectionPath = /\b(?:network|workload|observe)(?:\.\w+|\[\d+\])+/g;

function toKeramikProblem(
  problem: Problem,
  network: ValidatedResource<KeramikNetwork>,
  simulation: ValidatedResource<unknown> | undefined,
): Problem {
  const found = originOf(problem.path, network);
  if (found === undefined) return problem;
  const at = (found.document === "network" ? network : simulation)?.locate(found.segments);
  const toKeramikTerms = (text: string): string =>
    text
      .replace(sectionPath, (path) => pathText(originOf(path, network)?.segments ?? [path]))
      .replaceAll(/\{kind: (go|rust)\}/g, "{$1: {}}");
  return {
    ...(at === undefined ? {} : { at }),
    path: pathText(found.segments),
    rule: toKeramikTerms(problem.rule),
    ...(problem.fix === undefined ? {} : { fix: toKeramikTerms(problem.fix) }),
  };
}

/**
 * Returns the Keramik field that an experiment path was converted from. `ceramic` may be one group instead of a list.
 */
function originOf(path: string, network: ValidatedResource<KeramikNetwork>) {
  const { ceramic } = network.value.spec;
  for (const [pattern, document, toPath] of origins) {
    const match = pattern.exec(path);
    if (match !== null) {
      const segments = toPath(...match.slice(1)).filter((segment) => segment !== "");
      return { document, segments: Array.isArray(ceramic) ? segments : segments.filter((part) => part !== 0) };
    }
  }
  return undefined;
}
