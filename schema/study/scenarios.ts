/** The scenarios of a study: standard ones and experiment files. */
import { basename, isAbsolute, join } from "node:path";
import { yamlText } from "../advice/format-fix.ts";
import { closestName, suggestionText } from "../advice/suggestion.ts";
import { InputError, type Problem } from "../errors.ts";
import type { Experiment } from "../experiment.ts";
import { faultTraits, lateStartKinds, type WrittenFaultKind } from "../faults/faults.ts";
import { fingerprintOf } from "../files/canonical-json.ts";
import { type Changes, experimentLoader, type LoadedExperiment } from "../load.ts";
import { systemOf } from "../systems/index.ts";
import { parseDuration } from "../units.ts";
import { optionalScenarios } from "./card-section.ts";
import type { Settings } from "./record.ts";
import { requiresProgress } from "./scenario-objectives.ts";
import { type ScenarioTiming, standardSettings } from "./scenario-settings.ts";
import { baselineScenario, type StandardScenario, standardScenarios } from "./standard-scenarios.ts";

/** One row of a report card. */
export interface Scenario {
  readonly name: string;
  readonly description: string;
  /** Absent for an experiment file, which runs as it is written. */
  readonly standard?: StandardScenario;
  /** The reason why the scenario does not run. */
  readonly skipped?: string;
  /** Identifies the scenario's experiment, whichever scenarios are selected. Absent if the network cannot run it. */
  readonly digest?: string;
  /** @param shared Overrides that let standard scenarios share one deployment */
  load(timing: ScenarioTiming, shared?: Changes): LoadedExperiment;
}

/** The scenarios that a user selects. */
export interface ScenarioSelection {
  /** `standard`, names of standard scenarios, and paths. */
  readonly scenarios: readonly string[];
  readonly skip: readonly string[];
  /** The folder that the paths are relative to. */
  readonly folder: string;
  /** Returns the location of a list, for an error message. */
  locate(list: "scenarios" | "skip"): Pick<Problem, "at" | "path">;
}

/** The timing of a fast network. */
export const defaultTiming: ScenarioTiming = { scale: 1, afterMs: 25_000 };

export const isPath = (entry: string): boolean => /[./]/.test(entry);

/**
 * Loads and validates the selected scenarios. If any standard scenario is selected, all are returned, and the others are
 * marked as skipped. A report card therefore always shows what it does not cover. An optional scenario is returned only
 * if the experiment adds it or the selection names it.
 *
 * @param load Loads the experiment of `base` with other overrides
 * @throws InputError
 */
export async function loadScenarios(
  { scenarios, skip, folder, locate }: ScenarioSelection,
  base: LoadedExperiment,
  load: (changes: Changes) => LoadedExperiment,
): Promise<Scenario[]> {
  const loadWith = (settings: Settings) => {
    // Overrides apply in order, and a field that the user also set must not move ahead of its section.
    const kept = Object.entries(base.changes).filter(([path]) => !(path in settings));
    return load({ ...Object.fromEntries(kept), ...settings });
  };
  const names = scenarios.filter((entry) => !isPath(entry));
  const standard = names.length === 0 ? [] : loadStandardScenarios(base, loadWith);
  const known = standard.map(({ name }) => name);
  requireKnown(names, ["standard", ...known], locate("scenarios"));
  requireKnown(
    skip,
    known.filter((name) => name !== baselineScenario),
    locate("skip"),
  );
  const isSelected = (name: string): boolean =>
    name === baselineScenario || ((names.includes("standard") || names.includes(name)) && !skip.includes(name));
  const disabled: readonly string[] = disabledScenarios(base.experiment);
  const all = standard
    .filter(({ name }) => !disabled.includes(name) || names.includes(name))
    .map((one) => (isSelected(one.name) ? one : { ...one, skipped: "it was not selected" }));
  for (const path of scenarios.filter(isPath)) {
    const scenario = await loadScenarioFile(isAbsolute(path) ? path : join(folder, path), base);
    if (all.some(({ name }) => name === scenario.name)) {
      const rule = `two scenarios have the name ${scenario.name}.`;
      throw new InputError([{ ...locate("scenarios"), rule, fix: `Rename ${path}, or list it only once.` }]);
    }
    all.push(scenario);
  }
  return all;
}

/** Returns the optional scenarios that an experiment does not add to its card. A network from releases has them all. */
export const disabledScenarios = ({ card, network }: Pick<Experiment, "card" | "network">) =>
  network.system === "custom" && network.deploy ? [] : optionalScenarios.filter((name) => !card?.add.includes(name));

function requireKnown(names: readonly string[], known: readonly string[], place: Pick<Problem, "at" | "path">): void {
  const unknown = names.find((name) => !known.includes(name));
  if (unknown === undefined) return;
  const rule = `${JSON.stringify(unknown)} cannot be listed here for this network${suggestionText(closestName(unknown, known))}.`;
  const fix = known.length === 0 ? "Remove it." : `Choose among ${known.join(", ")}.`;
  throw new InputError([{ ...place, rule, fix }]);
}

function loadStandardScenarios(
  { experiment, files }: LoadedExperiment,
  loadWith: (settings: Settings) => LoadedExperiment,
): Scenario[] {
  if (systemOf(experiment.network).validators?.twins.length) {
    const rule = "the standard scenarios assume that all validators are honest.";
    const fix = "Remove the twins, or test them with a fault search.";
    throw new InputError([{ at: files.join(), path: "network.twins", rule, fix }]);
  }
  return standardScenarios(experiment.network).map((standard) => {
    const { name, description, whyFatal } = standard;
    const load: Scenario["load"] = (timing, shared) =>
      loadWith({ ...standardSettings(standard, experiment, timing), ...shared });
    return {
      name,
      description: requiresProgress(standard, experiment) ? `${description}; the network must continue` : description,
      standard,
      load,
      ...(whyFatal === undefined ? validateScenario(name, load) : { skipped: whyFatal }),
    };
  });
}

const digestOf = ({ source, experiment }: LoadedExperiment): string => fingerprintOf([source, experiment]);

/** Returns the digest of a scenario, or the reason why the network does not support its fault. */
function validateScenario(name: string, load: Scenario["load"]): Pick<Scenario, "digest" | "skipped"> {
  try {
    return { digest: digestOf(load(defaultTiming)) };
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const ofFault = error.problems.find(({ path }) => path.startsWith("faults"));
    if (ofFault !== undefined) return { skipped: ofFault.rule.replace(/\.$/, "") };
    throw new InputError(error.problems.map((problem) => ({ ...problem, at: `scenario ${name}` })));
  }
}

/** A file runs under the name of the study's experiment, which identifies the stack and the results. */
async function loadScenarioFile(file: string, base: LoadedExperiment): Promise<Scenario> {
  const loaded = (await experimentLoader(file))({ ...base.changes, name: JSON.stringify(base.experiment.name) });
  return {
    name: basename(file).replace(/\.[^.]*$/, ""),
    description: `the experiment in ${file}`,
    digest: digestOf(loaded),
    load: () => loaded,
  };
}

/** Returns the kinds of faults that the standard scenarios inject, without those of skipped scenarios. */
export const faultKindsIn = (scenarios: readonly Scenario[]): WrittenFaultKind[] => [
  ...new Set(scenarios.flatMap(({ standard, skipped }) => (skipped ? [] : (standard?.fault?.kind ?? [])))),
];

/** Returns the settings that identify a run of a scenario in the record of its study. */
export const scenarioRunSettings = (
  { name, standard }: Scenario,
  { scale, afterMs, usualGapMs }: ScenarioTiming,
): Settings => ({
  scenario: name,
  ...(standard && { scale: String(scale), after: `${afterMs}ms` }),
  ...(standard && usualGapMs && { gap: `${usualGapMs}ms` }),
});

/** Reverses {@link scenarioRunSettings}. */
export const timingIn = ({ scale, after, gap }: Settings): ScenarioTiming => ({
  scale: Number(scale ?? defaultTiming.scale),
  afterMs: parseDuration(after ?? "") ?? defaultTiming.afterMs,
  usualGapMs: parseDuration(gap ?? ""),
});

/** Loads the experiment of a run from its settings. */
export function loadScenarioRun(scenarios: readonly Scenario[], settings: Settings): LoadedExperiment {
  const scenario = scenarios.find(({ name }) => name === settings.scenario);
  if (scenario === undefined) throw new Error(`the study has no scenario ${settings.scenario}`);
  const kinds = faultKindsIn(scenarios);
  const downtime = kinds.some((kind) => faultTraits[kind].isReplaced) ? lateStartKinds : [];
  return scenario.load(timingIn(settings), { prepareFor: yamlText([...new Set([...kinds, ...downtime])]) });
}
