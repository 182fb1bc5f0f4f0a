import { plural } from "../../analysis/report/format.ts";
import { nextSettings, type Outlook, outlook, type Planned, withinBudget } from "../../analysis/study/next-run.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { hasTwins, type LoadedStudy, type StudyPoint } from "../../schema/study/load.ts";
import { type StudyRecord, settingsText, studyRecordVersion } from "../../schema/study/record.ts";
import { newRunId } from "../stages/request.ts";
import { formatSeconds } from "../terminal/console.ts";
import { searchesFaults, searchOf } from "./fault-search.ts";
import { RecordedRuns, type StudySurroundings } from "./recorded-runs.ts";
import { deploymentOf } from "./stack-runs.ts";

/** Creates the record of a new study. */
export const newRecord = (study: LoadedStudy, now: Date): StudyRecord => ({
  schema: studyRecordVersion,
  study: study.name,
  id: newRunId(now),
  experiment: study.base.experiment.name,
  digest: study.digest,
  vary: Object.fromEntries(Object.entries(study.vary).map(([path, values]) => [path, [...values]])),
  repeat: study.repeat,
  ...(study.find === undefined ? {} : { find: writtenRange(study.find) }),
  ...(study.break && { found: [] }),
  ...(study.break?.omitted && { omittedFaults: [...study.break.omitted] }),
  runs: [],
  current: null,
});

const writtenRange = ({ text, from, to, ...range }: NonNullable<LoadedStudy["find"]>) => ({
  ...range,
  from: text(from),
  to: text(to),
});

/** True when the study has nothing left to run. */
export const isComplete = (study: LoadedStudy, { runs, current }: StudyRecord): boolean =>
  current === null &&
  (searchesFaults(study) ? searchOf(study, { runs }).next : nextSettings(planOf(study), runs)) === undefined;

const planOf = (study: LoadedStudy) => ({
  ...study,
  deploysEveryRun: hasTwins(study),
  points: study.points.map((point): StudyPoint & Planned => ({ ...point, deployment: deploymentOf(point.loaded) })),
});

/**
 * Executes the remaining runs of a study.
 *
 * @param budgetMs The time budget for all runs. Runs that do not fit in it are skipped.
 */
export async function runStudy(
  study: LoadedStudy,
  begun: StudyRecord,
  { budgetMs, ...means }: StudySurroundings & { readonly budgetMs?: number | undefined },
): Promise<StudyRecord> {
  const { console } = means;
  const beganMs = performance.now();
  const loadMs = ({ loaded }: StudyPoint): number => phasesMs(loaded);
  const whole = planOf(study);
  const plan = budgetMs === undefined ? whole : withinBudget(whole, begun.runs, { vary: study.vary, loadMs, budgetMs });
  const runs = new RecordedRuns(study, begun, means);
  const left = (): Outlook => outlook(plan, runs.record.runs, loadMs);
  const isOver = (): boolean => {
    const spentMs = performance.now() - beganMs;
    const nextMs = left().ms / Math.max(1, left().runs);
    return budgetMs !== undefined && spentMs + nextMs > budgetMs;
  };

  console.info(`study ${study.name}: ${outlookText(left(), plan)}`);
  if (plan !== whole) console.info("the full study exceeds its time budget: the ends of each range run first");
  await runs.takeUp();
  const next = () => nextSettings(plan, runs.record.runs)?.settings;
  for (let settings = next(); settings !== undefined; settings = next()) {
    if (isOver()) {
      console.info("the time budget is used up; run the same command to continue");
      break;
    }
    const text = settingsText(settings) || study.base.experiment.name;
    const needsNewNetwork = whole.deploysEveryRun || runs.record.runs.at(-1)?.violations !== undefined;
    await runs.make(settings, `about ${formatSeconds(left().ms / 1000)} left: ${text}`, needsNewNetwork);
  }
  return runs.record;
}

const phasesMs = ({ experiment: { workload } }: LoadedExperiment): number =>
  workload.phases.warmup + workload.phases.measure + workload.phases.cooldown;

function outlookText(
  { runs, deployments, ms }: Outlook,
  { points, find }: Pick<LoadedStudy, "points" | "find">,
): string {
  const what =
    find === undefined
      ? `${plural(runs, "run")} of ${plural(points.length, "combination")}`
      : `${plural(points.length, "search", "searches")} of about ${plural(Math.round(runs / points.length), "run")}`;
  return `${what}, about ${formatSeconds(ms / 1000)}${deployments > 1 ? `; the network changes ${deployments} times` : ""}`;
}
