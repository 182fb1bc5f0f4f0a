import { existsSync } from "node:fs";
import { join } from "node:path";
import { lackedCpu } from "../../analysis/checks/cpu-starvation.ts";
import { toLoadedRun } from "../../analysis/compare/runs.ts";
import { runFindingsOf, violationFindings } from "../../analysis/fault-search/run-findings.ts";
import { recoveryLoadMsOf } from "../../analysis/metrics/merge-workers.ts";
import { scenarioDetailsOf } from "../../analysis/study/scenario-details.ts";
import { scenarioResultOf } from "../../analysis/study/scenario-runs.ts";
import { EnvironmentError, fileInputError, type InputError } from "../../schema/errors.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { isTwin } from "../../schema/network/validators.ts";
import { twinShare } from "../../schema/run/spec.ts";
import { type LoadedStudy, needsOwnNetwork } from "../../schema/study/load.ts";
import type { Settings, StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { parseCores } from "../../schema/units.ts";
import { ServiceUnreachable } from "../network/cluster/retry.ts";
import type { Claim } from "../network/lease.ts";
import { stackName } from "../network/pulumi/find-stack.ts";
import { storedSettings } from "../network/pulumi/stack-file.ts";
import { resumeRun } from "../run/finish.ts";
import { unmarkUncollected } from "../run/journal/uncollected.ts";
import { judgeRun, type RunOutcome } from "../run/judge/judge.ts";
import type { RunRequest } from "../run/request.ts";
import type { ProgramDigests } from "../run/tested/program-digests.ts";
import type { RunOptions } from "../session.ts";
import { destroysAtEnd, isDestroyedAfter, type LifetimeOptions } from "./network-lifetime.ts";
import { changedProgramsText, programDigests } from "./program-digests.ts";
import type { StudyRunner, StudyStep } from "./recorded-runs.ts";
import { inSlot } from "./slots/slot-names.ts";
import { deploymentKeyOf, type Slot, StackRuns } from "./slots/stack-runs.ts";

/** Connects the commands of one study through its record. */
export interface StudyHistory {
  readonly claim: Claim;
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
    const { base, points } = study;
    const subject = study.break ? "a fault search" : "the scenarios";
    const refusal = needsOwnNetwork(study) ? alreadyDeployedError(base.experiment.name, subject) : undefined;
    const later = [...new Map(points.map(({ loaded }) => [deploymentKeyOf(loaded), loaded])).values()];
    super(base, { ...options, claim: history.claim, destroy: destroysAtEnd(study, options), refusal, later }, slot);
    this.#study = study;
    this.#history = history;
    this.#lifetime = options;
  }

  async execute({ settings, loaded, run, needsNewNetwork = false }: StudyStep): Promise<StudyRun> {
    const startedMs = performance.now();
    const { runs, programs = {} } = this.#history.record();
    const deployed = needsNewNetwork || !this.isDeployed(loaded);
    const hasOnlyKeptRuns = runs.length > 0 && runs.every(({ keptFrom }) => keptFrom !== undefined);
    if (needsNewNetwork) await this.#replaceNetwork(loaded);
    // A network that the study owns before its first run holds the data of another build, or the fault of an interrupted run.
    else if (Object.keys(programs).length === 0 || hasOnlyKeptRuns) await this.discardNetwork(loaded);
    const request = await this.prepareRun(loaded, run);
    await this.#recordPrograms(loaded);
    const outcome = await this.slot.execute({
      ...request,
      isDestroyedAfter: (summary) => this.isOwned && isDestroyedAfter(this.#study, this.#lifetime, runs, summary),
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
  async #replaceNetwork(loaded: LoadedExperiment): Promise<void> {
    const { name, network } = loaded.experiment;
    const subject = "the next run needs a new one, so the study";
    const refusal = systemOf(network).hasBlocks ? alreadyDeployedError(name, subject) : undefined;
    if (await this.discardNetwork(loaded, this.options.refusal ?? refusal)) return;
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
    const { target, set } = await storedSettings(stackName(copy.experiment.name, this.options));
    // The stack was never created, or has been removed.
    if (target === undefined && !existsSync(folder)) {
      await unmarkUncollected(this.options.results, copy, run);
      return undefined;
    }
    // The copy may fit on the cluster only with the requests that the interrupted command has given it.
    this.maxCpuRequest = set.maxCpuRequest === undefined ? undefined : parseCores(set.maxCpuRequest);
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
    const recoveryLoadMs = recoveryLoadMsOf(analysis.completeRun?.workers ?? []);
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
      ...(scenario &&
        scenarioResultOf(summary, runFindingsOf(analysis), scenario.standard !== undefined, recoveryLoadMs)),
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
