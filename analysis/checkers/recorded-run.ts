import type { Awaitable, RegisteredChecker } from "../../schema/checkers/definition.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { HaltPeriod } from "../../schema/results/summary-damage.ts";
import type { FaultEvidence, RunSpec } from "../../schema/run/spec.ts";
import type { MeasuredRun } from "../measured-run.ts";
import type { BuiltInJudgement } from "./judgement.ts";

/** An operation in the log of a run. Times are milliseconds since 1970 on the conductor's clock. */
export interface RecordedOperation {
  readonly name: string;
  readonly ok: boolean;
  /** `ok`, or the error code. */
  readonly outcome: string;
  /** The ordinal of the member that answered last, or -1. */
  readonly endpoint: number;
  /** True if the operation was due in the measure phase. */
  readonly measured: boolean;
  readonly intendedMs: number;
  readonly completedMs: number;
}

/** A run whose files are all present and intact. */
export interface RecordedRun<Observations = unknown> {
  readonly spec: RunSpec;
  readonly experiment: Experiment;
  /** The start of the measure phase, in milliseconds since 1970 on the conductor's clock. */
  readonly measureFromMs: number;
  readonly faults: readonly FaultEvidence[];
  /** The observations of each worker. */
  readonly observations: readonly Observations[];
  /** Returns the operations of all workers, including the warm-up and the recovery phase, worker by worker. */
  operations(): Iterable<RecordedOperation>;
}

/** A recorded run with the internal measurements that built-in checkers use. */
export type AnalyzedRun<Observations = unknown> = RecordedRun<Observations> &
  MeasuredRun & {
    /** The periods without progress that the earlier checkers have found. */
    readonly checkerHalts?: readonly HaltPeriod[];
  };

/** The part of a checker that runs in the analysis. */
export interface JudgingChecker<Observations = unknown> extends RegisteredChecker {
  /** Returns undefined if the run has nothing to check. */
  judge(run: AnalyzedRun<Observations>): Awaitable<BuiltInJudgement | undefined>;
}
