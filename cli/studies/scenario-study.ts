import { plural } from "../../analysis/report/format.ts";
import { nextTimingOf, remainingScenarios, type ScenarioPlan } from "../../analysis/study/scenario-runs.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { blockGapMetricOf } from "../../schema/study/scenario-objectives.ts";
import { scenarioTimes } from "../../schema/study/scenario-settings.ts";
import { type Scenario, scenarioRunSettings } from "../../schema/study/scenarios.ts";
import { formatSeconds } from "../terminal/console.ts";
import { RecordedRuns, type StudyDependencies } from "./recorded-runs.ts";

export const scenarioPlanOf = ({ scenarios = [], repeat, scale = 1, base }: LoadedStudy): ScenarioPlan => ({
  scenarios,
  repeat,
  scale,
  blockGapMetric: blockGapMetricOf(base.experiment),
});

/** The assumed time of a run in addition to its measure phase, for the estimate of the remaining time. */
const overheadMs = 30_000;

/**
 * Executes the remaining scenarios of a study in order.
 *
 * @param budgetMs No run starts that is expected to end later than this
 */
export async function runScenarios(
  study: LoadedStudy,
  initialRecord: StudyRecord,
  {
    budgetMs = Number.POSITIVE_INFINITY,
    ...dependencies
  }: StudyDependencies & { readonly budgetMs?: number | undefined },
): Promise<StudyRecord> {
  const { console } = dependencies;
  const endMs = performance.now() + budgetMs;
  const plan = scenarioPlanOf(study);
  const runs = new RecordedRuns(study, initialRecord, dependencies);
  // The interrupted run may have left its fault in place.
  let isInterrupted = initialRecord.current !== null && (await runs.recover()) === undefined;
  for (;;) {
    const steps = remainingScenarios(plan, runs.record.runs).map((scenario) => {
      const timing = nextTimingOf(scenario, plan, runs.record.runs);
      const measureMs = scenario.standard
        ? scenarioTimes(scenario.standard, study.base.experiment, timing).measureMs
        : scenario.load(timing).experiment.workload.phases.measure;
      return { scenario, settings: scenarioRunSettings(scenario, timing), measureMs, ms: measureMs + overheadMs };
    });
    const [next] = steps;
    if (next === undefined || runs.isStopped) return runs.record;
    if (performance.now() + next.ms > endMs) {
      console.info("the time budget is used up; run the same command to continue");
      return runs.record;
    }
    const leftMs = steps.reduce((sum, { ms }) => sum + ms, 0);
    const left = `${plural(steps.length, "scenario")} and about ${formatSeconds(leftMs / 1000)} left`;
    const needsNewNetwork = isInterrupted || !canFollow(next.scenario, runs.record.runs.at(-1));
    const { name, description } = next.scenario;
    const text = `${left}: ${name}, with ${formatSeconds(next.measureMs / 1000)} of load (${description})`;
    await runs.execute(next.settings, text, needsNewNetwork);
    isInterrupted = false;
  }
}

/**
 * Returns true if a scenario can use the network of the previous run. Only a pass shows that this network has returned to
 * normal. A file may depend on a new network, for example because it names a height.
 */
function canFollow({ standard }: Scenario, previous: StudyRun | undefined): boolean {
  if (previous === undefined) return true;
  return standard !== undefined && previous.verdict === "pass";
}
