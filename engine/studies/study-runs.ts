import { existsSync } from "node:fs";
import { join } from "node:path";
import { lackedCpu } from "../../analysis/checks/cpu-starvation.ts";
import { toLoadedRun } from "../../analysis/compare/runs.ts";
import { runFindingsOf, violationFindings } from "../../analysis/fault-search/run-findings.ts";
import { scenarioDetailsOf } from "../../analysis/study/scenario-details.ts";
import { scenarioResultOf } from "../../analysis/study/scenario-runs.ts";
import { EnvironmentError, fileInputError, type InputError } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { isTwin } from "../../schema/network/validators.ts";
import { twinShare } from "../../schema/run/spec.ts";
import { type LoadedStudy, needsOwnNetwork } from "../../schema/study/load.ts";
import type { Settings, StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { ServiceUnreachable } from "../network/cluster/retry.ts";
import { stackName, withStoredOptions } from "../network/pulumi/find-stack.ts";
import { storedSettings } from "../network/pulumi/stack-file.ts";
import { requirePreflight } from "../run/check/preflight.ts";
import { unmarkUncollected } from "../run/journal/uncollected.ts";
import { judgeRun, type RunOutcome } from "../run/judge/judge.ts";
import { planFor } from "../run/plan/plan.ts";
import { chooseTarget } from "../run/prepare/target.ts";
import type { RunRequest } from "../run/request.ts";
import { resumeRun } from "../run/run.ts";
import type { RunOptions } from "../session.ts";
import { destroysAtEnd, isDestroyedAfter, type LifetimeOptions } from "./network-lifetime.ts";
import { changedProgramsText, type ProgramDigests, programDigests } from "./program-digests.ts";
import type { StudyRunner, StudyStep } from "./recorded-runs.ts";
import { inSlot } from "./slots/slot-names.ts";
import { deploymentKeyOf, type Slot, StackRuns } from "./slots/stack-runs.ts";

/** Connects the commands of one study through its record. */
export interface StudyHistory {
  /** True if an earlier command deployed a network for the study, and did not remove it. */
  readonly isInherited: boolean;
  record(): Pick<StudyRecord, "runs" | "programs">;
  /** Records the programs, and whether the network was deployed before the study. It is called before each deployment. */
  save(programs: ProgramDigests): Promise<void>;
}

/** Executes the runs of a study in one slot. */
export class StudyRuns extends StackRuns implements StudyRunner {
  readonly #study: LoadedStudy;
  readonly #history: StudyHistory;
  readonly #lifetime: LifetimeOptions;

  constructor(study: LoadedStudy, options: RunOptions & LifetimeOptions, slot: Slot, history: StudyHistory) {
    super(study.base, { ...options, destroy: destroysAtEnd(study, options) }, slot);
    this.#study = study;
    this.#history = history;
    this.#lifetime = options;
  }

  /** The study owns a network that this command or an earlier one deployed for it. */
  protected override get ownsData(): boolean {
    return super.ownsData || this.#history.isInherited;
  }

  async execute({ settings, loaded, run, needsNewNetwork = false }: StudyStep): Promise<StudyRun> {
    const startedMs = performance.now();
    const { runs, programs = {} } = this.#history.record();
    // A network that exists before the study has deployed a program holds the data of another build.
    const isReplaced = needsNewNetwork || (this.#history.isInherited && Object.keys(programs).length === 0);
    const deployed = isReplaced || !this.isDeployed(loaded);
    if (isReplaced) await this.#replaceNetwork(loaded, run);
    const request = await this.prepareRun(loaded, run);
    await this.#recordPrograms(loaded);
    const outcome = await this.slot.execute({
      ...request,
      isDestroyedAfter: (summary) => this.ownsData && isDestroyedAfter(this.#study, this.#lifetime, runs, summary),
    });
    return this.#studyRun(settings, outcome, { tookMs: performance.now() - startedMs, deployed });
  }

  /** @throws EnvironmentError if a program differs from the one that earlier runs of the study tested */
  async #recordPrograms(loaded: LoadedExperiment): Promise<void> {
    const { programs: before = {} } = this.#history.record();
    const now = await programDigests([loaded], this.options);
    const change = changedProgramsText(before, now);
    if (change === undefined) return await this.#history.save({ ...before, ...now });
    throw new EnvironmentError(
      `The study has stopped, because ${change} and its results would mix two builds.`,
      "Run the same command to start from scratch, or first restore the previous build to continue.",
    );
  }

  /**
   * Replaces a network that may be damaged, if the study owns its data.
   *
   * @throws InputError if the network is a blockchain that holds the user's data, which a study never destroys
   */
  async #replaceNetwork(loaded: LoadedExperiment, run: string): Promise<void> {
    if (this.wasDeployed === undefined) {
      await this.prepareRun(loaded, run);
      if (!this.wasDeployed && !this.#history.isInherited) return;
    }
    if (this.ownsData) return await this.destroyNetwork(loaded);
    const { name, network } = loaded.experiment;
    if (systemOf(network).hasBlocks) throw alreadyDeployedError(name, "the next run needs a new one, so the study");
    this.slot.session.reporter.warn(
      `the previous run had a violation or an error, which can affect the next run; the network is kept because it was deployed before the study`,
    );
  }

  /**
   * Recovers the result of a run whose command was killed. Returns undefined if there is no result or it cannot be
   * fetched now.
   */
  async recover({ settings, loaded, run }: StudyStep): Promise<StudyRun | undefined> {
    const folder = join(this.options.results, loaded.experiment.name, run);
    const copy = inSlot(loaded, this.slot.number);
    const { target } = await storedSettings(stackName(copy.experiment.name, this.options));
    // The stack was never created, or has been removed.
    if (target === undefined && !existsSync(folder)) {
      await unmarkUncollected(this.options.results, copy, run);
      return undefined;
    }
    const request = await this.prepareRun(loaded, run);
    const outcome = existsSync(folder) ? await judgeRun(folder) : await this.#collect(request);
    return outcome && this.#studyRun(settings, outcome, { tookMs: null, deployed: false });
  }

  async #collect(request: RunRequest): Promise<RunOutcome | undefined> {
    const { loaded, run, reporter, stack, results } = request;
    try {
      const outcome = (await stack.isEmpty()) ? undefined : await resumeRun(request);
      if (outcome === undefined) await unmarkUncollected(results, loaded, run);
      return outcome;
    } catch (error) {
      // If the command was killed during the deployment, the conductor may not exist.
      if (!(error instanceof ServiceUnreachable)) throw error;
      reporter.warn(`${error.message}; the study continues without run ${run}`);
      return undefined;
    }
  }

  /**
   * On the first call in the first slot, also runs the preflight checks for every network of the study.
   *
   * @throws EnvironmentError if the cluster cannot run one of them. No network has been deployed at that point.
   */
  override async prepareRun(loaded: LoadedExperiment, run: string): Promise<RunRequest> {
    const isFirst = this.slot.number === 1 && this.wasDeployed === undefined;
    const request = await super.prepareRun(loaded, run);
    if (!isFirst) return request;
    const { base, points } = this.#study;
    if (needsOwnNetwork(this.#study) && !this.ownsData)
      throw alreadyDeployedError(base.experiment.name, this.#study.break ? "a fault search" : "the scenarios");
    const chosen = await chooseTarget(await withStoredOptions(base.experiment.name, this.options));
    const distinct = new Map(points.map((point) => [deploymentKeyOf(point.loaded), point.loaded]));
    for (const one of distinct.values())
      await requirePreflight(chosen, request.target.connection, await planFor(chosen, one), request.reporter);
    return request;
  }

  #studyRun(
    settings: Settings,
    { summary, analysis }: RunOutcome,
    cost: Pick<StudyRun, "tookMs" | "deployed">,
  ): StudyRun {
    const kinds = violationFindings(summary).map(({ what }) => what);
    const endpoints = analysis.data.spec?.endpoints ?? [];
    const networksBeside = summary.environment?.networksBeside;
    const count = endpoints.filter(isTwin).length / 2;
    const scenario = this.#study.scenarios?.find(({ name }) => name === settings.scenario);
    return {
      run: summary.run,
      settings,
      verdict: summary.verdict,
      against: [...new Set(summary.reasons.map(({ check }) => check))],
      objectives: summary.objectives,
      ...cost,
      ...(networksBeside && { networksBeside }),
      ...(lackedCpu(summary, analysis.data) && { lackedCpu: true }),
      ...(kinds.length > 0 && { violations: kinds }),
      ...(count > 0 && { twins: { count, share: twinShare(endpoints) } }),
      ...(this.#study.break && { seen: runFindingsOf(analysis) }),
      ...(scenario && scenarioResultOf(summary, runFindingsOf(analysis), scenario.standard !== undefined)),
      ...(scenario && analysis.data.spec && { details: scenarioDetailsOf(summary, analysis.data.spec) }),
      record: toLoadedRun(analysis).record,
    };
  }
}

function alreadyDeployedError(name: string, subject: string): InputError {
  const rule = `the network ${name} is already deployed, and ${subject} would destroy it and its data.`;
  return fileInputError(
    "name",
    rule,
    `Run \`orrery destroy ${name}\` if it is no longer needed, or add \`--set name=<another>\`.`,
  );
}
