/** Fingerprints of what a study depends on. They explain why a study cannot use the runs of an earlier one. */
import type { Experiment } from "../experiment.ts";
import { fingerprintOf } from "../files/canonical-json.ts";

/** Fingerprints by a name that fits in a sentence, such as `the study's scale`. */
export type StudyInputs = Readonly<Record<string, string>>;

/** The sections of an experiment that are so large that a message names their fields. */
const largeSections = ["network", "workload"];

/** @param settings The settings of the study that all its runs must share, by their names */
export function studyInputsOf(experiment: Experiment, settings: Readonly<Record<string, unknown>>): StudyInputs {
  const fields = Object.entries(experiment).flatMap(([section, value]): [string, unknown][] =>
    largeSections.includes(section)
      ? Object.entries(Object(value)).map(([field, inner]) => [`${section}.${field}`, inner])
      : [[section, value]],
  );
  const inputs = [
    ...fields.map(([path, value]) => [`\`${path}\``, value] as const),
    ...Object.entries(settings).map(([name, value]) => [`the study's ${name}`, value] as const),
  ];
  return Object.fromEntries(
    inputs.flatMap(([name, value]) => (value === undefined ? [] : [[name, fingerprintOf(value)]])),
  );
}

/** Returns the names of the inputs that were added, removed or changed. */
export const changedInputs = (before: StudyInputs, now: StudyInputs): string[] =>
  Object.keys({ ...before, ...now }).filter((name) => before[name] !== now[name]);
