import { plural } from "../../analysis/report/format.ts";
import {
  estimateRemainingWork,
  fitToBudget,
  nextSettings,
  type PlannedCombination,
  type RemainingWork,
} from "../../analysis/study/next-run.ts";
import { remainingScenarios } from "../../analysis/study/scenario-runs.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { hasTwins, type LoadedStudy, type StudyPoint } from "../../schema/study/load.ts";
import { type StudyRecord, settingsText, studyRecordVersion } from "../../schema/study/record.ts";
import { haltMetricOf } from "../../schema/study/scenario-objectives.ts";
import { newRunId } from "../stages/request.ts";
import { formatSeconds } from "../terminal/console.ts";
import { isFaultStudy, restoreSearch } from "./fault-search.ts";
import { RecordedRuns, type StudyDependencies } from "./recorded-runs.ts";
import { scenarioPlanOf } from "./scenario-study.ts";
import { deploymentKeyOf } from "./stack-runs.ts";

/** Creates the record of a new study. */
export const newStudyRecord = (study: LoadedStudy, now: Date): StudyRecord => ({
  schema: studyRecordVersion,
  study: study.name,
  id: newRunId(now),
  experiment: study.base.experiment.name,
  digest: study.digest,
  programs: {},
  vary: Object.fromEntries(Object.entries(study.vary).map(([path, values]) => [path, [...values]])),
  repeat: study.repeat,
  ...(study.find === undefined ? {} : { find: writtenRange(study.find) }),
  ...(study.break && { found: [] }),
  ...(study.break?.without && { excludedFaults: study.break.without }),
  ...(study.break?.omitted && { omittedFaults: [...study.break.omitted] }),
  ...(study.scenarios && {
    scenarios: study.scenarios.map(({ name, description, skipped }) => ({ name, description, skipped })),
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
  return (isFaultStudy(study) ? restoreSearch(study, { runs }).next : nextSettings(planOf(study), runs)) === undefined;
}

const planOf = (study: LoadedStudy) => ({
  ...study,
  deploysEveryRun: hasTwins(study),
  points: study.points.map((point): StudyPoint & PlannedCombination => ({
    ...point,
    deployment: deploymentKeyOf(point.loaded),
  })),
});

/**
 * Executes the remaining runs of a study.
 *
 * @param budgetMs The time budget for all runs. Runs that do not fit in it are skipped.
 */
export async function runStudy(
  study: LoadedStudy,
  initialRecord: StudyRecord,
  { budgetMs, ...dependencies }: StudyDependencies & { readonly budgetMs?: number | undefined },
): Promise<StudyRecord> {
  const { console } = dependencies;
  const startedMs = performance.now();
  const loadMs = ({ loaded }: StudyPoint): number => phasesMs(loaded);
  const fullPlan = planOf(study);
  const plan =
    budgetMs === undefined
      ? fullPlan
      : fitToBudget(fullPlan, initialRecord.runs, { vary: study.vary, loadMs, budgetMs });
  const runs = new RecordedRuns(study, initialRecord, dependencies);
  const left = (): RemainingWork => estimateRemainingWork(plan, runs.record.runs, loadMs);
  const isOverBudget = (): boolean => {
    const spentMs = performance.now() - startedMs;
    const nextMs = left().ms / Math.max(1, left().runs);
    return budgetMs !== undefined && spentMs + nextMs > budgetMs;
  };

  console.info(`study ${study.name}: ${outlookText(left(), plan)}`);
  if (plan !== fullPlan) console.info("the full study exceeds its time budget: the ends of each range run first");
  await runs.recover();
  const next = () => nextSettings(plan, runs.record.runs)?.settings;
  for (let settings = next(); settings !== undefined && !runs.isStopped; settings = next()) {
    if (isOverBudget()) {
      console.info("the time budget is used up; run the same command to continue");
      break;
    }
    const text = settingsText(settings) || study.base.experiment.name;
    const needsNewNetwork = fullPlan.deploysEveryRun || runs.record.runs.at(-1)?.violations !== undefined;
    await runs.execute(settings, `about ${formatSeconds(left().ms / 1000)} left: ${text}`, needsNewNetwork);
  }
  return runs.record;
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
