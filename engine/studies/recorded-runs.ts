import { inconclusiveText } from "../../analysis/fault-search/text.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { violationName } from "../../schema/results/violation-names.ts";
import { survived } from "../../schema/study/fault-search.ts";
import {
  failuresOf,
  type Settings,
  type StartedRun,
  type StudyRecord,
  type StudyRun,
  startedRunsOf,
} from "../../schema/study/record.ts";
import type { Reporter } from "../events.ts";
import type { SlotPool } from "./slots/slot-pool.ts";
import type { SlotProgress } from "./slots/slot-progress.ts";

/** A run of a study that is about to start or has already started. */
export interface StudyStep {
  readonly run: string;
  readonly slot: number;
  readonly settings: Settings;
  readonly loaded: LoadedExperiment;
  /** True if the previous run may have damaged the network. */
  readonly needsNewNetwork?: boolean;
}

/** Executes the runs of a study. */
export interface StudyRunner {
  execute(step: StudyStep): Promise<StudyRun>;
  /** Recovers the result of a run whose command was killed, or returns undefined if the result is lost. */
  recover(step: StudyStep): Promise<StudyRun | undefined>;
}

/** The dependencies of a study: its runner, record storage, reporter and clock. */
export interface StudyDependencies {
  readonly runner: StudyRunner;
  /** Saves the record after every change, so that a later command can resume from it. */
  readonly save: (record: StudyRecord) => Promise<void>;
  readonly reporter: Pick<Reporter, "info" | "warn">;
  readonly now: () => Date;
  /** Returns true if this command must start no further run after the given one. */
  readonly stopsAfter?: (run: StudyRun) => Promise<boolean>;
  /** No run starts that is expected to end later than this. */
  readonly budgetMs?: number | undefined;
  /** Without a pool, the study has one slot. */
  readonly pool?: SlotPool;
  readonly progress?: SlotProgress;
  /** Aborts when the user interrupts the command. */
  readonly signal?: AbortSignal;
}

/** Keeps the record of a study up to date while its runs start and end. */
export class RecordedRuns {
  readonly #dependencies: Pick<StudyDependencies, "save" | "reporter">;
  #record: StudyRecord;

  constructor(initialRecord: StudyRecord, dependencies: Pick<StudyDependencies, "save" | "reporter">) {
    this.#record = initialRecord;
    this.#dependencies = dependencies;
  }

  get record(): StudyRecord {
    return this.#record;
  }

  get running(): readonly StartedRun[] {
    return startedRunsOf(this.#record);
  }

  async start(started: StartedRun): Promise<void> {
    this.#update([...this.running, started], {});
    await this.save();
  }

  /** Records and prints the end of a run, without saving. */
  finish(started: StartedRun, run: StudyRun | undefined, changes: Partial<StudyRecord> = {}): void {
    if (run !== undefined) this.#dependencies.reporter.info(`  ${resultText(run)}`);
    const running = this.running.filter((one) => one.run !== started.run);
    this.#update(running, { ...changes, runs: [...this.#record.runs, ...(run === undefined ? [] : [run])] });
  }

  async save(): Promise<void> {
    await this.#dependencies.save(this.#record);
  }

  #update(running: StartedRun[], changes: Partial<StudyRecord>): void {
    const [oldest] = running;
    const current = oldest === undefined ? null : { run: oldest.run, settings: oldest.settings, begun: oldest.begun };
    this.#record = { ...this.#record, ...changes, current, running };
  }
}

function resultText(result: StudyRun): string {
  const { verdict, against, seen, conclusion, settings, slot = 1, networksBeside } = result;
  const run = networksBeside === undefined ? result.run : `${result.run} (${settings.scenario ?? `slot ${slot}`})`;
  if (conclusion !== undefined) return `${run} ${verdict}: ${conclusion}`;
  const broken = seen?.broken.map(({ what }) => violationName(what).replaceAll("-", " "));
  if (broken !== undefined && broken.length > 0) return `${run} broke it: ${broken.join(", ")}`;
  if (seen !== undefined) return `${run} ${survived(seen) ? "held" : inconclusiveText(result)}`;
  const why = verdict === "invalid" ? against : failuresOf(result);
  return `${run} ${verdict}${why.length === 0 ? "" : `: ${why.join(", ")}`}`;
}
