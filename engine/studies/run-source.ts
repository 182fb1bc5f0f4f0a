/** The contract between the study loop and the three kinds of studies. */
import type { RunMarks, Settings, StartedRun, StudyRecord, StudyRun } from "../../schema/study/record.ts";

/** A run that a study proposes for a free slot. */
export interface PlannedRun {
  readonly settings: Settings;
  /** A short name for the slot's progress line. */
  readonly label: string;
  /** A description that is printed when the run starts. It defaults to the label. */
  readonly text?: string;
  /** The expected duration of the load. */
  readonly loadMs: number;
  /** The expected load of the run that this one only prepares. The budget must cover both. */
  readonly preparedLoadMs?: number | undefined;
  /** True if the run must not use the network that the slot may have. */
  readonly needsNewNetwork: boolean;
  /** Fields that are stored with the run from its start. */
  readonly marks?: RunMarks;
}

export interface StudyState {
  /** The finished runs, in the order in which they ended. */
  readonly runs: readonly StudyRun[];
  readonly running: readonly StartedRun[];
  /** The number of slots that may take runs. It changes during a command. */
  readonly slots: number;
  /** The mean time that this command's runs took in addition to their load. */
  readonly overheadMs: number;
  /** The time that the runs in progress have taken so far, in total. Each counts with at most the duration of its load. */
  readonly runningMs: number;
}

export interface FreeSlot {
  readonly number: number;
  /**
   * The latest run on the slot's network, if this command has seen its end. Otherwise, a card or a search gets a new network,
   * and a sweep may get the one that was deployed before the command.
   */
  readonly previous: StudyRun | undefined;
}

/** Chooses the runs of a study. */
export interface RunSource {
  /** Proposes a run, which the loop may decline. Returns undefined if none can start until another one has ended. */
  next(slot: FreeSlot, state: StudyState): PlannedRun | undefined;
  /** Returns true if the runs in progress are the last ones, unless one must be repeated. Idle slots are then released. */
  isExhausted?(state: StudyState): boolean;
  /** Called at once if the loop accepts a proposal. */
  started?(planned: PlannedRun): void;
  /**
   * Called when a run has ended, also for those that an earlier command started. Calls do not overlap, and `next` is not called
   * during one.
   *
   * @param run Undefined if the run has no result
   * @returns changes to the record
   */
  ended?(started: StartedRun, run: StudyRun | undefined): Promise<Partial<StudyRecord>>;
  /** Describes the remaining work, such as `about 3 min left`. */
  outlook(state: StudyState): string;
  /** True if a run that ends with an infrastructure error is repeated once even if it ran alone. */
  readonly repeatsAfterError?: boolean;
}

/** Estimates the time that the slots need for some work, which includes the runs in progress. */
export function sharedTimeMs(
  { runs, ms }: { runs: number; ms: number },
  { slots, running, runningMs }: StudyState,
): number {
  const sharedMs = (ms - runningMs) / Math.max(1, Math.min(slots, runs));
  // No number of slots shortens a run that has not started.
  return Math.max(sharedMs, runs > running.length ? ms / runs : 0);
}
