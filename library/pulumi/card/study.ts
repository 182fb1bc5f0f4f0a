/** The study behind a `ReportCard`, and its judgement. */

import { reportCardHeadline, reportCardOutcome, reportCardRows } from "../../../analysis/study/report-card.ts";
import type { StudyOptions } from "../../../engine/studies/run-or-resume.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import { kindNeeds } from "../../../schema/faults/faults.ts";
import { mapImages } from "../../../schema/images/image-places.ts";
import type { ExperimentLoader, LoadedExperiment } from "../../../schema/load.ts";
import { textLoader } from "../../../schema/load.ts";
import type { Tested } from "../../../schema/results/environment.ts";
import type { CheckSelection, LoadedStudy } from "../../../schema/study/load.ts";
import { loadCheck, withScenarios } from "../../../schema/study/load.ts";
import type { StudyRecord } from "../../../schema/study/record.ts";
import type { Judgement } from "../stored-verdict.ts";

export interface CardContent {
  /** The experiment with its overrides and included files, so that a later change to those files has no effect. */
  readonly source: string;
  readonly file: string;
  /** The pinned references, by their place in the experiment. */
  readonly pins: Readonly<Record<string, string>>;
  readonly selection: CheckSelection;
}

/** The request that the program sends to the process of a card. */
export interface CardRequest extends CardContent {
  /** The path of the project's orrery.config.ts, if it has one. */
  readonly config: string | undefined;
  readonly tested: Tested;
  readonly options: StudyOptions;
}

/** No scenario runs the actions, so the images of upgrades must not count as tested. */
export function withoutActions({ experiment, source, files }: LoadedExperiment): Experiment {
  const faults = experiment.faults.filter(({ kind }) => !kindNeeds(kind, "chart"));
  if (faults.length === experiment.faults.length) return { ...experiment, actions: [] };
  // The network of a chart also lists the images that only its upgrades use.
  const { network } = textLoader(source, files[0] ?? "")({ actions: "[]", faults: "[]", objectives: "[]" }).experiment;
  return { ...experiment, network, faults, actions: [] } as Experiment;
}

const withPins = (experiment: Experiment, pins: CardContent["pins"]): Experiment =>
  mapImages(experiment, (image, place) => pins[place] ?? image);

/** Returns what the scenarios of a card have in common. */
export const testedExperimentOf = ({ source, file, pins }: CardContent): Experiment =>
  withPins(withoutActions(textLoader(source, file)({})), pins);

/** @param key Only an unfinished study with this key is resumed */
export async function studyOf({ source, file, pins, selection }: CardContent, key = ""): Promise<LoadedStudy> {
  const load: ExperimentLoader = (changes) => {
    const loaded = textLoader(source, file)(changes);
    return { ...loaded, experiment: withPins(loaded.experiment, pins) };
  };
  const study = await loadCheck(load, {}, selection);
  return withScenarios({ ...study, key }, study.scenarios ?? []);
}

/** A scenario that the user has asked for by name must run, whereas `orrery check` only lists it as skipped. */
export function judgeCard(
  record: StudyRecord,
  { only = [], skip = [] }: CheckSelection,
): Pick<Judgement, "verdict" | "conclusion" | "scenarios"> {
  const rows = reportCardRows(record);
  const missing = rows.filter(({ name, state }) => state === "skipped" && only.includes(name) && !skip.includes(name));
  const outcome = reportCardOutcome(record);
  const isIncomplete = outcome === "inconclusive" || (outcome === "pass" && missing.length > 0);
  const reasons = [...rows.filter(({ state }) => state === "fail" || state === "invalid"), ...missing];
  return {
    verdict: isIncomplete ? "invalid" : outcome,
    conclusion: [reportCardHeadline(record), ...reasons.map(({ name, result }) => `${name}: ${result}`)].join(" "),
    scenarios: Object.fromEntries(rows.map(({ name, state }) => [name, state])),
  };
}
