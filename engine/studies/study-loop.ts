/** Executes the runs of any kind of study in the slots of a pool. */

import pLimit from "p-limit";
import { messageOf, RunFailure } from "../../schema/errors.ts";
import { type LoadedStudy, needsOwnNetwork } from "../../schema/study/load.ts";
import {
  type StartedRun,
  type StudyRecord,
  type StudyRun,
  settingsText,
  wasStarved,
} from "../../schema/study/record.ts";
import { runIdSequence } from "../run/request.ts";
import { RecordedRuns, type StudyDependencies } from "./recorded-runs.ts";
import type { PlannedRun, RunSource, StudyState } from "./run-source.ts";
import { SlotPool } from "./slots/slot-pool.ts";

/** The assumed time of a run in addition to its load, until one has finished. */
const defaultOverheadMs = 15_000;

/** Recovers the runs of an interrupted command, and then executes runs until the source has none or the budget is used up. */
export const executeStudy = (
  study: LoadedStudy,
  initialRecord: StudyRecord,
  source: RunSource,
  dependencies: StudyDependencies,
): Promise<StudyRecord> => new StudyLoop(study, initialRecord, source, dependencies).run();

class StudyLoop {
  readonly #study: LoadedStudy;
  readonly #source: RunSource;
  readonly #dependencies: StudyDependencies;
  readonly #runs: RecordedRuns;
  readonly #pool: SlotPool;
  readonly #nextId: (now: Date) => string;
  readonly #endMs: number;
  /** The latest run on each slot's network. `lost` means that the network's state is unknown: a fault may still be in place. */
  readonly #previous = new Map<number, StudyRun | "lost">();
  /** The expected load of each slot's latest run. */
  readonly #loadsMs = new Map<number, number>();
  readonly #overheadsMs = { deploying: [] as number[], deployed: [] as number[] };
  /** The results that the source has not processed yet. */
  #pendingResults = 0;
  readonly #inOrder = pLimit(1);
  #followsError = false;
  #hasWarnedOfCpu = false;
  #isStopped = false;
  #isOverBudget = false;

  constructor(study: LoadedStudy, record: StudyRecord, source: RunSource, dependencies: StudyDependencies) {
    const { reporter, pool, budgetMs = Number.POSITIVE_INFINITY } = dependencies;
    this.#study = study;
    this.#source = source;
    this.#dependencies = dependencies;
    this.#runs = new RecordedRuns(record, dependencies);
    this.#pool = pool ?? new SlotPool({ reporter });
    this.#nextId = runIdSequence([...record.runs, ...this.#runs.running].map(({ run }) => run));
    this.#endMs = performance.now() + budgetMs;
  }

  async run(): Promise<StudyRecord> {
    const { reporter, progress } = this.#dependencies;
    if (progress !== undefined) progress.outlook = () => this.#source.outlook(this.#state());
    const recoveries = this.#runs.running.map((started) => [started.slot, () => this.#recover(started)] as const);
    await this.#pool.drain((slot) => this.#taskFor(slot), new Map(recoveries));
    if (this.#isOverBudget) reporter.info("the time budget is used up; run the same command to continue");
    return this.#runs.record;
  }

  #state(): StudyState {
    const { record, running } = this.#runs;
    const nowMs = this.#dependencies.now().getTime();
    const { deployed, deploying } = this.#overheadsMs;
    // The first deployment can include builds, which no later run repeats.
    const overheadsMs = [...deployed, ...deploying.slice(this.#pool.limit)];
    return {
      runs: record.runs,
      running,
      slots: this.#pool.limit,
      overheadMs:
        overheadsMs.length === 0 ? defaultOverheadMs : overheadsMs.reduce((sum, ms) => sum + ms) / overheadsMs.length,
      runningMs: running.reduce(
        (sum, { begun, slot }) => sum + Math.min(nowMs - Date.parse(begun), this.#loadsMs.get(slot) ?? 0),
        0,
      ),
    };
  }

  #taskFor(slot: number): (() => Promise<void>) | undefined {
    if (this.#isStopped || this.#pendingResults > 0) return undefined;
    const state = this.#state();
    const previous = this.#pool.hasNetwork(slot) ? this.#previous.get(slot) : undefined;
    const planned = this.#source.next({ number: slot, previous: previous === "lost" ? undefined : previous }, state);
    if (planned === undefined) return this.#releaseOf(slot, state);
    const preparedMs = planned.preparedLoadMs === undefined ? 0 : planned.preparedLoadMs + state.overheadMs;
    this.#isOverBudget = performance.now() + planned.loadMs + state.overheadMs + preparedMs > this.#endMs;
    if (this.#isOverBudget) return undefined;
    const { reporter, progress } = this.#dependencies;
    const place = state.slots > 1 ? ` in slot ${slot}` : "";
    const number = state.runs.length + state.running.length + 1;
    reporter.info(`run ${number}${place}, ${this.#source.outlook(state)}: ${planned.text ?? planned.label}`);
    progress?.begin(slot, planned.label);
    this.#source.started?.(planned);
    // A resumed sweep continues on its network, which may be the user's.
    const isSuspect = previous === "lost" && (slot > 1 || this.#loadsMs.has(slot) || needsOwnNetwork(this.#study));
    return () => this.#execute(slot, { ...planned, needsNewNetwork: planned.needsNewNetwork || isSuspect });
  }

  /** Destroys a copy while the last runs are still in progress. The first slot stays, in case a run must be repeated. */
  #releaseOf(slot: number, state: StudyState): (() => Promise<void>) | undefined {
    const isIdle = slot > 1 && this.#pool.hasNetwork(slot) && state.running.length > 0;
    if (!isIdle || !this.#source.isExhausted?.(state)) return undefined;
    return () =>
      this.#pool.release(slot).catch((error: unknown) => {
        this.#pool.vacate(slot);
        this.#dependencies.reporter.warn(`the network of slot ${slot} is destroyed later, because ${messageOf(error)}`);
      });
  }

  async #execute(slot: number, { settings, marks, loadMs, needsNewNetwork }: PlannedRun): Promise<void> {
    const now = this.#dependencies.now();
    const started = { run: this.#nextId(now), settings, begun: now.toISOString(), slot, ...(marks && { marks }) };
    this.#loadsMs.set(slot, loadMs);
    await this.#runs.start(started);
    const step = { ...started, loaded: this.#study.experimentWith(settings), needsNewNetwork };
    const result = await this.#dependencies.runner.execute(step).catch((error) => this.#requireRepeatable(slot, error));
    if (result === undefined) return await this.#finish(started, undefined);
    this.#followsError = false;
    this.#overheadsMs[result.deployed ? "deploying" : "deployed"].push(Math.max(0, (result.tookMs ?? 0) - loadMs));
    if (result.lackedCpu && result.networksBeside && !this.#hasWarnedOfCpu) this.#warnOfCpu(result.run);
    await this.#finish(
      started,
      this.#pool.discountsRun(slot, wasStarved(result)) ? { ...result, isDiscounted: true } : result,
    );
  }

  #warnOfCpu(run: string): void {
    this.#hasWarnedOfCpu = true;
    this.#dependencies.reporter.info(
      `CPU was short for part of run ${run}; if runs are slow or invalid, lower --parallel`,
    );
  }

  /** @throws the error of a run, unless the run may be repeated */
  #requireRepeatable(slot: number, error: unknown): undefined {
    if (this.#pool.discountsError(slot, error)) return;
    const { reporter, signal } = this.#dependencies;
    const mayRepeat = this.#source.repeatsAfterError === true && !this.#followsError && !signal?.aborted;
    if (!(mayRepeat && error instanceof RunFailure)) throw error;
    this.#followsError = true;
    reporter.warn(`the run ended without a verdict, and is repeated on a new network: ${error.message}`);
  }

  async #recover(started: StartedRun): Promise<void> {
    const { reporter, runner, progress } = this.#dependencies;
    const { run, slot, settings } = started;
    const text = settingsText(settings).replaceAll(/\s*\n\s*/g, " ");
    reporter.info(`${run} was in progress when the previous command stopped: ${text}`);
    progress?.begin(slot, `collecting ${run}`);
    await this.#finish(started, await runner.recover({ ...started, loaded: this.#study.experimentWith(settings) }));
    // Anything may have happened to the network between the two commands.
    this.#previous.set(slot, "lost");
    progress?.begin(slot, "idle");
  }

  async #finish(started: StartedRun, result: StudyRun | undefined): Promise<void> {
    const { slot, marks } = started;
    const run = result && { ...result, ...marks, ...(slot > 1 && { slot }) };
    this.#previous.set(slot, run ?? "lost");
    this.#pendingResults += 1;
    await this.#inOrder(async () => {
      this.#runs.finish(started, run, await this.#source.ended?.(started, run));
      if (run !== undefined && !this.#isStopped)
        this.#isStopped = (await this.#dependencies.stopsAfter?.(run)) === true;
    });
    this.#pendingResults -= 1;
    await this.#runs.save();
  }
}
