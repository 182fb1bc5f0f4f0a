import { inconclusiveText } from "../../analysis/fault-search/text.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import { survived } from "../../schema/study/fault-search.ts";
import type { LoadedStudy } from "../../schema/study/load.ts";
import { failuresOf, type Settings, type StudyRecord, type StudyRun, settingsText } from "../../schema/study/record.ts";
import { newRunId } from "../stages/request.ts";
import type { Console } from "../terminal/console.ts";

/** A run of a study that is about to start or has already started. */
export interface StudyStep {
  readonly run: string;
  readonly settings: Settings;
  readonly loaded: LoadedExperiment;
  /** True if the previous run may have damaged the network. */
  readonly needsNewNetwork?: boolean;
}

/** The fields of a run that only a fault search knows. */
export type SearchMarks = Pick<StudyRun, "isControl" | "upgradeVariations">;

/** Executes the runs of a study. */
export interface StudyRunner {
  execute(step: StudyStep): Promise<StudyRun>;
  /** Recovers the result of a run whose command was killed, or returns undefined if the result is lost. */
  recover(step: StudyStep): Promise<StudyRun | undefined>;
}

/** The dependencies of a study: its runner, record storage, console and clock. */
export interface StudyDependencies {
  readonly runner: StudyRunner;
  /** Saves the record after every change, so that a later command can resume from it. */
  readonly save: (record: StudyRecord) => Promise<void>;
  readonly console: Pick<Console, "info" | "warn">;
  readonly now: () => Date;
  /** Returns true if this command must start no further run after the given one. */
  readonly stopsAfter?: (run: StudyRun) => boolean;
}

/** Executes the runs of a study one at a time and keeps its record up to date. */
export class RecordedRuns {
  readonly #study: Pick<LoadedStudy, "experimentWith">;
  readonly #dependencies: StudyDependencies;
  #record: StudyRecord;
  #isStopped = false;

  constructor(study: Pick<LoadedStudy, "experimentWith">, initialRecord: StudyRecord, dependencies: StudyDependencies) {
    this.#study = study;
    this.#record = initialRecord;
    this.#dependencies = dependencies;
  }

  get record(): StudyRecord {
    return this.#record;
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  async update(changes: Partial<StudyRecord>): Promise<void> {
    this.#record = { ...this.#record, ...changes };
    await this.#dependencies.save(this.#record);
  }

  /** Recovers and records the run that was in progress when the previous command stopped, if any. */
  async recover(marks: SearchMarks = {}): Promise<StudyRun | undefined> {
    if (this.#record.current === null) return undefined;
    const { run, settings } = this.#record.current;
    const text = settingsText(settings).replaceAll(/\s*\n\s*/g, " ");
    this.#dependencies.console.info(`${run} was in progress when the previous command stopped: ${text}`);
    const loaded = this.#study.experimentWith(settings);
    const result = await this.#dependencies.runner.recover({ run, settings, loaded });
    await this.#add(result, marks);
    return result;
  }

  /**
   * Executes and records one run.
   *
   * @param text A description of the run, printed before it starts
   */
  async execute(settings: Settings, text: string, needsNewNetwork = false, marks: SearchMarks = {}): Promise<StudyRun> {
    const { runner, console, now } = this.#dependencies;
    const run = newRunId(now());
    await this.update({ current: { run, settings, begun: now().toISOString() } });
    console.info(`run ${this.#record.runs.length + 1}, ${text}`);
    const loaded = this.#study.experimentWith(settings);
    const result = await runner.execute({ run, settings, loaded, needsNewNetwork });
    await this.#add(result, marks);
    return result;
  }

  async #add(run: StudyRun | undefined, marks: SearchMarks): Promise<void> {
    if (run !== undefined) {
      this.#dependencies.console.info(`  ${resultText(run)}`);
      this.#isStopped = this.#dependencies.stopsAfter?.(run) === true;
    }
    await this.update({
      runs: [...this.#record.runs, ...(run === undefined ? [] : [{ ...run, ...marks }])],
      current: null,
    });
  }
}

function resultText(result: StudyRun): string {
  const { run, verdict, against, seen, conclusion } = result;
  if (conclusion !== undefined) return `${run} ${verdict}: ${conclusion}`;
  const broken = seen?.broken.map(({ what }) => violationName(what).replaceAll("-", " "));
  if (broken !== undefined && broken.length > 0) return `${run} broke it: ${broken.join(", ")}`;
  if (seen !== undefined) return `${run} ${survived(seen) ? "held" : inconclusiveText(result)}`;
  const why = verdict === "invalid" ? against : failuresOf(result);
  return `${run} ${verdict}${why.length === 0 ? "" : `: ${why.join(", ")}`}`;
}
