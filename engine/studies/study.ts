import { formatSeconds, plural } from "../../analysis/report/format.ts";
import {
  estimateRemainingWork,
  fitToBudget,
  nextSettings,
  type PlannedCombination,
  type RemainingWork,
  type StudyPlan,
} from "../../analysis/study/next-run.ts";
import { remainingScenarios } from "../../analysis/study/scenario-runs.ts";
import { fingerprintOf } from "../../schema/files/canonical-json.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { hasTwins, type LoadedStudy, type StudyPoint } from "../../schema/study/load.ts";
import { type StudyRecord, settingsText, studyRecordVersion } from "../../schema/study/record.ts";
import { haltMetricOf } from "../../schema/study/scenario-objectives.ts";
import { newRunId } from "../run/request.ts";
import { isFaultStudy, restoreSearch } from "./fault-search.ts";
import type { StudyDependencies } from "./recorded-runs.ts";
import { type RunSource, sharedTimeMs } from "./run-source.ts";
import { scenarioPlanOf } from "./scenario-study.ts";
import { deploymentKeyOf } from "./slots/stack-runs.ts";
import { executeStudy } from "./study-loop.ts";

/** Creates the record of a new study. */
export const newStudyRecord = (study: LoadedStudy, now: Date): StudyRecord => ({
  schema: studyRecordVersion,
  study: study.name,
  id: newRunId(now),
  experiment: study.base.experiment.name,
  digest: study.digest,
  inputs: study.inputs,
  programs: {},
  vary: Object.fromEntries(Object.entries(study.vary).map(([path, values]) => [path, [...values]])),
  repeat: study.repeat,
  ...(study.find === undefined ? {} : { find: writtenRange(study.find) }),
  ...(study.break && { found: [] }),
  ...(study.break?.without && { excludedFaults: study.break.without }),
  ...(study.break?.omitted && { omittedFaults: [...study.break.omitted] }),
  ...(study.scenarios && {
    scenarios: study.scenarios.map(({ name, description, skipped, digest }) => ({
      name,
      description,
      skipped,
      digest: digest && fingerprintOf([digest, study.scale, study.repeat, study.key ?? ""]),
    })),
    haltMetric: haltMetricOf(study.base.experiment),
  }),
  runs: [],
  current: null,
});

const writtenRange = ({ text, from, to, ...range }: NonNullable<LoadedStudy["find"]>) => ({
  ...range,
  from: text(from),
  to: text(to),
});

/** True when the study has nothing left to run. */
export function isStudyComplete(study: LoadedStudy, { runs, current }: StudyRecord): boolean {
  if (current !== null) return false;
  if (study.scenarios !== undefined) return remainingScenarios(scenarioPlanOf(study), runs).length === 0;
  return (
    (isFaultStudy(study) ? restoreSearch(study, { runs }).propose() : nextSettings(planOf(study), runs)) === undefined
  );
}

const planOf = (study: LoadedStudy) => ({
  ...study,
  deploysEveryRun: hasTwins(study),
  points: study.points.map((point): StudyPoint & PlannedCombination => ({
    ...point,
    deployment: deploymentKeyOf(point.loaded),
  })),
});

/** Executes the remaining runs of a parameter sweep or a capacity search. Runs that do not fit in the budget are skipped. */
export async function runStudy(
  study: LoadedStudy,
  initialRecord: StudyRecord,
  dependencies: StudyDependencies,
): Promise<StudyRecord> {
  const { reporter, budgetMs } = dependencies;
  const loadMs = ({ loaded }: StudyPoint): number => phasesMs(loaded);
  const fullPlan = planOf(study);
  const fitted = new Map<number, StudyPlan<StudyPoint & PlannedCombination>>();
  const planFor = (slots: number) => {
    if (budgetMs === undefined) return fullPlan;
    const budget = { vary: study.vary, loadMs, budgetMs: budgetMs * slots };
    const part = fitted.get(slots) ?? fitToBudget(fullPlan, initialRecord.runs, budget);
    fitted.set(slots, part);
    return part;
  };
  const plan = planFor(1);
  reporter.info(`study ${study.name}: ${outlookText(estimateRemainingWork(plan, initialRecord.runs, loadMs), plan)}`);
  if (plan !== fullPlan) reporter.info("the full study exceeds its time budget: the ends of each range run first");

  const source: RunSource = {
    next({ number, previous }, { runs, running, slots }) {
      // Only the network of the first slot outlives a command.
      const last = number === 1 ? runs.findLast(({ slot }) => slot === undefined) : previous;
      const next = nextSettings(planFor(slots), runs, { running, last });
      if (next === undefined) return undefined;
      return {
        settings: next.settings,
        label: settingsText(next.settings) || study.base.experiment.name,
        loadMs: loadMs(next.point),
        needsNewNetwork: fullPlan.deploysEveryRun || last?.violations !== undefined,
      };
    },
    outlook(state) {
      const work = estimateRemainingWork(planFor(state.slots), state.runs, loadMs);
      return `about ${formatSeconds(sharedTimeMs(work, state) / 1000)} left`;
    },
  };
  return await executeStudy(study, initialRecord, source, dependencies);
}

const phasesMs = ({ experiment: { workload } }: LoadedExperiment): number =>
  workload.phases.warmup + workload.phases.measure + workload.phases.cooldown;

function outlookText(
  { runs, deployments, ms }: RemainingWork,
  { points, find }: Pick<LoadedStudy, "points" | "find">,
): string {
  const what =
    find === undefined
      ? `${plural(runs, "run")} of ${plural(points.length, "combination")}`
      : `${plural(points.length, "search", "searches")} of about ${plural(Math.round(runs / points.length), "run")}`;
  return `${what}, about ${formatSeconds(ms / 1000)}${deployments > 1 ? `; the network changes ${deployments} times` : ""}`;
}
