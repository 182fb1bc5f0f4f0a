import { createHash } from "node:crypto";
import { basename, dirname, isAbsolute, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type Path, parseOptions, zodErrorToProblems } from "../advice/zod-issues.ts";
import { fileInputError, InputError, type Problem } from "../errors.ts";
import { supportsFault } from "../experiment-problems.ts";
import type { WrittenFaultKind } from "../faults/faults.ts";
import { exactDigitsIfRounded, rawNumber } from "../files/exact-numbers.ts";
import { withSourceLocation } from "../files/source-positions.ts";
import { readTextFile } from "../files/text-file.ts";
import { readDocuments, type YamlDocument } from "../files/yaml-documents.ts";
import { decodeText } from "../files/yaml-syntax-errors.ts";
import { writtenJsonSchema } from "../json-schema.ts";
import { type Changes, type ExperimentLoader, experimentLoader, type LoadedExperiment } from "../load.ts";
import { systemOf } from "../systems/index.ts";
import { validateExcluded, withoutExcluded } from "./excluded-faults.ts";
import {
  type FaultChoice,
  faultChoices,
  recoveryWaitMs,
  triesCrashPoints,
  variedFaultChoices,
} from "./fault-choices.ts";
import { defaultRecoverMs, type FaultSearchSettings } from "./fault-search.ts";
import { useFormerNames } from "./former-names.ts";
import { type StudyInputs, studyInputsOf } from "./inputs.ts";
import { combinationsOf, type Settings, settingsText } from "./record.ts";
import { loadScenarioRun, loadScenarios, type Scenario } from "./scenarios.ts";
import { type SearchRange, searchRange } from "./search-range.ts";
import { searchedUpgradeOf } from "./searched-upgrade.ts";
import { maxScale, type Study, studySchema } from "./study.ts";
import { defaultRepeat, studyError, toYamlValue, validateStudy } from "./study-problems.ts";

/** One combination of the values that vary. */
export interface StudyPoint {
  readonly settings: Settings;
  readonly loaded: LoadedExperiment;
}

export type FaultSearchRange = Omit<FaultSearchSettings, "with" | "control"> & {
  readonly control?: Settings;
  readonly recover: number;
  readonly choices: readonly FaultChoice[];
  /** True if the study names no fault kinds, so the defaults apply. */
  readonly hasDefaultKinds?: boolean;
  /** Default kinds that the cluster does not support, and that `choices` therefore lacks. */
  readonly omitted?: readonly WrittenFaultKind[];
};

/** A study in which every combination of values is a valid experiment. */
export interface LoadedStudy {
  readonly name: string;
  readonly seed: number;
  readonly repeat: number;
  /** The values of each varied field as YAML strings, by path. */
  readonly vary: Readonly<Record<string, readonly string[]>>;
  /** The range of a limit search, which runs at every point. Absent for other studies. */
  readonly find?: SearchRange | undefined;
  /** The settings and fault choices of a fault search. Absent for other studies. */
  readonly break?: FaultSearchRange | undefined;
  /** The rows of a report card. Absent for other studies. */
  readonly scenarios?: readonly Scenario[];
  /** The lowest factor for the times of the standard scenarios. */
  readonly scale?: number;
  /** The key under which a gate stores the verdict of a report card. It is part of the digest. */
  readonly key?: string;
  readonly points: readonly StudyPoint[];
  /** The base experiment, without the varied values. */
  readonly base: LoadedExperiment;
  /** A digest of the experiment and the search settings. Runs with the same digest belong to the same study. */
  readonly digest: string;
  readonly inputs: StudyInputs;
  /** Loads the experiment with the given field overrides. */
  readonly experimentWith: (settings: Settings) => LoadedExperiment;
}

/**
 * Returns true if any point has twins. Twins can stall or fork a network without a visible violation, so such a study
 * deploys a new network for every run.
 */
export const hasTwins = ({ points }: Pick<LoadedStudy, "points">): boolean =>
  points.some(({ loaded }) => systemOf(loaded.experiment.network).validators?.twins.length);

/** Returns true if a study can destroy data, so that it must deploy its own network and remove it afterwards. */
export const needsOwnNetwork = (study: LoadedStudy): boolean => (study.break ?? study.scenarios) !== undefined;

/**
 * Reads a study and validates every combination of its values.
 *
 * @param changes Overrides for the experiment's fields, applied to all runs
 * @param controlChanges Overrides in addition to `break.control`
 * @throws InputError with every problem found
 */
export async function loadStudy(
  file: string,
  changes: Changes = {},
  controlChanges: Changes = {},
): Promise<LoadedStudy> {
  const document = await readStudyFile(file);
  const withWrittenNames = useFormerNames(document);
  try {
    return await loadStudyDocument(document, changes, controlChanges);
  } catch (error) {
    throw error instanceof InputError ? new InputError(error.problems.map(withWrittenNames)) : error;
  }
}

async function loadStudyDocument(
  document: YamlDocument,
  changes: Changes,
  controlChanges: Changes,
): Promise<LoadedStudy> {
  const { file } = document;
  const parsed = studySchema.safeParse(withExactValues(document), parseOptions);
  if (!parsed.success) {
    const problems = zodErrorToProblems(parsed.error, writtenJsonSchema(studySchema), document.value);
    throw new InputError(problems.map((problem) => withSourceLocation(problem, document.locate)));
  }
  const study = parsed.data;
  const name = study.name ?? basename(file).replace(/\.[^.]*$/, "");
  validateStudy(study, name, document);
  const range = study.find === undefined ? undefined : searchRange(study.find);
  if (range === null) {
    throw studyError(
      document,
      ["find"],
      "`from` and `to` must be numbers in the same unit, and `from` must be lower.",
      findFix,
    );
  }
  const experiment = isAbsolute(study.experiment) ? study.experiment : join(dirname(file), study.experiment);
  const common = toSettings(study.set);
  const load = await experimentLoader(experiment);
  const experimentWith = (settings: Settings) => load({ ...common, ...changes, ...settings });
  const vary = Object.fromEntries(Object.entries(study.vary).map(([path, values]) => [path, values.map(toYamlValue)]));
  const base = experimentWith({});
  if (study.scenarios !== undefined) {
    if (Object.keys(controlChanges).length > 0) validateControl(study, base, base, document);
    const locate = (list: string) => ({ at: document.locate([list]) ?? file, path: list });
    const selection = { scenarios: study.scenarios, skip: study.skip ?? [], folder: dirname(file), locate };
    const scenarios = await loadScenarios(selection, base, load);
    return withScenarios(
      { name, seed: study.seed, repeat: study.repeat ?? 1, scale: study.scale ?? 1, base },
      scenarios,
    );
  }
  const points = loadPoints(study.break ? singleValuesOf(vary) : combinationsOf(vary), range, experimentWith, document);
  const control = { ...toSettings(study.break?.control ?? {}), ...controlChanges };
  const hasControl = Object.keys(control).length > 0;
  if (hasControl) validateControl(study, base, experimentWith(control), document);
  const faults = study.break && {
    ...faultsToTry(study.break, { base, points }, document),
    ...(hasControl && { control }),
  };
  const identity = JSON.stringify([
    base.source,
    study.find ?? null,
    ...(study.break ? [searchVersion, study.break, study.seed, vary, control] : []),
    ...(study.break && searchedUpgradeOf(base.experiment, false) ? [upgradeSearchVersion] : []),
  ]);
  return {
    name,
    seed: study.seed,
    repeat: study.repeat ?? defaultRepeat,
    vary,
    ...(range === undefined ? {} : { find: range }),
    ...(faults && { break: faults }),
    points,
    base,
    digest: createHash("sha256").update(identity).digest("hex"),
    inputs: studyInputsOf(base.experiment, {
      "capacity search": study.find,
      ...(study.break && { "fault search": study.break, seed: study.seed, "varied fields": vary, control }),
    }),
    experimentWith,
  };
}

export interface CheckSelection {
  readonly only?: readonly string[] | undefined;
  readonly skip?: readonly string[] | undefined;
  readonly scale?: number | undefined;
}

/**
 * Returns the study of `orrery check`, which runs the standard scenarios on an experiment.
 *
 * @param source The experiment's files, or its loader
 * @throws InputError
 */
export async function loadCheck(
  source: string | readonly string[] | ExperimentLoader,
  changes: Changes,
  { only = ["standard"], skip = [], scale = 1 }: CheckSelection,
): Promise<LoadedStudy> {
  if (scale > maxScale) throw fileInputError("--scale", `${scale} is more than ${maxScale}.`, "Use a lower factor.");
  const load = typeof source === "function" ? source : await experimentLoader(source);
  const locate = (list: string) => ({ path: list === "skip" ? "--skip" : "--only" });
  const base = load(changes);
  const scenarios = await loadScenarios({ scenarios: only, skip, folder: ".", locate }, base, load);
  return withScenarios({ name: "check", seed: 1, repeat: 1, scale, base }, scenarios);
}

/** Returns a study that runs these scenarios. It varies the field `scenario`, so its runs can be queried and compared. */
export function withScenarios(
  study: Pick<LoadedStudy, "name" | "seed" | "repeat" | "scale" | "base" | "key">,
  scenarios: readonly Scenario[],
): LoadedStudy {
  const experimentWith = (settings: Settings) => loadScenarioRun(scenarios, settings);
  const names = scenarios.flatMap(({ name, skipped }) => (skipped === undefined ? name : []));
  const points = names.map((scenario) => ({ settings: { scenario }, loaded: experimentWith({ scenario }) }));
  const identity = JSON.stringify([study.scale, study.repeat, names, points.map(({ loaded }) => loaded.source)]);
  const digest = createHash("sha256")
    .update(identity + (study.key ?? ""))
    .digest("hex");
  const { scale, repeat, key } = study;
  const inputs = studyInputsOf(study.base.experiment, { scale, repeat, "tested content": key });
  return { ...study, scenarios, vary: { scenario: names }, points, digest, inputs, experimentWith };
}

/** Removes fault kinds from a search. Its digest changes, because a search can only be resumed with the same choices. */
export function withoutFaults(study: LoadedStudy, omitted: readonly WrittenFaultKind[]): LoadedStudy {
  if (study.break === undefined || omitted.length === 0) return study;
  const choices = study.break.choices.filter(({ fault }) => !omitted.includes(fault.kind));
  const digest = createHash("sha256").update(`${study.digest} ${omitted.join()}`).digest("hex");
  const inputs = { ...study.inputs, "the faults that the cluster supports": omitted.join() };
  return { ...study, break: { ...study.break, choices, omitted }, digest, inputs };
}

/**
 * The version of the fault search algorithm. A search resumes by replaying its runs, so a search started by another
 * version restarts from scratch.
 */
const searchVersion = 8;
/** The same for the part of the algorithm that varies upgrades. */
const upgradeSearchVersion = 1;

function faultsToTry(
  { with: kinds, control: _, ...range }: FaultSearchSettings,
  { base, points }: Pick<LoadedStudy, "base" | "points">,
  document: YamlDocument,
): FaultSearchRange {
  if (range.crashPoints && !supportsFault(base.experiment.network, "disk")) {
    throw studyError(document, ["break", "crashPoints"], "the members have no volume.", "Remove crashPoints.");
  }
  try {
    const recover = range.recover ?? base.experiment.recover ?? recoveryWaitMs(base.experiment) ?? defaultRecoverMs;
    const choices = faultChoices(base.experiment, kinds);
    validateVariations(range, base, triesCrashPoints({ ...range, choices }));
    if (range.without !== undefined) {
      const varied = points.flatMap(({ loaded }) => variedFaultChoices(loaded.experiment, choices));
      validateExcluded(range.without, choices, varied);
    }
    return {
      ...range,
      recover,
      choices: withoutExcluded(choices, range.without),
      hasDefaultKinds: kinds === undefined,
    };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    throw new InputError(error.problems.map((problem) => withSourceLocation(problem, document.locate)));
  }
}

function validateVariations(
  { upgrade: wanted = [] }: Pick<FaultSearchSettings, "upgrade">,
  { experiment }: LoadedExperiment,
  hasCrashPoints: boolean,
): void {
  const allowed = searchedUpgradeOf(experiment, hasCrashPoints)?.variations ?? [];
  const name = wanted.find((one) => !allowed.includes(one));
  if (name === undefined) return;
  const rule = `the experiment has no upgrade that this search can vary by ${name}.`;
  const choose = allowed.length === 0 ? "Remove it" : `Choose among ${allowed.join(", ")}`;
  const fix = `${choose}${name === "crash" && !hasCrashPoints ? ", or set crashPoints" : ""}.`;
  throw new InputError([{ path: "break.upgrade", rule, fix }]);
}

/** Returns each value alone. A fault search deploys too few of the combinations to validate all of them in advance. */
const singleValuesOf = (vary: LoadedStudy["vary"]): Settings[] => [
  {},
  ...Object.entries(vary).flatMap(([path, values]) => values.map((value) => ({ [path]: value }))),
];

function validateControl(
  study: Study,
  base: LoadedExperiment,
  control: LoadedExperiment,
  document: YamlDocument,
): void {
  if (study.break === undefined)
    throw studyError(document, [], "only a fault search has a control.", "Add `faultSearch:`, or remove --control.");
  const tested = ({ experiment: { network, workload } }: LoadedExperiment) => ({ network, workload });
  if (isDeepStrictEqual(tested(base), tested(control)) || base.experiment.name !== control.experiment.name) {
    const rule = "the control must change the network or the workload, and keep the name.";
    throw studyError(document, ["break", "control"], rule, "Set the image of a fixed version, or a safe setting.");
  }
}

const findFix = 'For example: {maximize: workload.arrival.rate, from: "100/s", to: "20000/s"}.';

async function readStudyFile(file: string): Promise<YamlDocument> {
  const bytes = await readTextFile(file, "study-kv.yaml");
  const [document, second] = readDocuments(decodeText(bytes, file), file);
  if (document === undefined || second !== undefined) {
    const rule = document === undefined ? "the file is empty." : "there is a second document.";
    throw fileInputError(file, rule, "Write one study per file.");
  }
  return document;
}

/** Returns the study as written. Numbers in `set` and `vary` that JavaScript would round become raw JSON. */
function withExactValues(document: YamlDocument): unknown {
  const exact = (value: unknown, text: unknown, section?: string): unknown => {
    if (section !== undefined && section !== "set" && section !== "vary") return value;
    const digits = typeof value === "number" ? exactDigitsIfRounded(value, String(text)) : undefined;
    if (digits !== undefined) return rawNumber(digits);
    if (typeof value !== "object" || value === null) return value;
    const entries = Object.entries(value).map(([key, one]) => [key, exact(one, Object(text)[key], section ?? key)]);
    return Array.isArray(value) ? entries.map(([, one]) => one) : Object.fromEntries(entries);
  };
  return exact(document.value, document.texts);
}

const toSettings = (values: Readonly<Record<string, unknown>>): Settings =>
  Object.fromEntries(Object.entries(values).map(([path, value]) => [path, toYamlValue(value)]));

/**
 * Loads and validates the experiment of every combination. For a limit search, it also validates both ends of the
 * range.
 */
function loadPoints(
  combinations: readonly Settings[],
  range: SearchRange | undefined,
  experimentWith: LoadedStudy["experimentWith"],
  document: YamlDocument,
): StudyPoint[] {
  const problems = new Map<string, Problem>();
  const points: StudyPoint[] = [];
  for (const settings of combinations) {
    const ends =
      range === undefined ? [{}] : [range.to, range.from].map((value) => ({ [range.most]: range.text(value) }));
    for (const end of ends) {
      const all = { ...settings, ...end };
      try {
        const loaded = experimentWith(all);
        if (end === ends.at(-1)) points.push({ settings, loaded });
      } catch (error) {
        if (!(error instanceof InputError)) throw error;
        for (const problem of error.problems) {
          const segments = studyPathOf(problem.path, all, range);
          const located =
            problem.at === "--set" ? withSourceLocation({ ...problem, segments }, document.locate) : problem;
          const key = `${located.path}: ${located.rule}`;
          if (!problems.has(key))
            problems.set(key, { ...located, rule: `${located.rule.replace(/\.$/, "")} (with ${settingsText(all)}).` });
        }
      }
    }
  }
  if (problems.size > 0) throw new InputError([...problems.values()]);
  return points;
}

/** Returns the path in the study file that set an experiment field. */
function studyPathOf(path: string, settings: Settings, range: SearchRange | undefined): Path {
  const varied = Object.keys(settings).find((one) => path.startsWith(one));
  return varied === undefined ? ["vary"] : varied === range?.most ? ["find"] : ["vary", varied];
}
