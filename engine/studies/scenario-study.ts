import { formatSeconds, plural } from "../../analysis/report/format.ts";
import { maxInvalidRuns, runsLeft, withRunning } from "../../analysis/study/next-run.ts";
import {
  leavesHealthyNetwork,
  nextTimingOf,
  remainingScenarios,
  type ScenarioPlan,
} from "../../analysis/study/scenario-runs.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import { attemptsIn, matchesSettings, type StudyRecord, type StudyRun } from "../../schema/study/record.ts";
import { blockGapMetricOf } from "../../schema/study/scenario-objectives.ts";
import { scenarioTimes } from "../../schema/study/scenario-settings.ts";
import { type Scenario, scenarioRunSettings } from "../../schema/study/scenarios.ts";
import { baselineScenario } from "../../schema/study/standard-scenarios.ts";
import type { StudyDependencies } from "./recorded-runs.ts";
import { type FreeSlot, type PlannedRun, type RunSource, type StudyState, sharedTimeMs } from "./run-source.ts";
import { executeStudy } from "./study-loop.ts";

export const scenarioPlanOf = ({ scenarios = [], repeat, scale = 1, base }: LoadedStudy): ScenarioPlan => ({
  scenarios,
  repeat,
  scale,
  blockGapMetric: blockGapMetricOf(base.experiment),
});

/** Executes the remaining scenarios of a study. */
export async function runScenarios(
  study: LoadedStudy,
  initialRecord: StudyRecord,
  dependencies: StudyDependencies,
): Promise<StudyRecord> {
  const source = new ScenarioSource(study, initialRecord);
  const record = await executeStudy(study, initialRecord, source, dependencies);
  if (remainingScenarios(scenarioPlanOf(study), record.runs).length === 0) return record;
  if (source.lacksBaseline(record.runs)) {
    const reason = `each new network must pass ${baselineScenario} first, and its last ${maxInvalidRuns} runs were invalid`;
    dependencies.reporter.warn(`the card is incomplete: ${reason}`);
  } else if (dependencies.budgetMs !== undefined && record.runs.slice(initialRecord.runs.length).every(isBaseline)) {
    const reason = `each command deploys a new network, which must pass ${baselineScenario} first`;
    dependencies.reporter.warn(`no scenario with a fault fit into the budget: ${reason}. Raise --budget.`);
  }
  return record;
}

const isBaseline = matchesSettings({ scenario: baselineScenario });

/**
 * Proposes the scenarios in order. A standard scenario runs only on a network whose previous run has passed, which shows that
 * the network is in its normal state and has older data to lose. Every new network therefore starts with `no-fault`.
 */
class ScenarioSource implements RunSource {
  readonly #study: LoadedStudy;
  readonly #plan: ScenarioPlan;
  readonly #earlierRuns: number;

  constructor(study: LoadedStudy, { runs }: StudyRecord) {
    this.#study = study;
    this.#plan = scenarioPlanOf(study);
    this.#earlierRuns = runs.length;
  }

  /** Lists a scenario for each run that has not started. */
  #waiting({ runs, running }: StudyState): Scenario[] {
    return remainingScenarios(this.#plan, runs).flatMap((scenario) => {
      const length = runsLeft({ scenario: scenario.name }, withRunning(runs, running), this.#plan.repeat);
      return Array.from({ length }, () => scenario);
    });
  }

  isExhausted(state: StudyState): boolean {
    return this.#waiting(state).length === 0;
  }

  next({ previous }: FreeSlot, state: StudyState): PlannedRun | undefined {
    const { runs, running } = state;
    const { scenarios, repeat } = this.#plan;
    const waiting = this.#waiting(state);
    const standard = waiting.filter((scenario) => scenario.standard !== undefined);
    const before = scenarios.find(({ name }) => name === previous?.settings.scenario);
    if (
      standard[0] !== undefined &&
      previous !== undefined &&
      leavesHealthyNetwork(previous) &&
      before?.standard !== undefined
    )
      return { ...this.#runOf(standard[0], runs), needsNewNetwork: false };

    // Each network that is running the baseline will take one of the waiting scenarios.
    const wantsNetwork = standard.length > running.filter(isBaseline).length && !this.lacksBaseline(runs);
    // A file may depend on a new network, for example because it names a height.
    const scenario = wantsNetwork
      ? scenarios.find(({ name }) => name === baselineScenario)
      : waiting.find((one) => one.standard === undefined);
    if (scenario === undefined) return undefined;
    const planned = { ...this.#runOf(scenario, runs), needsNewNetwork: previous !== undefined };
    const isDecided = runsLeft({ scenario: scenario.name }, runs, repeat) === 0;
    if (!isDecided || standard[0] === undefined) return planned;
    // The card already has the baseline's verdict, so this run is useful only if a scenario follows it.
    const text = `${scenario.name} again, because a new network needs older data that a fault could destroy`;
    return { ...planned, text, preparedLoadMs: this.#runOf(standard[0], runs).loadMs };
  }

  outlook(state: StudyState): string {
    const { runs, running, overheadMs } = state;
    const remaining = remainingScenarios(this.#plan, runs);
    const timesMs = this.#plan.scenarios.flatMap((scenario) => {
      const settings = { scenario: scenario.name };
      const needed = remaining.includes(scenario) ? runsLeft(settings, runs, this.#plan.repeat) : 0;
      const length = Math.max(needed, running.filter(matchesSettings(settings)).length);
      return Array.from({ length }, () => this.#runOf(scenario, runs).loadMs + overheadMs);
    });
    const leftMs = sharedTimeMs({ runs: timesMs.length, ms: timesMs.reduce((sum, ms) => sum + ms, 0) }, state);
    return `${plural(remaining.length, "scenario")} and about ${formatSeconds(leftMs / 1000)} left`;
  }

  /** Returns true if this command's latest runs of the baseline were all invalid, so that it deploys no further network. */
  lacksBaseline(runs: readonly StudyRun[]): boolean {
    const latest = attemptsIn(runs.slice(this.#earlierRuns)).filter(isBaseline).slice(-maxInvalidRuns);
    return latest.filter(({ verdict }) => verdict === "invalid").length === maxInvalidRuns;
  }

  #runOf(scenario: Scenario, runs: readonly StudyRun[]): Omit<PlannedRun, "needsNewNetwork"> {
    const { name, description, standard } = scenario;
    const timing = nextTimingOf(scenario, this.#plan, attemptsIn(runs));
    const loadMs = standard
      ? scenarioTimes(standard, this.#study.base.experiment, timing).measureMs
      : scenario.load(timing).experiment.workload.phases.measure;
    const text = `${name}, with ${formatSeconds(loadMs / 1000)} of load (${description})`;
    return { settings: scenarioRunSettings(scenario, timing), label: name, text, loadMs };
  }
}
